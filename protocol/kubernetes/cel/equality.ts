/** Equality and order of CEL values (cel-go's `Equal` and `Compare`). */

import { type CostTracker, EvaluationError, noSuchOverloadError } from './evaluation-error.ts';
import { Bytes, CelMap, Duration, List, Opaque, Optional, Timestamp, TypeName, Uint, type Value } from './value.ts';

/** The cost of comparing one of the scalars in a value. */
const elementCost = 0.1;

/** Returns whether two values are equal. Values of different types are not, except for numbers. @throws CostExceeded */
export function areEqual(a: Value, b: Value, costs: CostTracker): boolean {
  costs.spend(elementCost);
  if (a === b) return true;
  const x = numericValue(a);
  const y = numericValue(b);
  // biome-ignore lint/suspicious/noDoubleEquals: bigint and number are compared by their numeric value.
  if (x !== undefined && y !== undefined) return x == y;
  if (a instanceof List && b instanceof List) return equalLists(a, b, costs);
  if (a instanceof CelMap && b instanceof CelMap) return equalFields(a, b, costs);
  if (a instanceof Optional && b instanceof Optional) {
    if (a.value === undefined || b.value === undefined) return a.value === b.value;
    return areEqual(a.value, b.value, costs);
  }
  const text = plainText(a);
  return text !== undefined && text === plainText(b);
}

function numericValue(value: Value): bigint | number | undefined {
  if (typeof value === 'bigint' || typeof value === 'number') return value;
  return value instanceof Uint ? value.value : undefined;
}

/** Compares two lists. The order does not matter if they are sets or maps. */
function equalLists(a: List, b: List, costs: CostTracker): boolean {
  if (a.size !== b.size) return false;
  if (a.facts !== undefined) return canonicalText(a, costs) === canonicalText(new List(b.size, b.at, a.facts), costs);
  for (let i = 0; i < a.size; i++) if (!areEqual(a.at(i), b.at(i), costs)) return false;
  return true;
}

function equalFields(a: CelMap, b: CelMap, costs: CostTracker): boolean {
  if (a.size !== b.size) return false;
  return a.keys().every((key) => {
    const one = a.find(key);
    const other = b.find(key);
    return one !== undefined && other !== undefined && areEqual(one, other, costs);
  });
}

/** Returns a string that is the same for equal values only. @throws CostExceeded */
export function canonicalText(value: Value, costs: CostTracker): string {
  costs.spend(elementCost);
  if (value instanceof List) {
    const items = Array.from({ length: value.size }, (_, i) => canonicalText(value.at(i), costs));
    return `[${(value.facts === undefined ? items : items.sort()).join()}]`;
  }
  if (value instanceof CelMap) {
    const entries = value
      .keys()
      .map((key) => `${canonicalText(key, costs)}:${canonicalText(value.find(key) ?? null, costs)}`);
    return `{${entries.sort().join()}}`;
  }
  if (value instanceof Optional) return `?${value.value === undefined ? '' : canonicalText(value.value, costs)}`;
  const number = numericValue(value);
  if (number !== undefined) return `${number}`;
  return typeof value === 'string' ? JSON.stringify(value) : (plainText(value) ?? String(value));
}

function plainText(value: Value): string | undefined {
  if (value instanceof Bytes) return `b${value.octets.join()}`;
  if (value instanceof Duration) return `d${value.nanos}`;
  if (value instanceof Timestamp) return `t${value.nanos}`;
  if (value instanceof TypeName) return `type ${value.name}`;
  return value instanceof Opaque ? `${value.type} ${value.equalityKey}` : undefined;
}

/** Returns the size of a value in characters, bytes, items or entries. */
export function sizeOf(value: Value): number {
  if (typeof value === 'string') return value.length;
  if (value instanceof Bytes) return value.octets.length;
  return value instanceof List || value instanceof CelMap ? value.size : 1;
}

/** Compares two values: the result is negative, 0 or positive. @throws EvaluationError if they have no order. */
export function compareCelValues(a: Value, b: Value): number {
  const [kind, x] = orderKeyOf(a);
  const [otherKind, y] = orderKeyOf(b);
  if (kind !== otherKind) throw noSuchOverloadError();
  if (Number.isNaN(x) || Number.isNaN(y)) throw new EvaluationError('NaN values cannot be ordered');
  return x < y ? -1 : x > y ? 1 : 0;
}

type OrderKey = readonly [kind: string, rank: bigint | number | string];

function orderKeyOf(value: Value): OrderKey {
  if (typeof value === 'boolean') return ['bool', value ? 1 : 0];
  if (typeof value === 'string') return ['string', value];
  if (value instanceof Timestamp) return ['timestamp', value.nanos];
  if (value instanceof Duration) return ['duration', value.nanos];
  if (value instanceof Bytes) return ['bytes', value.octets.map((octet) => String.fromCharCode(octet)).join('')];
  const number = numericValue(value);
  if (number === undefined) throw noSuchOverloadError();
  return ['number', number];
}
