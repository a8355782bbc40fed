/** On both architectures, a handler finds its signal where Linux puts it, and its thread goes on as it was. */

import { describe, expect, test } from 'vitest';
import type { SignalFrame } from '../../../kernel/processes/processor.ts';
import type { ProcessMemory } from './architecture.ts';
import * as armRegisters from './arm64/registers.ts';
import * as arm from './arm64/signal-frames.ts';
import { getWord, setWord } from './words.ts';
import * as x86Registers from './x86-64/registers.ts';
import * as x86 from './x86-64/signal-frames.ts';

const stackAt = 0x8008;
const frame: SignalFrame = {
  info: { signal: 11, code: 1, from: [0xbad, 0] },
  handler: 0x40_1000,
  restorer: 0x40_2000,
  mask: (1n << 63n) | 5n,
  stack: { start: 0x1000, flags: 1 << 31, size: 0x3000 },
  stackTop: undefined,
};

/** The offsets are those in Linux's `ucontext_t`. */
describe.each([
  {
    name: 'x86-64',
    frames: x86,
    places: { sp: x86Registers.places.rsp, pc: x86Registers.places.rip, args: x86Registers.placesOf('rdi rsi rdx') },
    general: x86Registers.placesOf('rax rbx rcx rdx rsi rdi rbp r8 r9 r10 r11 r12 r13 r14 r15'),
    initial: x86Registers.initialRegisters,
    vectors: { bytes: 832, kept: [32, 415, 576, 831] },
    offsets: { mask: 296, pc: 168, address: 216 },
    redZoneBytes: 128,
    returnBytes: 8,
  },
  {
    name: 'arm64',
    frames: arm,
    places: { sp: armRegisters.places.sp, pc: armRegisters.places.pc, args: [0, 1, 2] },
    general: [...Array(31).keys()],
    initial: () => new Int32Array(2 * armRegisters.registerCount),
    vectors: { bytes: 536, kept: [0, 511, 512, 519] },
    offsets: { mask: 40, pc: 440, address: 176 },
    redZoneBytes: 0,
    returnBytes: 0,
  },
])('$name', ({ frames, places, general, initial, vectors, offsets, redZoneBytes, returnBytes }) => {
  function interrupt(stackTop?: number) {
    const bytes = Buffer.alloc(0x9000, 0xee);
    const memory: ProcessMemory = {
      peek: (at, size) => bytes.subarray(at, at + size),
      write: (at, written) => at >= 0 && Buffer.from(written).copy(bytes, at) === written.length,
    };
    const thread = { registers: initial(), vectors: Buffer.alloc(vectors.bytes, 7) };
    for (const place of general) setWord(thread.registers, place, 2 ** 40 + place);
    setWord(thread.registers, places.sp, stackAt);
    setWord(thread.registers, places.pc, 0x40_0123);
    const before = thread.registers.slice();
    const isPushed = frames.pushFrame(memory, thread, { ...frame, stackTop });
    return { bytes, memory, thread, before, isPushed, get: (place: number) => getWord(thread.registers, place) };
  }

  test.each([
    ['its own stack', undefined, stackAt - redZoneBytes],
    ['another stack', 0x4000, 0x4000],
  ])('a handler begins on %s, aligned, with the signal, its information and its context', (_, stackTop, top) => {
    const { bytes, get } = interrupt(stackTop);
    const [signal, infoAt = 0, contextAt = 0] = places.args.map(get);
    const word = (offset: number) => bytes.readBigUInt64LE(contextAt + offset);
    expect([get(places.pc), (get(places.sp) + returnBytes) % 16]).toEqual([frame.handler, 0]);
    expect([signal, bytes.readInt32LE(infoAt), bytes.readInt32LE(infoAt + 16)]).toEqual([11, 11, 0xbad]);
    expect([offsets.mask, offsets.pc, offsets.address].map(word)).toEqual([frame.mask, 0x40_0123n, 0xbadn]);
    expect(returnBytes > 0 ? bytes.readInt32LE(get(places.sp)) : get(armRegisters.places.link)).toBe(frame.restorer);
    expect(bytes.subarray(top).every((byte) => byte === 0xee)).toBe(true);
  });

  test('its return restores the registers, the mask and the stack for signals', () => {
    const { memory, thread, before, get } = interrupt();
    for (const place of general) setWord(thread.registers, place, 0);
    thread.vectors = Buffer.alloc(vectors.bytes);
    setWord(thread.registers, places.sp, get(places.sp) + returnBytes);
    expect(frames.popFrame(memory, thread)).toEqual({ mask: frame.mask, stack: frame.stack });
    expect(thread.registers).toEqual(before);
    expect(vectors.kept.map((at) => thread.vectors[at])).toEqual([7, 7, 7, 7]);
  });

  test('a stack without room takes no frame, and one that ends has none', () => {
    const { memory, thread, before, isPushed } = interrupt(100);
    expect([isPushed, thread.registers]).toEqual([false, before]);
    setWord(thread.registers, places.sp, 0x9000 - 16);
    expect(frames.popFrame(memory, thread)).toBeUndefined();
  });
});
