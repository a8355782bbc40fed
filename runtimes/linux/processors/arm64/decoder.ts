/** Decodes as much of an instruction of arm64 as it takes to know where that may write. */

import type { ProcessMemory, WrittenPlace } from '../architecture.ts';
import { getWord } from '../words.ts';
import { nextInstruction } from './fixed-processor.ts';

/** No instruction of the fixed processor moves more. */
const accessBytesMax = 64;

/** A load counts too, and more bytes than an instruction moves, since memory that stays as it was does no harm. */
export function writesOfNext(memory: ProcessMemory, registers: Int32Array): WrittenPlace[] | undefined {
  const instruction = nextInstruction(memory, registers);
  const is = (mask: number, value: number) => (instruction & mask) >>> 0 === value;
  const isCall = is(0xff00_0000, 0xd400_0000);
  const isForCaches = is(0xfff8_0000, 0xd508_0000);
  const isScalable = is(0x1a00_0000, 0);
  // A step makes it fail, so its loop would look like a spin.
  const isExclusiveStore = is(0x3fc0_0000, 0x0800_0000);
  if (isCall || isForCaches || isScalable || isExclusiveStore) return undefined;
  const isLiteral = is(0x3b00_0000, 0x1800_0000);
  if (!is(0x0a00_0000, 0x0800_0000) || isLiteral) return [];
  // As a base, the number 31 is the stack pointer, which has that place.
  return [[getWord(registers, (instruction >>> 5) & 31) + offsetOf(instruction, registers), accessBytesMax]];
}

/** Returns what a load or a store adds to its base. */
function offsetOf(instruction: number, registers: Int32Array): number {
  const bits = (first: number, count: number) => (instruction >>> first) & ((1 << count) - 1);
  const signed = (first: number, count: number) => (instruction << (32 - first - count)) >> (32 - count);
  const isVector = bits(26, 1) === 1;
  const isPair = bits(27, 3) === 0b101;
  if (isPair) {
    const addsAfterwards = bits(23, 2) === 1;
    return addsAfterwards ? 0 : signed(15, 7) << (2 + (isVector ? bits(30, 2) : bits(31, 1)));
  }
  // Ordered and exclusive accesses, and those of whole vectors.
  if (bits(27, 3) !== 0b111) return bits(27, 3) === 0b011 ? signed(12, 9) : 0;
  const scale = isVector && bits(23, 1) === 1 ? 4 : bits(30, 2);
  if (bits(24, 1) === 1) return bits(10, 12) << scale;
  if (bits(21, 1) === 0) return bits(10, 2) === 1 ? 0 : signed(12, 9);
  const index = bits(16, 5);
  const isAtomic = bits(10, 2) !== 2;
  if (isAtomic || index === 31) return 0;
  const low = registers[2 * index] as number;
  const extended = bits(13, 1) === 1 ? getWord(registers, index) : bits(15, 1) === 1 ? low : low >>> 0;
  return extended * 2 ** (scale * bits(12, 1));
}
