/** The functions that make a list from another one (cel-go's `ext.Lists`). */

import { canonicalText, compareCelValues } from '../equality.ts';
import { type CostTracker, EvaluationError } from '../evaluation-error.ts';
import { List, typeNameOf, type Value } from '../value.ts';
import { globalOverload, memberOverload, type Overload } from './overload.ts';

/** The types whose values have an order. */
export const orderedTypes = ['int', 'uint', 'double', 'bool', 'duration', 'timestamp', 'string', 'bytes'] as const;

/** The cost of a call that makes a list, whatever its size. */
const creationCost = 11;
const noCost = () => 0;

/** Spends the cost of comparing all items with each other. */
function spendComparisons(items: List, costs: CostTracker): void {
  const first = items.size === 0 ? undefined : typeNameOf(items.at(0));
  const each = first === 'string' || first === 'bytes' ? 2.1 : 2;
  costs.spend(Math.floor(items.size ** 2 * each) + creationCost);
}

/** Sorts a list by keys, one for each item. Equal items keep their order. */
export function sortByKeys(list: List, keys: List, costs: CostTracker): List {
  spendComparisons(keys, costs);
  const all = keys.items();
  if (new Set(all.map(typeNameOf)).size > 1) throw new EvaluationError('list elements must have the same type');
  const indexes = all.map((_, i) => i).sort((a, b) => compareCelValues(all[a] ?? null, all[b] ?? null));
  return List.of(indexes.map((index) => list.at(index)));
}

function distinct([list]: readonly Value[], costs: CostTracker): List {
  spendComparisons(list as List, costs);
  const seen = new Map<string, Value>();
  for (const item of (list as List).items()) {
    const text = canonicalText(item, costs);
    if (!seen.has(text)) seen.set(text, item);
  }
  return List.of([...seen.values()]);
}

function slice([list, start, end]: readonly Value[], costs: CostTracker): List {
  const from = Number(start);
  const to = Number(end);
  const { size, at } = list as List;
  const refuse = (problem: string) => new EvaluationError(`cannot slice(${from}, ${to}), ${problem}`);
  if (from < 0 || to < 0) throw refuse('negative indexes not supported');
  if (from > to) throw refuse('start index must be less than or equal to end index');
  if (size < to) throw refuse(`list is length ${size}`);
  costs.spend(to - from + creationCost);
  return new List(to - from, (i) => at(from + i));
}

function flattened(list: List, depth: number): Value[] {
  return list.items().flatMap((item) => (item instanceof List && depth > 0 ? flattened(item, depth - 1) : [item]));
}

function flatten([list, levels = 1n]: readonly Value[], costs: CostTracker): List {
  const depth = Number(levels);
  if (depth < 0) throw new EvaluationError('level must be non-negative');
  costs.spend((list as List).size * depth + creationCost);
  return List.of(flattened(list as List, depth));
}

function range([count]: readonly Value[], costs: CostTracker): List {
  const size = Math.max(0, Number(count));
  costs.spend(size + creationCost);
  return new List(size, BigInt);
}

function reverse([list]: readonly Value[], costs: CostTracker): List {
  const { size, at } = list as List;
  costs.spend(size + creationCost);
  return new List(size, (i) => at(size - 1 - i));
}

/** The overloads of the functions that make a list from another one. */
export const listTransforms: readonly Overload[] = [
  memberOverload('slice', 'list(A), int, int', 'list(A)', slice, noCost),
  memberOverload('flatten', 'list(list(A))', 'list(A)', flatten, noCost),
  memberOverload('flatten', 'list(dyn), int', 'list(dyn)', flatten, noCost),
  memberOverload('reverse', 'list(A)', 'list(A)', reverse, noCost),
  memberOverload('distinct', 'list(A)', 'list(A)', distinct, noCost),
  globalOverload('lists.range', 'int', 'list(int)', range, noCost),
  ...orderedTypes.map((type) =>
    memberOverload(
      'sort',
      `list(${type})`,
      `list(${type})`,
      ([list], costs) => sortByKeys(list as List, list as List, costs),
      noCost,
    ),
  ),
];
