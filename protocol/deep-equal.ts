/** Deep equality of JSON values. Parts that both share by reference are not compared. */

import { ownField } from './copy-object.ts';
import { knownKeys } from './large-maps.ts';

/** Returns whether two JSON values are equal. An undefined field counts as absent. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a)) return Array.isArray(b) && equalLists(a, b);
  return !Array.isArray(b) && equalMaps(a as Record<string, unknown>, b as Record<string, unknown>);
}

function equalLists(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!deepEqual(a[i], b[i])) return false;
  return true;
}

function equalMaps(a: Readonly<Record<string, unknown>>, b: Readonly<Record<string, unknown>>): boolean {
  const keys = knownKeys(a);
  const otherKeys = knownKeys(b);
  if (keys !== undefined && otherKeys !== undefined) return equalLargeMaps(a, keys, b, otherKeys);
  let missing = 0;
  for (const field in a) {
    if (a[field] === undefined) continue;
    // An inherited function equals no JSON value, but the prototype looks like an empty map.
    if (!deepEqual(a[field], field === '__proto__' ? ownField(b, field) : b[field])) return false;
    missing++;
  }
  for (const field in b) if (b[field] !== undefined) missing--;
  return missing === 0;
}

function equalLargeMaps(
  a: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  b: Readonly<Record<string, unknown>>,
  otherKeys: readonly string[],
): boolean {
  return (
    keys.every((key) => deepEqual(a[key], ownField(b, key))) &&
    otherKeys.every((key) => b[key] === undefined || Object.hasOwn(a, key))
  );
}
