/** Functions on plain JSON values that copy only what changes. */

import { setField } from '../../../copy-object.ts';
import { isJsonObject, type JsonObject } from '../../../json-object.ts';
import { keysOf } from '../../../large-maps.ts';

/**
 * Replaces each field by the result of a function, or removes it if that is undefined. Returns the object itself if
 * nothing changes.
 */
export function mapFields(fields: JsonObject, make: (value: unknown, name: string) => unknown): JsonObject {
  const names = keysOf(fields);
  let changed: Record<string, unknown> | undefined;
  for (let i = 0; i < names.length; i++) {
    const name = names[i] as string;
    const value = make(fields[name], name);
    if (changed === undefined && value !== fields[name]) changed = copyNamed(fields, names.slice(0, i));
    if (changed !== undefined && value !== undefined) setField(changed, name, value);
  }
  return changed ?? fields;
}

function copyNamed(fields: JsonObject, names: readonly string[]): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const name of names) if (fields[name] !== undefined) setField(copy, name, fields[name]);
  return copy;
}

/** Copies an object. Unlike `Object.assign`, it also copies a field called `__proto__`. */
export function copyFields(fields: JsonObject): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const name of Object.keys(fields)) setField(copy, name, fields[name]);
  return copy;
}

/** Replaces each item by the result of a function. Returns the list itself if nothing changes. */
export function mapItems(
  items: readonly unknown[],
  make: (item: unknown, place: number) => unknown,
): readonly unknown[] {
  let changed: unknown[] | undefined;
  for (let i = 0; i < items.length; i++) {
    const newItem = make(items[i], i);
    if (changed === undefined && newItem !== items[i]) changed = items.slice(0, i);
    changed?.push(newItem);
  }
  return changed ?? items;
}

/** Returns the value at a path of fields, or undefined if there is none. */
export function valueAtPath(value: unknown, path: readonly string[]): unknown {
  let found = value;
  for (const name of path) {
    if (!isJsonObject(found) || !Object.hasOwn(found, name)) return undefined;
    found = found[name];
  }
  return found;
}

/** Returns the object with another value at a path. Creates missing objects on the way. */
export function withValueAtPath(value: unknown, path: readonly string[], inner: unknown): JsonObject {
  const fields = isJsonObject(value) ? value : {};
  const [name = '', ...rest] = path;
  const old = Object.hasOwn(fields, name) ? fields[name] : undefined;
  const copy = copyFields(fields);
  setField(copy, name, rest.length === 0 ? inner : withValueAtPath(old, rest, inner));
  return copy;
}
