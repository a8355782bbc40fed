/** The items of a list by their path elements. */

import { appendTo } from '../../multimap.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { elementOf } from './ownership.ts';
import { RecentLists } from './recent-lists.ts';

/** A list whose items all have an identity. */
export interface ItemsByElement {
  /** The element of each item, in the order of the list. */
  readonly elements: readonly string[];
  /** The items with each element: more than one for duplicates. */
  readonly items: ReadonlyMap<string, readonly unknown[]>;
}

const recent = new RecentLists<ItemsByElement | undefined>();

/** Groups the items of a list by path element. Returns undefined if an item has none. */
export function itemsByElement(list: readonly unknown[], node: SchemaNode): ItemsByElement | undefined {
  return recent.get(list, node, () => {
    const elements = elementsOf(list, node);
    return elements && groupItems(list, elements);
  });
}

/** Remembers the elements of a new list that was made of items with known ones. */
export function rememberElements(list: readonly unknown[], node: SchemaNode, elements: readonly string[]): void {
  recent.set(list, node, groupItems(list, elements));
}

function elementsOf(list: readonly unknown[], node: SchemaNode): string[] | undefined {
  const elements: string[] = [];
  for (const item of list) {
    const element = elementOf(item, node);
    if (typeof element !== 'string') return undefined;
    elements.push(element);
  }
  return elements;
}

function groupItems(list: readonly unknown[], elements: readonly string[]): ItemsByElement {
  const items = new Map<string, unknown[]>();
  for (const [i, element] of elements.entries()) appendTo(items, element, list[i]);
  return { elements, items };
}
