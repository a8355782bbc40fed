/** Reads and sets the fields of plain values by their paths. */

import { isJsonObject } from '../../protocol/json-object.ts';

/** The keys and indexes on the way to a field. */
export type FieldPath = readonly (string | number)[];

/** Returns the value at a path; undefined where there is none. */
export function fieldAt(value: unknown, path: FieldPath): unknown {
  return path.reduce((outer, step) => (outer as Record<string | number, unknown> | null | undefined)?.[step], value);
}

/** Returns a copy of a value with a field set, and the maps on the way to it. `null` removes the field. */
export function withField<T>(outer: T, path: FieldPath, value: unknown): T;
export function withField(outer: unknown, [step, ...rest]: FieldPath, value: unknown): unknown {
  if (step === undefined) return value;
  if (value === null && fieldAt(outer, [step, ...rest]) === undefined) return outer;
  const inner = withField(fieldAt(outer, [step]), rest, value);
  const isRemoved = value === null && rest.length === 0;
  if (typeof step === 'number')
    return (Array.isArray(outer) ? outer : []).toSpliced(step, 1, ...(isRemoved ? [] : [inner]));
  const fields = isJsonObject(outer) ? outer : {};
  if (!isRemoved) return { ...fields, [step]: inner };
  return Object.fromEntries(Object.entries(fields).filter(([key]) => key !== step));
}

/** Merges the values of a chart. A null stays, since it tells Helm to drop a default. */
export function joinValues(first: unknown, second: unknown): unknown {
  if (!isJsonObject(first) || !isJsonObject(second)) return second;
  return {
    ...first,
    ...Object.fromEntries(Object.entries(second).map(([key, one]) => [key, joinValues(first[key], one)])),
  };
}
