/** The instructions of x86-64 that differ between machines get fixed answers, and stores are found where the manual puts them. */

import { expect, test } from 'vitest';
import type { ProcessMemory } from '../architecture.ts';
import { writesOfNext } from './decoder.ts';
import { emulate } from './fixed-processor.ts';

/** As `user_regs_struct`. */
const names = 'r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi call rip cs flags rsp ss fs'.split(' ');
const usual = { rax: 0, rbx: 1000, rcx: 3, rdx: 0x7_0000_0007, rip: 64, flags: 0xad6, rsp: 5000, fs: 9000 };
const wordsOf = (values: Record<string, number | bigint>) =>
  BigInt64Array.from(names, (name) => BigInt(values[name] ?? 0));
const memoryOf = (hex: string) =>
  ({ peek: (_: number, size: number) => Buffer.from(hex.padEnd(2 * size, '90'), 'hex') }) as unknown as ProcessMemory;
const letters = (text: string) => Buffer.from(text).readUInt32LE();

test.each<[string, string, Record<string, number | bigint> | undefined, number?]>([
  ['cpuid for the vendor', '0fa2', { rax: 1, rbx: letters('Auth'), rdx: letters('enti'), rcx: letters('cAMD') }],
  ['cpuid for the last extended leaf', '0f04', { rax: 0x8000_0008, rbx: 0, rcx: 0, rdx: 0 }, 0x8000_0000],
  ['cpuid for a leaf that it lacks', '0fa2', { rax: 0, rbx: 0, rcx: 0, rdx: 0 }, 7],
  ['rdtsc', '0f31', { rax: 0x8000_0005, rdx: 2 }],
  ['rdtscp', '0f01f9', { rax: 0x8000_0005, rdx: 2, rcx: 0 }],
  ['xgetbv', '0f01d0', { rax: 3, rdx: 0 }],
  ['rdpid rbx', 'f30fc7fb', { rbx: 0 }],
  ['rdrand edx', '0fc7f2', { rdx: 0x4040_4040, flags: 0x203 }],
  ['rdrand dx', '660fc7f2', { rdx: 0x7_0000_4040, flags: 0x203 }],
  ['rdseed r9', '490fc7f9', { r9: 0x4040_4040_4040_4040n, flags: 0x203 }],
  ['ud2', '0f0b', undefined],
])('%s', (_, hex, changes, rax = 0) => {
  const words = wordsOf({ ...usual, rax });
  const inputs = { readClockNs: () => 0x2_8000_0005, random: () => 0.25 };
  expect(emulate(memoryOf(hex), new Int32Array(words.buffer), inputs)).toBe(changes !== undefined);
  expect(words).toEqual(wordsOf({ ...usual, ...(changes && { ...changes, rip: 64 + hex.length / 2 }) }));
});

test.each<[string, string, number[][] | undefined]>([
  ['mov eax, [rbx]', '8b03', []],
  ['mov [rbx + 4 * rcx - 8], eax', '89448bf8', [[1004, 4]]],
  ['lock cmpxchg [rbx], rcx', 'f0480fb10b', [[1000, 8]]],
  ['mov fs:[rbx], al', '648803', [[10_000, 1]]],
  ['mov [rip + 16], eax', '890510000000', [[86, 4]]],
  ['push rax', '50', [[4992, 8]]],
  ['mov [ebx], eax', '678903', undefined],
  ['syscall', '0f05', undefined],
  ['int3', 'cc', undefined],
  ['pushfq', '9c', undefined],
])('%s writes at %#', (_, hex, places) => {
  expect(writesOfNext(memoryOf(hex), new Int32Array(wordsOf(usual).buffer))).toEqual(places);
});
