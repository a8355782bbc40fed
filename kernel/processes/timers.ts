/** The timers of a container: those that end the waits of its threads, and those that programs set. */

import { announce, pollEvents } from '../calls/readiness.ts';
import { expire } from '../calls/waits.ts';
import { origins } from '../signal-queues.ts';
import type { ProcessKernel } from './process-kernel.ts';
import type { IntervalTimer, KernelTimer, ProcessTable } from './process-table.ts';
import { sendSignal } from './signals.ts';

export function addTimer<Timer extends KernelTimer>({ timers }: ProcessTable, timer: Timer): Timer {
  timers.splice(timers.findLastIndex(({ at }) => at <= timer.at) + 1, 0, timer);
  return timer;
}

export function removeTimer({ timers }: ProcessTable, timer: object): void {
  const place = timers.indexOf(timer as KernelTimer);
  if (place >= 0) timers.splice(place, 1);
}

/** Returns when the next timer is due, or Infinity. */
export function nextTimerNs({ timers }: ProcessTable): number {
  return Math.round((timers[0]?.at ?? Number.POSITIVE_INFINITY) * 1e6);
}

export function makeIntervalTimer(
  clock: number,
  tells: IntervalTimer['tells'],
  spender?: IntervalTimer['spender'],
): IntervalTimer {
  return { clock, spender, at: Number.POSITIVE_INFINITY, intervalMs: 0, overrun: 0, tells };
}

/** Sets when a timer expires next, which is never for Infinity. */
export function setTimer(table: ProcessTable, timer: IntervalTimer, at: number): void {
  if (Number.isFinite(timer.at)) removeTimer(table, timer);
  timer.at = at;
  if (Number.isFinite(at) && timer.spender === undefined) addTimer(table, timer);
}

/** Returns the time that a timer counts, in ms. */
export function timeOf({ clock }: ProcessTable, { spender }: IntervalTimer): number {
  return (spender?.cpuNs ?? clock.nowNs) / 1e6;
}

/** Handles that the present process has used CPU time. */
export function fireCpuTimers(k: ProcessKernel): void {
  for (const timer of k.process.timers.values())
    if (timer.spender && timer.at <= timeOf(k.table, timer)) fire(k, timer);
}

export function fireTimers(k: ProcessKernel): void {
  const { table } = k;
  while (nextTimerNs(table) <= table.clock.nowNs) {
    const timer = table.timers.shift() as KernelTimer;
    if ('thread' in timer) expire(k.state.waits, timer.thread);
    else fire(k, timer);
  }
}

function fire(k: ProcessKernel, timer: IntervalTimer): void {
  const { at, intervalMs, tells } = timer;
  const isClosed = tells !== undefined && 'count' in tells && tells.references === 0;
  const repeats = intervalMs > 0 && !isClosed;
  const count = repeats ? 1 + Math.max(0, Math.floor((timeOf(k.table, timer) - at) / intervalMs)) : 1;
  timer.at = Number.POSITIVE_INFINITY;
  if (repeats) setTimer(k.table, timer, at + count * intervalMs);
  if (tells === undefined) return;
  if ('count' in tells) {
    tells.count = `${Number(tells.count) + count}`;
    announce(k.state.waits, tells, pollEvents.in);
    return;
  }
  const { to, info } = tells;
  if (info.code !== origins.timer) {
    sendSignal(k, to, info);
    return;
  }
  // A timer has only one signal in the queue, which counts the expirations that it stands for.
  const [id] = info.from;
  const place = to.pending.findIndex(({ code, from }) => code === origins.timer && from[0] === id);
  timer.overrun = place < 0 ? count - 1 : timer.overrun + count;
  const counted = { ...info, from: [id, timer.overrun] } as const;
  if (place < 0) sendSignal(k, to, counted);
  else to.pending[place] = counted;
}
