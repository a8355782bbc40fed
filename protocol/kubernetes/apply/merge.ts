/** The merge of an applied configuration into an object (structured-merge-diff's `Merge`). It removes nothing. */

import { ownField, setField, withFields } from '../../copy-object.ts';
import { deepEqual } from '../../deep-equal.ts';
import { keysOf } from '../../large-maps.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { type ItemsByElement, itemsByElement, rememberElements } from './items-by-element.ts';
import { asList, asMap, innerNode, isEmptyMap, ownershipOf } from './ownership.ts';

/** Merges a configuration into an object. Unchanged parts are shared, and an unchanged object is returned itself. */
export function mergeApplied(live: object, applied: object, node: SchemaNode | undefined): object {
  return mergeMaps(live, applied, node) as object;
}

function merge(live: unknown, applied: unknown, node: SchemaNode | undefined): unknown {
  if (applied === undefined || applied === live) return live;
  if (live === undefined) return applied;
  const type = ownershipOf(applied, node);
  if (type === 'leaf') {
    const isKept = (ownershipOf(live, node) !== 'leaf' && applied === null) || deepEqual(live, applied);
    return isKept ? live : applied;
  }
  return type === 'map' ? mergeMaps(live, applied, node) : mergeLists(live, applied, node as SchemaNode);
}

function mergeMaps(live: unknown, applied: unknown, node: SchemaNode | undefined): unknown {
  const old = asMap(live);
  const updates = asMap(applied);
  // If both are empty or null, the applied value counts.
  if (isEmptyMap(updates)) return isEmptyMap(old) ? applied : live;
  let changed: Record<string, unknown> | undefined;
  for (const name of keysOf(updates)) {
    const value = merge(ownField(old, name), updates[name], innerNode(node, name));
    if (value === ownField(old, name)) continue;
    changed ??= {};
    setField(changed, name, value);
  }
  return changed === undefined ? live : withFields(old, changed);
}

function mergeLists(live: unknown, applied: unknown, node: SchemaNode): unknown {
  const old = asList(live);
  const updates = asList(applied);
  if (updates.length === 0) return old.length === 0 ? applied : live;
  const oldItems = itemsByElement(old, node);
  const appliedItems = itemsByElement(updates, node);
  if (oldItems === undefined || appliedItems === undefined) return applied;
  const merged: unknown[] = [];
  const order = inMergedOrder(old, updates, oldItems, appliedItems);
  for (const [element, item] of order) {
    const own = appliedItems.items.get(element)?.[0];
    const sameItems = oldItems.items.get(element);
    if (own === undefined) merged.push(item);
    // Duplicates are not merged: the applied item replaces them all.
    else merged.push(merge(sameItems?.length === 1 ? sameItems[0] : undefined, own, node.items));
  }
  if (merged.length === old.length && merged.every((item, i) => item === old[i])) return live;
  rememberElements(
    merged,
    node,
    order.map(([element]) => element),
  );
  return merged;
}

/**
 * Returns the items of a merged list in order, with their elements. Shared items are in the applied order. Items of only
 * one list keep their place among their neighbours.
 *
 * Both lists are read in parallel. A shared item is taken when it is the next one in the applied order.
 */
function inMergedOrder(
  old: readonly unknown[],
  updates: readonly unknown[],
  { elements, items }: ItemsByElement,
  applied: ItemsByElement,
): [element: string, item: unknown][] {
  const shared = applied.elements.filter((element) => items.has(element));
  const order: [string, unknown][] = [];
  const taken = new Set<string>();
  let l = 0;
  let r = 0;
  let s = 0;
  while (l < elements.length || r < applied.elements.length) {
    const leftElement = elements[l];
    const rightElement = applied.elements[r];
    if (leftElement !== undefined && !applied.items.has(leftElement)) {
      order.push([leftElement, old[l]]);
      l++;
    } else if (
      leftElement !== undefined &&
      rightElement !== undefined &&
      comesLater(leftElement, rightElement, shared[s])
    ) {
      l++;
    } else {
      if (leftElement !== undefined && (leftElement === rightElement || taken.has(leftElement))) l++;
      if (rightElement === undefined) continue;
      order.push([rightElement, updates[r]]);
      taken.add(rightElement);
      if (rightElement === shared[s]) s++;
      r++;
    }
  }
  return order;
}

/** Returns whether a shared item is not the next one in the applied order. It is taken later. */
function comesLater(element: string, applied: string, nextShared: string | undefined): boolean {
  return element !== applied && nextShared !== undefined && element !== nextShared;
}
