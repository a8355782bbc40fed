/** The expiry times of leases. Only the leader keeps them, and they are never written to disk. */

import { popHeap, pushHeap } from '../../../protocol/heap.ts';

/** The entry of a lease in the queue of expiry times. It is stale when `dueAt` has another time for the lease. */
interface ExpiryEntry {
  readonly at: number;
  readonly id: number;
}

/** The times at which leases expire, in ms on the member's monotonic clock. */
export interface LeaseExpiry {
  readonly dueAt: Map<number, number>;
  /** A binary heap by time. A renewal leaves the old entry in place, which is corrected when its time comes. */
  readonly queue: ExpiryEntry[];
  /** The leases whose revocation has been proposed. */
  readonly revoking: Set<number>;
}

/**
 * How many expired leases are revoked at once, and the pause before the next batch. As etcd: 1,000 a second, in two
 * halves.
 */
export const revokeBatch = { count: 500, pauseMs: 500 };

/**
 * ms after which the revocation of a lease is proposed again if it was not applied. As etcd's
 * `expiredLeaseRetryInterval`.
 */
export const revokeRetryMs = 3_000;

/** Creates the expiry times of no leases. */
export function emptyLeaseExpiry(): LeaseExpiry {
  return { dueAt: new Map(), queue: [], revoking: new Set() };
}

/** Sets when a lease expires. Returns whether it is now the first of all, so that the timer must be set again. */
export function setExpiry(clock: LeaseExpiry, id: number, at: number): boolean {
  const before = clock.dueAt.get(id);
  clock.dueAt.set(id, at);
  if (before !== undefined && before <= at) return false;
  pushHeap(clock.queue, { at, id }, isBefore);
  return clock.queue[0]!.id === id && clock.queue[0]!.at === at;
}

/** Removes a lease that has ended. */
export function clearExpiry(clock: LeaseExpiry, id: number): void {
  clock.dueAt.delete(id);
  clock.revoking.delete(id);
}

/** Returns when the next lease expires; undefined when there is none. The time may be too early, never too late. */
export function nextExpiry(clock: LeaseExpiry): number | undefined {
  while (clock.queue.length > 0 && isStale(clock, clock.queue[0]!)) dropStaleHead(clock);
  return clock.queue[0]?.at;
}

/** Returns up to `limit` expired leases in order of expiry. Each expires again after the retry time. */
export function takeExpired(clock: LeaseExpiry, now: number, limit: number): number[] {
  const ids: number[] = [];
  for (let at = nextExpiry(clock); at !== undefined && at <= now && ids.length < limit; at = nextExpiry(clock)) {
    const { id } = popHeap(clock.queue, isBefore)!;
    ids.push(id);
    clock.revoking.add(id);
    clock.dueAt.delete(id);
    setExpiry(clock, id, now + revokeRetryMs);
  }
  return ids;
}

function isStale(clock: LeaseExpiry, entry: ExpiryEntry): boolean {
  return clock.dueAt.get(entry.id) !== entry.at;
}

function dropStaleHead(clock: LeaseExpiry): void {
  const { id, at } = popHeap(clock.queue, isBefore)!;
  const later = clock.dueAt.get(id);
  if (later !== undefined && later > at) pushHeap(clock.queue, { at: later, id }, isBefore);
}

function isBefore(a: ExpiryEntry, b: ExpiryEntry): boolean {
  return a.at < b.at || (a.at === b.at && a.id < b.id);
}
