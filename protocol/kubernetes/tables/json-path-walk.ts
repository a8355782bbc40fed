/** Evaluation of JSONPath expressions. */

import { goPlain, goType, sortedEntries } from '../apply/go-json.ts';
import { fieldsOf } from './fields.ts';
import { type JsonPath, JsonPathError, type PathStep, type Slice } from './json-path.ts';

/** How many values a path may visit. Users write the paths, and a few `..` in a row visit very many. */
const maxVisited = 100_000;

/**
 * Returns the values at a path; none if a field on the way is missing.
 *
 * @throws JsonPathError if the path does not match the object, such as an index beyond a list's end
 */
export function findByPath(path: JsonPath, object: unknown, limit = maxVisited): unknown[] {
  return follow(path, [object], { left: limit });
}

/** The number of values that may still be visited. */
interface Budget {
  left: number;
}

function follow(path: JsonPath, start: unknown[], budget: Budget): unknown[] {
  let values = start;
  for (const step of path) {
    budget.left -= values.length + 1;
    if (budget.left < 0) throw new JsonPathError('the path visits too many values');
    values = applyStep(step, values, budget);
  }
  return values;
}

function applyStep(step: PathStep, values: unknown[], budget: Budget): unknown[] {
  switch (step.kind) {
    case 'field':
      return values.flatMap((value) => fieldOf(value, step.name));
    case 'wildcard':
      return values.flatMap(childrenOf);
    case 'recursive':
      return descendantsOf(values, budget);
    case 'slice':
      return slicesOf(values, step.slice);
    case 'union':
      return step.paths.flatMap((path) => follow(path, values, budget));
    case 'filter':
      return values.flatMap((value) => itemsOf(value, true).filter((item) => passes(item, step, budget)));
    case 'literal':
      // A text is returned once. A number or boolean is returned once for each current value.
      return typeof step.value === 'string' ? [step.value] : values.map(() => step.value);
    case 'identifier':
      // Loops (`range`, `end`) belong to templates, which have several paths.
      throw new JsonPathError(`unrecognized identifier ${step.name}`);
  }
}

function fieldOf(value: unknown, name: string): unknown[] {
  const fields = fieldsOf(value);
  return Object.hasOwn(fields, name) && fields[name] !== undefined ? [fields[name]] : [];
}

/** Returns the items of a list, the values of an object by key, or the bytes of a text, as client-go does. */
function childrenOf(value: unknown): unknown[] {
  if (Array.isArray(value)) return value;
  if (typeof value === 'string') return [...new TextEncoder().encode(value)];
  return sortedEntries(fieldsOf(value)).map(([, child]) => child);
}

/** Returns all nested values that are not empty and no numbers or booleans, the outer ones first. */
function descendantsOf(values: unknown[], budget: Budget): unknown[] {
  const found: unknown[] = [];
  const waiting = values.toReversed();
  while (waiting.length > 0) {
    const value = waiting.pop();
    const children = childrenOf(value);
    budget.left -= children.length + 1;
    if (budget.left < 0) throw new JsonPathError('the path visits too many values');
    if (children.length > 0) found.push(value);
    for (let i = children.length - 1; i >= 0; i--) waiting.push(children[i]);
  }
  return found;
}

function itemsOf(value: unknown, isFiltered = false): unknown[] {
  if (Array.isArray(value)) return value;
  if (isFiltered) throw new JsonPathError(`${goPlain(value)} is not array or slice and cannot be filtered`);
  throw new JsonPathError(`${Number.isInteger(value) ? 'int64' : goType(value)} is not array or slice`);
}

/** Returns the slices of all values. As in client-go, values after an empty slice are ignored. */
function slicesOf(values: unknown[], slice: Slice): unknown[] {
  const found: unknown[] = [];
  for (const value of values) {
    if (value === null || value === undefined) continue;
    const items = sliceOf(value, slice);
    if (items.length === 0) break;
    for (const item of items) found.push(item);
  }
  return found;
}

/** Returns a slice of a list. Negative indices count from the end. An index beyond the list is an error. */
function sliceOf(value: unknown, slice: Slice): unknown[] {
  const items = itemsOf(value);
  const count = items.length;
  let from = slice.from ?? 0;
  let to = slice.to ?? count;
  if (from < 0) from += count;
  if (to < 0 || (to === 0 && slice.isSingle)) to += count;
  if (from === to) return [];
  const outOfBounds = (index: number) =>
    new JsonPathError(`array index out of bounds: index ${index}, length ${count}`);
  if (from < 0 || from >= count) throw outOfBounds(from);
  if (to < 0 || to > count) throw outOfBounds(to - 1);
  if (from > to) throw new JsonPathError(`starting index ${from} is greater than ending index ${to}`);
  const { step = 1 } = slice;
  if (step <= 0) throw new JsonPathError('step must be > 0');
  return items.slice(from, to).filter((_, i) => i % step === 0);
}

function passes(item: unknown, { left, operator, right }: PathStep & { kind: 'filter' }, budget: Budget): boolean {
  const lefts = follow(left, [item], budget);
  if (operator === 'exists') return lefts.length > 0;
  const rights = lefts.length === 0 ? [] : follow(right, [item], budget);
  if (lefts.length > 1 || rights.length > 1) throw new JsonPathError('can only compare one element at a time');
  return rights.length === 1 && compare(lefts[0], operator, rights[0]);
}

/** Compares two values as Go's templates do: only values of the same type are comparable. */
function compare(left: unknown, operator: string, right: unknown): boolean {
  const kind = kindOf(left);
  if (kind !== kindOf(right) || kind === undefined) throw new JsonPathError('incompatible types for comparison');
  if (operator === '==') return left === right;
  if (operator === '!=') return left !== right;
  if (kind === 'boolean') throw new JsonPathError('invalid type for comparison');
  const a = left as number;
  const b = right as number;
  switch (operator) {
    case '<':
      return a < b;
    case '<=':
      return a <= b;
    case '>':
      return a > b;
    case '>=':
      return a >= b;
    default:
      throw new JsonPathError(`unrecognized filter operator ${operator}`);
  }
}

function kindOf(value: unknown): string | undefined {
  if (typeof value === 'string' || typeof value === 'boolean') return typeof value;
  if (typeof value !== 'number') return undefined;
  return Number.isInteger(value) ? 'integer' : 'float';
}
