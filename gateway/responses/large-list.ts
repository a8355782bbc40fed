/** Lists with many items. They are converted and encoded in parts, so that other requests are served in between. */

import { joinBytes } from '../../protocol/byte-text.ts';
import { tableOfKind } from '../../protocol/kubernetes/tables/tables.ts';
import type { KubernetesList } from '../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import { isList } from '../../protocol/rest/metadata.ts';
import type { MediaType } from '../../protocol/rest/negotiation.ts';
import { envelopeAround, viewListPart } from '../../protocol/rest/protobuf/envelope.ts';
import { type Representation, toRepresentation } from '../../protocol/rest/representation.ts';
import { commonHeaders, contentTypes, toText } from '../../protocol/rest/responses.ts';
import { nextTurn } from '../json/next-turn.ts';

/** The number of items in the first part. The size of the later ones depends on how large these items are. */
const firstItems = 4;
const encoder = new TextEncoder();
/** The size of a part that is aimed at, in bytes. From 128 KiB on, each would get fresh pages of memory. */
const bytesPerPart = 96 * 1024;
/** The ms of encoding after which other requests get a turn. */
const turnMs = 5;
/** From so many items on, a list can be sent while it is encoded. All of a huge one would take much memory and time. */
const streamedFromItems = 500;

/** How a list is to be encoded. */
export interface ListEncoding {
  readonly representation: Representation;
  readonly format: MediaType['format'];
  readonly isPretty?: boolean | undefined;
  /** The time for the ages in tables. */
  readonly nowMs: number;
  /** Whether the response may have a streamed body. */
  readonly mayStream?: boolean | undefined;
}

/** Encodes a list in parts. Returns undefined for any other object, and for a list of few items. */
export async function encodeLargeList(
  status: number,
  result: KubernetesObject | KubernetesList | Status,
  encoding: ListEncoding,
): Promise<HttpResponse | undefined> {
  const given = result as KubernetesList;
  if (!isList(given) || given.items.length <= firstItems) return undefined;
  const { representation, format, nowMs, mayStream } = encoding;
  const list = { ...given, items: inTableOrder(given.items, representation) };
  // This also throws for a representation that the list does not have, before the response begins.
  const first = toRepresentation({ ...list, items: list.items.slice(0, 1) }, representation, nowMs) as RepresentedList;
  if (format === 'protobuf' && viewListPart(first, true) === undefined) return undefined;
  const chunks = (format === 'protobuf' ? protobufChunks : textChunks)(list, first, encoding);
  const headers = { ...commonHeaders, 'content-type': contentTypes[format] };
  if (mayStream && list.items.length > streamedFromItems) return { status, headers, body: chunks, isFinite: true };
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) parts.push(chunk);
  return { status, headers, body: joinBytes(parts) };
}

/** Converts and encodes one part after the other. */
async function* encodeParts<Part extends { readonly length: number }>(
  list: KubernetesList,
  { representation, nowMs }: ListEncoding,
  encode: (part: RepresentedList, isFirst: boolean) => Part,
): AsyncGenerator<Part> {
  let turnAt = performance.now();
  for (let at = 0, count = firstItems; at < list.items.length;) {
    const some = { ...list, items: list.items.slice(at, at + count) };
    const encoded = encode(toRepresentation(some, representation, nowMs) as RepresentedList, at === 0);
    at += count;
    count = Math.max(1, Math.min(2 * count, Math.floor((count * bytesPerPart) / encoded.length)));
    yield encoded;
    if (performance.now() - turnAt < turnMs) continue;
    await nextTurn();
    turnAt = performance.now();
  }
}

/** The length of the message comes first, so it is encoded twice, as by kube-apiserver. */
async function* protobufChunks(
  list: KubernetesList,
  first: RepresentedList,
  encoding: ListEncoding,
): AsyncGenerator<Uint8Array> {
  const view = (part: RepresentedList, isFirst: boolean) => viewListPart(part, isFirst) ?? new Uint8Array();
  let length = 0;
  for await (const part of encodeParts(list, encoding, view)) length += part.length;
  const [before, after] = envelopeAround(first, length);
  yield before;
  yield* encodeParts(list, encoding, (part, isFirst) => Buffer.from(view(part, isFirst)));
  yield after;
}

async function* textChunks(
  list: KubernetesList,
  first: RepresentedList,
  encoding: ListEncoding,
): AsyncGenerator<Uint8Array> {
  const { format, isPretty = false } = encoding;
  const write = (value: object) => toText(value, format === 'yaml' ? 'yaml' : 'json', isPretty);
  const separator = format === 'yaml' ? '\n- ' : isPretty ? ',\n    ' : ',';
  const [before, after] = textAround(first, itemsFieldOf(first), write);
  yield* encodeParts(list, encoding, (part, isFirst) =>
    encoder.encode((isFirst ? before : separator) + itemsAsText(part, write)),
  );
  yield encoder.encode(after);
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

function itemsAsText(list: RepresentedList, write: WriteText): string {
  const field = itemsFieldOf(list);
  const [before, after] = textAround({}, field, write);
  const text = write({ [field]: list[field] });
  return text.slice(before.length, text.length - after.length);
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
