/**
 * The frames in NATS messages: a header that detects damage, followed by envelopes, a fragment of them, or a locate
 * request.
 */

import { crc32 } from 'node:zlib';

/** Envelopes to one subject, encoded by the codec. */
export const COMPLETE = 0;
/** Like `COMPLETE`, for all subscribers of the subject. */
export const BROADCAST = 1;
/** A part of a `COMPLETE` frame that is larger than the server accepts. */
export const FRAGMENT = 2;
/** A part of a `BROADCAST` frame that is larger than the server accepts. */
export const BROADCAST_FRAGMENT = 3;
/** Asks one member of a queue group for the subject to which the fragments of a large frame must be sent. */
export const LOCATE = 4;

/** The kind of a frame. */
export type FrameKind = 0 | 1 | 2 | 3 | 4;

/**
 * The version of the format, which covers the header and the fields of envelopes. Any change to them needs a new
 * version.
 */
const formatVersion = 1;

/** The size of the header: version and kind, and a checksum of them and the rest. */
export const headerBytes = 5;
/** The size of a fragment's own header: its source, the number and length of its frame, and its offset. */
const fragmentHeaderBytes = 8 + 4 + 4 + 4;

/** The error for bytes that are damaged or not a frame of this version. */
export class FrameError extends Error {
  override readonly name = 'FrameError';
}

/** A frame that was received. */
export interface DecodedFrame {
  readonly kind: FrameKind;
  /** The bytes after the header. They share the memory of the received message. */
  readonly content: Uint8Array;
}

/** A part of a large frame. */
export interface FrameFragment {
  /** The unique id of the connection that sent it. */
  readonly source: bigint;
  /** Numbers the large frames of the source. */
  readonly number: number;
  /** The size of the complete frame in bytes. */
  readonly length: number;
  /** The offset of its bytes in the complete frame. */
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Writes the header into the first `headerBytes` of a frame, which are reserved for it. */
export function writeFrameHeader(frame: Uint8Array, kind: FrameKind): Uint8Array {
  const first = (formatVersion << 4) | kind;
  // The first byte is the initial value of the checksum, so that it is protected too.
  const sum = crc32(frame.subarray(headerBytes), first);
  frame[0] = first;
  frame[1] = sum & 0xff;
  frame[2] = (sum >>> 8) & 0xff;
  frame[3] = (sum >>> 16) & 0xff;
  frame[4] = sum >>> 24;
  return frame;
}

/** Reads the header. @throws FrameError when it does not match the rest */
export function readFrameHeader(frame: Uint8Array): DecodedFrame {
  const first = frame[0];
  if (first === undefined || frame.length < headerBytes) throw new FrameError('too short to be a frame');
  if (first >> 4 !== formatVersion)
    throw new FrameError(`not a frame of version ${formatVersion}: it begins with ${first}`);
  const kind = first & 0xf;
  if (kind > LOCATE) throw new FrameError(`a frame of an unknown kind, ${kind}`);
  const content = frame.subarray(headerBytes);
  const sum = (byteAt(frame, 1) | (byteAt(frame, 2) << 8) | (byteAt(frame, 3) << 16) | (byteAt(frame, 4) << 24)) >>> 0;
  if (crc32(content, first) !== sum) throw new FrameError('corrupted in transit: its checksum does not match');
  return { kind: kind as FrameKind, content };
}

/** Splits the content of a large frame into frames of at most `maxBytes` each, complete with headers. */
export function splitIntoFragments(
  content: Uint8Array,
  from: { source: bigint; number: number },
  kind: FrameKind,
  maxBytes: number,
): Uint8Array[] {
  const room = maxBytes - headerBytes - fragmentHeaderBytes;
  const frames: Uint8Array[] = [];
  for (let offset = 0; offset < content.length; offset += room) {
    const bytes = content.subarray(offset, offset + room);
    const frame = new Uint8Array(headerBytes + fragmentHeaderBytes + bytes.length);
    const view = new DataView(frame.buffer, headerBytes);
    view.setBigUint64(0, from.source);
    view.setUint32(8, from.number);
    view.setUint32(12, content.length);
    view.setUint32(16, offset);
    frame.set(bytes, headerBytes + fragmentHeaderBytes);
    frames.push(writeFrameHeader(frame, kind));
  }
  return frames;
}

/** Reads the content of a frame of kind `FRAGMENT`. @throws FrameError when it is invalid */
export function readFragment(content: Uint8Array): FrameFragment {
  if (content.length <= fragmentHeaderBytes) throw new FrameError('too short to be a fragment');
  const view = new DataView(content.buffer, content.byteOffset, content.length);
  const length = view.getUint32(12);
  const offset = view.getUint32(16);
  const bytes = content.subarray(fragmentHeaderBytes);
  if (offset + bytes.length > length) throw new FrameError('a fragment that extends past the end of its frame');
  return { source: view.getBigUint64(0), number: view.getUint32(8), length, offset, bytes };
}

function byteAt(bytes: Uint8Array, at: number): number {
  return bytes[at] as number;
}
