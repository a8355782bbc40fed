/** The frames that signal handlers get on arm64. Troupe builds them itself, so they are the same on every processor. */

import type { SignalContext, SignalFrame } from '../../../../kernel/processes/processor.ts';
import { formatSignalInfo, signals } from '../../../../kernel/signal-queues.ts';
import type { ProcessMemory, Registers } from '../architecture.ts';
import { vdsoAt, vdsoCodeOffset } from '../stub-layout.ts';
import { copyWord, getWord, setWord } from '../words.ts';
import { places, registerCount, vectorParts, withoutStop } from './registers.ts';

/** The words of `struct rt_sigframe`, which begins with the signal's information, and of the frame record after it. */
const frameWords = {
  context: 16,
  stack: 18,
  mask: 21,
  address: 38,
  registers: 39,
  vectorHead: 74,
  vectorStatus: 75,
  vectors: 76,
  vectorsEnd: 140,
  record: 586,
  end: 588,
} as const;
/** FPSIMD_MAGIC, and the size of that part. */
const vectorHead = [0x4650_8001, 8 * (frameWords.vectorsEnd - frameWords.vectorHead)];

export function pushFrame(memory: ProcessMemory, { registers, vectors }: Registers, frame: SignalFrame): boolean {
  const { info, handler, restorer, mask, stack, stackTop = getWord(registers, places.sp) } = frame;
  const at = 16 * Math.floor(stackTop / 16) - 8 * frameWords.end;
  const ints = new Int32Array(2 * frameWords.end);
  const bytes = Buffer.from(ints.buffer);
  bytes.set(formatSignalInfo(info));
  for (const [i, value] of [stack.start, stack.flags >>> 0, stack.size].entries())
    setWord(ints, frameWords.stack + i, value);
  bytes.writeBigUInt64LE(mask, 8 * frameWords.mask);
  if (info.signal === signals.segv && info.code > 0) ints.set(info.from, 2 * frameWords.address);
  ints.set(withoutStop(registers), 2 * frameWords.registers);
  ints.set(vectorHead, 2 * frameWords.vectorHead);
  vectors.copy(bytes, 8 * frameWords.vectorStatus, vectorParts.status, vectorParts.statusEnd);
  vectors.copy(bytes, 8 * frameWords.vectors, 0, vectorParts.status);
  copyWord(registers, places.frame, ints, frameWords.record);
  copyWord(registers, places.link, ints, frameWords.record + 1);
  if (!memory.write(at, bytes)) return false;

  setWord(registers, 0, info.signal);
  setWord(registers, 1, at);
  setWord(registers, 2, at + 8 * frameWords.context);
  setWord(registers, places.frame, at + 8 * frameWords.record);
  setWord(registers, places.link, restorer || vdsoAt + vdsoCodeOffset);
  setWord(registers, places.sp, at);
  setWord(registers, places.pc, handler);
  return true;
}

export function popFrame(memory: ProcessMemory, thread: Registers): SignalContext | undefined {
  const bytes = Uint8Array.from(memory.peek(getWord(thread.registers, places.sp), 8 * frameWords.vectorsEnd));
  if (bytes.length < 8 * frameWords.vectorsEnd) return undefined;
  const ints = new Int32Array(bytes.buffer);
  const word = (place: number) => getWord(ints, place);
  const part = (start: number, end: number) => bytes.subarray(8 * start, 8 * end);
  thread.registers.set(withoutStop(ints.subarray(2 * frameWords.registers).subarray(0, 2 * registerCount)));
  thread.vectors = Buffer.concat([
    part(frameWords.vectors, frameWords.vectorsEnd),
    part(frameWords.vectorStatus, frameWords.vectors),
    thread.vectors.subarray(vectorParts.statusEnd),
  ]);
  const stack = {
    start: word(frameWords.stack),
    flags: word(frameWords.stack + 1) | 0,
    size: word(frameWords.stack + 2),
  };
  return { mask: new BigUint64Array(bytes.buffer)[frameWords.mask] as bigint, stack };
}
