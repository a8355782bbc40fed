/** The fields in which two values differ. Each user says what counts as the same, and which items of two lists belong together. */

import { ownField } from './copy-object.ts';

/** A field that differs: its path, as `spec.containers[0].image`, and both values; undefined where it is missing. */
export interface FieldDifference<Value = unknown> {
  readonly path: string;
  readonly one: Value | undefined;
  readonly other: Value | undefined;
}

/** Two items that are compared, and what stands between the brackets of their path. */
export type ItemPair = readonly [label: string | number, one: unknown, other: unknown];

/** How two values are compared. */
export interface FieldComparison {
  /** Returns whether two values that are not identical need no closer look. */
  isSame?(one: unknown, other: unknown): boolean;
  /** Returns undefined for lists that differ as a whole. */
  pairItems(one: readonly unknown[], other: readonly unknown[]): readonly ItemPair[] | undefined;
  /** Chooses and orders the fields that either of two objects has. */
  chooseFields?(names: string[]): readonly string[];
}

/** Returns the innermost fields that differ. */
export function fieldDifferences(one: unknown, other: unknown, how: FieldComparison, path = ''): FieldDifference[] {
  if (one === other || how.isSame?.(one, other)) return [];
  const pairs = Array.isArray(one) && Array.isArray(other) ? how.pairItems(one, other) : undefined;
  if (pairs !== undefined) return pairs.flatMap(([label, a, b]) => fieldDifferences(a, b, how, `${path}[${label}]`));
  const left = fieldsOf(one);
  const right = fieldsOf(other);
  if (left === undefined || right === undefined) return [{ path, one, other }];
  const names = [...new Set([...Object.keys(left), ...Object.keys(right)])];
  return (how.chooseFields?.(names) ?? names).flatMap((name) =>
    fieldDifferences(ownField(left, name), ownField(right, name), how, path === '' ? name : `${path}.${name}`),
  );
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> | undefined {
  if (value instanceof Map) return Object.fromEntries(value);
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Set)
    ? (value as never)
    : undefined;
}
