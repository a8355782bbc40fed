/**
 * Splits blocks that are larger than a NATS message into parts, and joins them again. A block cannot always be smaller:
 * the state of a large cluster's etcd is one record.
 */

import type { MsgHdrs } from 'nats';
import type { PublishedBlock } from '../../trace/hosts/received-blocks.ts';
import { blockHeaders } from '../../trace/hosts/recording-protocol.ts';

/** How much of a message's size NATS's headers and the subject may take, in bytes. */
const headerBytesMax = 4_096;

/** Splits a block into as few parts as fit the server's `max_payload`, in bytes. A small or empty one has one part. */
export function partsOf(bytes: Uint8Array, payloadMax: number): Uint8Array[] {
  const size = Math.max(1, payloadMax - headerBytesMax);
  const count = Math.max(1, Math.ceil(bytes.length / size));
  return Array.from({ length: count }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
}

/** Returns the name of a part, from its index and the number of parts. */
export function nameOfPart(part: number, count: number): string {
  return `${part + 1}/${count}`;
}

/** Turns the messages of hosts back into blocks. Parts arrive in order, but some may be lost or repeated. */
export class BlockParts {
  readonly #waiting = new Map<string, Uint8Array[]>();

  /** Handles a message. Returns its block when that is complete; never for a message that is not from a host. */
  take(headers: MsgHdrs | undefined, data: Uint8Array): PublishedBlock | undefined {
    const text = (name: string) => headers?.get(name) ?? '';
    const host = text(blockHeaders.host);
    const recording = text(blockHeaders.recording);
    const bytes = host === '' || recording === '' ? undefined : this.#join(host, text(blockHeaders.part), data);
    if (bytes === undefined) return undefined;
    const number = (name: string) => Number(text(name));
    return {
      host: decodeURIComponent(host),
      recording,
      reachedMs: number(blockHeaders.reached),
      epochMs: number(blockHeaders.epoch),
      blocks: number(blockHeaders.blocks),
      records: number(blockHeaders.records),
      waitedMs: number(blockHeaders.waited),
      dropped: number(blockHeaders.dropped),
      bytes,
    };
  }

  #join(host: string, name: string, bytes: Uint8Array): Uint8Array | undefined {
    if (name === '') return bytes;
    const [number = 0, count = 0] = name.split('/').map(Number);
    const parts = number === 1 ? [] : (this.#waiting.get(host) ?? []);
    // After a lost part the rest of its block is useless. The next block's count shows how much is missing.
    if (parts.length === number - 1) parts.push(bytes);
    this.#waiting.set(host, parts);
    return number === count && parts.length === count ? Buffer.concat(parts.splice(0)) : undefined;
  }
}
