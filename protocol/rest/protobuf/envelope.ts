/**
 * Protobuf bodies of HTTP requests and responses:
 * a prefix of four bytes, then the kind and the message (`runtime.Unknown`).
 */

import protobuf from 'protobufjs';
import type { DecodeError, TypeMeta } from '../request-body.ts';
import { layoutOf, layoutOfKind, layoutOfList, type MessageLayout } from './layout.ts';
import { readMessage } from './message-reader.ts';
import { viewMessage } from './message-writer.ts';
import { readPlain, WireFormatError, wireType } from './wire-reader.ts';
import { lengthDelimited } from './wire-tags.ts';

/** The prefix of every object: `k8s` and the number of the encoding. */
const prefix = [0x6b, 0x38, 0x73, 0x00] as const;

/**
 * Decodes an object to its JSON form. `assumed` is its kind if the body names none.
 *
 * For an unknown kind only the kind itself is returned; the caller refuses the object because of it.
 */
export function readEnvelope(body: Uint8Array, assumed: TypeMeta): { object: Record<string, unknown> } | DecodeError {
  if (body.length === 0) return { problem: 'empty data' };
  if (prefix.some((byte, at) => body[at] !== byte)) {
    const shown = `[${prefix.join(' ')}]`;
    return { problem: `provided data does not appear to be a protobuf message, expected prefix ${shown}` };
  }
  if (body.length === prefix.length) return { problem: 'empty body' };
  let type: TypeMeta | undefined;
  try {
    const found = readUnknown(body.subarray(prefix.length));
    type = { apiVersion: found.apiVersion || assumed.apiVersion, kind: found.kind || assumed.kind };
    const layout = type.kind === 'DeleteOptions' ? layoutOf(type.kind) : layoutOfWhole(type);
    const fields = layout === undefined ? {} : readMessage(found.raw, layout);
    return { object: Object.assign({ kind: type.kind, apiVersion: type.apiVersion }, fields) };
  } catch (error) {
    if (!(error instanceof WireFormatError)) throw error;
    return { problem: error.message, ...(type && { type }) };
  }
}

/** Decodes `runtime.Unknown`. The encoding of its message is not checked, since there is only one. */
function readUnknown(bytes: Uint8Array) {
  const [, typeMeta, raw] = readPlain('Unknown', bytes, {
    1: ['TypeMeta', wireType.bytes],
    2: ['Raw', wireType.bytes],
  });
  const [, apiVersion, kind] = readPlain('TypeMeta', typeMeta?.bytes ?? new Uint8Array(), {
    1: ['APIVersion', wireType.bytes],
    2: ['Kind', wireType.bytes],
  });
  return {
    apiVersion: apiVersion?.bytes?.toString('utf8') ?? '',
    kind: kind?.bytes?.toString('utf8') ?? '',
    raw: raw?.bytes ?? new Uint8Array(),
  };
}

function layoutOfWhole({ apiVersion, kind }: TypeMeta): MessageLayout | undefined {
  return layoutOfKind(apiVersion, kind) ?? layoutOfList(apiVersion, kind);
}

/** Encodes an object or a list; undefined if its kind has no message. */
export function writeEnvelope(object: object): Uint8Array | undefined {
  const { apiVersion = '', kind = '' } = object as Partial<TypeMeta>;
  const layout = layoutOfWhole({ apiVersion, kind });
  if (layout === undefined) return undefined;
  const message = viewMessage(object, layout);
  const [before, after] = envelopeAround({ apiVersion, kind }, message.length);
  return Buffer.concat([before, message, after]);
}

/**
 * Encodes a part of a list's message: some of its items, and in the first part the metadata, too. The parts follow each
 * other in the message. Returns undefined if the kind has no message. The result is valid until anything else is encoded.
 */
export function viewListPart(list: TypeMeta & { readonly items: readonly object[] }, isFirst: boolean) {
  const layout = layoutOfList(list.apiVersion, list.kind);
  if (layout === undefined || isFirst) return layout && viewMessage(list, layout);
  const noMetadata = viewMessage({}, layout).length;
  return viewMessage({ items: list.items }, layout).subarray(noMetadata);
}

/** Returns the bytes before and after a message of this kind and length. */
export function envelopeAround(
  { apiVersion, kind }: TypeMeta,
  length: number,
): [before: Uint8Array, after: Uint8Array] {
  const writer = protobuf.Writer.create();
  writer.uint32(lengthDelimited(1)).fork();
  writer.uint32(lengthDelimited(1)).string(apiVersion).uint32(lengthDelimited(2)).string(kind).ldelim();
  writer.uint32(lengthDelimited(2)).uint32(length);
  // Content encoding and content type are always empty: the message is not compressed, and protobuf.
  const after = Uint8Array.of(lengthDelimited(3), 0, lengthDelimited(4), 0);
  return [Buffer.concat([Uint8Array.from(prefix), writer.finish()]), after];
}
