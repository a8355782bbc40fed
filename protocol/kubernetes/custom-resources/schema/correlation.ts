/** The matching of a list's new items to its old ones. */

import { isJsonObject } from '../../../json-object.ts';
import type { StructuralSchema } from '../structural-schema.ts';
import { keyOf } from './duplicates.ts';

/**
 * Returns a function that finds the old item of a new one. Returns undefined if the list is not a map, since only map
 * keys can tell.
 */
export function correlateItems(
  schema: StructuralSchema,
  old: readonly unknown[],
): ((item: unknown) => unknown) | undefined {
  const keys = schema['x-kubernetes-list-map-keys'];
  if (schema['x-kubernetes-list-type'] !== 'map' || keys === undefined) return undefined;
  const textOf = (item: unknown) => JSON.stringify(isJsonObject(item) ? keyOf(item, keys) : null);
  const oldItems = new Map(old.map((item) => [textOf(item), item]));
  return (item) => oldItems.get(textOf(item));
}
