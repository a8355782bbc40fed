/** Goal: the search for spins sees every write of arm64. The numbers are those of GNU as. */

import { expect, test } from 'vitest';
import { ints, setWord } from '../words.ts';
import { writesOfNext } from './decoder.ts';
import { places, registerCount } from './registers.ts';

const x1 = 0x5555_0000_0000;
const x2 = -100;
const x3 = 300;
const sp = 0x5ffd_0000_0000;

function writesOf(instruction: number) {
  const registers = new Int32Array(2 * registerCount);
  for (const [i, value] of [x1, x2, x3].entries()) setWord(registers, 1 + i, value);
  setWord(registers, places.sp, sp);
  return writesOfNext({ peek: () => ints(instruction), write: () => false }, registers);
}

test.each([
  ['str x0, [x1, #32760]', 0xf93f_fc20, x1 + 32_760],
  ['strb w0, [sp, #4095]', 0x393f_ffe0, sp + 4095],
  ['str q0, [x1, #65520]', 0x3dbf_fc20, x1 + 65_520],
  ['stur x0, [x1, #-256]', 0xf810_0020, x1 - 256],
  ['str x0, [x1, #-200]!', 0xf813_8c20, x1 - 200],
  ['str x0, [x1], #200', 0xf80c_8420, x1],
  ['stp x29, x30, [sp, #-512]!', 0xa9a0_7bfd, sp - 512],
  ['stp w0, w3, [x1, #252]', 0x291f_8c20, x1 + 252],
  ['stp q0, q1, [x1, #-1024]', 0xad20_0420, x1 - 1024],
  ['stp d0, d1, [x1, #504]', 0x6d1f_8420, x1 + 504],
  ['stp x0, x3, [x1], #504', 0xa89f_8c20, x1],
  ['str x0, [x1, x2, lsl #3]', 0xf822_7820, x1 - 800],
  ['strh w0, [x1, w2, sxtw #1]', 0x7822_d820, x1 - 200],
  ['strb w0, [x1, w3, uxtw]', 0x3823_4820, x1 + 300],
  ['ldaddal x0, x3, [x1]', 0xf8e0_0023, x1],
  ['casal x0, x3, [x1]', 0xc8e0_fc23, x1],
  ['stlr x0, [x1]', 0xc89f_fc20, x1],
  ['st1 {v0.16b-v3.16b}, [x1]', 0x4c00_2020, x1],
])('finds where %s writes', (_, instruction, at) => {
  expect(writesOf(instruction)).toEqual([[at, 64]]);
});

test.each([
  ['add x0, x0, #1', 0x9100_0400],
  ['ldr x0, .', 0x5800_0000],
  ['yield', 0xd503_203f],
])('knows that %s writes nothing', (_, instruction) => {
  expect(writesOf(instruction)).toEqual([]);
});

test.each([
  ['svc 0', 0xd400_0001],
  ['stlxr w0, x3, [x1]', 0xc800_fc23],
  ['dc zva, x1', 0xd50b_7421],
])('does not step through %s', (_, instruction) => {
  expect(writesOf(instruction)).toBeUndefined();
});
