/** The general registers of x86-64, and how a call uses them. */

import type { PendingCall } from '../../../../kernel/processes/processor.ts';
import type { ProcessMemory } from '../architecture.ts';
import { getArgument, getWord, setWord } from '../words.ts';

/** The places in `user_regs_struct`. `call` has the number of a call at which the thread has stopped, or else -1. */
export const places = {
  r15: 0,
  r14: 1,
  r13: 2,
  r12: 3,
  rbp: 4,
  rbx: 5,
  r11: 6,
  r10: 7,
  r9: 8,
  r8: 9,
  rax: 10,
  rcx: 11,
  rdx: 12,
  rsi: 13,
  rdi: 14,
  call: 15,
  rip: 16,
  cs: 17,
  flags: 18,
  rsp: 19,
  ss: 20,
  fs: 21,
} as const;
const registerCount = 27;
/** No result of arithmetic, and interrupts are on. */
export const plainFlags = 0x202;

export function placesOf(names: string): number[] {
  return names.split(' ').map((name) => places[name as keyof typeof places]);
}

/** The registers by their numbers in instructions. */
export const encodedPlaces = placesOf('rax rcx rdx rbx rsp rbp rsi rdi r8 r9 r10 r11 r12 r13 r14 r15');

export function initialRegisters(): Int32Array {
  const values = new Int32Array(2 * registerCount);
  setWord(values, places.cs, 0x33);
  setWord(values, places.ss, 0x2b);
  setWord(values, places.flags, plainFlags);
  setWord(values, places.call, -1);
  return values;
}

const argumentPlaces = placesOf('rdi rsi rdx r10 r8 r9');

/** Most processors leave the next address in `rcx` for `syscall`, so the instruction is seldom read. */
export function callOf(memory: ProcessMemory, registers: Int32Array): PendingCall | undefined {
  const next = getWord(registers, places.rip);
  if (getWord(registers, places.rcx) !== next && memory.peek(next - 2, 2).toString('hex') !== '0f05') return undefined;
  return {
    number: getWord(registers, places.call),
    args: argumentPlaces.map((place) => getArgument(registers, place)),
  };
}

export function repeatCall(registers: Int32Array): void {
  // `syscall` has two bytes.
  setWord(registers, places.rip, getWord(registers, places.rip) - 2);
  setWord(registers, places.rax, getWord(registers, places.call));
}

/** The flag for resuming only tells how the thread has stopped. */
export function withoutStop(registers: Int32Array): Int32Array {
  const state = registers.slice();
  setWord(state, places.call, 0);
  setWord(state, places.flags, getWord(state, places.flags) & 0xffff);
  return state;
}
