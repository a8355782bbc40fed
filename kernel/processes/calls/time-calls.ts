/** The calls that read clocks, sleep and set timers. */

import { fail } from '../../calls/errors.ts';
import type { CallOutcome, ReadinessWait } from '../../calls/waits.ts';
import { type EventCounter, makeCounter } from '../../event-counters.ts';
import { openFlags } from '../../files/open-flags.ts';
import { timeoutAt } from '../../linux/readiness-calls.ts';
import { origins, type SignalInfo, signals } from '../../signal-queues.ts';
import { awaitReadiness } from '../../transfers.ts';
import type { ProcessCalls, ProcessKernel } from '../process-kernel.ts';
import type { IntervalTimer } from '../process-table.ts';
import { kernelSignal } from '../signals.ts';
import { makeIntervalTimer, setTimer, timeOf } from '../timers.ts';

export const clocks = { wall: 0, monotonic: 1, process: 2, thread: 3 } as const;
/** The wall clock is also that for alarms, a coarse one, and TAI. */
const wallClocks = [clocks.wall, 5, 8, 11];
const lastClock = 11;
const isAbsolute = 1;
const never = Number.POSITIVE_INFINITY;
/** The values of `sigev_notify`. */
const notices = { none: 1, toThread: 4 } as const;

interface TimerFile extends EventCounter {
  timer?: IntervalTimer;
}

export const timeCalls: ProcessCalls = {
  clock_gettime: (k, clock, into) => k.setNumbers(into, readClock(k, clock | 0)),
  clock_getres(k, clock, into) {
    readClock(k, clock | 0);
    if (into !== 0) k.setNumbers(into, [0, 1]);
  },
  gettimeofday(k, into, zoneAt) {
    const [seconds, ns] = readClock(k, clocks.wall);
    if (into !== 0) k.setNumbers(into, [seconds, Math.floor(ns / 1000)]);
    if (zoneAt !== 0) k.setInts(zoneAt, [0, 0]);
  },
  time(k, into) {
    const [seconds] = readClock(k, clocks.wall);
    if (into !== 0) k.setNumbers(into, [seconds]);
    return seconds;
  },
  times(k, into) {
    if (into !== 0) k.setNumbers(into, [ticksOf(k.process.cpuNs), 0, ticksOf(k.process.childrenCpuNs), 0]);
    return ticksOf(k.table.clock.nowNs);
  },
  getrusage(k, who, into) {
    const { cpuNs, childrenCpuNs, space } = k.process;
    // RUSAGE_CHILDREN, RUSAGE_SELF and RUSAGE_THREAD
    writeUsage(
      k,
      into,
      [childrenCpuNs, cpuNs, k.current.cpuNs][(who | 0) + 1] ?? fail('Invalid argument'),
      space.usedBytes,
    );
  },

  nanosleep: (k, at, leftAt) => sleep(k, at, leftAt),
  clock_nanosleep(k, clock, flags, at, leftAt) {
    if (isOfCpu(clock | 0) || clock > lastClock) fail('Invalid argument');
    return flags & isAbsolute ? (awaitTime(k, clock, at) ?? 0) : sleep(k, at, leftAt);
  },

  alarm(k, seconds) {
    const timer = alarmOf(k, 0);
    const leftMs = leftMsOf(k, timer);
    timer.intervalMs = 0;
    setTimer(k.table, timer, seconds >>> 0 === 0 ? never : k.host.monotonic() + 1000 * (seconds >>> 0));
    return leftMs === 0 ? 0 : Math.max(1, Math.round(leftMs / 1000));
  },
  getitimer: (k, which, into) => describeTimer(k, alarmOf(k, which), into, 1e6),
  setitimer: (k, which, at, oldAt) => armTimer(k, alarmOf(k, which), 0, at, oldAt, 1e6),

  timer_create(k, clock, eventAt, into) {
    const { process, table } = k;
    readClock(k, clock | 0);
    let id = 0;
    while (process.timers.has(id)) id++;
    const event = eventAt === 0 ? undefined : k.memory.read(eventAt, 20);
    const [low = id, high = 0, signal = signals.alarm, notice = 0, thread = 0] = event
      ? new Int32Array(Uint8Array.from(event).buffer)
      : [];
    const to = notice === notices.toThread ? table.threads.get(thread) : process;
    if (to === undefined || (notice !== notices.none && (signal < 1 || signal > signals.last)))
      fail('Invalid argument');
    const info: SignalInfo = { signal, code: origins.timer, from: [id, 0], value: [low, high] };
    k.setInts(into, [id]);
    const spender = isOfCpu(clock | 0) ? spenderOf(k, clock | 0) : undefined;
    process.timers.set(id, makeIntervalTimer(clock | 0, notice === notices.none ? undefined : { to, info }, spender));
  },
  timer_settime: (k, id, flags, at, oldAt) => armTimer(k, timerAt(k, id), flags, at, oldAt, 1e9),
  timer_gettime: (k, id, into) => describeTimer(k, timerAt(k, id), into, 1e9),
  timer_getoverrun: (k, id) => timerAt(k, id).overrun,
  timer_delete(k, id) {
    setTimer(k.table, timerAt(k, id), never);
    k.process.timers.delete(id);
  },

  timerfd_create(k, clock, flags) {
    const { nonBlocking, closeOnExec } = openFlags;
    if (isOfCpu(clock | 0) || clock > lastClock || flags & ~(nonBlocking | closeOnExec)) fail('Invalid argument');
    const file: TimerFile = makeCounter(0, flags & nonBlocking, false);
    file.timer = makeIntervalTimer(clock, file);
    return k.add(file, (flags & closeOnExec) !== 0);
  },
  timerfd_settime(k, fd, flags, at, oldAt) {
    const timer = timerOfFile(k, fd);
    if (flags & ~isAbsolute) k.host.notSimulated('a timer that notices when the clock is set', true);
    armTimer(k, timer, flags, at, oldAt, 1e9);
    (timer.tells as EventCounter).count = '0';
  },
  timerfd_gettime: (k, fd, into) => describeTimer(k, timerOfFile(k, fd), into, 1e9),
};

export function ticksOf(ns: number): number {
  return Math.floor(ns / 1e7);
}

/** Writes `struct rusage`. */
export function writeUsage(k: ProcessKernel, into: number, cpuNs: number, bytes: number): void {
  k.setNumbers(into, [...splitTime(cpuNs / 1e6, 1e6), 0, 0, Math.floor(bytes / 1024), ...Array(13).fill(0)]);
}

/** A negative clock is that of another process or thread. */
function isOfCpu(clock: number): boolean {
  return clock < 0 || clock === clocks.process || clock === clocks.thread;
}

function readClock(k: ProcessKernel, clock: number): [seconds: number, ns: number] {
  const { nowNs, wallOffsetUs } = k.table.clock;
  if (clock > lastClock) fail('Invalid argument');
  const offsetSeconds = wallClocks.includes(clock) ? Math.floor(wallOffsetUs / 1e6) : 0;
  const ns = isOfCpu(clock)
    ? spenderOf(k, clock).cpuNs
    : nowNs + (wallClocks.includes(clock) ? (wallOffsetUs - offsetSeconds * 1e6) * 1000 : 0);
  return [offsetSeconds + Math.floor(ns / 1e9), ns % 1e9];
}

function spenderOf({ table, process, current }: ProcessKernel, clock: number): { cpuNs: number } {
  const id = clock < 0 ? ~(clock >> 3) : 0;
  const isOfThread = clock < 0 ? (clock & 4) !== 0 : clock === clocks.thread;
  const owner = id === 0 ? (isOfThread ? current : process) : (isOfThread ? table.threads : table.processes).get(id);
  return owner ?? fail('Invalid argument');
}

/** Returns a time in seconds and in parts of a second. */
function splitTime(ms: number, partsPerSecond: number): [number, number] {
  const parts = Math.round((ms * partsPerSecond) / 1000);
  return [Math.floor(parts / partsPerSecond), parts % partsPerSecond];
}

/** Returns when a clock shows the time at an address, on the monotonic clock. */
function whenClockShows(k: ProcessKernel, clock: number, at: number): number {
  const [seconds = 0, ns = 0] = k.numbers(at, 2);
  if (seconds < 0 || ns < 0 || ns >= 1e9) fail('Invalid argument');
  const [nowSeconds, nowNs] = readClock(k, clock);
  return k.host.monotonic() + 1000 * (seconds - nowSeconds) + (ns - nowNs) / 1e6;
}

/** Returns the wait until a clock shows the time at an address, or undefined if it has. A wall clock may be set meanwhile. */
export function awaitTime(k: ProcessKernel, clock: number, at: number): ReadinessWait | undefined {
  const untilMs = whenClockShows(k, clock, at);
  return Math.round(untilMs * 1e6) > k.table.clock.nowNs ? { for: 'readiness', files: [], untilMs } : undefined;
}

function sleep(k: ProcessKernel, at: number, leftAt: number): CallOutcome {
  if (k.resumed?.isOverdue) return 0;
  const wait = awaitReadiness(k, [], at === 0 ? fail('Bad address') : timeoutAt(k, at, 1e9));
  if (wait !== undefined && leftAt !== 0 && k.isInterrupted())
    k.setNumbers(leftAt, splitTime(Math.max(0, wait.untilMs - k.host.monotonic()), 1e9));
  return wait ?? 0;
}

/** Returns a timer of setitimer(2): that of real time, or one of the two of CPU time. */
function alarmOf({ process }: ProcessKernel, which: number): IntervalTimer {
  // SIGALRM, SIGVTALRM and SIGPROF
  const info = kernelSignal([signals.alarm, 26, 27][which] ?? fail('Invalid argument'));
  const make = () => makeIntervalTimer(clocks.monotonic, { to: process, info }, which === 0 ? undefined : process);
  return process.timers.getOrInsertComputed(-1 - which, make);
}

function timerAt({ process }: ProcessKernel, id: number): IntervalTimer {
  return process.timers.get(id >>> 0) ?? fail('Invalid argument');
}

function timerOfFile(k: ProcessKernel, fd: number): IntervalTimer {
  return (k.fileAt(fd) as TimerFile).timer ?? fail('Invalid argument');
}

function leftMsOf({ table }: ProcessKernel, timer: IntervalTimer): number {
  return timer.at === never ? 0 : Math.max(0.001, timer.at - timeOf(table, timer));
}

/** Writes `struct itimerval` or `struct itimerspec`. */
function describeTimer(k: ProcessKernel, timer: IntervalTimer, into: number, partsPerSecond: number): void {
  k.setNumbers(into, [
    ...splitTime(timer.intervalMs, partsPerSecond),
    ...splitTime(leftMsOf(k, timer), partsPerSecond),
  ]);
}

function armTimer(
  k: ProcessKernel,
  timer: IntervalTimer,
  flags: number,
  at: number,
  oldAt: number,
  parts: number,
): void {
  const intervalMs = at === 0 ? 0 : timeoutAt(k, at, parts);
  const afterMs = at === 0 ? 0 : timeoutAt(k, at + 16, parts);
  const leftMs = flags & isAbsolute ? whenClockShows(k, timer.clock, at + 16) - k.host.monotonic() : afterMs;
  if (oldAt !== 0) describeTimer(k, timer, oldAt, parts);
  timer.intervalMs = afterMs === 0 ? 0 : intervalMs;
  setTimer(k.table, timer, afterMs === 0 ? never : timeOf(k.table, timer) + leftMs);
}
