/**
 * What a thread waits for when its call cannot return. A thread is whatever waits while the rest of its process goes on.
 * Its runtime gives it a number, parks it, and makes the same call again when the kernel has woken it.
 */

import type { CallFailure } from './errors.ts';

/** An open file on which threads can wait. */
export interface Waitable {
  readonly waiters: Set<number>;
}

/** It waits until something happens to one of some files. Its call then looks at them again. */
export interface ReadinessWait {
  readonly for: 'readiness';
  readonly files: readonly Waitable[];
  /** When it gives up, on the monotonic clock. */
  readonly untilMs: number;
  /** The file of the call's descriptor. It stays open until the call ends, even if another thread closes that. */
  readonly held?: Waitable;
  /** How many bytes the call has transferred so far. */
  readonly doneBytes?: number;
}

export type Wait =
  | ReadinessWait
  /** Its changes are on their way to the disk. Unless that fails, the call returns `result`. */
  | { readonly for: 'sync'; readonly result: number }
  /** It waits for the node's answer about a lock, or until it asks again. */
  | { readonly for: 'lock'; readonly untilMs: number }
  /** The runtime cannot go on with it in this step. */
  | { readonly for: 'time'; readonly untilMs: number };

/** How a call ends for now. */
export type CallOutcome = number | CallFailure | Wait;

export function isWait(outcome: unknown): outcome is Wait {
  return typeof outcome === 'object' && outcome !== null && 'for' in outcome;
}

export interface WakeTimer {
  readonly at: number;
}

export interface TimeHost {
  /** Returns the time of the container's monotonic clock, in ms. */
  monotonic(): number;
  /** Calls `expire` for a thread at a time of that clock. */
  wakeAt(atMs: number, thread: number): WakeTimer;
  clearTimer(timer: WakeTimer): void;
}

/** A thread from the moment that it waits until it makes its call again. */
export interface Sleeper {
  readonly wait: Wait;
  timer: WakeTimer | undefined;
  isWoken: boolean;
  /** Whether the time of its wait is over. */
  isOverdue: boolean;
  /** What its call returns without being made again: a result, or a negated error. */
  result: number | undefined;
}

export interface WaitState {
  readonly sleepers: Map<number, Sleeper>;
  /** The threads that can go on, in their order. The runtime takes them from here. */
  readonly woken: number[];
  /** The signals that files have raised, each for a process, or for a group whose ID is negated. */
  readonly signals: { readonly pid: number; readonly signal: number }[];
}

export function initialWaits(): WaitState {
  return { sleepers: new Map(), woken: [], signals: [] };
}

/** Begins the wait of a thread. */
export function sleep(host: TimeHost, waits: WaitState, thread: number, wait: Wait): void {
  const isTimed = wait.for !== 'sync' && Number.isFinite(wait.untilMs);
  const timer = isTimed ? host.wakeAt(wait.untilMs, thread) : undefined;
  const result = wait.for === 'sync' ? wait.result : undefined;
  waits.sleepers.set(thread, { wait, timer, isWoken: false, isOverdue: false, result });
  if (wait.for === 'readiness') for (const file of wait.files) file.waiters.add(thread);
}

/** Sets what the call of a waiting thread returns. */
export function settle({ sleepers }: WaitState, thread: number, result: number): void {
  const sleeper = sleepers.get(thread);
  if (sleeper !== undefined) sleeper.result = result;
}

/** Lets a thread go on. It need not be in a call: a runtime may hold one up by itself. */
export function wake({ sleepers, woken }: WaitState, thread: number): void {
  const sleeper = sleepers.get(thread);
  if (sleeper?.isWoken) return;
  woken.push(thread);
  if (sleeper === undefined) return;
  sleeper.isWoken = true;
  if (sleeper.wait.for === 'readiness') for (const file of sleeper.wait.files) file.waiters.delete(thread);
}

/** Handles the timer of a thread. */
export function expire(waits: WaitState, thread: number): void {
  const sleeper = waits.sleepers.get(thread);
  if (sleeper !== undefined) {
    sleeper.timer = undefined;
    sleeper.isOverdue = true;
  }
  wake(waits, thread);
}

/** Ends the wait of a thread that was woken, and returns what it was. */
export function resume(host: TimeHost, { sleepers }: WaitState, thread: number): Sleeper | undefined {
  const sleeper = sleepers.get(thread);
  if (sleeper === undefined) return undefined;
  sleepers.delete(thread);
  if (sleeper.timer !== undefined) host.clearTimer(sleeper.timer);
  return sleeper;
}
