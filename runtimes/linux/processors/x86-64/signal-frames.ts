/** The frames that signal handlers get on x86-64. Troupe builds them itself, so they are the same on every processor. */

import type { SignalContext, SignalFrame } from '../../../../kernel/processes/processor.ts';
import { formatSignalInfo, signalInfoBytes, signals } from '../../../../kernel/signal-queues.ts';
import type { ProcessMemory, Registers } from '../architecture.ts';
import { copyWord, getWord, hex, setWord } from '../words.ts';
import { places, placesOf, plainFlags } from './registers.ts';

/** The words of `struct rt_sigframe`, whose context begins after the return address. */
const frameWords = {
  restorer: 0,
  flags: 1,
  stack: 3,
  registers: 6,
  segments: 24,
  trap: 26,
  address: 28,
  vectors: 29,
  mask: 38,
  info: 39,
} as const;
const frameBytes = 8 * frameWords.info + signalInfoBytes;
/** The order of the registers in `struct sigcontext`. */
const savedPlaces = placesOf('r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip flags');
/** The parts of an `xsave` area: x87 and SSE, bytes for software, the header, and the upper halves of AVX. */
const vectorParts = { control: 24, registers: 32, software: 416, header: 512, upper: 576, end: 832 } as const;
/** The words for the control, the status and the tags of x87. After them, only some processors have its last instruction. */
const x87Bytes = 6;
/** Those words and that for SSE, as a handler begins with them. */
const plainControl = hex('7f03 0000 0000', '00'.repeat(18), '801f0000');
const redZoneBytes = 128;
/** Carry, parity, zero, sign, direction and overflow. No program depends on the others, in which processors differ. */
const keptFlags = 0xcc5;

export function pushFrame(memory: ProcessMemory, thread: Registers, frame: SignalFrame): boolean {
  const { registers, vectors } = thread;
  fixFlags(registers);
  const { info, handler, restorer, mask, stack, stackTop = getWord(registers, places.rsp) - redZoneBytes } = frame;
  const vectorsAt = 64 * Math.floor((stackTop - vectorParts.end) / 64);
  const at = 16 * Math.floor((vectorsAt - frameBytes) / 16) - 8;
  const bytes = Buffer.from(new ArrayBuffer(vectorsAt + vectorParts.end - at));
  const ints = new Int32Array(bytes.buffer);
  setWord(ints, frameWords.restorer, restorer);
  for (const [i, value] of [stack.start, stack.flags >>> 0, stack.size].entries())
    setWord(ints, frameWords.stack + i, value);
  for (const [i, place] of savedPlaces.entries()) copyWord(registers, place, ints, frameWords.registers + i);
  setWord(ints, frameWords.segments, getWord(registers, places.cs));
  if (info.signal === signals.segv && info.code > 0) {
    // A page fault.
    setWord(ints, frameWords.trap, 14);
    ints.set(info.from, 2 * frameWords.address);
  }
  setWord(ints, frameWords.vectors, vectorsAt);
  bytes.writeBigUInt64LE(mask, 8 * frameWords.mask);
  bytes.set(formatSignalInfo(info), 8 * frameWords.info);
  copyVectors(vectors, bytes.subarray(vectorsAt - at));
  if (!memory.write(at, bytes)) return false;

  setWord(registers, places.rip, handler);
  setWord(registers, places.rsp, at);
  setWord(registers, places.rdi, info.signal);
  setWord(registers, places.rsi, at + 8 * frameWords.info);
  setWord(registers, places.rdx, at + 8 * frameWords.flags);
  setWord(registers, places.rax, 0);
  setWord(registers, places.flags, plainFlags);
  thread.vectors = Buffer.concat([plainControl, vectors.subarray(plainControl.length)]);
  return true;
}

/** Many instructions leave flags undefined. Nobody counts on any after a call, nor on `r11` and `rcx`, which only some processors fill. */
function fixFlags(registers: Int32Array): void {
  const isAtCall = getWord(registers, places.call) >= 0;
  setWord(registers, places.flags, plainFlags | (isAtCall ? 0 : getWord(registers, places.flags) & keptFlags));
  if (isAtCall) for (const place of [places.r11, places.rcx]) setWord(registers, place, 0);
  setWord(registers, places.call, -1);
}

export function popFrame(memory: ProcessMemory, thread: Registers): SignalContext | undefined {
  const { registers } = thread;
  const bytes = Uint8Array.from(memory.peek(getWord(registers, places.rsp) - 8, frameBytes));
  if (bytes.length < frameBytes) return undefined;
  const ints = new Int32Array(bytes.buffer);
  const word = (place: number) => getWord(ints, place);
  const saved = memory.peek(word(frameWords.vectors), vectorParts.end);
  if (saved.length === vectorParts.end) {
    const vectors = Buffer.from(thread.vectors);
    copyVectors(saved, vectors);
    // The header says which parts count: now x87 and SSE do, and AVX if it has a value.
    const hasUpper = vectors.subarray(vectorParts.upper, vectorParts.end).some(Boolean);
    vectors[vectorParts.header] = (vectors[vectorParts.header] as number) | (hasUpper ? 7 : 3);
    thread.vectors = vectors;
  }
  for (const [i, place] of savedPlaces.entries()) copyWord(ints, frameWords.registers + i, registers, place);
  setWord(registers, places.call, -1);
  const stack = {
    start: word(frameWords.stack),
    flags: word(frameWords.stack + 1) | 0,
    size: word(frameWords.stack + 2),
  };
  return { mask: new BigUint64Array(bytes.buffer)[frameWords.mask] as bigint, stack };
}

/** Leaves out what says something about the real processor. */
function copyVectors(from: Buffer, to: Buffer): void {
  const { control, registers, software, upper, end } = vectorParts;
  from.copy(to, 0, 0, x87Bytes);
  from.copy(to, control, control, plainControl.length);
  from.copy(to, registers, registers, software);
  from.copy(to, upper, Math.min(upper, from.length), end);
}
