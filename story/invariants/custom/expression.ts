/** CEL expressions over a cluster: checked before a run, compiled once, and evaluated at any moment of it. */

import { formatType } from '../../../protocol/kubernetes/cel/cel-type.ts';
import { type CheckedExpression, checkExpression } from '../../../protocol/kubernetes/cel/checker.ts';
import { MacroResultCache } from '../../../protocol/kubernetes/cel/list-key-cache.ts';
import type { ExpressionIssue } from '../../../protocol/kubernetes/cel/syntax.ts';
import { closestWord } from '../../../protocol/spelling.ts';
import type { CelEnvironment } from './environment.ts';

/** A compiled expression. */
export interface Expression {
  readonly text: string;
  readonly program: CheckedExpression;
  readonly vocabulary: CelEnvironment;
  readonly remembered: MacroResultCache;
  /** The resources it uses, with their groups. Writes to other resources do not change its result. */
  readonly resources: ReadonlySet<string>;
  /** Whether the result can change without any write. */
  readonly isTimed: boolean;
}

/** The required type of the result. */
export type ExpressionType = 'truth' | 'number';

/** An error in the text of an expression. */
export interface ExpressionError {
  /** Where, counted in characters from its beginning. */
  readonly at: number;
  readonly what: string;
  readonly fix: string;
}

const allowedKinds: Readonly<Record<ExpressionType, readonly string[]>> = {
  truth: ['bool', 'dyn'],
  number: ['int', 'uint', 'double', 'duration', 'dyn'],
};

const compiled = new WeakMap<CelEnvironment, Map<string, Expression>>();

/** Compiles an expression. Returns only the first error, since the others are often its consequences. */
export function compile(text: string, vocabulary: CelEnvironment, type: ExpressionType): Expression | ExpressionError {
  const all = compiled.get(vocabulary) ?? new Map<string, Expression>();
  compiled.set(vocabulary, all);
  const key = `${type} ${text}`;
  const cached = all.get(key);
  if (cached !== undefined) return cached;
  const program = checkExpression(text, vocabulary.types);
  if (!('root' in program)) {
    const [first = { at: 0, message: 'it is not an expression' }] = program.toSorted((a, b) => a.at - b.at);
    return problemOf(first);
  }
  if (!allowedKinds[type].includes(program.type.kind)) {
    const what = `returns ${formatType(program.type)}, not ${type === 'truth' ? 'true or false' : 'a number or a duration'}`;
    return {
      at: 0,
      what,
      fix: type === 'truth' ? 'compare it with something' : 'count something, as in pods.size()',
    };
  }
  const uses = [...program.usedVariables];
  const resources = new Set(uses.flatMap((name) => vocabulary.kinds.get(name)?.resource ?? []));
  const isTimed = ['now', 'traffic', 'cost'].some((name) => uses.includes(name));
  const expression = { text, program, vocabulary, remembered: new MacroResultCache(), resources, isTimed };
  all.set(key, expression);
  return expression;
}

function problemOf({ at, message, unknown }: ExpressionIssue): ExpressionError {
  if (unknown === undefined)
    return { at, what: readableMessage(message), fix: 'see docs/reference/invariants.md for examples' };
  const known = [...unknown.known].filter((name) => !/^[_@]/.test(name));
  const suggestion = closestWord(unknown.word, known);
  const some = known.slice(0, 12).join(', ');
  return {
    at,
    what: `there is no "${unknown.word}"`,
    fix:
      suggestion === undefined
        ? `available${known.length > 12 ? ', among others' : ''}: ${some}`
        : `did you mean "${suggestion}"?`,
  };
}

/** Simplifies cel-go's messages: operators are written `_<_`, and all possible tokens are listed. */
function readableMessage(message: string): string {
  return message.replace(/_([^\w\s]+)_/g, '$1').replace(/ expecting \{.*/, '');
}
