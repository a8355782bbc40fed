/** The first field in which two values differ. */

import { isDeepStrictEqual } from 'node:util';

/**
 * A field that differs: its path, as `body.spec.containers[0].image`, and both values; undefined where it is missing.
 */
export interface FieldDifference {
  readonly path: string;
  readonly one: unknown;
  readonly other: unknown;
}

/** Returns the first field that differs, in the order of keys; undefined where none does. */
export function fieldDifference(one: unknown, other: unknown, path = ''): FieldDifference | undefined {
  if (isDeepStrictEqual(one, other)) return undefined;
  const oneFields = fieldsOf(one);
  const otherFields = fieldsOf(other);
  if (oneFields === undefined || otherFields === undefined || Array.isArray(one) !== Array.isArray(other))
    return { path, one, other };
  for (const key of new Set([...oneFields.keys(), ...otherFields.keys()])) {
    const difference = fieldDifference(oneFields.get(key), otherFields.get(key), join(path, key, Array.isArray(one)));
    if (difference !== undefined) return difference;
  }
  // The fields are equal, but not the values: a Set, or keys that exist with the value undefined.
  return { path, one, other };
}

function fieldsOf(value: unknown): Map<string, unknown> | undefined {
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [String(key), item]));
  return typeof value === 'object' && value !== null ? new Map(Object.entries(value)) : undefined;
}

function join(path: string, key: string, isItem: boolean): string {
  if (isItem) return `${path}[${key}]`;
  return path === '' ? key : `${path}.${key}`;
}
