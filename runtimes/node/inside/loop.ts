/**
 * The event loop, with the phases of libuv's, in virtual time. Node's real loop still turns, since its native code has
 * immediates of its own. But it never waits: all that it calls is `turn`, in the place of the program's immediates.
 */

import { timerReporter } from '../../preload/reports.ts';
import type { StepInput, TextFrame } from '../channel.ts';
import { builtin, type Internal, nativeBinding } from './internals.ts';
import { firstInput, omit, pause, tell } from './kernel.ts';
import { random } from './random.ts';
import { actorWatcher } from './statecharts.ts';

type Task = () => void;

/** A handle or a request. The process lives while one is active. */
export interface Holder {
  isActive(): boolean;
}

/** A turn and a reading of the clock take this long, so that a loop that polls ends. */
const tickMs = 0.001;
/** After so many of them without a rest, each takes longer, so that such a loop costs little. */
const fastTicksMax = 100_000;
const slowTickMs = 0.1;
/** The least time that a job spends in the thread pool, and for how long the seed holds up one job of 16. */
const jobMs = 0.02;
const holdMsMax = 0.5;

const timers = nativeBinding('timers');
const { immediateInfo, timeoutInfo, toggleImmediateRef, setupTimers } = timers;
const { triggerUncaughtException } = nativeBinding('errors');
const { AsyncResource } = builtin('async_hooks');
const runTicks: Task = (process as Internal)._tickCallback;
const { getTimerCallbacks, immediateQueue, timerListMap } = builtin('internal/timers');
const { processImmediate, processTimers } = getTimerCallbacks(runTicks);

/** The time since the start of the process, which may be a little ahead of the kernel's. */
let nowMs = 0;
let kernelMs = 0;
let wallOffsetMs = 0;
let interleaveMs: number | undefined;
let tickCount = 0;
/** When the earliest list of timers is due. */
let timersDueMs = Number.POSITIVE_INFINITY;
let hasOfferedExit = false;

export const holders = new Set<Holder>();
const ready: Task[] = [];
const closing: Task[] = [];
/** The jobs of the thread pool, the earliest first. */
const jobs: { readonly atMs: number; readonly task: Task }[] = [];
let lastJobMs = 0;
const syncing = new Map<number, (errno: number) => void>();
/** The jobs for real threads, and whether one runs. */
const nativeJobs: ((finish: (task: Task) => void) => void)[] = [];
let isInNativeJob = false;
let onFrame: (frame: TextFrame) => void;
let onEnd: Task;

export const clock = {
  /** Returns the monotonic time in ms. */
  read(): number {
    tick();
    return nowMs;
  },
  wall: () => clock.read() + wallOffsetMs,
  /** When the process started, on its node's clock. */
  originMs: firstInput.wallMs - firstInput.ms,
};

/** Time that the program spends without waiting must pass for the cluster too. */
function tick(): void {
  if (++tickCount === fastTicksMax) omit('the speed of a loop that polls or reads the clock without a rest');
  nowMs += tickCount < fastTicksMax ? tickMs : slowTickMs;
  if (nowMs > kernelMs + 1) sleep(0);
}

function accept(input: StepInput): void {
  kernelMs = input.ms;
  nowMs = Math.max(nowMs, input.ms);
  wallOffsetMs = input.wallMs - input.ms;
  interleaveMs = input.interleaveMs;
  for (const frame of input.frames) ready.push(() => onFrame(frame));
  for (const [caller, errno] of input.woken) {
    syncing.get(caller)?.(errno);
    syncing.delete(caller);
  }
}

/** Ends the step, and takes in the next one. */
function wait(wakeMs: number): void {
  actorWatcher.reportChanges();
  accept(pause(wakeMs));
}

/** Blocks the whole process. What arrives waits. */
export function sleep(ms: number): void {
  const untilMs = nowMs + ms;
  while (kernelMs < untilMs) wait(untilMs);
}

/** Blocks the whole process until a caller's sync has ended. Returns 0 or its error. */
export function blockForSync(caller: number): number {
  let result: number | undefined;
  syncing.set(caller, (errno) => {
    result = errno;
  });
  while (result === undefined) wait(Number.POSITIVE_INFINITY);
  return result;
}

export function afterSync(caller: number, task: (errno: number) => void): void {
  syncing.set(caller, (errno) => defer(() => task(errno)));
}

/** Returns a function that runs in the present asynchronous context, as the callback of a request does. */
export function inContext<Args extends unknown[]>(task: (...args: Args) => void): (...args: Args) => void {
  const resource = new AsyncResource('REQUEST', { requireManualDestroy: true });
  return (...args) => resource.runInAsyncScope(task, undefined, ...args);
}

/** Runs a task in the next poll phase. */
export function defer(task: Task): void {
  ready.push(task);
}

/** Runs a task in the next phase in which handles close. */
export function afterClose(task: Task): void {
  closing.push(task);
}

/** Runs a task as the thread pool would. Most jobs end in their order, but the seed lets some be overtaken. */
export function inPool(task: Task): void {
  lastJobMs = Math.max(lastJobMs + tickMs, nowMs + jobMs);
  const isHeld = random() < (interleaveMs === undefined ? 1 / 16 : 1 / 2);
  const part = isHeld ? random() : 0;
  const atMs = lastJobMs + (interleaveMs === undefined ? holdMsMax * part : interleaveMs * part * part * part * part);
  jobs.splice(jobs.findLastIndex((job) => job.atMs <= atMs) + 1, 0, { atMs, task });
}

/** Runs a job that only a real thread can do. The program and its time stand still until it calls `finish`. */
export function inNativePool(start: (finish: (task: Task) => void) => void): void {
  inPool(() => nativeJobs.push(start));
}

function startNativeJob(start: (typeof nativeJobs)[number]): void {
  isInNativeJob = true;
  toggleImmediateRef(false);
  start((task) => {
    isInNativeJob = false;
    toggleImmediateRef(true);
    defer(task);
  });
}

/** Calls the program as Node does. Returns false after an exception that a handler has taken. */
function call(task: Task): boolean {
  try {
    task();
    runTicks();
    return true;
  } catch (error) {
    triggerUncaughtException(error, false);
    return false;
  }
}

/** Runs the ticks and promises that wait. */
export function finishCallback(): void {
  while (!call(() => {}));
}

function runImmediates(): void {
  if (immediateQueue.head === null) return;
  do call(processImmediate);
  while (immediateInfo[2] === 1);
}

function runTimers(): void {
  if (timersDueMs > nowMs) return;
  const run = () => {
    timersDueMs = Math.abs(processTimers(Math.floor(nowMs))) || Number.POSITIVE_INFINITY;
  };
  while (!call(run));
}

function isBusy(): boolean {
  return immediateInfo[1] > 1 || ready.length + closing.length + nativeJobs.length > 0;
}

function isAlive(): boolean {
  if (isBusy() || timeoutInfo[0] > 0 || jobs.length + syncing.size > 0) return true;
  for (const holder of holders) if (holder.isActive()) return true;
  return false;
}

const noteTimer = timerReporter((ms) => tell('timer', ms));

function reportTimers(): void {
  for (const ms in timerListMap) noteTimer(Number(ms));
}

function poll(): void {
  // As with `epoll_wait`, the timeout is in whole milliseconds.
  const wakeMs = Math.min(timersDueMs + (nowMs % 1), jobs[0]?.atMs ?? Number.POSITIVE_INFINITY);
  if (isBusy() || Math.min(wakeMs, timersDueMs) <= nowMs) tick();
  else {
    if (wakeMs - nowMs > 1) reportTimers();
    tickCount = 0;
    wait(wakeMs);
  }
  while ((jobs[0]?.atMs ?? Number.POSITIVE_INFINITY) <= nowMs) ready.push(jobs.shift()?.task as Task);
  for (const task of ready.splice(0)) call(task);
}

/** The phases from the immediates to the timers. */
function turn(): void {
  if (isInNativeJob) return;
  if (!hasOfferedExit || isAlive()) {
    runImmediates();
    for (const task of closing.splice(0)) call(task);
    runTimers();
  }
  goOn();
}

/** Polls, unless nothing is left to wait for. */
function goOn(): void {
  if (isAlive()) {
    hasOfferedExit = false;
    poll();
    const job = nativeJobs.shift();
    if (job !== undefined) startNativeJob(job);
  } else if (hasOfferedExit) call(onEnd);
  else {
    hasOfferedExit = true;
    call(() => process.emit('beforeExit', Number(process.exitCode ?? 0)));
  }
}

/** What takes the place of the binding `timers`. */
export const timerCalls = {
  getLibuvNow: () => Math.floor(nowMs),
  scheduleTimer(ms: number) {
    timersDueMs = Math.floor(nowMs) + Math.max(1, ms);
  },
  toggleTimerRef() {},
};

/** Runs `main`, and then the loop. `end` is called when nothing is left to wait for. */
export function startLoop(main: Task, receive: typeof onFrame, end: Task): void {
  onFrame = receive;
  onEnd = end;
  accept(firstInput);
  // The real loop calls back while there are immediates, and lives while one is referenced.
  immediateInfo[0] += 2 ** 30;
  immediateInfo[1]++;
  toggleImmediateRef(true);
  const first = () => {
    setupTimers(turn, processTimers);
    call(main);
    // Loading takes time, so a timeout of 0 is due before the first immediate.
    sleep(1);
    if (isAlive()) runTimers();
    goOn();
  };
  setupTimers(first, processTimers);
}
