/** Properties of all expressions: each is refused, fails or has a value, in a short time. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anyCharacter } from '../../testing/any-character.ts';
import type { CelType } from './cel-type.ts';
import { checkExpression } from './checker.ts';
import { declaredType } from './declared-type.ts';
import { CostExceededError, CostTracker, EvaluationError } from './evaluation-error.ts';
import { evaluate } from './evaluator.ts';
import { formatIssues } from './syntax.ts';
import { toCelValue } from './to-cel-value.ts';

const schema = {
  type: 'object',
  properties: {
    a: { type: 'integer' },
    s: { type: 'string' },
    l: { type: 'array', items: { type: 'integer' } },
    m: { type: 'object', additionalProperties: { type: 'string' } },
    t: { type: 'string', format: 'date-time' },
    e: { 'x-kubernetes-int-or-string': true },
  },
};
const type = declaredType(schema, false) as CelType;
const variables = new Map([
  ['self', type],
  ['oldSelf', { kind: 'optional', of: type } as CelType],
]);
const values = [
  { a: 1, s: 'x', l: [1, 2], m: { x: 'y' }, t: '2024-05-01T12:00:00Z', e: '5' },
  { s: '', l: [], m: {}, t: 'never', e: 5 },
];

/** Returns a description of the result. Throws any unexpected error. */
function describeOutcome(text: string): string {
  const checked = checkExpression(text, variables);
  if (!('root' in checked)) return formatIssues(text, checked);
  return values
    .map((value) => {
      try {
        return String(evaluate(checked, { self: toCelValue(value, type) }, new CostTracker(20_000)));
      } catch (error) {
        if (error instanceof EvaluationError || error instanceof CostExceededError) return error.message;
        throw error;
      }
    })
    .join();
}

const words = [
  ...[
    'self',
    'oldSelf',
    '.a',
    '.s',
    '.l',
    '.m',
    '.t',
    '.e',
    '.?a',
    '[0]',
    '[?0]',
    '["x"]',
    '1',
    '-1',
    '2.5',
    '3u',
    '""',
  ],
  ...["'x'", 'true', 'null', 'x', '+', '-', '*', '/', '%', '==', '!=', '<', '>=', '&&', '||', '!', '?', ':', '(', ')'],
  ...[
    '[',
    ']',
    '{',
    '}',
    ',',
    'in',
    'has(',
    'size(',
    'type(',
    'int(',
    'string(',
    'dyn(',
    'duration("1h")',
    'timestamp(',
  ],
  ...['.all(x, ', '.exists(x, ', '.map(x, ', '.filter(x, ', '.matches(', '.split(', '.replace(', '.format(', '.join('],
  ...[
    '.substring(',
    '.sum()',
    '.max()',
    '.orValue(',
    'optional.of(',
    '.optMap(x, ',
    'quantity(',
    'url(',
    '.add(',
    '\\',
    '"',
  ],
];

describe('an expression from any text', () => {
  it('with any characters has an expected outcome', async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: anyCharacter, maxLength: 60 }),
        (text) => typeof describeOutcome(text) === 'string',
      ),
    );
  });

  it('with the words of the language has an expected outcome', async () => {
    const texts = fc
      .array(fc.constantFrom(...words), { maxLength: 25 })
      .map((parts) => parts.join(' ').replace(/ \./g, '.'));
    await fc.assert(
      fc.property(texts, (text) => typeof describeOutcome(text) === 'string'),
      { numRuns: 1000 },
    );
  });
});

/** Generates expressions that can be parsed, with any types. */
const expressions = fc.letrec<{ one: string }>((tie) => ({
  one: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.constantFrom(
      'self',
      'self.a',
      'self.s',
      'self.l',
      'self.m',
      'self.t',
      'self.e',
      '1',
      '"x"',
      '2.5',
      'null',
      '[1]',
      '{}',
    ),
    fc
      .tuple(tie('one'), fc.constantFrom('+', '-', '*', '/', '%', '==', '<', '&&', 'in'), tie('one'))
      .map(([a, op, b]) => `(${a} ${op} ${b})`),
    fc
      .tuple(
        fc.constantFrom('dyn', 'int', 'string', 'size', 'type', 'double', 'timestamp', 'duration', 'optional.of'),
        tie('one'),
      )
      .map(([f, a]) => `${f}(${a})`),
    fc
      .tuple(tie('one'), fc.constantFrom('all', 'exists', 'exists_one', 'map', 'filter'), tie('one'))
      .map(([a, m, b]) => `${a}.${m}(x, ${b})`),
    fc
      .tuple(
        tie('one'),
        fc.constantFrom('matches', 'split', 'startsWith', 'indexOf', 'join', 'format', 'orValue', 'or'),
        tie('one'),
      )
      .map(([a, f, b]) => `${a}.${f}(${b})`),
    fc.tuple(tie('one'), tie('one')).map(([a, b]) => `${a}[${b}]`),
    fc.tuple(tie('one'), tie('one'), tie('one')).map(([a, b, c]) => `(${a} ? ${b} : ${c})`),
  ),
}));

it('an expression with valid syntax has the same outcome each time', async () => {
  await fc.assert(
    fc.property(expressions.one, (text) => {
      // Without static types, far more expressions reach the evaluation.
      const loose = text.replaceAll(/self\.\w/g, (part) => `dyn(${part})`);
      expect(describeOutcome(loose)).toBe(describeOutcome(loose));
      expect(describeOutcome(text)).toBe(describeOutcome(text));
    }),
    { numRuns: 1000 },
  );
});
