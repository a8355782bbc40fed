/** The frames that signal handlers get on x86-64. Troupe builds them itself, so they have one size on every processor. */

import type { SignalContext, SignalFrame } from '../../../kernel/processes/processor.ts';
import { formatSignalInfo, signalInfoBytes, signals } from '../../../kernel/signal-queues.ts';
import { getWord, setWord } from './own-calls.ts';
import { places, type Tracee } from './tracee.ts';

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
const savedPlaces = 'r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip flags'
  .split(' ')
  .map((name) => places[name as keyof typeof places]);
/** The parts of an `xsave` area: x87 and SSE, bytes for software, the header, and the upper halves of AVX. */
const vectorParts = { controlMask: 28, software: 416, header: 512, upper: 576, end: 832 } as const;
const redZoneBytes = 128;
/** The flags for single steps, for the direction of strings, and for resuming. */
const clearedFlags = 0x1_0500;

/** Puts a frame on the stack, and changes the registers to those of the handler. Returns false if the stack has no room. */
export function pushFrame(tracee: Tracee, registers: Int32Array, vectors: Buffer, frame: SignalFrame): boolean {
  const { info, handler, restorer, mask, stack, stackTop = getWord(registers, places.rsp) - redZoneBytes } = frame;
  const vectorsAt = 64 * Math.floor((stackTop - vectorParts.end) / 64);
  const at = 16 * Math.floor((vectorsAt - frameBytes) / 16) - 8;
  const bytes = Buffer.from(new ArrayBuffer(vectorsAt + vectorParts.end - at));
  const ints = new Int32Array(bytes.buffer);
  setWord(ints, frameWords.restorer, restorer);
  for (const [i, value] of [stack.start, stack.flags >>> 0, stack.size].entries())
    setWord(ints, frameWords.stack + i, value);
  for (const [i, place] of savedPlaces.entries())
    ints.set(registers.subarray(2 * place, 2 * place + 2), 2 * (frameWords.registers + i));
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
  if (!tracee.write(at, bytes)) return false;

  setWord(registers, places.rip, handler);
  setWord(registers, places.rsp, at);
  setWord(registers, places.rdi, info.signal);
  setWord(registers, places.rsi, at + 8 * frameWords.info);
  setWord(registers, places.rdx, at + 8 * frameWords.flags);
  setWord(registers, places.rax, 0);
  setWord(registers, places.flags, getWord(registers, places.flags) & ~clearedFlags);
  return true;
}

/** Gives the registers the values in the frame from which a handler has returned. */
export function popFrame(tracee: Tracee, registers: Int32Array, vectors: Buffer): SignalContext | undefined {
  const bytes = Uint8Array.from(tracee.peek(getWord(registers, places.rsp) - 8, frameBytes));
  if (bytes.length < frameBytes) return undefined;
  const ints = new Int32Array(bytes.buffer);
  const word = (place: number) => getWord(ints, place);
  const saved = tracee.peek(word(frameWords.vectors), vectorParts.end);
  if (saved.length === vectorParts.end) {
    copyVectors(saved, vectors);
    // The header says which parts count: now x87 and SSE do, and AVX if it has a value.
    const hasUpper = vectors.subarray(vectorParts.upper, vectorParts.end).some(Boolean);
    vectors[vectorParts.header] = (vectors[vectorParts.header] as number) | (hasUpper ? 7 : 3);
  }
  for (const [i, place] of savedPlaces.entries())
    registers.set(ints.subarray(2 * (frameWords.registers + i)).subarray(0, 2), 2 * place);
  const stack = {
    start: word(frameWords.stack),
    flags: word(frameWords.stack + 1) | 0,
    size: word(frameWords.stack + 2),
  };
  return { mask: new BigUint64Array(bytes.buffer)[frameWords.mask] as bigint, stack };
}

/** Leaves out what says something about the real processor. */
function copyVectors(from: Buffer, to: Buffer): void {
  const { controlMask, software, upper, end } = vectorParts;
  from.copy(to, 0, 0, controlMask);
  from.copy(to, controlMask + 4, controlMask + 4, software);
  from.copy(to, upper, Math.min(upper, from.length), end);
}
