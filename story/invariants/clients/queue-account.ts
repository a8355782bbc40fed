/**
 * Counts what a queue still has to deliver. Queues reorder and repeat items, and hold back those in flight, so their
 * history is not held to one order: each acknowledged item must come out at some time.
 */

import type { Contradiction } from '../../../protocol/client-history.ts';
import { isAcknowledged, type Read, type RecordedCalls, type Write } from './calls.ts';
import { explainUndelivered } from './contradictions.ts';

export interface QueueAccount {
  /** The acknowledged items that no client has got, by value, the oldest first. */
  readonly owed: Map<number, Write>;
  /** How many dequeues have failed. Each may have taken one item. */
  failedDequeues: number;
  /** The place in the history at which the story has ended. Later items are not waited for. */
  dueBefore: number;
  /** The last dequeue that has found the queue empty. */
  lastEmpty: Read | undefined;
  /** The item that is overdue, since when, and how often the queue has been found empty without it. */
  overdue: { readonly value: number; readonly sinceMs: number; times: number } | undefined;
}

/** An item is lost after both of these. Brokers deliver an item again after up to a minute. */
const lostAfterMs = 120_000;
const lostAfterTimes = 100;

export function emptyAccount(): QueueAccount {
  return {
    owed: new Map(),
    failedDequeues: 0,
    dueBefore: Number.POSITIVE_INFINITY,
    lastEmpty: undefined,
    overdue: undefined,
  };
}

export function addEnqueue({ owed }: QueueAccount, write: Write): void {
  if (write.seenBy === undefined) owed.set(write.value, write);
}

/** The excuses end when the queue is empty after the story. Otherwise a long enough wait would excuse any loss. */
export function addFailedDequeue(account: QueueAccount): void {
  if (!isDrained(account)) account.failedDequeues++;
}

/** Returns whether the queue has been found empty after the story. */
function isDrained({ lastEmpty, dueBefore }: QueueAccount): boolean {
  return lastEmpty !== undefined && lastEmpty.start >= dueBefore;
}

/** Adds a dequeue that has returned nothing, or an item of this history. */
export function addDequeue(account: QueueAccount, read: Read): Contradiction | undefined {
  const [value] = read.seen;
  if (value !== undefined) {
    account.owed.delete(value);
    return undefined;
  }
  account.lastEmpty = read;
  const item = findUnexcused(account);
  if (item === undefined) return undefined;
  if (account.overdue?.value !== item.value) account.overdue = { value: item.value, sinceMs: read.endMs, times: 0 };
  const times = ++account.overdue.times;
  const isLost = times >= lostAfterTimes && read.endMs - account.overdue.sinceMs >= lostAfterMs;
  return isLost ? explainUndelivered(item, read, times) : undefined;
}

/** Returns the items that were missing when the queue was last found empty, and still are. */
function missingItems({ owed, lastEmpty, dueBefore }: QueueAccount): Write[] {
  const before = Math.min(lastEmpty?.start ?? 0, dueBefore);
  return [...owed.values()].filter(({ end }) => end < before);
}

/** Returns a missing item that no failed dequeue accounts for. */
function findUnexcused(account: QueueAccount): Write | undefined {
  return missingItems(account)[account.failedDequeues];
}

/** Says what a queue has yet to deliver after the story: all older items, and one from each server that has taken any since. */
export function describeUndelivered({
  setup,
  writes,
  queue,
}: RecordedCalls & { queue: QueueAccount }): string | undefined {
  if (setup.kind !== 'queue') return undefined;
  if (!isDrained(queue)) return 'the queue is never empty';
  const owed = findUnexcused(queue);
  if (owed !== undefined) return `the queue is empty, but has not delivered ${owed.value}`;
  const final = [...writes.values()].filter((write) => write.start >= queue.dueBefore && isAcknowledged(write));
  const delivering = new Set(final.filter(({ value }) => !queue.owed.has(value)).map(({ server }) => server));
  const dropped = final.find(({ server }) => !delivering.has(server));
  return dropped && `the queue has delivered nothing that ${dropped.server || 'it'} acknowledged after the story`;
}

/** Returns how many missing items are put down to failed dequeues. */
export function countExcused(account: QueueAccount): number {
  return Math.min(missingItems(account).length, account.failedDequeues);
}
