/** Runs the threads of a container, one at a time. The seed decides which one goes on after a call, and holds some up. */

import { errnoOf, interrupted, restartable } from '../calls/errors.ts';
import { callEntryWith } from '../linux/linux-calls.ts';
import { type SignalInfo, signals } from '../signal-queues.ts';
import { familyCalls } from './calls/family-calls.ts';
import { futexCalls } from './calls/futex-calls.ts';
import { ipcCalls } from './calls/ipc-calls.ts';
import { memoryCalls } from './calls/memory-calls.ts';
import { reportCalls } from './calls/report-calls.ts';
import { schedulingCalls } from './calls/scheduling-calls.ts';
import { settingCalls } from './calls/setting-calls.ts';
import { signalCalls } from './calls/signal-calls.ts';
import { timeCalls } from './calls/time-calls.ts';
import { userCalls } from './calls/user-calls.ts';
import { endProcess } from './life-cycle.ts';
import type { ProcessKernel } from './process-kernel.ts';
import { type Process, readingNsMin, type Thread } from './process-table.ts';
import type { PendingCall, ThreadStop } from './processor.ts';
import {
  actionFlags,
  actionOf,
  deliverSignals,
  forceSignal,
  kernelSignal,
  nextSignalOf,
  restoreMask,
} from './signals.ts';
import { fireCpuTimers, fireTimers, nextTimerNs } from './timers.ts';

/** What the runtime adds to a step. */
export interface Supervisor {
  /** During the fault `interleave`: for how long a thread can be held. */
  readonly interleaveMs: number | undefined;
  /** Is called whenever a thread has stopped, and after its call. Both return false if the step has to end at once. */
  onStop(): boolean;
  onCall(): boolean;
  /** A thread has computed for `busyMs` without a call. Returns whether it may go on now. */
  onBusy(thread: Thread, addedMs: number): boolean;
  /** A process is about to be killed for a loop without calls. */
  onEndless(process: Process, what: string): void;
  /** A signal is about to end a process. */
  onFatal(process: Process, info: SignalInfo): void;
}

const enter = callEntryWith<ProcessKernel>([
  familyCalls,
  signalCalls,
  timeCalls,
  futexCalls,
  memoryCalls,
  ipcCalls,
  userCalls,
  settingCalls,
  schedulingCalls,
  reportCalls,
]);

/** What a call takes in virtual time, so that a loop which polls comes to an end. Computing takes none. */
const callNs = 1000;
const readingNsMax = 4000;
/** How far the clock of a busy container gets ahead of the cluster's in one step, and that of one which only naps. */
const busyLeadNs = 1_000_000;
const idleLeadNs = 100_000;
/** After so much real CPU time without a call a thread is ended, or if it spins, after so much virtual time. */
const loopMsMax = 20_000;
const spinMsMin = 0.01;
/** After one call in so many, another thread goes on. The threads of a pool really work side by side, so theirs are fewer. */
const switchOdds = 16;
const poolSwitchOdds = 2;
/** One in so many of the calls of a thread pool takes longer, by up to that time. */
const holdOdds = 16;
const holdMsMax = 0.5;
const heldCalls =
  /^(open|close$|p?read|p?write|f?truncate|copy_file|sendfile|rename|(un|sym)?link|(mk|rm)dir|(new)?[fl]?stat|f?access|getdents)/;
/** A signal with a handler ends these even with `SA_RESTART`. */
const neverRepeated = /^(p?poll|p?select6?|epoll_p?wait2?|pause|rt_sig(suspend|timedwait)|sem(timed)?op)$/;
/** With these a server looks for work. A shorter wait in another call, as for a collector's threads, is no pause. */
const pollingCalls = new Set(
  'poll ppoll select pselect6 epoll_wait epoll_pwait epoll_pwait2 accept accept4'.split(' '),
);
const pauseNsMin = 1e6;

/** Runs threads until all wait, or until they are far enough ahead of a time. Returns when there is more to do, or Infinity. */
export function runThreads(k: ProcessKernel, supervisor: Supervisor, startNs: number): number {
  const { table } = k;
  const { clock } = table;
  const { woken, sleepers } = k.state.waits;
  while (clock.nowNs <= startNs + busyLeadNs) {
    fireTimers(k);
    endDoomed(k, supervisor);
    if (woken.length === 0) {
      if (nextTimerNs(table) > startNs + idleLeadNs) return nextTimerNs(table);
      clock.nowNs = nextTimerNs(table);
      continue;
    }
    const [id = 0] = woken.splice(woken.length === 1 ? 0 : Math.floor(k.host.random() * woken.length), 1);
    const thread = table.threads.get(id);
    if (thread === undefined || sleepers.get(id)?.isWoken === false) continue;
    if (!runThread(k, supervisor, thread, startNs + busyLeadNs)) break;
  }
  endDoomed(k, supervisor);
  return clock.nowNs;
}

function endDoomed(k: ProcessKernel, supervisor: Supervisor): void {
  for (const [process, info] of k.table.doomed) {
    supervisor.onFatal(process, info);
    endProcess(k, process, info.signal);
  }
}

/** Gives a thread its turn. Returns false if the step has to end. */
function runThread(k: ProcessKernel, supervisor: Supervisor, thread: Thread, untilNs: number): boolean {
  const { table } = k;
  const { clock } = table;
  const { woken } = k.state.waits;
  const { id, process } = thread;
  k.yields = false;
  for (;;) {
    k.select(thread);
    if (thread.call === undefined && thread.isSignalled) deliverSignals(k);
    if (table.doomed.has(process)) return true;
    if (process.stopped !== undefined) {
      process.stopped.add(id);
      return true;
    }
    const stop = thread.call === undefined ? runOwnCode(k, supervisor, thread) : 'call';
    if (stop === undefined) return false;
    if (stop === 'spinning') return holdSpinning(k, supervisor, thread);
    const { call } = thread;
    const name = call === undefined ? '' : (k.abi.nameOf(call.number) ?? '');
    // A loop on the clock lets time pass ever faster.
    thread.readingNs =
      name === '' || name === 'clock_gettime' ? Math.min(2 * thread.readingNs, readingNsMax) : readingNsMin;
    const hasReturned = call === undefined || makeCall(k, thread, call, name);
    const mayGoOn = supervisor.onCall();
    if (!hasReturned) return mayGoOn;
    const isOfPool = id !== process.pid && heldCalls.test(name);
    const holdMs = mayGoOn && isOfPool ? drawHold(k, supervisor) : 0;
    if (holdMs > 0) {
      k.host.wakeAt(k.host.monotonic() + holdMs, id);
      return true;
    }
    fireTimers(k);
    const switches = woken.length > 0 && (k.yields || k.host.random() * (isOfPool ? poolSwitchOdds : switchOdds) < 1);
    if (!mayGoOn || switches || table.doomed.size > 0 || clock.nowNs > untilNs) {
      woken.push(id);
      return mayGoOn;
    }
  }
}

/** Lets a thread run to its next stop. Returns what that is, or undefined if the step has to end. */
function runOwnCode(k: ProcessKernel, supervisor: Supervisor, thread: Thread): ThreadStop['is'] | undefined {
  const { table, processor } = k;
  const { clock } = table;
  const { id, process } = thread;
  const beforeNs = clock.nowNs;
  clock.readingNs = thread.readingNs;
  let stop = processor.run(id, clock, k.host);
  for (; stop.is === 'busy'; stop = processor.run(id, clock, k.host)) {
    thread.busyMs += stop.cpuMs;
    if (!supervisor.onStop()) return undefined;
    if (thread.busyMs >= loopMsMax) return void endLoop(k, supervisor, thread, 'computed on this machine');
    if (!supervisor.onBusy(thread, stop.cpuMs)) return undefined;
  }
  if (!supervisor.onStop()) return undefined;
  thread.busyMs = 0;
  if (stop.is !== 'spinning') thread.spunMs = 0;
  clock.nowNs += callNs;
  thread.cpuNs += clock.nowNs - beforeNs;
  process.cpuNs += clock.nowNs - beforeNs;
  table.unmeasuredWork++;
  if (process.timers.size > 0) fireCpuTimers(k);
  thread.calledNs = clock.nowNs;
  if (stop.is === 'call') thread.call = stop;
  else if (stop.is === 'fault') forceSignal(k, thread, stop.info);
  return stop.is;
}

/** Lets time pass for a thread that spins, ever more of it, so that the others can end its loop. */
function holdSpinning(k: ProcessKernel, supervisor: Supervisor, thread: Thread): true {
  const holdMs = Math.max(spinMsMin, thread.spunMs / 4);
  if (thread.spunMs >= loopMsMax) endLoop(k, supervisor, thread, 'spun');
  else k.host.wakeAt(k.host.monotonic() + holdMs, thread.id);
  thread.spunMs += holdMs;
  return true;
}

function endLoop({ table }: ProcessKernel, supervisor: Supervisor, { process }: Thread, how: string): void {
  supervisor.onEndless(process, `a thread has ${how} for ${loopMsMax / 1000} s without a system call`);
  table.doomed.set(process, kernelSignal(signals.kill));
}

/** Makes the call of a thread, or makes it again after a wait. Returns whether the thread can go on. */
function makeCall(k: ProcessKernel, thread: Thread, { number, args }: PendingCall, name: string): boolean {
  k.hasNoResult = false;
  let result = enter(k, thread.id, number, args);
  if (thread.hasEnded || typeof result !== 'number') return false;
  thread.call = undefined;
  if (pollingCalls.has(name) || k.table.clock.nowNs - thread.calledNs >= pauseNsMin) {
    thread.pauseCount++;
    thread.pausedCpuNs = thread.cpuNs;
  }
  if (k.hasNoResult) return true;
  if (result === -restartable.errno) {
    const { handler, flags } = actionOf(thread.process, nextSignalOf(thread) ?? 0);
    if (handler === 0 || (flags & actionFlags.restart && !neverRepeated.test(name))) {
      k.processor.repeatCall(thread.id);
      return true;
    }
    result = -interrupted.errno;
  }
  if (result !== -errnoOf('Interrupted system call')) restoreMask(k, thread);
  k.processor.setRegister(thread.id, 'result', result);
  return true;
}

/** Returns for how long a thread is held after a call. Without that, a thread pool would always finish before the next request. */
function drawHold({ host }: ProcessKernel, { interleaveMs }: Supervisor): number {
  if (interleaveMs !== undefined) return host.random() < 0.5 ? interleaveMs * host.random() ** 4 : 0;
  return host.random() * holdOdds < 1 ? holdMsMax * host.random() : 0;
}
