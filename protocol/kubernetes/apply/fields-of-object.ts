/** The fields of an object, which a manager that applies it owns (structured-merge-diff's `ToFieldSet`). */

import { isJsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { type FieldNode, type FieldSet, leaf, makeNode, shareNode } from './field-set.ts';
import { itemsByElement } from './items-by-element.ts';
import { asList, asMap, innerNode, isEmptyMap, namedField, ownershipOf } from './ownership.ts';
import { fieldElement } from './path-element.ts';
import { RecentLists } from './recent-lists.ts';

/** Returns the fields of an object: its leaves, the items of its lists, and the keys of its maps. */
export function fieldSetOf(object: object, node: SchemaNode | undefined): FieldSet {
  return fieldsOfMap(object, node);
}

function nodeOf(value: unknown, node: SchemaNode | undefined, isMember: boolean): FieldNode | undefined {
  if (value === null) return leaf;
  const type = ownershipOf(value, node);
  if (type === 'leaf') return leaf;
  const fields = type === 'map' ? fieldsOfMap(value, node) : fieldsOfList(value, node as SchemaNode);
  return fields.size === 0 && isJsonObject(value) && isEmptyMap(value) ? leaf : makeNode(isMember, fields);
}

function fieldsOfMap(value: unknown, node: SchemaNode | undefined): FieldSet {
  const map = asMap(value);
  const set = new Map<string, FieldNode>();
  for (const name of keysOf(map)) {
    if (map[name] === undefined) continue;
    const inner = nodeOf(map[name], innerNode(node, name), namedField(node, name) === undefined);
    if (inner !== undefined) set.set(fieldElement(name), inner);
  }
  return set;
}

const recent = new RecentLists<FieldSet>();

function fieldsOfList(value: unknown, node: SchemaNode): FieldSet {
  const list = asList(value);
  return recent.get(list, node, () => fieldsOfItems(list, node));
}

function fieldsOfItems(list: readonly unknown[], node: SchemaNode): FieldSet {
  const set = new Map<string, FieldNode>();
  let last: FieldNode | undefined;
  for (const [element, items] of itemsByElement(list, node)?.items ?? []) {
    // Duplicates are managed together.
    last = shareNode(items.length > 1 ? leaf : (nodeOf(items[0], node.items, true) ?? leaf), last);
    set.set(element, last);
  }
  return set;
}
