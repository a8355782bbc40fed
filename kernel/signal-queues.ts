/** Signals that wait for their thread, the bytes that describe one to a program, and the file that signalfd(2) reads them from. */

import { fail } from './calls/errors.ts';
import { type Description, pollEvents } from './calls/readiness.ts';

const names =
  `- HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU
  URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS`.split(/\s+/);

export const signals = {
  hangUp: 1,
  illegal: 4,
  trap: 5,
  abort: 6,
  bus: 7,
  arithmetic: 8,
  kill: 9,
  segv: 11,
  alarm: 14,
  term: 15,
  child: 17,
  continue: 18,
  stop: 19,
  firstRealTime: 32,
  last: 64,
} as const;

/** The values of `si_code` that say who has sent a signal. Those above 0 are the kernel's. */
export const origins = { user: 0, kernel: 0x80, queue: -1, timer: -2, thread: -6 } as const;

/** `siginfo_t`. */
export interface SignalInfo {
  readonly signal: number;
  readonly code: number;
  /** The two numbers after the code: the sender and its user, a timer and its overrun, or the halves of an address. */
  readonly from: readonly [number, number];
  /** The halves of a `sigval`, or the status of a child. */
  readonly value?: readonly [number, number];
}

export const signalInfoBytes = 128;

export interface SignalFile extends Description {
  readonly kind: 'signals';
  mask: bigint;
  /** Those of the thread that has used it last, and of its process. */
  queues: readonly SignalInfo[][];
}

export function nameOfSignal(signal: number): string {
  return `SIG${names[signal] ?? signal}`;
}

/** Returns the number of a signal such as `SIGQUIT`, `QUIT` or `3`. */
export function parseSignal(name: string): number | undefined {
  const signal = Number(name) || names.indexOf(name.toUpperCase().replace(/^SIG/, ''));
  return signal > 0 && signal <= signals.last ? signal : undefined;
}

const bits = Array.from({ length: signals.last + 1 }, (_, signal) => (1n << BigInt(signal)) >> 1n);

export function bitOf(signal: number): bigint {
  return bits[signal] ?? 0n;
}

export function isIn(set: bigint, signal: number): boolean {
  return (set & bitOf(signal)) !== 0n;
}

/** Removes and returns the next signal of a set: from the first queue that has any, and there the one with the lowest number. */
export function takeSignal(queues: readonly SignalInfo[][], set: bigint): SignalInfo | undefined {
  for (const queue of queues) {
    let first: SignalInfo | undefined;
    for (const info of queue) if (isIn(set, info.signal) && info.signal < (first?.signal ?? Infinity)) first = info;
    if (first !== undefined) return queue.splice(queue.indexOf(first), 1)[0];
  }
  return undefined;
}

export function formatSignalInfo({ signal, code, from, value = [0, 0] }: SignalInfo): Uint8Array {
  const fields = new Int32Array(signalInfoBytes / 4);
  fields.set([signal, 0, code, 0, ...from, ...value]);
  return new Uint8Array(fields.buffer);
}

export function signalReadiness({ queues, mask }: SignalFile): number {
  return queues.some((queue) => queue.some(({ signal }) => isIn(mask, signal))) ? pollEvents.in : 0;
}

/** Fills a buffer with `struct signalfd_siginfo`. Returns the number of bytes, or undefined if the reader has to wait. */
export function readSignals({ queues, mask }: SignalFile, into: Buffer): number | undefined {
  if (into.length < signalInfoBytes) fail('Invalid argument');
  let count = 0;
  for (; count + signalInfoBytes <= into.length; count += signalInfoBytes) {
    const info = takeSignal(queues, mask);
    if (info === undefined) break;
    const { signal, code, from, value: [low, high] = [0, 0] } = info;
    const fields = new Int32Array(signalInfoBytes / 4);
    fields.set([signal, 0, code]);
    if (code === origins.timer) fields.set([from[0], 0, from[1]], 6);
    else fields.set(from, 3);
    if (code > 0) fields.set([low], 10);
    else fields.set([low, low, high], 11);
    into.set(new Uint8Array(fields.buffer), count);
  }
  return count || undefined;
}
