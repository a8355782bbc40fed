/** All bytes that one side of a connection has sent, and the packet that has carried each. */

import { decodeBytes, encodeBytes, joinBytes } from '../../protocol/byte-text.ts';
import type { SentPacket } from './recorded-connection.ts';

const carriageReturn = 13;
const lineFeed = 10;

export class ByteStream {
  readonly bytes: Uint8Array;
  readonly packets: readonly SentPacket[];
  /** Where the bytes of each packet end. */
  readonly ends: readonly number[];

  constructor(packets: readonly SentPacket[]) {
    const parts = packets.map(({ payload }) => encodeBytes('text' in payload ? payload.text : ''));
    let end = 0;
    this.packets = packets;
    this.bytes = joinBytes(parts);
    this.ends = parts.map(({ length }) => (end += length));
  }

  get length(): number {
    return this.bytes.length;
  }

  text(start: number, end: number): string {
    return decodeBytes(this.bytes.subarray(start, end));
  }

  /** Returns where the next line begins, which is after a CR and an LF; -1 if no such line follows. */
  afterLine(start: number): number {
    let at = this.bytes.indexOf(lineFeed, start + 1);
    while (at >= 0 && this.bytes[at - 1] !== carriageReturn) at = this.bytes.indexOf(lineFeed, at + 1);
    return at < 0 ? -1 : at + 1;
  }

  /** Returns whether a CR and an LF are at a place. */
  hasLineEnd(at: number): boolean {
    return this.bytes[at] === carriageReturn && this.bytes[at + 1] === lineFeed;
  }

  /** Returns the packet with the byte at an offset. */
  packetAt(offset: number): SentPacket {
    let low = 0;
    let high = this.ends.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.ends[middle] as number) > offset) high = middle;
      else low = middle + 1;
    }
    return this.packets[low] as SentPacket;
  }
}
