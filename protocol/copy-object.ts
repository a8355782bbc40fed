/** Copies of plain objects with changed fields, and access to fields of any name. */

import { knownKeys, rememberKeys } from './large-maps.ts';

/**
 * Copies an object, so that fields can be added to the copy.
 *
 * This is not `{ ...object }`: V8 gives such a copy a hidden class of its own as soon as it gets a field that the
 * object did not have, as in `{ ...object, more }`. Code that reads it later then sees a new class each time. A spread
 * that adds no new field, or has its own fields first (`{ more, ...object }`), is as good as this function.
 */
export function copyOf<T extends object>(object: T): T {
  // Assigning a field of that name would set the copy's prototype.
  return Object.hasOwn(object, '__proto__') ? { ...object } : Object.assign({}, object);
}

/** Reads a field whose name a user has chosen. `fields[name]` would also find `constructor`, which every object inherits. */
export function ownField<Value>(fields: Readonly<Record<string, Value>> | undefined, name: string): Value | undefined {
  const value = fields?.[name];
  // All that is inherited is a function, except for `__proto__`. Asking that first is faster.
  const mayBeInherited = typeof value === 'function' || (value !== undefined && name === '__proto__');
  return mayBeInherited && !Object.hasOwn(fields as object, name) ? undefined : value;
}

/** Sets a field with any name, even `__proto__`. */
export function setField(fields: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== '__proto__') fields[name] = value;
  else Object.defineProperty(fields, name, { value, enumerable: true, configurable: true, writable: true });
}

/** Copies an object with changed or additional fields; see `copyOf`. */
export function copyWith<T, Fields extends object>(object: T, fields: Fields): T & Fields {
  return Object.assign({}, object, fields);
}

/** Returns a list with each item changed by a function; the list itself if all items stay as they are. */
export function withItems<T>(list: readonly T[], change: (item: T, index: number) => T): readonly T[] {
  let copy: T[] | undefined;
  for (let i = 0; i < list.length; i++) {
    const item = change(list[i] as T, i);
    if (item === list[i]) continue;
    copy ??= [...list];
    copy[i] = item;
  }
  return copy ?? list;
}

/** Copies an object with changed or additional fields. Those given as undefined are removed. */
export function withFields(object: object, change: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const keys = knownKeys(object);
  if (keys !== undefined) return changeLargeMap(object as Readonly<Record<string, unknown>>, keys, change);
  const copy = copyOf(object as Record<string, unknown>);
  let isLess = false;
  for (const field in change) {
    if (change[field] !== undefined) setField(copy, field, change[field]);
    else if (ownField(copy, field) !== undefined) isLess = true;
  }
  if (!isLess) return copy;
  // A new object, since deleting from a copy would make V8 keep it as a slow map.
  const less: Record<string, unknown> = {};
  for (const field in copy)
    if (!Object.hasOwn(change, field) || change[field] !== undefined) setField(less, field, copy[field]);
  return less;
}

/** Does the same for a large map, key by key: V8 takes much longer to copy it as a whole. */
function changeLargeMap(
  map: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  change: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  const copied: string[] = [];
  const add = (key: string, value: unknown) => {
    if (value === undefined) return;
    setField(copy, key, value);
    copied.push(key);
  };
  for (const key of keys) add(key, Object.hasOwn(change, key) ? change[key] : map[key]);
  for (const key of Object.keys(change)) if (!Object.hasOwn(map, key)) add(key, change[key]);
  rememberKeys(copy, copied);
  return copy;
}
