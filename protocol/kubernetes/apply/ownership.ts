/** How the values of a schema are managed: as a whole, by field, or by item (structured-merge-diff's atoms). */

import { ownField } from '../../copy-object.ts';
import { isJsonObject, type JsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { valueFields } from '../schema/value-fields.ts';
import { type KeyField, keyElement, valueElement } from './path-element.ts';

/** How a value is managed: as a whole, by its fields, or by its items. */
export type OwnershipType = 'leaf' | 'map' | 'list';

/**
 * Returns how a value is managed. Without a schema, maps are managed by field and lists as a whole, as in Kubernetes.
 */
export function ownershipOf(value: unknown, node: SchemaNode | undefined): OwnershipType {
  switch (node?.type) {
    case 'object':
    case 'map':
      return node.mapType === 'atomic' ? 'leaf' : 'map';
    case 'array':
      return listKeysOf(node) === undefined ? 'leaf' : 'list';
    case undefined:
    case 'any':
      return isJsonObject(value) && !isRaw(node) ? 'map' : 'leaf';
    default:
      return 'leaf';
  }
}

/** Returns whether a value is raw bytes in a built-in kind, which are managed as a whole. */
function isRaw(node: SchemaNode | undefined): boolean {
  return node !== undefined && (node.mapType === 'atomic' || node.goType === 'runtime.RawExtension');
}

/** Returns a value as a map. Any other value counts as an empty one. */
export function asMap(value: unknown): JsonObject {
  return isJsonObject(value) ? value : emptyMap;
}

/** Returns a value as a list. Any other value counts as an empty one. */
export function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

const emptyMap: JsonObject = {};

/** Returns whether a map has no fields. */
export function isEmptyMap(map: JsonObject): boolean {
  return keysOf(map).length === 0;
}

const atomicNode: SchemaNode = { type: 'any', goType: 'runtime.RawExtension' };

/** Returns the schema of a field or of a map's values, or undefined if there is none. */
export function innerNode(node: SchemaNode | undefined, name: string): SchemaNode | undefined {
  return namedField(node, name) ?? node?.items;
}

/** Returns the schema of a field that the schema names, or undefined for the keys of maps. */
export function namedField(node: SchemaNode | undefined, name: string): SchemaNode | undefined {
  return node?.type === 'object' ? node.fields?.[name] : undefined;
}

/** Returns whether an object can have fields of any name. */
export function isOpen(node: SchemaNode): boolean {
  return node.type !== 'object' || node.items !== undefined || isEmptyMap(node.fields ?? emptyMap);
}

/** Returns the schema of a list's items. */
export function itemNode(node: SchemaNode | undefined): SchemaNode | undefined {
  return node?.items ?? atomicNode;
}

/**
 * Returns the fields that identify the items of a list: none for a set of scalars, and undefined for an atomic list.
 *
 * If the schema does not say, the keys of a strategic merge patch are used.
 */
export function listKeysOf(node: SchemaNode): readonly string[] | undefined {
  if (node.listType === 'set') return [];
  if (node.listType === 'map') return node.listMapKeys ?? [];
  if (node.listType === 'atomic' || !node.patchStrategy?.includes('merge')) return undefined;
  return node.mergeKey === undefined ? [] : [node.mergeKey];
}

/** Why an item of a list has no identity, in structured-merge-diff's words. */
export interface MissingKeyError {
  readonly problem: string;
}

/** Returns the path element of an item in a list that is managed by item. */
export function elementOf(item: unknown, list: SchemaNode): string | MissingKeyError {
  const keys = listKeysOf(list) ?? [];
  return keys.length === 0 ? setElement(item) : keyedElement(item, keys, list.items);
}

function keyedElement(item: unknown, keys: readonly string[], items: SchemaNode | undefined): string | MissingKeyError {
  if (item === null) return { problem: 'associative list with keys may not have a null element' };
  if (!isJsonObject(item)) return { problem: 'associative list with keys may not have non-map elements' };
  const fields: KeyField[] = [];
  for (const key of keys) {
    const value = ownField(item, key) ?? items?.fields?.[key]?.default;
    if (value === undefined) {
      const detail = `omits key field "${key}" (and doesn't have default value)`;
      return { problem: `associative list with keys has an element that ${detail}` };
    }
    fields.push([key, value]);
  }
  return keyElement(fields);
}

function setElement(item: unknown): string | MissingKeyError {
  if (isJsonObject(item)) return { problem: "associative list without keys has an element that's a map type" };
  if (Array.isArray(item)) return { problem: 'not supported: associative list with lists as elements' };
  if (item === null) return { problem: "associative list without keys has an element that's an explicit null" };
  return valueElement(item);
}

const valueFieldsByType = new Map(
  valueFields
    .trim()
    .split('\n')
    .map((line) => line.split(' '))
    .map(([type = '', ...fields]) => [type, fields]),
);

const emptyFieldsCache = new WeakMap<SchemaNode, JsonObject>();

/**
 * Returns the fields that a built-in type always has, with their empty values.
 *
 * Custom resources have none, because they are not Go structs.
 */
export function emptyFieldsOf(node: SchemaNode | undefined): JsonObject {
  if (node?.type !== 'object' || !node.name) return emptyMap;
  const cached = emptyFieldsCache.get(node);
  if (cached !== undefined) return cached;
  const fields: Record<string, unknown> = {};
  for (const name of ['metadata', ...(valueFieldsByType.get(node.name) ?? [])]) {
    const inner = node.fields?.[name];
    if (inner !== undefined) fields[name] = inner.type === 'object' ? emptyMap : null;
  }
  emptyFieldsCache.set(node, fields);
  return fields;
}
