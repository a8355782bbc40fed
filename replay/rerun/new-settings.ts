/** Compares records of two releases, of which the later one may have more settings. */

import { isDeepStrictEqual } from 'node:util';
import { componentFlags } from '../../cluster/components.ts';
import type { Flags } from '../../protocol/flags.ts';
import { isJsonObject } from '../../protocol/json-object.ts';

function isDefault(name: string, value: unknown): boolean {
  return Object.values<Flags>(componentFlags).some(
    (flags) => Object.hasOwn(flags, name) && isDeepStrictEqual(flags[name]?.fallback, value),
  );
}

/** Returns whether a value equals a recorded one, apart from flags that only it has, with their defaults. */
export function equalsApartFromNewSettings(current: unknown, recorded: unknown): boolean {
  if (isDeepStrictEqual(current, recorded)) return true;
  if (Array.isArray(current) && Array.isArray(recorded))
    return (
      current.length === recorded.length && current.every((one, i) => equalsApartFromNewSettings(one, recorded[i]))
    );
  if (!isPlain(current) || !isPlain(recorded)) return false;
  return (
    Object.keys(recorded).every((key) => Object.hasOwn(current, key)) &&
    Object.entries(current).every(([key, value]) =>
      Object.hasOwn(recorded, key) ? equalsApartFromNewSettings(value, recorded[key]) : isDefault(key, value),
    )
  );
}

/** The entries of a Map, a Set or a Date are no fields, so they would go unseen. */
function isPlain(value: unknown): value is Record<string, unknown> {
  return isJsonObject(value) && [Object.prototype, null].includes(Object.getPrototypeOf(value));
}
