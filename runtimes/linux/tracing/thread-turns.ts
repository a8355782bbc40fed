/** One turn of a thread: it runs its own code, with the virtual clock and the fixed processor, until it needs the kernel. */

import type { ThreadClock, ThreadStop } from '../../../kernel/processes/processor.ts';
import { signals } from '../../../kernel/signal-queues.ts';
import { bringHere } from './cores.ts';
import { describeProcessor, replacedCpuid } from './cpuid.ts';
import { firstProcess } from './first-process.ts';
import { getWord, setWord } from './own-calls.ts';
import type { ThreadContext } from './real-memory.ts';
import { roundMax, stopsInSpin } from './spins.ts';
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
  const { ints, bytes } = firstProcess().shared;
  if (shownOffsetUs !== clock.wallOffsetUs)
    for (const id of wallClocks)
      bytes.writeBigInt64LE(1000n * BigInt(clock.wallOffsetUs), 8 * (clockWords.offsets + id));
  shownOffsetUs = clock.wallOffsetUs;
  thread.limitNs ??= clock.nowNs + readingsMax * clock.readingNs;
  setWord(ints, clockWords.limit, thread.limitNs);
  setWord(ints, clockWords.step, clock.readingNs);
  bringHere(thread.memory.tracee);
  setWord(ints, clockWords.now, clock.nowNs);
  const stop = spins(thread) ? ({ is: 'spinning' } as const) : runToStop(thread, clock);
  // A tick must leave no trace, so the turn goes on afterwards with the same limit.
  thread.tickCount = stop.is === 'busy' ? (thread.tickCount ?? 0) + 1 : 0;
  if (stop.is !== 'busy') thread.limitNs = undefined;
  thread.wasSpinning = stop.is === 'spinning';
  return stop;
}

/** Looks for a spin ever less often and ever longer, so that a long computation is not slowed down. */
function spins(thread: ThreadContext): boolean {
  const { memory, registers, tickCount = 0, wasSpinning } = thread;
  if (!wasSpinning && (tickCount < 2 || !Number.isInteger(Math.log2(tickCount)))) return false;
  memory.load(thread);
  return stopsInSpin(memory.tracee, registers, wasSpinning ? roundMax : Math.min(roundMax, 64 * tickCount));
}

function runToStop(thread: ThreadContext, clock: ThreadClock): ThreadStop {
  const { memory, registers, limitNs = 0 } = thread;
  const { ints } = firstProcess().shared;
  for (;;) {
    memory.load(thread);
    const signal = memory.tracee.run();
    clock.nowNs = getWord(ints, clockWords.now);
    memory.tracee.getRegisters(registers);
    if (signal === stops.tick) return { is: 'busy', cpuMs: tickMs };
    const stop = signal === stops.call ? callOf(registers) : handleSignal(thread, signal, clock);
    if (stop !== undefined || clock.nowNs >= limitNs) return stop ?? { is: 'late' };
    setWord(ints, clockWords.now, clock.nowNs);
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
