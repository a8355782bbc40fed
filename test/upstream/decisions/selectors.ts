/** Selectors of labels and fields: how they are read and written, and what they match. */

import * as fc from 'fast-check';
import { FieldSelectorError, parseFieldSelector } from '../../../protocol/kubernetes/selectors/field-selectors.ts';
import {
  formatSelector,
  matchesLabels,
  parseSelector,
  type Selector,
  SelectorError,
  selectorFromLabelSelector,
} from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { LabelSelector } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

const key = fc.constantFrom('a', 'b', 'c', 'in', 'notin', 'x.io/a');
const value = fc.constantFrom('1', '2', '10', '-3', 'v', 'w', '', 'in', 'A.b-c_d');
const set = fc.dictionary(key, value, { maxKeys: 4 });
const blank = fc.constantFrom('', '', '', ' ', '  ', '\t');

const requirement = fc
  .tuple(
    key,
    fc.constantFrom('=', '==', '!=', ' in ', ' notin ', '', '!', '>', '<'),
    fc.array(value, { maxLength: 3 }),
    blank,
  )
  .map(([name, operator, values, space]) => {
    if (operator === '') return `${name}${space}`;
    if (operator === '!') return `!${space}${name}`;
    if (operator.endsWith(' ')) return `${name}${operator}${space}(${values.join(`${space},`)}${space})`;
    return `${name}${space}${operator}${space}${values[0] ?? ''}`;
  });
const query = fc.array(requirement, { maxLength: 4 }).map((requirements) => requirements.join(','));

/** Texts with something wrong in them, most of the time. */
const broken = fc
  .tuple(query, fc.constantFrom(',', '(', ')', '!', '=', '<', ' ', '$', 'in', 'é', '-', ',,', '()'), fc.nat(20))
  .map(([text, more, at]) => `${text.slice(0, at)}${more}${text.slice(at)}`);

const labelSelector: fc.Arbitrary<LabelSelector> = fc.record(
  {
    // Of several wrong labels, Go reports any.
    matchLabels: fc.oneof(
      { weight: 9, arbitrary: fc.dictionary(key, fc.constantFrom('1', 'v', ''), { maxKeys: 3 }) },
      fc.dictionary(fc.constantFrom('a', '-a'), value, { maxKeys: 1 }),
    ),
    matchExpressions: fc.array(
      fc.record({
        key: fc.oneof({ weight: 20, arbitrary: key }, fc.constantFrom('', 'a b')),
        operator: fc.oneof(
          { weight: 20, arbitrary: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist') },
          fc.constantFrom('Gt', ''),
        ),
        values: fc.array(value, { maxLength: 2 }),
      }),
      { maxLength: 3 },
    ),
  },
  { requiredKeys: [] },
);

function select(read: () => Selector, labels: Record<string, string>) {
  try {
    const selector = read();
    return { text: formatSelector(selector) || undefined, matches: matchesLabels(selector, labels) };
  } catch (error) {
    if (error instanceof SelectorError) return { error: error.message, matches: false };
    throw error;
  }
}

const fieldWord = fc.string({
  unit: fc.constantFrom('a', 'b', 'x', '.', '\\', ',', '=', '!', '\\,', ' '),
  maxLength: 4,
});
const fieldQuery = fc
  .array(fc.tuple(fieldWord, fc.constantFrom('=', '==', '!=', ''), fieldWord), { maxLength: 3 })
  .map((terms) => terms.map((term) => term.join('')).join(','));

export const decisions = [
  decision({
    name: 'selectors: of a query',
    upstream: 'labels.Parse and Selector.Matches',
    input: fc.record({ text: fc.oneof({ weight: 3, arbitrary: query }, broken), set }),
    decide: (input) => select(() => parseSelector(input.text), input.set),
  }),
  decision({
    name: 'selectors: of an object',
    upstream: 'meta.LabelSelectorAsSelector and Selector.Matches',
    input: fc.record({ selector: fc.oneof({ weight: 9, arbitrary: labelSelector }, fc.constant(null)), set }),
    decide: (input) => select(() => selectorFromLabelSelector(input.selector ?? undefined), input.set),
  }),
  decision({
    name: 'selectors: of fields',
    upstream: 'fields.ParseSelector and Selector.Matches',
    input: fc.record({ text: fieldQuery, set: fc.dictionary(fieldWord, fieldWord, { maxKeys: 2 }) }),
    decide: (input) => {
      try {
        const terms = parseFieldSelector(input.text);
        return {
          matches: terms.every(({ field, op, value }) => (op === '=') === ((input.set[field] ?? '') === value)),
        };
      } catch (error) {
        if (error instanceof FieldSelectorError) return { error: error.message, matches: false };
        throw error;
      }
    },
  }),
];
