/** Strategic merge patch, which merges lists by their merge keys and follows the directives in the patch. */

import { ownField, setField, withFields, withItems } from '../../copy-object.ts';
import { isJsonObject, type JsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';
import { goPlain } from '../apply/go-json.ts';
import { fieldOf, mergeKeyOf, type SchemaNode } from '../schema/schema.ts';

type List = readonly unknown[];

const directive = '$patch';

const retainKeys = '$retainKeys';

const deletions = '$deleteFromPrimitiveList/';

const orders = '$setElementOrder/';

/** A patch that cannot be applied. The message is the one of Kubernetes. */
export class PatchError extends Error {
  override readonly name = 'PatchError';
}

/**
 * Merges a patch into an object. Unchanged parts are shared, and the object itself is returned if nothing changes.
 *
 * @throws PatchError with the messages of apimachinery's `strategicpatch`.
 */
export function strategicMerge(original: JsonObject, patch: JsonObject, node: SchemaNode | undefined): JsonObject {
  const operation = patch[directive];
  if (operation === 'replace') return asWritten(patch) as JsonObject;
  if (operation === 'delete') return {};
  if (operation !== undefined && operation !== 'merge')
    throw new PatchError(`unknown patch type: ${goPlain(operation)}`);
  return hasDirectives(patch) ? mergeDirected(original, patch, node) : mergePlain(original, patch, node);
}

function hasDirectives(patch: JsonObject): boolean {
  for (const field of keysOf(patch)) if (isDirective(field)) return true;
  return false;
}

function isDirective(field: string): boolean {
  return field[0] === '$';
}

function mergePlain(original: JsonObject, patch: JsonObject, node: SchemaNode | undefined): JsonObject {
  let changed: Record<string, unknown> | undefined;
  for (const field of keysOf(patch)) {
    const old = ownField(original, field);
    const patched = patch[field];
    const value = patched === null ? undefined : mergeValue(old, patched, fieldOf(node, field));
    if (value === old) continue;
    changed ??= {};
    setField(changed, field, value);
  }
  return changed === undefined ? original : withFields(original, changed);
}

function mergeDirected(original: JsonObject, patch: JsonObject, node: SchemaNode | undefined): JsonObject {
  const base = applyRetainKeys(original, patch);
  const changed: Record<string, unknown> = {};
  for (const [field, change] of fieldChanges(patch)) {
    const value = mergeField(ownField(base, field), change, fieldOf(node, field));
    if (value !== ownField(base, field)) setField(changed, field, value);
  }
  return Object.keys(changed).length === 0 ? base : withFields(base, changed);
}

/** The change of one field: its new value, and for a list the removed items and the new order. */
interface FieldChange {
  value?: unknown;
  removed?: List;
  order?: List;
}

function fieldChanges(patch: JsonObject): Map<string, FieldChange> {
  const changes = new Map<string, FieldChange>();
  const of = (field: string): FieldChange => {
    return changes.getOrInsertComputed(field, () => ({}));
  };
  for (const key of Object.keys(patch)) {
    const value = patch[key];
    if (!isDirective(key)) of(key).value = value;
    else if (key.startsWith(deletions)) of(key.slice(deletions.length)).removed = listOf(key, value);
    else if (key.startsWith(orders)) of(key.slice(orders.length)).order = listOf(key, value);
  }
  return changes;
}

function listOf(key: string, value: unknown): List {
  if (!Array.isArray(value)) throw new PatchError(`expected a list in ${key}`);
  return value;
}

/** Applies `$retainKeys`: only these fields of the original stay, and the patch may not set any others. */
function applyRetainKeys(original: JsonObject, patch: JsonObject): JsonObject {
  const keys = patch[retainKeys];
  if (keys === undefined) return original;
  if (!Array.isArray(keys)) throw new PatchError('invalid patch format of retainKeys list');
  const retained = new Set<unknown>(keys);
  for (const key of Object.keys(patch)) {
    const isGiven = !isDirective(key) && patch[key] !== null;
    if (isGiven && !retained.has(key)) throw new PatchError('invalid patch format of retainKeys list');
  }
  const fields = Object.keys(original);
  const staying = fields.filter((field) => retained.has(field));
  return staying.length === fields.length
    ? original
    : Object.fromEntries(staying.map((field) => [field, original[field]]));
}

function mergeField(old: unknown, { value, removed, order }: FieldChange, node: SchemaNode | undefined): unknown {
  if (value === null) return undefined;
  if (removed === undefined && order === undefined) return mergeValue(old, value, node);
  const base: List = Array.isArray(old) ? old : [];
  const key = mergeKeyOf(node);
  if (order !== undefined && (value !== undefined || old !== undefined)) checkOrder(base, value, order, key);
  const without = new Set(removed);
  const remaining = removed === undefined ? base : base.filter((item) => !without.has(item));
  const merged =
    value === undefined
      ? remaining
      : old === undefined
        ? (withoutDirectives(value) as List)
        : mergeValue(remaining, value, node);
  if (old === undefined && value === undefined) return undefined;
  if (order === undefined || !Array.isArray(merged)) return merged;
  return orderMergedList(merged, order, key === undefined ? base : orderAfter(base, value, key), key);
}

/** Checks that the patch has the items of its list in the order that it demands. */
function checkOrder(old: List, value: unknown, order: List, key: string | undefined): void {
  const all: List = Array.isArray(value) ? value : [];
  if (old.length + all.length === 0) throw new PatchError('no elements in any of the given slices');
  const items = all.filter((item) => !isJsonObject(item) || item[directive] !== 'delete');
  const idOf = (item: unknown) => (key !== undefined && isJsonObject(item) ? item[key] : item);
  let at = 0;
  let next = 0;
  while (at < items.length && next < order.length) {
    const item = items[at];
    if (isJsonObject(item) && item[directive] !== undefined) at++;
    else if (idOf(item) === idOf(order[next++])) at++;
  }
  if (at === items.length || order.length === 0) return;
  const found = goPlain(all);
  const wanted = goPlain(order);
  throw new PatchError(`The order in patch list:\n${found}\n doesn't match $setElementOrder list:\n${wanted}\n`);
}

/**
 * Returns the order in which Kubernetes keeps the items that the patch does not order. It merges in the memory of the
 * old list, where new items take the places at the end that deleted ones have left.
 */
function orderAfter(old: List, patch: unknown, key: string): List {
  if (!Array.isArray(patch) || !isJsonObject(old[0])) return old;
  const { base, items } = applyItemDirectives(old, patch, key);
  if (base.length === 0 || base.length === old.length) return old;
  const known = new Set(base.map((one) => (one as JsonObject)[key]));
  return [...base, ...items.filter((item) => !known.has(item[key]))].slice(0, old.length);
}

function mergeValue(old: unknown, value: unknown, node: SchemaNode | undefined): unknown {
  if (old === undefined || old === null) return withoutDirectives(value);
  const strategy = node?.patchStrategy ?? '';
  if (Array.isArray(value)) {
    return Array.isArray(old) && strategy.includes('merge') ? mergeLists(old, value, node) : asWritten(value);
  }
  if (!isJsonObject(value) || !isJsonObject(old)) return value;
  return strategy.includes('replace') ? withoutDirectives(value) : strategicMerge(old, value, node);
}

function mergeLists(old: List, patch: List, node: SchemaNode | undefined): List {
  if (old.length === 0 && patch.length === 0) return old;
  const key = node === undefined ? undefined : mergeKeyOf(node);
  const first = old[0] ?? patch[0];
  if (!isJsonObject(first)) return orderMergedList([...new Set([...old, ...patch])], patch, old, undefined);
  if (key === undefined) throw new PatchError('cannot merge lists without merge key');
  const { base, items } = applyItemDirectives(old, patch, key);
  const merged = [...base];
  // Of several items with one key, the patch changes the first.
  const positions = new Map<unknown, number>();
  for (let i = 0; i < base.length; i++) {
    const one = base[i];
    const name = isJsonObject(one) ? one[key] : undefined;
    if (!positions.has(name)) positions.set(name, i);
  }
  let isInOrder = positions.size === base.length;
  let last = -1;
  for (const item of items) {
    const index = positions.get(item[key]) ?? -1;
    if (index < 0) positions.set(item[key], merged.push(asWritten(item)) - 1);
    else merged[index] = strategicMerge(merged[index] as JsonObject, item, node?.items);
    if (index <= last) isInOrder = false;
    last = index;
  }
  return isInOrder ? merged : orderMergedList(merged, items, base, key);
}

/** Applies the items that are directives, and returns the others. */
function applyItemDirectives(old: List, patch: List, key: string): { base: List; items: JsonObject[] } {
  const items: JsonObject[] = [];
  const deletedKeys: unknown[] = [];
  let replaces = false;
  for (const item of patch) {
    if (!isJsonObject(item)) throw new PatchError('expected a map in a list merged by key');
    const order = item[directive];
    if (order === 'replace') {
      replaces = true;
      continue;
    }
    if (order !== undefined && order !== 'delete' && order !== 'merge')
      throw new PatchError(`unknown patch type: ${goPlain(order)}`);
    if (item[key] === undefined)
      throw new PatchError(`map: ${JSON.stringify(item)} does not contain declared merge key: ${key}`);
    if (order === 'delete') deletedKeys.push(item[key]);
    else items.push(item);
  }
  if (replaces) return { base: [], items };
  if (deletedKeys.length === 0) return { base: old, items };
  const deleted = new Set(deletedKeys);
  return { base: old.filter((one) => !isJsonObject(one) || !deleted.has(one[key])), items };
}

/**
 * Returns a new value without nulls and directives, for a field that has no old value to merge into. A map with the
 * directive `$patch` is left out, whatever the directive says.
 */
function withoutDirectives(value: unknown): unknown {
  if (Array.isArray(value)) {
    return withItems(
      value.some(isDirectiveItem) ? value.filter((item) => !isDirectiveItem(item)) : value,
      withoutDirectives,
    );
  }
  if (!isJsonObject(value)) return value;
  if (value[directive] !== undefined) return undefined;
  let changed: Record<string, unknown> | undefined;
  for (const field of keysOf(value)) {
    const inner = value[field];
    const cleaned = isDirective(field) || inner === null ? undefined : withoutDirectives(inner);
    if (cleaned === inner) continue;
    changed ??= {};
    setField(changed, field, cleaned);
  }
  return changed === undefined ? value : withFields(value, changed);
}

/** Returns a value without the fields that no object has: nulls, and directives that nobody followed. */
function asWritten(value: unknown): unknown {
  if (Array.isArray(value)) return withItems(value, asWritten);
  if (!isJsonObject(value)) return value;
  let changed: Record<string, unknown> | undefined;
  for (const field of keysOf(value)) {
    const inner = value[field];
    const written = isDirective(field) || inner === null ? undefined : asWritten(inner);
    if (written === inner) continue;
    changed ??= {};
    setField(changed, field, written);
  }
  return changed === undefined ? value : withFields(value, changed);
}

function isDirectiveItem(item: unknown): boolean {
  return isJsonObject(item) && item[directive] !== undefined;
}

/**
 * Orders a merged list. Items in `order` have that order. The others have the order of `original`, and each stands
 * before the first ordered item that followed it there (apimachinery's `normalizeElementOrder`).
 */
function orderMergedList(merged: List, order: List, original: List, key: string | undefined): List {
  const idOf = (item: unknown) => (key === undefined ? item : (item as Record<string, unknown>)[key]);
  const requestedPositions = positionsOf(order, idOf);
  const oldPositions = positionsOf(original, idOf);
  const named = merged
    .filter((item) => requestedPositions.has(idOf(item)))
    .sort((a, b) => comparePositions(requestedPositions, idOf(a), idOf(b)));
  const others = merged
    .filter((item) => !requestedPositions.has(idOf(item)))
    .sort((a, b) => comparePositions(oldPositions, idOf(a), idOf(b)));
  return interleave(others, named, (other, item) => comparePositions(oldPositions, idOf(other), idOf(item)) < 0);
}

function positionsOf(list: List, idOf: (item: unknown) => unknown): Map<unknown, number> {
  const positions = new Map<unknown, number>();
  for (let i = 0; i < list.length; i++) positions.set(idOf(list[i]), i);
  return positions;
}

/** Compares two items by position. An item without a position counts as equal, so it stays next to its neighbours. */
function comparePositions(positions: Map<unknown, number>, a: unknown, b: unknown): number {
  const left = positions.get(a);
  const right = positions.get(b);
  return left === undefined || right === undefined ? 0 : left - right;
}

function interleave(others: List, named: List, isBefore: (other: unknown, item: unknown) => boolean): List {
  const woven: unknown[] = [];
  let next = 0;
  for (const item of named) {
    while (next < others.length && isBefore(others[next], item)) woven.push(others[next++]);
    woven.push(item);
  }
  return [...woven, ...others.slice(next)];
}
