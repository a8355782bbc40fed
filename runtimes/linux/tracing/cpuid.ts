/**
 * Shows every program the same processor, which has no instruction for random numbers. Few machines can trap `cpuid`, so
 * an invalid instruction takes its place when a file is mapped.
 */

import { readFileSync } from 'node:fs';
import { protections } from '../../../kernel/memory/address-space.ts';
import { type ElfFile, parseElf, segmentTypes } from '../../../kernel/processes/elf-files.ts';
import { loadDecoder } from './spins.ts';

const cpuid = Buffer.of(0x0f, 0xa2);
export const replacedCpuid = Buffer.of(0x0f, 0x04);

const vendor = Buffer.from('AuthenticAMD');
/** x86-64-v2, with AES and carry-less multiplication. */
export const features = { ecx: 0x298_2203, edx: 0x78b_fbff } as const;
/** eax, ebx, ecx and edx for each leaf. The last three have the sizes of caches and addresses. */
const leaves: ReadonlyMap<number, readonly number[]> = new Map([
  [0, [1, vendor.readInt32LE(0), vendor.readInt32LE(8), vendor.readInt32LE(4)]],
  [1, [0x60_0f20, 0x800, features.ecx, features.edx]],
  [0x8000_0000, [0x8000_0008, 0, 0, 0]],
  [0x8000_0001, [0, 0, 1, 0x2810_0800]],
  [0x8000_0005, [0, 0, 0x2008_0140, 0x2008_0140]],
  [0x8000_0006, [0, 0, 0x200_6140, 0x100_9140]],
  [0x8000_0008, [0x3030, 0, 1, 0]],
]);

export function describeProcessor(leaf: number): readonly number[] {
  return leaves.get(leaf >>> 0) ?? [0, 0, 0, 0];
}

/** The eight bytes that a place in a file gets. */
export interface Patch {
  readonly offset: number;
  readonly word: Buffer;
}

/** Without an unwind table, so much code before and after a place must make sense. */
const leadBytes = 256;
const trailBytes = 32;

/** Returns what replaces each `cpuid` in a file. */
export function findPatches(path: string): readonly Patch[] {
  const file = readFileSync(path);
  const elf = parseElf((at, size) => file.subarray(at, at + size));
  const found: number[] = [];
  for (const { type, protection, offset, storedBytes } of elf?.segments ?? []) {
    if (type !== segmentTypes.load || !(protection & protections.execute)) continue;
    const code = file.subarray(0, offset + storedBytes);
    for (let at = code.indexOf(cpuid, offset); at >= 0; at = code.indexOf(cpuid, at + 1))
      if (isInstruction(code, at, functionStartOf(file, elf as ElfFile, at))) found.push(at);
  }
  for (const at of found) replacedCpuid.copy(file, at);
  const words = new Set(found.map((at) => at + 1 - ((at + 1) % 8)));
  return [...words].map((offset) => ({ offset, word: Buffer.concat([file.subarray(offset, offset + 8)], 8) }));
}

/** Decoding falls into step after a few instructions, and data soon has an invalid one. */
function isInstruction(code: Buffer, place: number, functionStart: number | undefined): boolean {
  const { Decoder, Instruction } = loadDecoder();
  const start = functionStart ?? Math.max(0, place - leadBytes);
  const decoder = new Decoder(64, code.subarray(start, place + leadBytes), 0);
  const instruction = new Instruction();
  const decodeTo = (end: number) => {
    let isValid = true;
    while (decoder.canDecode && start + decoder.position < end) {
      decoder.decodeOut(instruction);
      isValid &&= !instruction.isInvalid;
    }
    return isValid;
  };
  decodeTo(place - trailBytes);
  const isReached = decodeTo(place) && start + decoder.position === place;
  const makesSense = isReached && (functionStart !== undefined || decodeTo(place + trailBytes));
  decoder.free();
  instruction.free();
  return makesSense;
}

/** Returns where the function begins that has a place in a file, if `.eh_frame_hdr` knows it. */
function functionStartOf(file: Buffer, { segments }: ElfFile, place: number): number | undefined {
  const table = segments.find(({ type }) => type === segmentTypes.unwindTable);
  const code = segments.find(
    ({ type, offset, storedBytes }) => type === segmentTypes.load && offset <= place && place < offset + storedBytes,
  );
  // Every linker writes version 1 with numbers of four bytes, relative to the table.
  if (table === undefined || code === undefined || file.toString('hex', table.offset, table.offset + 4) !== '011b033b')
    return undefined;
  const entry = (i: number, field: number) => file.readInt32LE(table.offset + 12 + 8 * i + 4 * field);
  const wanted = place - code.offset + code.address - table.address;
  let after = 0;
  for (let high = file.readUInt32LE(table.offset + 8); after < high;) {
    const middle = (after + high) >> 1;
    if (entry(middle, 0) <= wanted) after = middle + 1;
    else high = middle;
  }
  if (after === 0) return undefined;
  const depth = wanted - entry(after - 1, 0);
  // The fourth number of the function's record is its size.
  const sizeAt = table.offset + entry(after - 1, 1) + 12;
  return sizeAt >= 0 && sizeAt + 4 <= file.length && depth < file.readUInt32LE(sizeAt) ? place - depth : undefined;
}
