/** Explains the result of an expression: the two sides of a comparison, and the objects that decide it. */

import { formatDuration } from '../../../protocol/flags.ts';
import type { CheckedExpression } from '../../../protocol/kubernetes/cel/checker.ts';
import { type CostTracker, EvaluationError } from '../../../protocol/kubernetes/cel/evaluation-error.ts';
import { evaluate } from '../../../protocol/kubernetes/cel/evaluator.ts';
import type { Call, Comprehension, Expression } from '../../../protocol/kubernetes/cel/syntax.ts';
import { formatTimestamp } from '../../../protocol/kubernetes/cel/timestamps.ts';
import {
  CelMap,
  Duration,
  List,
  Timestamp,
  typeNameOf,
  Uint,
  type Value,
} from '../../../protocol/kubernetes/cel/value.ts';
import { byName, listNames } from '../../../protocol/text/lists.ts';
import type { Variables } from './activation.ts';
import { pathOf } from './selections.ts';

/** Explains why a program evaluates to `holds`. @throws EvaluationError, CostExceeded */
export function explainResult(
  program: CheckedExpression,
  variables: Variables,
  holds: boolean,
  costs: CostTracker,
): string {
  return new Explanation(program, costs, !holds).why(program.root, variables, holds);
}

class Explanation {
  readonly #program: CheckedExpression;
  readonly #meter: CostTracker;
  /** A failure names the fields beside their values. */
  readonly #namesFields: boolean;

  constructor(program: CheckedExpression, costs: CostTracker, namesFields: boolean) {
    this.#namesFields = namesFields;
    this.#program = program;
    this.#meter = costs;
  }

  why(one: Expression, scope: Variables, holds: boolean): string {
    if (one.kind === 'fold') return this.#whyFold(one, scope);
    if (one.kind !== 'call') return this.#whyField(one, holds);
    const [first, second] = one.args;
    if (one.name === '!_' && first !== undefined) return this.why(first, scope, !holds);
    if (one.name === '_&&_' || one.name === '_||_') {
      // Only the sides with the same result as the whole expression explain it.
      const sides = one.args.filter((side) => this.#gives(side, scope, holds));
      return sides.map((side) => this.why(side, scope, holds)).join(' and ');
    }
    if (/^_[<>=!]=?_$/.test(one.name) && first !== undefined && second !== undefined)
      return this.#whyCompared(one, first, second, scope, holds);
    return holds ? 'it is true' : 'it is false';
  }

  #whyField(one: Expression, holds: boolean): string {
    const isTest = one.kind === 'select' && one.isTest;
    const field = this.#namesFields ? pathOf(one) : undefined;
    return field !== undefined && isTest ? `${field} is ${holds ? 'set' : 'not set'}` : `${field ?? 'it'} is ${holds}`;
  }

  /** Formats one side of a comparison. */
  #side(one: Expression, scope: Variables): string {
    const value = formatValue(this.#valueOf(one, scope));
    const field = this.#namesFields ? pathOf(one) : undefined;
    return field === undefined ? value : `${field} (${value})`;
  }

  #valueOf(root: Expression, scope: Variables): Value {
    return evaluate({ ...this.#program, root }, scope, this.#meter);
  }

  /** A part that fails decides nothing: CEL ignores it where another part decides, as after `has()`. */
  #gives(part: Expression, scope: Variables, result: boolean): boolean {
    try {
      return this.#valueOf(part, scope) === result;
    } catch (error) {
      if (error instanceof EvaluationError) return false;
      throw error;
    }
  }

  #whyCompared({ name }: Call, first: Expression, second: Expression, scope: Variables, holds: boolean): string {
    const words = `${this.#side(first, scope)} ${name.slice(1, -1)} ${this.#side(second, scope)}`;
    const counted = [first, second].flatMap((side) => this.#countedIn(side, scope));
    const names = counted.length === 0 ? '' : ` (${listTitles(counted)})`;
    return `${words}${holds ? '' : ' is false'}${names}`;
  }

  /** Returns the objects that `....size()` has counted. */
  #countedIn(side: Expression, scope: Variables): Value[] {
    if (side.kind !== 'call' || side.name !== 'size') return [];
    const list = side.target ?? side.args[0];
    const value = list === undefined ? undefined : this.#valueOf(list, scope);
    return value instanceof List ? value.items() : [];
  }

  /** For `all`, names the items for which it is false; for other macros, those for which it is true. */
  #whyFold(one: Comprehension, scope: Variables): string {
    const range = this.#valueOf(one.range, scope);
    const items = range instanceof List ? range.items() : range instanceof CelMap ? [...range.keys()] : [];
    const decidingValue = one.macro !== 'all';
    const deciding = items.filter((item) => this.#gives(one.body, { ...scope, [one.variable]: item }, decidingValue));
    const [first] = deciding;
    if (first === undefined) return decidingValue ? `true for none of ${items.length}` : `true for all ${items.length}`;
    if (deciding.length > 1) return `${decidingValue ? 'true' : 'not true'} for ${listTitles(deciding)}`;
    return `${titleOf(first)}: ${this.why(one.body, { ...scope, [one.variable]: first }, decidingValue)}`;
  }
}

function listTitles(values: readonly Value[]): string {
  return listNames(values.map(titleOf).sort(byName));
}

/** Returns the name of an object as kubectl writes it, or of anything else with a name. */
function titleOf(value: Value): string {
  if (!(value instanceof CelMap)) return formatValue(value);
  const metadata = value.find('metadata');
  const named = metadata instanceof CelMap ? metadata : value;
  const [name, namespace] = ['name', 'namespace'].map((field) => named.find(field));
  if (typeof name !== 'string') return formatValue(value);
  return typeof namespace === 'string' && namespace !== 'default' ? `${namespace}/${name}` : name;
}

function formatValue(value: Value): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value instanceof Duration) return formatDuration(Number(value.nanos) / 1e6);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof List) return value.size === 0 ? 'none' : `[${listTitles(value.items())}]`;
  if (typeof value === 'number') return String(Number(value.toPrecision(4)));
  return typeof value === 'bigint' || typeof value === 'boolean' || value === null ? String(value) : typeNameOf(value);
}
