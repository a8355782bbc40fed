/** One turn of a thread: it runs its own code, with the virtual clock and the fixed processor, until it needs the kernel. */

import type { ThreadClock, ThreadStop } from '../../../kernel/processes/processor.ts';
import { signals } from '../../../kernel/signal-queues.ts';
import { bringHere } from './cores.ts';
import { describeProcessor, replacedCpuid } from './cpuid.ts';
import { firstProcess } from './first-process.ts';
import { getWord, setWord } from './own-calls.ts';
import type { ThreadContext } from './real-memory.ts';
import { clockWords } from './stub.ts';
import { places, stops, tickMs } from './tracee.ts';

const argumentPlaces = [places.rdi, places.rsi, places.rdx, places.r10, places.r8, places.r9];
const faults: readonly number[] = [signals.illegal, signals.trap, signals.bus, signals.arithmetic, signals.segv];
/** How often a thread may read the clock in one turn. */
const readingsMax = 1024;
/** CLOCK_REALTIME and its coarse form. */
const wallClocks = [0, 5];
/** The wall clock's offset that the shared page has. */
let shownOffsetUs = 0;

export function runThread(thread: ThreadContext, clock: ThreadClock): ThreadStop {
  const { memory, registers } = thread;
  const { tracee } = memory;
  const { ints, bytes } = firstProcess().shared;
  if (shownOffsetUs !== clock.wallOffsetUs)
    for (const id of wallClocks)
      bytes.writeBigInt64LE(1000n * BigInt(clock.wallOffsetUs), 8 * (clockWords.offsets + id));
  shownOffsetUs = clock.wallOffsetUs;
  thread.limitNs ??= clock.nowNs + readingsMax * clock.readingNs;
  setWord(ints, clockWords.limit, thread.limitNs);
  setWord(ints, clockWords.step, clock.readingNs);
  bringHere(tracee);
  for (;;) {
    memory.load(thread);
    setWord(ints, clockWords.now, clock.nowNs);
    const signal = tracee.run();
    clock.nowNs = getWord(ints, clockWords.now);
    tracee.getRegisters(registers);
    // A tick must leave no trace, so the turn goes on afterwards with the same limit.
    if (signal === stops.tick) return { is: 'busy', cpuMs: tickMs };
    const stop = signal === stops.call ? callOf(registers) : handleSignal(thread, signal, clock);
    if (stop === undefined && clock.nowNs < thread.limitNs) continue;
    thread.limitNs = undefined;
    return stop ?? { is: 'late' };
  }
}

function callOf(registers: Int32Array): ThreadStop {
  return {
    is: 'call',
    number: getWord(registers, places.call),
    args: argumentPlaces.map((place) => getWord(registers, place)),
  };
}

/** Returns undefined if the thread just goes on. */
function handleSignal(thread: ThreadContext, signal: number, clock: ThreadClock): ThreadStop | undefined {
  const info = { signal, ...thread.memory.tracee.getSignal() };
  // What somebody outside has sent is not for the program.
  if (!faults.includes(signal) || info.code <= 0) return undefined;
  return signal !== signals.trap && emulate(thread, clock) ? undefined : { is: 'fault', info };
}

/** Answers `cpuid`, `rdtsc` and `rdtscp`, whose counter has the virtual time. Returns false for any other instruction. */
function emulate(thread: ThreadContext, clock: ThreadClock): boolean {
  const { registers, memory } = thread;
  const at = getWord(registers, places.rip);
  const code = memory.tracee.peek(at, 3).toString('hex');
  const set = (place: number, value = 0) => setWord(registers, place, value >>> 0);
  const isLong = code === '0f01f9';
  if (code.startsWith(replacedCpuid.toString('hex'))) {
    const values = describeProcessor(registers[2 * places.rax] as number);
    for (const [i, place] of [places.rax, places.rbx, places.rcx, places.rdx].entries()) set(place, values[i]);
  } else if (isLong || code.startsWith('0f31')) {
    clock.nowNs += clock.readingNs;
    set(places.rax, clock.nowNs);
    set(places.rdx, clock.nowNs / 2 ** 32);
    if (isLong) set(places.rcx);
  } else return false;
  setWord(registers, places.rip, at + (isLong ? 3 : 2));
  thread.changed = 'all';
  return true;
}
