/** Converts fields of objects and messages into text, to compare them. */

import { pathOf } from '../../field-path.ts';

/** Returns the value at a path such as `status.phase` as text; without a path, the whole object. */
export function textAt(object: unknown, field = ''): string {
  let at = object;
  for (const part of pathOf(field) ?? []) at = (at as Record<string | number, unknown> | undefined | null)?.[part];
  return textOf(at);
}

/** Returns a value as text. A missing value equals null. */
export function textOf(value: unknown): string {
  return JSON.stringify(value ?? null);
}
