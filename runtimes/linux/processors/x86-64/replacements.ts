/** Finds the instructions in a file that would show the real processor. Few machines can trap them, so they are made invalid. */

import { type ElfFile, segmentTypes } from '../../../../kernel/processes/elf-files.ts';
import type { FileCode } from '../architecture.ts';
import { hex } from '../words.ts';
import { loadDecoder } from './decoder.ts';

/** The first two bytes of each, what the third may be if it has one, and the second byte that makes it invalid. */
const replacements: readonly { opcode: Buffer; isOperand?: (byte: number) => boolean; invalid: number }[] = [
  // cpuid
  { opcode: hex('0fa2'), invalid: 0x04 },
  // rdrand, rdseed and rdpid
  { opcode: hex('0fc7'), isOperand: (byte) => byte >= 0xf0, invalid: 0x0a },
  // xgetbv
  { opcode: hex('0f01'), isOperand: (byte) => byte === 0xd0, invalid: 0x0c },
];
const prefixes = /^(66|f3)?(4.)?$/;

/** Without an unwind table, so much code before and after a place must make sense. */
const leadBytes = 256;
const trailBytes = 32;

export function replaceInstructions({ file, elf, start, end }: FileCode): number[] {
  const code = file.subarray(0, end);
  const found = new Map<number, number>();
  for (const { opcode, isOperand = () => true, invalid } of replacements)
    for (let at = code.indexOf(opcode, start); at >= 0; at = code.indexOf(opcode, at + 1)) {
      if (!isOperand(code[at + 2] ?? 0)) continue;
      const functionStart = elf && functionStartOf(file, elf, at);
      if (isOpcode(code, at, functionStart ?? Math.max(start, at - leadBytes), functionStart !== undefined))
        found.set(at + 1, invalid);
    }
  for (const [at, invalid] of found) file[at] = invalid;
  return [...found.keys()];
}

/** From any start, decoding falls into step after a few instructions, and data soon has an invalid one. */
function isOpcode(code: Buffer, place: number, start: number, isStartKnown: boolean): boolean {
  const { Decoder, Instruction } = loadDecoder();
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
  const isReached =
    decodeTo(place + 1) && prefixes.test(code.toString('hex', start + decoder.position - instruction.length, place));
  const makesSense = isReached && (isStartKnown || decodeTo(place + trailBytes));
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
