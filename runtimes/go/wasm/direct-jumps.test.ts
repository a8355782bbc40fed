/** Runs a function in the form that Go compiles to, with and without direct jumps. */

import { expect, test } from 'vitest';
import { jumpDirectly } from './direct-jumps.ts';
import { wasm } from './web-assembly.ts';

/** Appends a digit to local 1. */
const append = (digit: number) => [0x20, 1, 0x41, 10, 0x6c, 0x41, digit, 0x6a, 0x21, 1];
const jump = (target: number, depth: number) => [0x41, target, 0x21, 0, 0x0c, depth];
const ifBelow = (limit: number, then: number[]) => [0x20, 1, 0x41, limit, 0x49, 0x04, 0x40, ...then, 0x0b];
/** A constant whose bytes look like the ends of blocks. */
const decoy = [0x44, ...Array.from({ length: 8 }, () => 0x0b), 0x1a];

/** Goes through the parts 0, 2, 1, 2 and 3. */
const parts = [
  [...append(1), ...decoy, ...ifBelow(9, jump(2, 4))],
  append(2),
  [...append(3), ...ifBelow(63, jump(1, 2)), ...jump(3, 1)],
  append(4),
];
const blocks = parts.flatMap(() => [0x02, 0x40]);
const withinLoop = [...blocks, 0x20, 0, 0x0e, 3, 0, 1, 2, 3, ...parts.flatMap((part) => [0x0b, ...part]), 0x0b];

/** Returns the digits, and how often the function has passed the start of its loop. */
function run(code: Uint8Array): unknown {
  const sized = (bytes: number[]) => [(bytes.length & 0x7f) | 0x80, bytes.length >> 7, ...bytes];
  const body = [1, 3, 0x7f, 0x03, 0x40, 0x20, 2, 0x41, 1, 0x6a, 0x21, 2, ...code, 0x20, 1, 0x20, 2, 0x0b];
  const sections = {
    1: [1, 0x60, 0, 2, 0x7f, 0x7f],
    3: [1, 0],
    7: [1, 1, 'f'.charCodeAt(0), 0, 0],
    10: [1, ...sized(body)],
  };
  const binary = Object.entries(sections).flatMap(([id, bytes]) => [Number(id), ...sized(bytes)]);
  const module = new wasm.Module(Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, ...binary));
  return (new wasm.Instance(module, {}).exports as { f(): unknown }).f();
}

test('a function takes the same way, and only its backward jumps pass the loop', () => {
  const code = Uint8Array.from(withinLoop);
  expect(run(code)).toEqual([13_234, 4]);
  jumpDirectly(code);
  expect(run(code)).toEqual([13_234, 2]);
});

test('the code after an unknown instruction stays as it is', () => {
  const written = withinLoop.with(withinLoop.indexOf(0x44), 0xfd);
  const code = Uint8Array.from(written);
  jumpDirectly(code);
  expect([...code]).toEqual(written);
});
