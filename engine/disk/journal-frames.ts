/**
 * The frames of a journal: each holds one record with its length and checksums, so that truncation and decay are
 * detected.
 */

import { crc32 } from 'node:zlib';
import { MessagePack } from '../../protocol/msgpack.ts';
import type { FileBytes } from './large-file.ts';

/**
 * `TRPF`, at the beginning of every frame: it helps to find the next frame after one whose length cannot be trusted.
 */
const magic = Buffer.from('TRPF', 'latin1');
/**
 * The size of a frame's header in bytes: magic, kind, three unused bytes, payload length, checksum of the payload,
 * checksum of the header up to here.
 */
export const headerBytes = 20;
/** How many bytes are searched for a frame at a time. */
const searchBytes = 4096;

// Every frame is encoded independently, since any of them may be lost. Maps, Sets and undefined are preserved.
const packr = new MessagePack();

/** A frame that was found in a file. */
export interface JournalFrame {
  readonly kind: number;
  /** Undefined when its checksum is wrong. */
  readonly payload: Buffer | undefined;
  /** The offset of the next frame. */
  readonly end: number;
}

/** Encodes a value as a frame. `kind` is a number below 256. */
export function encodeFrame(kind: number, value: unknown): Buffer {
  const payload = packr.pack(value);
  const frame = Buffer.alloc(headerBytes + payload.length);
  magic.copy(frame);
  frame.writeUInt8(kind, 4);
  frame.writeUInt32LE(payload.length, 8);
  frame.writeUInt32LE(crc32(payload), 12);
  frame.writeUInt32LE(crc32(frame.subarray(0, 16)), 16);
  payload.copy(frame, headerBytes);
  return frame;
}

/** Decodes the payload of a frame. */
export function decodePayload(payload: Buffer): unknown {
  return packr.unpack(payload);
}

/** Reads the frame at an offset; undefined when there is none, or it extends beyond the end of the file. */
export function frameAt(bytes: FileBytes, at: number): JournalFrame | undefined {
  const begin = at + headerBytes;
  if (begin > bytes.length) return undefined;
  const header = bytes.subarray(at, begin);
  if (!header.subarray(0, 4).equals(magic)) return undefined;
  if (crc32(header.subarray(0, 16)) !== header.readUInt32LE(16)) return undefined;
  const end = begin + header.readUInt32LE(8);
  if (end > bytes.length) return undefined;
  const payload = bytes.subarray(begin, end);
  const isIntact = crc32(payload) === header.readUInt32LE(12);
  return { kind: header.readUInt8(4), payload: isIntact ? payload : undefined, end };
}

/** Returns the offset of the next frame with an intact header, from an offset on; -1 when there is none. */
export function nextFrame(bytes: FileBytes, from: number): number {
  let at = from;
  while (at + headerBytes <= bytes.length) {
    const ahead = bytes.subarray(at, at + searchBytes).indexOf(magic);
    if (ahead >= 0 && frameAt(bytes, at + ahead) !== undefined) return at + ahead;
    // The magic may begin in the last bytes that were searched.
    at += ahead >= 0 ? ahead + 1 : searchBytes - magic.length + 1;
  }
  return -1;
}
