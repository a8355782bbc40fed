/** The instructions of arm64 that differ between machines get fixed answers, and stores are found where the manual puts them. */

import { expect, test } from 'vitest';
import type { FileCode, ProcessMemory } from '../architecture.ts';
import { writesOfNext } from './decoder.ts';
import { emulate, replaceInstructions } from './fixed-processor.ts';

const codeOf = (...words: number[]) => Buffer.from(Uint32Array.from(words).buffer);
const memoryOf = (code: Buffer) => ({ peek: () => code }) as unknown as ProcessMemory;

/** As `user_pt_regs`: x1 is 1000, x2 is -2, sp is 5000, pc is 64, and all flags are set. */
function start() {
  const words = new BigInt64Array(40);
  Object.assign(words, { 1: 1000n, 2: -2n, 31: 5000n, 32: 64n, 33: 0xf000_0000n });
  return { words, registers: new Int32Array(words.buffer) };
}

function replaced(...words: number[]) {
  const file = codeOf(...words);
  return { changed: replaceInstructions({ file, start: 0, end: file.length } as FileCode), file };
}

test.each([
  ['mrs x3, cntfrq_el0', 0xd53b_e003, { 3: 1_000_000_000n }],
  ['mrs x3, cntvct_el0', 0xd53b_e043, { 3: 2n ** 40n }],
  ['mrs x0, cntpct_el0', 0xd53b_e020, { 0: 2n ** 40n }],
  ['mrs xzr, cntvct_el0', 0xd53b_e05f, {}],
  ['mrs x3, rndr', 0xd53b_2403, { 3: 0x4000_0000_4000_0000n, 33: 0n }],
])('%s is made invalid, and then answered', (_, instruction, changes) => {
  const { words, registers } = start();
  const { changed, file } = replaced(instruction);
  expect([changed, file.readUInt32LE()]).toEqual([[0], instruction + 2 ** 18]);
  expect(emulate(memoryOf(file), registers, { readClockNs: () => 2 ** 40, random: () => 0.25 })).toBe(true);
  expect(words).toEqual(Object.assign(start().words, { 32: 68n }, changes));
});

test('the model and the sizes of caches become constants, and nothing else changes', () => {
  // nop, then mrs of tpidr_el0, midr_el1, dczid_el0 and ctr_el0
  const { changed, file } = replaced(0xd503_201f, 0xd53b_d041, 0xd538_0002, 0xd53b_00e3, 0xd53b_0024);
  expect([changed, file]).toEqual([
    [8, 12, 16],
    codeOf(0xd503_201f, 0xd53b_d041, 0x5280_0002, 0x5280_0283, 0x320e_83e4),
  ]);
  for (const code of [file, Buffer.alloc(0)])
    expect(emulate(memoryOf(code), start().registers, { readClockNs: () => 0, random: () => 0 })).toBe(false);
});

test.each<[string, number, number[] | undefined]>([
  ['add x0, x1, #1', 0x9100_0420, []],
  ['ldr x0, .', 0x5800_0000, []],
  ['svc #0', 0xd400_0001, undefined],
  ['dc zva, x0', 0xd50b_7420, undefined],
  ['stxr w2, x0, [x1]', 0xc802_7c20, undefined],
  ['st1b {z0.b}, p0, [x1]', 0xe400_e020, undefined],
  ['stlr x0, [x1]', 0xc89f_fc20, [1000]],
  ['str x0, [x1, #16]', 0xf900_0820, [1016]],
  ['strb w0, [x1, #2]', 0x3900_0820, [1002]],
  ['str q0, [x1, #32]', 0x3d80_0820, [1032]],
  ['stur x0, [x1, #-8]', 0xf81f_8020, [992]],
  ['str x0, [x1], #8', 0xf800_8420, [1000]],
  ['str x0, [x1, #8]!', 0xf800_8c20, [1008]],
  ['stp x29, x30, [sp, #-16]!', 0xa9bf_7bfd, [4984]],
  ['stp w0, w2, [x1, #8]', 0x2901_0820, [1008]],
  ['stp q0, q2, [x1, #32]', 0xad01_0820, [1032]],
  ['ldp x29, x30, [sp], #16', 0xa8c1_7bfd, [5000]],
  ['str x0, [x1, x1]', 0xf821_6820, [2000]],
  ['str x0, [x1, w2, sxtw #3]', 0xf822_d820, [984]],
  ['str x0, [x1, w2, uxtw]', 0xf822_4820, [998 + 2 ** 32]],
  ['str x0, [x1, xzr]', 0xf83f_6820, [1000]],
  ['ldadd x2, x0, [x1]', 0xf822_0020, [1000]],
  ['stlur x0, [x1, #-8]', 0xd91f_8020, [992]],
])('%s writes at %#', (_, instruction, places) => {
  expect(writesOfNext(memoryOf(codeOf(instruction)), start().registers)).toEqual(places?.map((at) => [at, 64]));
});
