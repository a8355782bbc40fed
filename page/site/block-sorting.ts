/**
 * Compresses with the Burrows-Wheeler transform and an arithmetic coder, as bzip3 does. The site's program gets 13 %
 * smaller than with Zstandard. Browsers have no such format, and the libraries for it need WebAssembly, which the
 * site's security policy forbids.
 */

import { codeBytes } from './byte-model.ts';

/** A packed text begins with its length, and with the row of the text among its sorted rotations. */
const headerBytes = 8;

/** The interval of an arithmetic coder, in 32 bits. */
class Interval {
  readonly ends = Uint32Array.of(0, 0xffff_ffff);

  /** Returns the last value that stands for a 1. */
  split(probability: number): number {
    const { ends } = this;
    return ends[0]! + Math.floor(((ends[1]! - ends[0]!) * probability) / 0x10000);
  }

  narrow(split: number, bit: number): void {
    this.ends[bit] = split + 1 - bit;
  }

  /** Removes and returns the first byte if both ends have the same; otherwise -1. */
  shift(): number {
    const { ends } = this;
    const byte = ends[0]! >>> 24;
    if (byte !== ends[1]! >>> 24) return -1;
    ends[0]! <<= 8;
    ends[1] = (ends[1]! << 8) | 0xff;
    return byte;
  }
}

/** Packs up to 16 MB. */
export function compress(bytes: Uint8Array): Uint8Array {
  if (bytes.length >= 2 ** 24) throw new RangeError('more than 16 MB cannot be packed');
  const order = sortRotations(bytes);
  const lastColumn = Uint8Array.from(order, (start) => bytes[(start || bytes.length) - 1]!);
  const written = [...wordOf(bytes.length), ...wordOf(order.indexOf(0))];
  const interval = new Interval();
  codeBytes(lastColumn, (probability, bit) => {
    interval.narrow(interval.split(probability), bit);
    for (let byte = interval.shift(); byte >= 0; byte = interval.shift()) written.push(byte);
    return bit;
  });
  return Uint8Array.from(written.concat(wordOf(interval.ends[0]!)));
}

/** Unpacks what `compress` has returned. @throws Error for other bytes, such as a web server's error page */
export function decompress(packed: Uint8Array): Uint8Array {
  const header = new DataView(packed.buffer, packed.byteOffset, packed.length);
  if (packed.length < headerBytes + 4 || packed[0] !== 0) throw new Error('this is no packed file of the site');
  const bytes = new Uint8Array(header.getUint32(0));
  const value = Uint32Array.of(header.getUint32(headerBytes));
  const interval = new Interval();
  let at = headerBytes + 4;
  codeBytes(bytes, (probability) => {
    const split = interval.split(probability);
    const bit = value[0]! <= split ? 1 : 0;
    interval.narrow(split, bit);
    while (interval.shift() >= 0) value[0] = (value[0]! << 8) | packed[at++]!;
    return bit;
  });
  if (at !== packed.length) throw new Error('this packed file of the site is damaged');

  const firstRows = new Uint32Array(257);
  for (let row = 0; row < bytes.length; row++) firstRows[bytes[row]! + 1]!++;
  for (let byte = 1; byte < 256; byte++) firstRows[byte]! += firstRows[byte - 1]!;
  /** For each rotation: the row of the one that begins a byte later, and its first byte. */
  const links = new Uint32Array(bytes.length);
  for (let row = 0; row < bytes.length; row++) links[firstRows[bytes[row]!]!++] = (row << 8) | bytes[row]!;
  for (let i = 0, row = header.getUint32(4); i < bytes.length; i++, row = links[row]! >>> 8) bytes[i] = links[row]!;
  return bytes;
}

function wordOf(number: number): number[] {
  return [24, 16, 8, 0].map((shift) => (number >>> shift) & 0xff);
}

/** Returns the starts of all rotations in their order. Each round sorts those that are still equal by twice as many bytes. */
function sortRotations(bytes: Uint8Array): Uint32Array {
  const { length } = bytes;
  const [order, ranks, keys] = [new Uint32Array(length), Uint32Array.from(bytes), new Float64Array(length)];
  for (let i = 0; i < length; i++) order[i] = i;
  /** The start and the end of each range of equal rotations. */
  let ties = [0, length];
  for (let depth = 0; ties.length > 0 && depth < length; depth = depth * 2 || 1) {
    for (let tie = 0; tie < ties.length; tie += 2) {
      for (let i = ties[tie]!; i < ties[tie + 1]!; i++)
        keys[i] = ranks[(order[i]! + depth) % length]! * length + order[i]!;
      keys.subarray(ties[tie]!, ties[tie + 1]!).sort();
    }
    const left: number[] = [];
    for (let tie = 0; tie < ties.length; tie += 2) {
      const end = ties[tie + 1]!;
      for (let i = ties[tie]!, first = i; i < end; i++) {
        order[i] = keys[i]! % length;
        ranks[order[i]!] = first;
        if (i + 1 < end && Math.floor(keys[i + 1]! / length) === Math.floor(keys[i]! / length)) continue;
        if (i > first) left.push(first, i + 1);
        first = i + 1;
      }
    }
    ties = left;
  }
  return order;
}
