/** One turn of a thread: it runs its own code, with the virtual clock and the fixed processor, until it needs the kernel. */

import type { Chance, ThreadClock, ThreadStop } from '../../../kernel/processes/processor.ts';
import { origins, signals } from '../../../kernel/signal-queues.ts';
import { architecture } from '../processors/own-architecture.ts';
import { clockWords } from '../processors/stub-layout.ts';
import { getWord, setWord } from '../processors/words.ts';
import { bringHere } from './cores.ts';
import { firstProcess } from './first-process.ts';
import type { ThreadContext } from './real-memory.ts';
import { roundMax, stopsInSpin } from './spins.ts';
import { stops, tickMs } from './tracee.ts';

/** Some machines still have the calls for 32 bits, and those through the page `vsyscall`. All do as those without them. */
const oldCall: ThreadStop = { is: 'fault', info: { signal: signals.segv, code: origins.kernel, from: [0, 0] } };
const faults: readonly number[] = [signals.illegal, signals.trap, signals.bus, signals.arithmetic, signals.segv];
/** How often a thread may read the clock in one turn. */
const readingsMax = 1024;
/** CLOCK_REALTIME and its coarse form. */
const wallClocks = [0, 5];
/** The wall clock's offset that the shared page has. */
let shownOffsetUs = 0;

export function runThread(thread: ThreadContext, clock: ThreadClock, chance: Chance): ThreadStop {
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
  const stop = spins(thread) ? ({ is: 'spinning' } as const) : runToStop(thread, clock, chance);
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
  memory.tracee.leaveCall();
  memory.load(thread);
  return stopsInSpin(memory.tracee, registers, wasSpinning ? roundMax : Math.min(roundMax, 64 * tickCount));
}

function runToStop(thread: ThreadContext, clock: ThreadClock, chance: Chance): ThreadStop {
  const { memory, registers, limitNs = 0 } = thread;
  const { ints } = firstProcess().shared;
  for (;;) {
    memory.load(thread);
    const signal = memory.tracee.run();
    clock.nowNs = getWord(ints, clockWords.now);
    memory.tracee.getRegisters(registers);
    if (signal === stops.tick) return { is: 'busy', cpuMs: tickMs };
    const stop = signal === stops.call ? callOf(thread) : handleSignal(thread, signal, clock, chance);
    if (stop !== undefined || clock.nowNs >= limitNs) return stop ?? { is: 'late' };
    setWord(ints, clockWords.now, clock.nowNs);
  }
}

function callOf({ memory, registers }: ThreadContext): ThreadStop {
  const call = architecture.callOf(memory.tracee, registers);
  return call === undefined ? oldCall : { is: 'call', number: call.number, args: call.args };
}

/** Returns undefined if the thread just goes on. */
function handleSignal(
  thread: ThreadContext,
  signal: number,
  clock: ThreadClock,
  chance: Chance,
): ThreadStop | undefined {
  const { tracee, generated } = thread.memory;
  const info = { signal, ...tracee.getSignal() };
  // What somebody outside has sent is not for the program.
  if (info.code <= 0) return undefined;
  if (!faults.includes(signal)) return signal === stops.filtered ? oldCall : undefined;
  if (signal === signals.segv && generated.handleFault(getWord(Int32Array.from(info.from), 0))) return undefined;
  const inputs = { readClockNs: () => (clock.nowNs += clock.readingNs), random: () => chance.random() };
  if (signal === signals.trap || !architecture.emulate(tracee, thread.registers, inputs)) return { is: 'fault', info };
  thread.changed = 'all';
  return undefined;
}
