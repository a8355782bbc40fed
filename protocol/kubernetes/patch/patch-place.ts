/** The places in a document that a JSON patch reads and changes. */

import { ownField, setField } from '../../copy-object.ts';
import { PatchError } from './strategic-merge.ts';

type Fields = Record<string, unknown>;

/** An item of a list, or a field of a map. It need not be there yet. */
export interface PatchPlace {
  readonly container: Fields | unknown[];
  readonly key: string;
}

/** Returns the place at a JSON pointer, or undefined if no list or map is around it. */
export function findPlace(root: unknown, pointer: string): PatchPlace | undefined {
  const keys = pointer.split('/').slice(1).map(unescapeKey);
  const key = keys.pop();
  if (key === undefined) return undefined;
  let container = root;
  for (const outer of keys) {
    if (!isContainer(container)) return undefined;
    container = Array.isArray(container) ? itemAt(container, outer) : ownField(container, outer);
  }
  return isContainer(container) ? { container, key } : undefined;
}

function unescapeKey(key: string): string {
  return key.replace(/~[01]/g, (escaped) => (escaped === '~1' ? '/' : '~'));
}

function isContainer(value: unknown): value is Fields | unknown[] {
  return typeof value === 'object' && value !== null;
}

function itemAt(list: readonly unknown[], key: string): unknown {
  const index = parseIndex(key, list.length);
  return typeof index === 'string' ? undefined : list[index];
}

/** Returns the value at a place; undefined for a missing field. @throws PatchError for a missing item */
export function valueAt({ container, key }: PatchPlace): unknown {
  return Array.isArray(container) ? container[indexOf(key, container.length)] : ownField(container, key);
}

/** Sets a field, or inserts an item; `-` is the end of the list. @throws PatchError if the list is too short */
export function insertAt({ container, key }: PatchPlace, value: unknown): void {
  if (!Array.isArray(container)) setField(container, key, value);
  else if (key === '-') container.push(value);
  else if (!isNumber(key)) throw new PatchError(`value was not a proper array index: '${key}': ${notNumber(key)}`);
  else container.splice(indexOf(key, container.length + 1), 0, value);
}

/** Sets a field or an item. @throws PatchError for a missing item */
export function replaceAt({ container, key }: PatchPlace, value: unknown): void {
  if (!Array.isArray(container)) {
    setField(container, key, value);
    return;
  }
  const index = parseIndex(key, container.length);
  if (typeof index === 'string') throw new PatchError('missing value');
  container[index] = value;
}

/** Removes a field or an item. @throws PatchError if there is none */
export function removeAt({ container, key }: PatchPlace): void {
  if (Array.isArray(container)) container.splice(indexOf(key, container.length), 1);
  else if (Object.hasOwn(container, key)) delete container[key];
  else throw new PatchError(`Unable to remove nonexistent key: ${key}: missing value`);
}

function indexOf(key: string, count: number): number {
  const index = parseIndex(key, count);
  if (typeof index === 'string') throw new PatchError(index);
  return index;
}

/** Returns the index of one of `count` items, or why there is none. Negative ones count from the end. */
function parseIndex(key: string, count: number): number | string {
  if (!isNumber(key)) return notNumber(key);
  const index = Number(key) < 0 ? Number(key) + count : Number(key);
  return index >= 0 && index < count ? index : `Unable to access invalid index: ${key}: invalid index referenced`;
}

function isNumber(key: string): boolean {
  return /^[-+]?\d+$/.test(key);
}

function notNumber(key: string): string {
  return `strconv.Atoi: parsing "${key}": invalid syntax`;
}

/** Copies a JSON value, which other objects may share. */
export function deepCopy(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(deepCopy);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([field, inner]) => [field, deepCopy(inner)]));
}
