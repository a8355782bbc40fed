/** The headers of a program in the format ELF, with 64 bits and little-endian. */

export const segmentTypes = { load: 1, interpreter: 3, headers: 6, unwindTable: 0x6474_e550 } as const;
export const elfHeaderBytes = 64;
export const segmentHeaderBytes = 56;

export interface ElfSegment {
  readonly type: number;
  /** With the bits of mmap(2). */
  readonly protection: number;
  readonly offset: number;
  readonly address: number;
  readonly storedBytes: number;
  readonly bytes: number;
}

export interface ElfFile {
  readonly machine: number;
  /** Whether it runs at any address. */
  readonly isMovable: boolean;
  readonly entry: number;
  readonly segmentsAt: number;
  readonly segments: readonly ElfSegment[];
}

/** Returns the headers of a file, or undefined if it is no such program. `read` gives fewer bytes at the file's end. */
export function parseElf(read: (at: number, size: number) => Buffer): ElfFile | undefined {
  const head = read(0, elfHeaderBytes);
  if (head.length < elfHeaderBytes || head.toString('latin1', 0, 6) !== '\x7fELF\x02\x01') return undefined;
  const type = head.readUInt16LE(16);
  const segmentsAt = Number(head.readBigUInt64LE(32));
  const count = head.readUInt16LE(56);
  const table = read(segmentsAt, count * segmentHeaderBytes);
  if ((type !== 2 && type !== 3) || table.length < count * segmentHeaderBytes) return undefined;
  return {
    machine: head.readUInt16LE(18),
    isMovable: type === 3,
    entry: Number(head.readBigUInt64LE(24)),
    segmentsAt,
    segments: Array.from({ length: count }, (_, i) => parseSegment(table.subarray(i * segmentHeaderBytes))),
  };
}

function parseSegment(bytes: Buffer): ElfSegment {
  const number = (at: number) => Number(bytes.readBigUInt64LE(at));
  const flags = bytes.readUInt32LE(4);
  return {
    type: bytes.readUInt32LE(),
    // ELF has the bits for reading and executing the other way round.
    protection: ((flags & 4) >> 2) | (flags & 2) | ((flags & 1) << 2),
    offset: number(8),
    address: number(16),
    storedBytes: number(32),
    bytes: number(40),
  };
}
