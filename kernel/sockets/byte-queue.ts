/** The bytes that a socket has received and nobody has read. Each chunk is bytes, or the text of `protocol/byte-text.ts`. */

import { encodeBytes, writeBytes } from '../../protocol/byte-text.ts';

/** Its chunks are never changed in place, so a saved state may share them. */
export type ByteQueue = (string | Uint8Array)[];

export function bytesOf(chunk: string | Uint8Array): Uint8Array {
  return typeof chunk === 'string' ? encodeBytes(chunk) : chunk;
}

export function sizeOfQueue(queue: ByteQueue): number {
  return queue.reduce((sum, chunk) => sum + bytesOf(chunk).length, 0);
}

/** Copies from the start of a queue, and returns how many bytes. Unless it only `peeks`, they leave the queue. */
export function takeBytes(queue: ByteQueue, into: Uint8Array, peeks = false): number {
  if (peeks) return takeBytes([...queue], into);
  let count = 0;
  for (let chunk = queue[0]; chunk !== undefined && count < into.length; chunk = queue[0]) {
    const room = into.length - count;
    // Most texts certainly fit, and need no copy of their bytes.
    if (typeof chunk === 'string' && 3 * chunk.length <= room) {
      count = writeBytes(chunk, into, count);
      queue.shift();
      continue;
    }
    const bytes = bytesOf(chunk);
    into.set(bytes.subarray(0, room), count);
    count += Math.min(bytes.length, room);
    if (bytes.length > room) queue[0] = bytes.subarray(room);
    else queue.shift();
  }
  return count;
}
