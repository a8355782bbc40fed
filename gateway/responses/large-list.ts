/** Lists with many items. They are converted and encoded in parts, so that other requests are served in between. */

import { joinBytes } from '../../protocol/byte-text.ts';
import { tableOfKind } from '../../protocol/kubernetes/tables/tables.ts';
import type { KubernetesList } from '../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import { isList } from '../../protocol/rest/metadata.ts';
import type { MediaType } from '../../protocol/rest/negotiation.ts';
import { wrapMessage, writeListPart } from '../../protocol/rest/protobuf/envelope.ts';
import { type Representation, toRepresentation } from '../../protocol/rest/representation.ts';
import { commonHeaders, contentTypes, toText } from '../../protocol/rest/responses.ts';
import { nextTurn } from '../json/next-turn.ts';

/** The number of items in the first part. The size of the later ones depends on how large these items are. */
const firstItems = 4;
/** The size of a part that is aimed at, in bytes. */
const bytesPerPart = 128 * 1024;
const encoder = new TextEncoder();

/** Encodes a list in parts. Returns undefined for any other object, and for a list of few items. */
export async function encodeLargeList(
  status: number,
  result: KubernetesObject | KubernetesList | Status,
  representation: Representation,
  nowMs: number,
  format: MediaType['format'],
  isPretty = false,
): Promise<HttpResponse | undefined> {
  const list = result as KubernetesList;
  if (!isList(list) || list.items.length <= firstItems) return undefined;
  const items = inTableOrder(list.items, representation);
  const write = (value: object) => toText(value, format === 'yaml' ? 'yaml' : 'json', isPretty);
  const parts: Uint8Array[] = [];
  let first: RepresentedList | undefined;
  let bytesSinceTurn = 0;
  for (let at = 0, count = firstItems; at < items.length; ) {
    const some = { ...list, items: items.slice(at, at + count) };
    const part = toRepresentation(some, representation, nowMs) as RepresentedList;
    const encoded = format === 'protobuf' ? writeListPart(part, first === undefined) : itemsAsText(part, write);
    if (encoded === undefined) return undefined;
    first ??= part;
    parts.push(encoded);
    at += count;
    count = Math.max(1, Math.min(2 * count, Math.floor((count * bytesPerPart) / encoded.length)));
    bytesSinceTurn += encoded.length;
    if (bytesSinceTurn < bytesPerPart / 2) continue;
    bytesSinceTurn = 0;
    await nextTurn();
  }
  if (first === undefined) return undefined;
  const separator = format === 'yaml' ? '\n- ' : isPretty ? ',\n    ' : ',';
  const body = format === 'protobuf' ? wrapMessage(first, joinBytes(parts)) : joinText(first, parts, separator, write);
  return { status, headers: { ...commonHeaders, 'content-type': contentTypes[format] }, body };
}

/** A list as it is shown: a table has rows. */
interface RepresentedList {
  readonly apiVersion: string;
  readonly kind: string;
  readonly items: readonly object[];
  readonly rows?: readonly object[];
}

/** Returns the items in the order of their table, if it has one. */
function inTableOrder(items: readonly KubernetesObject[], { as, kind, columns }: Representation) {
  const order = as === 'Table' && columns === undefined ? tableOfKind(kind).order : undefined;
  return order === undefined ? items : items.toSorted(order);
}

type WriteText = (value: object) => string;

function itemsAsText(list: RepresentedList, write: WriteText): Uint8Array {
  const field = itemsFieldOf(list);
  const [before, after] = textAround({}, field, write);
  const text = write({ [field]: list[field] });
  return encoder.encode(text.slice(before.length, text.length - after.length));
}

/** Joins the items of all parts in the text of the list. */
function joinText(list: RepresentedList, parts: readonly Uint8Array[], separator: string, write: WriteText) {
  const [before, after] = textAround(list, itemsFieldOf(list), write);
  const between = encoder.encode(separator);
  const items = parts.flatMap((part, i) => (i === 0 ? [part] : [between, part]));
  return joinBytes([encoder.encode(before), ...items, encoder.encode(after)]);
}

function itemsFieldOf({ rows }: RepresentedList): 'items' | 'rows' {
  return rows === undefined ? 'items' : 'rows';
}

/** A text that every format writes in quotes, in the place of the items. */
const standIn = '<items>';

/** Returns what stands before and after the items of a list. */
function textAround(list: object, field: string, write: WriteText): [before: string, after: string] {
  const [before = '', after = ''] = write({ ...list, [field]: [standIn] }).split(`"${standIn}"`);
  return [before, after];
}
