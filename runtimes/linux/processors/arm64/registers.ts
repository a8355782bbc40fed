/** The registers of arm64, and how a call uses them. */

import type { PendingCall } from '../../../../kernel/processes/processor.ts';
import type { ProcessMemory, Registers } from '../architecture.ts';
import { getArgument, getWord, setWord, words } from '../words.ts';

/** The places in `user_pt_regs`. Those of `x0` to `x30` are their numbers. */
export const places = { call: 8, list: 19, frame: 29, link: 30, sp: 31, pc: 32, state: 33 } as const;
export const registerCount = 34;
export const instructionBytes = 4;
/** The condition flags. The rest of the state is the real machine's. */
const conditionFlags = 0xf000_0000;

/** Where the parts of `vectors` are: the 32 registers, their status and control, and the thread pointer. */
export const vectorParts = { status: 512, statusEnd: 520, threadPointer: 528 } as const;

export function getThreadPointer({ vectors }: Registers): number {
  return Number(vectors.readBigUInt64LE(vectorParts.threadPointer));
}

export function setThreadPointer(thread: Registers, value: number): void {
  thread.vectors = Buffer.concat([thread.vectors.subarray(0, vectorParts.threadPointer), words(value)]);
}

const argumentPlaces = [0, 1, 2, 3, 4, 5];
/** If the first argument looks like one of these errors, the real kernel has gone back to restart the call. */
const restartErrors = [-512, -513, -514, -516];

export function callOf(_: ProcessMemory, registers: Int32Array): PendingCall {
  if (restartErrors.includes(registers[0] as number)) advance(registers, 1);
  return {
    number: registers[2 * places.call] as number,
    args: argumentPlaces.map((place) => getArgument(registers, place)),
  };
}

/** Moves on by so many instructions. */
export function advance(registers: Int32Array, count: number): void {
  setWord(registers, places.pc, getWord(registers, places.pc) + count * instructionBytes);
}

export function withoutStop(registers: Int32Array): Int32Array {
  const state = registers.slice();
  setWord(state, places.state, (getWord(state, places.state) & conditionFlags) >>> 0);
  return state;
}
