/** The comparison of two objects: which fields were added, modified and removed (structured-merge-diff's `Compare`). */

import { ownField } from '../../copy-object.ts';
import { deepEqual } from '../../deep-equal.ts';
import { isJsonObject, type JsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';
import type { SchemaNode } from '../schema/schema.ts';
import {
  type FieldNode,
  type FieldSet,
  leaf,
  makeNode,
  noFields,
  recursiveDifference,
  shareNode,
  union,
  unionOfNodes,
} from './field-set.ts';
import { itemsByElement } from './items-by-element.ts';
import { asList, asMap, emptyFieldsOf, innerNode, isEmptyMap, type OwnershipType, ownershipOf } from './ownership.ts';
import { fieldElement } from './path-element.ts';
import type { WriteScope } from './scope.ts';

/** The fields in which two objects differ. Each field is in one set at most. */
export interface FieldChanges {
  readonly added: FieldSet;
  readonly modified: FieldSet;
  readonly removed: FieldSet;
}

/** The changes below one field, as nodes; undefined for none. */
interface NodeChanges {
  added?: FieldNode | undefined;
  modified?: FieldNode | undefined;
  removed?: FieldNode | undefined;
}

const kinds = ['added', 'modified', 'removed'] as const;
const noNodeChanges: NodeChanges = {};

/** The result for two equal objects. */
const noChanges: FieldChanges = { added: noFields, modified: noFields, removed: noFields };

/** Compares two objects with a schema. Parts that both share by reference are skipped. */
export function changesBetween(before: object, after: object, node: SchemaNode | undefined): FieldChanges {
  if (before === after) return noChanges;
  const { added = leaf, modified = leaf, removed = leaf } = compareMaps(before, after, node);
  return { added: added.children, modified: modified.children, removed: removed.children };
}

/** Returns the changes in a version of the kind, or undefined if there is no such version. */
export type ChangesIn = (apiVersion: string) => FieldChanges | undefined;

/** Compares two objects in each version in which a manager has fields. */
export function changesByVersion(scope: WriteScope, before: object, after: object): ChangesIn {
  const cache = new Map<string, FieldChanges | undefined>();
  const { apiVersion } = scope;
  const compareIn = (version: string): FieldChanges | undefined => {
    const oldObject = isEmptyMap(before as JsonObject) ? before : scope.convert(before, apiVersion, version);
    const newObject = scope.convert(after, apiVersion, version);
    if (oldObject === undefined || newObject === undefined) return undefined;
    const schema = version === apiVersion ? scope.schema : scope.schemaIn(version);
    return withoutFields(changesBetween(oldObject, newObject, schema), scope.reset);
  };
  return (version) => {
    if (!cache.has(version)) cache.set(version, compareIn(version));
    return cache.get(version);
  };
}

/** Removes the fields that a write cannot change, and everything below them. */
export function withoutFields({ added, modified, removed }: FieldChanges, fields: FieldSet): FieldChanges {
  return {
    added: recursiveDifference(added, fields),
    modified: recursiveDifference(modified, fields),
    removed: recursiveDifference(removed, fields),
  };
}

/** Returns the added and modified fields. */
export function writtenFields({ added, modified }: FieldChanges): FieldSet {
  return union(added, modified);
}

function compare(before: unknown, after: unknown, node: SchemaNode | undefined): NodeChanges {
  if (before === after) return noNodeChanges;
  const oldType = before === undefined ? undefined : ownershipOf(before, node);
  const newType = after === undefined ? undefined : ownershipOf(after, node);
  if (oldType === undefined || newType === undefined || oldType === newType)
    return compareAs(newType ?? oldType ?? 'leaf', before, after, node);
  // The type of the value has changed: the old content is removed, and the new content is added.
  return combineChanges(compareAs(oldType, before, after, node), compareAs(newType, before, after, node));
}

function compareAs(type: OwnershipType, before: unknown, after: unknown, node: SchemaNode | undefined): NodeChanges {
  if (type === 'leaf') return compareLeaves(before, after);
  return type === 'map' ? compareMaps(before, after, node) : compareLists(before, after, node as SchemaNode);
}

function combineChanges(a: NodeChanges, b: NodeChanges): NodeChanges {
  const both: NodeChanges = {};
  for (const kind of kinds) {
    const left = a[kind];
    const right = b[kind];
    both[kind] = left === undefined || right === undefined ? (left ?? right) : unionOfNodes(left, right);
  }
  return both;
}

function compareLeaves(before: unknown, after: unknown): NodeChanges {
  if (before === undefined) return { added: leaf };
  if (after === undefined) return { removed: leaf };
  return deepEqual(before, after) ? noNodeChanges : { modified: leaf };
}

function compareMaps(before: unknown, after: unknown, node: SchemaNode | undefined): NodeChanges {
  const empty = emptyFieldsOf(node);
  const old = asMap(before);
  const updated = asMap(after);
  // An empty map differs from a missing one and from null.
  if (isEmptyMap(old) && isEmptyMap(updated) && isEmptyMap(empty)) return compareLeaves(before, after);
  const children = new ChildChanges();
  const visit = (name: string) => {
    const oldValue =
      ownField(old, name) === undefined && isJsonObject(before) ? ownField(empty, name) : ownField(old, name);
    const newValue =
      ownField(updated, name) === undefined && isJsonObject(after) ? ownField(empty, name) : ownField(updated, name);
    if (oldValue !== newValue) children.add(fieldElement(name), compare(oldValue, newValue, innerNode(node, name)));
  };
  for (const name of keysOf(old)) visit(name);
  for (const name of keysOf(updated)) if (!Object.hasOwn(old, name)) visit(name);
  for (const name in empty) if (!Object.hasOwn(old, name) && !Object.hasOwn(updated, name)) visit(name);
  return children.inside(before, after);
}

function compareLists(before: unknown, after: unknown, node: SchemaNode): NodeChanges {
  const old = asList(before);
  const updated = asList(after);
  if (old.length === 0 && updated.length === 0) return compareLeaves(before, after);
  const oldItems = itemsByElement(old, node)?.items;
  const newItems = itemsByElement(updated, node)?.items;
  // Items without an identity cannot have separate managers.
  if (oldItems === undefined || newItems === undefined) return compareLeaves(before, after);
  const children = new ChildChanges();
  for (const [element, items] of oldItems)
    children.add(element, compareItems(items, newItems.get(element) ?? noItems, node.items));
  for (const [element, items] of newItems)
    if (!oldItems.has(element)) children.add(element, compareItems(noItems, items, node.items));
  return children.inside(before, after);
}

const noItems: readonly unknown[] = [];

/** Compares the items with one path element. Duplicates are managed together, by the element alone. */
function compareItems(
  oldItems: readonly unknown[],
  newItems: readonly unknown[],
  node: SchemaNode | undefined,
): NodeChanges {
  if (oldItems.length <= 1 && newItems.length <= 1) return compare(oldItems[0], newItems[0], node);
  if (oldItems.length > 1 && newItems.length > 1)
    return deepEqual(oldItems, newItems) ? noNodeChanges : { modified: leaf };
  return oldItems.length > 1
    ? combineChanges(compare(undefined, newItems[0], node), { removed: leaf })
    : combineChanges(compare(oldItems[0], undefined, node), { added: leaf });
}

/** The changes below a map or a list. */
class ChildChanges {
  readonly #added = new SiblingNodes();
  readonly #modified = new SiblingNodes();
  readonly #removed = new SiblingNodes();

  add(element: string, { added, modified, removed }: NodeChanges): void {
    if (added !== undefined) this.#added.add(element, added);
    if (modified !== undefined) this.#modified.add(element, modified);
    if (removed !== undefined) this.#removed.add(element, removed);
  }

  /** Returns the node. It includes the map or list itself if only one side has it. */
  inside(before: unknown, after: unknown): NodeChanges {
    return {
      added: makeNode(before === undefined, this.#added.set),
      modified: makeNode(false, this.#modified.set),
      removed: makeNode(after === undefined, this.#removed.set),
    };
  }
}

/** The nodes of a set that is being made. */
class SiblingNodes {
  #nodes: Map<string, FieldNode> | undefined;
  #last: FieldNode | undefined;

  get set(): FieldSet {
    return this.#nodes ?? noFields;
  }

  add(element: string, node: FieldNode): void {
    this.#nodes ??= new Map();
    this.#last = shareNode(node, this.#last);
    this.#nodes.set(element, this.#last);
  }
}
