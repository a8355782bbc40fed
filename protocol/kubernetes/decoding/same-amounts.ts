/** The comparison of quantities by their amount: `1Ki` and `1024` are the same, but are stored as the client writes them. */

import { ownField, setField, withFields, withItems } from '../../copy-object.ts';
import type { JsonObject } from '../../json-object.ts';
import { memoizeByObject } from '../../memoize.ts';
import { isQuantity, parseQuantity } from '../quantity.ts';
import { fieldOf, type SchemaNode, schemaOf } from '../schema/schema.ts';

/**
 * Returns the old object with each quantity written as in the new one, if both are the same amount. A comparison of the
 * two then finds only real changes (`apiequality.Semantic`). Returns the old object itself if nothing differs.
 */
export function withSpellingOf<T extends { apiVersion: string; kind: string }>(old: T, now: T): T {
  return respell(old, now, schemaOf(now.apiVersion, now.kind)) as T;
}

function respell(old: unknown, now: unknown, node: SchemaNode | undefined): unknown {
  if (old === now || node === undefined || !mayHaveQuantities(node)) return old;
  if (node.type === 'quantity') return isSameAmount(old, now) ? now : old;
  if (Array.isArray(old)) return Array.isArray(now) ? respellItems(old, now, node.items) : old;
  return isFields(old) && isFields(now) ? respellFields(old, now, node) : old;
}

const mayHaveQuantities = memoizeByObject((root: SchemaNode): boolean => {
  // A schema can contain itself.
  const reached = new Set([root]);
  for (const { type, items, fields = {} } of reached) {
    if (type === 'quantity') return true;
    for (const part of items === undefined ? Object.values(fields) : [items]) reached.add(part);
  }
  return false;
});

function respellItems(old: readonly unknown[], now: readonly unknown[], items: SchemaNode | undefined): unknown {
  return withItems(old, (item, i) => respell(item, now[i], items));
}

function respellFields(old: JsonObject, now: JsonObject, node: SchemaNode): JsonObject {
  let changed: Record<string, unknown> | undefined;
  for (const name in old) {
    const before = old[name];
    const after = ownField(now, name);
    if (before === after) continue;
    const value = respell(before, after, fieldOf(node, name));
    if (value === before) continue;
    changed ??= {};
    setField(changed, name, value);
  }
  return changed === undefined ? old : withFields(old, changed);
}

function isSameAmount(a: unknown, b: unknown): boolean {
  return isQuantity(a) && isQuantity(b) && parseQuantity(a).nano === parseQuantity(b).nano;
}

function isFields(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null;
}
