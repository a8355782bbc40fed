/** The removal of fields from an object (structured-merge-diff's `RemoveItems`). */

import { setField } from '../../copy-object.ts';
import { isJsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { childrenAt, type FieldNode, type FieldSet, hasElement, leaf, makeNode } from './field-set.ts';
import { itemsByElement, rememberElements } from './items-by-element.ts';
import { elementOf, innerNode, namedField, ownershipOf } from './ownership.ts';
import { fieldElement, fieldName, isKeyElement } from './path-element.ts';

/** Returns the object without the fields of a set, or the same object if it has none of them. */
export function withoutItems(object: object, set: FieldSet, node: SchemaNode | undefined): object {
  return (removeFields(object, set, node) ?? {}) as object;
}

/** Removes the fields from a value. A map or list that becomes empty is replaced by null. */
function removeFields(value: unknown, set: FieldSet, node: SchemaNode | undefined): unknown {
  if (set.size === 0) return value;
  if (isJsonObject(value)) return ownershipOf(value, node) === 'map' ? removeFromMap(value, set, node) : null;
  if (Array.isArray(value))
    return ownershipOf(value, node) === 'list' ? removeFromList(value, set, node as SchemaNode) : null;
  return value;
}

function removeFromMap(map: Readonly<Record<string, unknown>>, set: FieldSet, node: SchemaNode | undefined): unknown {
  const rest: Record<string, unknown> = {};
  let isSame = true;
  let isEmpty = true;
  for (const name of keysOf(map)) {
    const element = fieldElement(name);
    const remaining = hasElement(set, element)
      ? undefined
      : removeFields(map[name], childrenAt(set, element), innerNode(node, name));
    if (remaining !== map[name]) isSame = false;
    if (remaining === undefined) continue;
    setField(rest, name, remaining);
    isEmpty = false;
  }
  if (isSame) return map;
  return isEmpty ? null : rest;
}

function removeFromList(list: readonly unknown[], set: FieldSet, node: SchemaNode): unknown {
  const elements = itemsByElement(list, node)?.elements;
  const rest: unknown[] = [];
  const restElements: string[] = [];
  let hasChangedItems = false;
  for (const [i, item] of list.entries()) {
    const element = elements?.[i] ?? elementOf(item, node);
    const field = typeof element === 'string' ? set.get(element) : undefined;
    if (field?.isMember === true) continue;
    const remaining = field === undefined ? item : removeFields(item, field.children, node.items);
    if (remaining !== item) hasChangedItems = true;
    rest.push(remaining);
    if (typeof element === 'string') restElements.push(element);
  }
  if (rest.length === list.length && !hasChangedItems) return list;
  // A changed item may have lost the fields that identify it.
  if (elements !== undefined && !hasChangedItems) rememberElements(rest, node, restElements);
  return rest.length > 0 ? rest : null;
}

/**
 * Adds the named fields of the schema that contain other fields of the set.
 *
 * The manager of `a.b` does not manage `a`. But when everything in `a` is removed, `a` must be removed too
 * (`EnsureNamedFieldsAreMembers`).
 */
export function withNamedFields(set: FieldSet, node: SchemaNode | undefined): FieldSet {
  let completed: Map<string, FieldNode> | undefined;
  let last: { readonly field: FieldNode; readonly completed: FieldNode } | undefined;
  for (const [element, field] of set) {
    const name = fieldName(element);
    // The items of a list mostly share one node.
    if (last?.field !== field || name !== undefined)
      last = { field, completed: withNamedBelow(field, name, element, node) };
    if (last.completed === field) continue;
    completed ??= new Map(set);
    completed.set(element, last.completed);
  }
  return completed ?? set;
}

function withNamedBelow(
  field: FieldNode,
  name: string | undefined,
  element: string,
  node: SchemaNode | undefined,
): FieldNode {
  const isMember = field.isMember || (name !== undefined && namedField(node, name) !== undefined);
  const children = withNamedFields(field.children, nodeBelow(element, name, node));
  if (isMember === field.isMember && children === field.children) return field;
  return makeNode(isMember, children) ?? leaf;
}

function nodeBelow(element: string, name: string | undefined, node: SchemaNode | undefined): SchemaNode | undefined {
  if (name !== undefined) return innerNode(node, name);
  return isKeyElement(element) ? node?.items : undefined;
}
