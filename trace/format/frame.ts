/**
 * The frame of a trace's blocks in a file: a head with its own checksum, and the compressed content.
 *
 * A reader finds each block, its number and its time without decompressing anything, and the next block after damage.
 */

import { crc32, deflateRawSync, inflateRawSync } from 'node:zlib';

/** The kind of a block. */
export type BlockKind = 'header' | 'records' | 'index';

const kinds = ['header', 'records', 'index'] as const satisfies readonly BlockKind[];
/** `TRPB`, at the beginning of every block. */
const magic = Buffer.from('TRPB', 'latin1');
/** The size of a block's head, in bytes. */
export const headBytes = 56;
/** The largest block in bytes, packed or not. The largest that are written have the disks of a large cluster. */
const blockBytesMax = 512 * 1024 * 1024;
/** The highest compression ratio of a block. Real blocks have about ten. */
const packedRatioMax = 100;
/** The size in bytes up to which any ratio is allowed: a few repetitive objects compress much better. */
const anyRatioMax = 64 * 1024 * 1024;
/** The level of deflate: 1 takes a third of the time of 6, for a third more bytes (docs/reference/trace-format.md). */
const deflateLevel = 1;

/** The fields of a block's head. */
export interface BlockHead {
  readonly kind: BlockKind;
  /** Counts the writer's blocks from 0: the header's own is 0. */
  readonly number: number;
  /** How many records the block has, and how many the blocks before it have. */
  readonly records: number;
  readonly recordsBefore: number;
  /** The earliest and the latest time of its records: ms since the Unix epoch, by the common clock. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** A block that was found in a file. */
export interface FoundBlock extends BlockHead {
  /** The position of its head in the file, and the position after its end. */
  readonly at: number;
  readonly end: number;
}

/** Compresses a block, unless it `isPlain` and under 64 KiB. Returns a new buffer. */
export function encodeBlock(head: BlockHead, content: Uint8Array, isPlain = false): Buffer {
  const packed =
    isPlain && content.length < 2 ** 16 ? storedOf(content) : deflateRawSync(content, { level: deflateLevel });
  const block = Buffer.allocUnsafe(headBytes + packed.length);
  magic.copy(block);
  block.writeUInt32LE(kinds.indexOf(head.kind), 4);
  block.writeUInt32LE(packed.length, 8);
  block.writeUInt32LE(content.length, 12);
  block.writeUInt32LE(head.number, 16);
  block.writeUInt32LE(head.records, 20);
  block.writeDoubleLE(head.recordsBefore, 24);
  block.writeDoubleLE(head.fromMs, 32);
  block.writeDoubleLE(head.toMs, 40);
  block.writeUInt32LE(crc32(packed), 48);
  block.writeUInt32LE(crc32(block.subarray(0, 52)), 52);
  block.set(packed, headBytes);
  return block;
}

/** Returns a deflate stream of one final block that is not compressed (RFC 1951, 3.2.4). */
function storedOf(content: Uint8Array): Buffer {
  const low = content.length & 0xff;
  const high = content.length >> 8;
  return Buffer.concat([Buffer.of(1, low, high, low ^ 0xff, high ^ 0xff), content]);
}

/**
 * Decodes the head of a block; undefined where there is none, or a damaged one. `at` is the position of the bytes in
 * the file.
 */
export function decodeHead(bytes: Buffer, at: number): FoundBlock | undefined {
  if (bytes.length < headBytes || !bytes.subarray(0, 4).equals(magic)) return undefined;
  if (crc32(bytes.subarray(0, 52)) !== bytes.readUInt32LE(52)) return undefined;
  const kind = kinds[bytes.readUInt32LE(4)];
  const length = bytes.readUInt32LE(8);
  // No writer makes such a block, so it is not unpacked.
  if (kind === undefined || bytes.readUInt32LE(12) > contentBytesMax(length)) return undefined;
  return {
    kind,
    number: bytes.readUInt32LE(16),
    records: bytes.readUInt32LE(20),
    recordsBefore: bytes.readDoubleLE(24),
    fromMs: bytes.readDoubleLE(32),
    toMs: bytes.readDoubleLE(40),
    at,
    end: at + headBytes + length,
  };
}

function contentBytesMax(packedBytes: number): number {
  return Math.min(blockBytesMax, Math.max(anyRatioMax, packedBytes * packedRatioMax));
}

/** Returns whether the content of a block with a valid head is complete, by its checksum. */
export function isSound(block: Buffer): boolean {
  const packed = block.subarray(headBytes);
  return packed.length === block.readUInt32LE(8) && crc32(packed) === block.readUInt32LE(48);
}

/** Decompresses the content of a whole block; undefined where its checksum is wrong. */
export function decodeContent(block: Buffer): Buffer | undefined {
  if (!isSound(block)) return undefined;
  try {
    const content = inflateRawSync(block.subarray(headBytes), { maxOutputLength: Math.max(block.readUInt32LE(12), 1) });
    return content.length === block.readUInt32LE(12) ? content : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the next position at which a head may begin; -1 where there is none. */
export function nextMagic(bytes: Buffer, from: number): number {
  return bytes.indexOf(magic, from);
}
