/** The strategic merge patch of `kubectl apply`, made from the last applied, the wanted and the live object. */

import { ownField, setField } from '../../protocol/copy-object.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { fieldOf, mergeKeyOf, type SchemaNode } from '../../protocol/kubernetes/schema/schema.ts';

type Patch = Record<string, unknown>;
type List = readonly unknown[];

/**
 * Returns the patch that turns `live` into `wanted`; it is empty where nothing differs.
 *
 * The patch is the one that apimachinery's `CreateThreeWayMergePatch` makes, with its directives (`$setElementOrder`,
 * `$deleteFromPrimitiveList`, `$retainKeys`, `$patch: delete`). It is made in one pass, not merged from two
 * differences.
 */
export function threeWayPatch(
  last: JsonObject,
  wanted: JsonObject,
  live: JsonObject,
  shape: SchemaNode | undefined,
): Patch {
  const patch: Patch = {};
  for (const field of Object.keys(wanted)) {
    diffField(
      patch,
      field,
      { last: ownField(last, field), wanted: wanted[field], live: ownField(live, field) },
      fieldOf(shape, field),
    );
  }
  for (const field of Object.keys(last))
    if (!Object.hasOwn(wanted, field) && Object.hasOwn(live, field)) setField(patch, field, null);
  return patch;
}

/** The three sides of one value. */
interface Sides<T = unknown> {
  readonly last: unknown;
  readonly wanted: T;
  readonly live: T;
}

function diffField(patch: Patch, field: string, sides: Sides, node: SchemaNode | undefined): void {
  const { last, wanted, live } = sides;
  if (isJsonObject(wanted) && isJsonObject(live) && node?.patchStrategy !== 'replace') {
    const inner = diffMaps({ last, wanted, live }, node, isRetaining(node));
    if (Object.keys(inner).length > 0) setField(patch, field, inner);
  } else if (Array.isArray(wanted) && Array.isArray(live) && node?.patchStrategy?.includes('merge')) {
    diffLists(patch, field, { last, wanted, live }, node);
  } else if (!isEqual(wanted, live)) {
    setField(patch, field, wanted);
  }
}

function diffMaps(
  { last, wanted, live }: Sides<JsonObject>,
  node: SchemaNode | undefined,
  isRetaining: boolean,
): Patch {
  const patch = threeWayPatch(isJsonObject(last) ? last : {}, wanted, live, node);
  if (!isRetaining) return patch;
  // Only the wanted members of a union stay, even against members that nobody ever applied.
  const kept = Object.keys(wanted).filter((field) => wanted[field] !== null);
  const hasMore = Object.keys(live).some((field) => !Object.hasOwn(wanted, field) && live[field] !== null);
  return kept.length > 0 && (hasMore || Object.keys(patch).length > 0) ? { ...patch, $retainKeys: kept.sort() } : patch;
}

function diffLists(patch: Patch, field: string, sides: Sides<List>, node: SchemaNode): void {
  const { wanted, live } = sides;
  const last = Array.isArray(sides.last) ? (sides.last as List) : [];
  const key = mergeKeyOf(node);
  if (live.length === 0) {
    if (wanted.length > 0) setField(patch, field, wanted);
  } else if (key === undefined || !isJsonObject(wanted[0] ?? live[0])) {
    diffScalars(patch, field, { last, wanted, live });
  } else {
    diffItems(patch, field, { last, wanted, live }, node, key);
  }
}

function diffScalars(
  patch: Patch,
  field: string,
  { last, wanted, live }: { last: List; wanted: List; live: List },
): void {
  const added = wanted.filter((item) => !live.includes(item));
  const removed = last.filter((item) => !wanted.includes(item));
  if (added.length > 0) setField(patch, field, added);
  if (removed.length > 0) patch[`$deleteFromPrimitiveList/${field}`] = [...new Set(removed)];
  // As Kubernetes, which has sorted the live list before it compares the order.
  if (removed.length > 0 || !isEqual(wanted, [...live].sort())) patch[`$setElementOrder/${field}`] = wanted;
}

function diffItems(
  patch: Patch,
  field: string,
  { last, wanted, live }: { last: List; wanted: List; live: List },
  node: SchemaNode,
  key: string,
): void {
  const idOf = (item: unknown) => (item as JsonObject)[key];
  // Items can have the same key, as port 53 of UDP and TCP. They are paired in their order.
  const counterpart = (from: List, index: number, other: List) => {
    const isSame = (item: unknown) => idOf(item) === idOf(from[index]);
    return other.filter(isSame)[from.slice(0, index).filter(isSame).length] as JsonObject | undefined;
  };
  const changed = (wanted as readonly JsonObject[]).flatMap((item, i) => {
    const liveItem = counterpart(wanted, i, live);
    if (liveItem === undefined) return [item];
    const sides = { last: counterpart(wanted, i, last), wanted: item, live: liveItem };
    const inner = diffMaps(sides, node.items, isRetaining(node));
    return Object.keys(inner).length === 0 ? [] : [{ ...inner, [key]: idOf(item) }];
  });
  const removed = last
    .filter((_, i) => counterpart(last, i, wanted) === undefined)
    .map((item) => ({ $patch: 'delete', [key]: idOf(item) }));
  const items = [...changed, ...removed];
  const hasSameOrder = wanted.length === live.length && wanted.every((item, i) => idOf(item) === idOf(live[i]));
  if (items.length > 0) setField(patch, field, items);
  if (items.length > 0 || !hasSameOrder) {
    patch[`$setElementOrder/${field}`] = wanted.map((item) => ({ [key]: idOf(item) }));
  }
}

function isRetaining(node: SchemaNode | undefined): boolean {
  return node?.patchStrategy?.includes('retainKeys') ?? false;
}

function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, i) => isEqual(item, b[i]));
  if (!isJsonObject(a) || !isJsonObject(b)) return false;
  const fields = Object.keys(a);
  return (
    fields.length === Object.keys(b).length &&
    fields.every((field) => Object.hasOwn(b, field) && isEqual(a[field], b[field]))
  );
}
