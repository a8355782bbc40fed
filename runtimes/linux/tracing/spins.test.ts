/** A thread that spins is stopped at the same state wherever the search begins, and new code is seen before it runs. */

import { expect, test } from 'vitest';
import { GeneratedCode } from './generated-code.ts';
import { stopsInSpin } from './spins.ts';
import type { Tracee } from './tracee.ts';

/** Instructions that do nothing. */
const peek = (_: number, size: number) => Buffer.alloc(size, process.arch === 'arm64' ? '1f2003d5' : '90', 'hex');

/** Returns where a thread stops whose first register runs through some values again and again. */
function stopOf(round: number[], first: number, stepsMax: number, countsInVector = false): number | undefined {
  let place = first;
  const registers = new Int32Array(128).fill(round[first] ?? 0, 0, 1);
  const step = () => Boolean(registers.fill(round[++place % round.length] ?? 0, 0, 1));
  const tracee = { peek, step, getVectors: () => Buffer.of(countsInVector ? place : 0) } as unknown as Tracee;
  return stopsInSpin(tracee, registers, stepsMax) ? registers[0] : undefined;
}

test('a spin stops at its least state, if its round fits into the search', () => {
  expect([0, 1, 2].map((first) => stopOf([5, 3, 7], first, 3))).toEqual([3, 3, 3]);
  expect(stopOf([5, 3, 7], 0, 2)).toBeUndefined();
});

test('a state that comes twice in a round is no place to stop', () => {
  expect(stopOf([5, 3, 7, 3], 0, 9)).toBe(5);
});

test('a loop that counts in a vector register is no spin', () => {
  expect(stopOf([5, 3, 7], 0, 9, true)).toBeUndefined();
});

const range = { start: 0x1000, end: 0x2000 };

function watchCode() {
  const protections: unknown[] = [];
  const tracee = { peek, queue: (call: unknown[]) => protections.push(call.at(-1)) } as unknown as Tracee;
  const code = new GeneratedCode(tracee);
  expect([code.admit({ start: 0, end: 0x1000 }, 5), code.admit(range, 7)]).toEqual([5, 3]);
  return { code, protections, tracee };
}

test('memory for new code is written and run in turns, eight times, also in a fork', () => {
  const { code, protections, tracee } = watchCode();
  expect([0xfff, 0x2000, 0x1000].map((at) => code.handleFault(at))).toEqual([false, false, true]);
  const fork = new GeneratedCode(tracee, code);
  expect(Array.from({ length: 16 }, () => fork.handleFault(0x1fff)).indexOf(false)).toBe(15);
  expect(protections.join('')).toBe(`${'53'.repeat(7)}57`);
  expect(fork.admit(range, 7)).toBe(7);
});

test('the watch ends when the program changes such memory, and not that beside it', () => {
  const { code, protections } = watchCode();
  const ranges = [{ start: 0, end: 0x1000 }, { start: 0x2000, end: 0x3000 }, range];
  expect(ranges.map((one) => code.giveUp(one))).toEqual([false, false, true]);
  expect([protections, code.handleFault(0x1000), code.admit(range, 7)]).toEqual([[7], false, 7]);
});
