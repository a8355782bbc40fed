/** Frames as the bytes that a Go program reads and writes. `overlay/troupe/` is the other end. */

import { writeBytes } from '../../../protocol/byte-text.ts';
import type { Frame } from '../../process/network/frames.ts';

/** In the order of their numbers, from 1. */
const kinds = ['request', 'response', 'data', 'end', 'close', 'open', 'lookup', 'signal', 'fileChanged'] as const;

export function kindOf(number: number): Frame['kind'] {
  return kinds[number - 1] as Frame['kind'];
}

const numbersBytes = 12;

/** Writes the low 32 bits of a whole number, without the checks of `Buffer`'s methods. */
export function writeWord(bytes: Uint8Array, at: number, value: number): void {
  for (let i = 0; i < 4; i++) bytes[at + i] = value >>> (8 * i);
}

/** A small frame is a part of Node's shared buffer, so do not keep it. */
export function encodeFrame({ kind, id, head = '', body = '' }: Frame): Uint8Array {
  const bytes = Buffer.allocUnsafe(numbersBytes + 3 * head.length + (typeof body === 'string' ? 3 : 1) * body.length);
  const headBytes = head === '' ? 0 : bytes.write(head, numbersBytes);
  writeWord(bytes, 0, kinds.indexOf(kind as (typeof kinds)[number]) + 1);
  writeWord(bytes, 4, id);
  writeWord(bytes, 8, headBytes);
  const start = numbersBytes + headBytes;
  if (typeof body === 'string') return bytes.subarray(0, writeBytes(body, bytes, start));
  bytes.set(body, start);
  return bytes.subarray(0, start + body.length);
}
