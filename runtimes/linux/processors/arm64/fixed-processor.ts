/**
 * The processor that programs see on every arm64 machine, with a clock and random numbers that repeat. They read all
 * that from system registers, with the instruction `mrs`, whose last five bits name its target.
 */

import type { FileCode, ProcessMemory, VirtualInputs } from '../architecture.ts';
import { getWord, setWord } from '../words.ts';
import { advance, instructionBytes, places } from './registers.ts';

/** As `/proc/cpuinfo` names them, and by their bits in AT_HWCAP. All arm64 laptops and all servers since 2019 have them. */
export const features = { fp: 0, asimd: 1, aes: 3, pmull: 4, sha1: 5, sha2: 6, crc32: 7, atomics: 8 } as const;

const targetBits = 0x1f;
/** It turns the reading of a register for programs into that of one which is out of their reach. */
const invalidBit = 1 << 18;
/** As a target, this number discards the value. */
const zeroRegister = 31;

type Reading = (registers: Int32Array, target: number, inputs: VirtualInputs) => void;
const readCounter: Reading = (registers, target, inputs) => setWord(registers, target, inputs.readClockNs());
const drawNumber: Reading = (registers, target, inputs) => {
  const halves = [inputs.random(), inputs.random()].map((share) => share * 2 ** 32);
  registers.set(halves, 2 * target);
  // No flag means success.
  setWord(registers, places.state, 0);
};

/** The readings that Troupe answers. */
const emulated: ReadonlyMap<number, Reading> = new Map([
  // CNTFRQ_EL0: the counter has nanoseconds.
  [0xd53b_e000, (registers, target) => setWord(registers, target, 1e9)],
  // CNTPCT_EL0 and CNTVCT_EL0, and their forms that need no barrier
  ...[0xd53b_e020, 0xd53b_e040, 0xd53b_e0a0, 0xd53b_e0c0].map((reading) => [reading, readCounter] as const),
  // RNDR and RNDRRS
  [0xd53b_2400, drawNumber],
  [0xd53b_2420, drawNumber],
]);
/** Programs read these often, so a `mov` of their value takes their place. */
const constants: ReadonlyMap<number, number> = new Map([
  // CTR_EL0 is 0x40004: lines of 64 bytes, and new code needs both caches flushed.
  [0xd53b_0020, 0x320e_83e0],
  // DCZID_EL0 is 0x14: the instruction that zeroes a block, whose size differs, is forbidden.
  [0xd53b_00e0, 0x5280_0280],
]);
/** The registers with the model and its features, which Linux answers. They are 0. */
const identity = { mask: 0xffff_f000, reading: 0xd538_0000, constant: 0x5280_0000 } as const;

export function replaceInstructions({ file, start, end }: FileCode): number[] {
  const changed: number[] = [];
  for (let at = start; at + instructionBytes <= end; at += instructionBytes) {
    // All system instructions have this last byte.
    if (file[at + 3] !== 0xd5) continue;
    const instruction = file.readUInt32LE(at);
    const replacement = replacementOf((instruction & ~targetBits) >>> 0);
    if (replacement === undefined) continue;
    file.writeInt32LE(replacement | (instruction & targetBits), at);
    changed.push(at);
  }
  return changed;
}

function replacementOf(reading: number): number | undefined {
  if (emulated.has(reading)) return reading | invalidBit;
  return (reading & identity.mask) >>> 0 === identity.reading ? identity.constant : constants.get(reading);
}

export function emulate(memory: ProcessMemory, registers: Int32Array, inputs: VirtualInputs): boolean {
  const instruction = nextInstruction(memory, registers);
  const read = emulated.get((instruction & ~(targetBits | invalidBit)) >>> 0);
  if (read === undefined) return false;
  const target = instruction & targetBits;
  if (target !== zeroRegister) read(registers, target, inputs);
  advance(registers, 1);
  return true;
}

/** Returns 0, which is no instruction, if there is no memory. */
export function nextInstruction(memory: ProcessMemory, registers: Int32Array): number {
  const bytes = memory.peek(getWord(registers, places.pc), instructionBytes);
  return bytes.length < instructionBytes ? 0 : bytes.readUInt32LE();
}
