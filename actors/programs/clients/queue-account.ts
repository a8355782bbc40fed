/**
 * Counts what a queue still has to deliver. Queues reorder and repeat items, and hold back those in flight, so their
 * history is not held to one order: each acknowledged item must come out at some time.
 */

import type { Write } from './calls.ts';

export interface QueueAccount {
  /** The acknowledged items that no client has got, the oldest first. */
  readonly owed: Set<number>;
  /** The items that came out before they were acknowledged. */
  readonly early: Set<number>;
  /** How many dequeues have failed. Each may have taken one item. */
  unknownTakes: number;
  /** The item that is overdue, since when, and how often the queue has been found empty without it. */
  overdue: { readonly value: number; readonly sinceMs: number; times: number } | undefined;
  /** The items that were acknowledged before this time are due. It stays until all of them have come out. */
  dueBeforeMs: number | undefined;
}

/** An item is lost after both of these. Brokers deliver an item again after up to a minute. */
const lostAfterMs = 120_000;
const lostAfterTimes = 100;

export function emptyAccount(): QueueAccount {
  return { owed: new Set(), early: new Set(), unknownTakes: 0, overdue: undefined, dueBeforeMs: undefined };
}

export function noteEnqueued({ owed, early }: QueueAccount, value: number): void {
  if (!early.delete(value)) owed.add(value);
}

export function noteDelivered({ owed, early }: QueueAccount, { value, endMs, error }: Write): void {
  if (!owed.delete(value) && endMs === Number.POSITIVE_INFINITY && error === undefined) early.add(value);
}

/** Returns an item that is due, has not come out, and that no failed dequeue accounts for. */
export function findOwed(account: QueueAccount, writes: ReadonlyMap<number, Write>) {
  let excused = account.unknownTakes;
  for (const value of account.owed) {
    const write = writes.get(value) as Write;
    if (write.endMs >= (account.dueBeforeMs ?? 0)) return undefined;
    if (excused-- === 0) return write;
  }
  return undefined;
}

/** Notes that the queue is empty although it owes an item. Returns whether the item is lost. */
export function noteEmpty(account: QueueAccount, { value }: Write, nowMs: number): boolean {
  if (account.overdue?.value !== value) account.overdue = { value, sinceMs: nowMs, times: 0 };
  return ++account.overdue.times >= lostAfterTimes && nowMs - account.overdue.sinceMs >= lostAfterMs;
}
