/** The leases in the store: their time to live and their keys. `lease-expiry.ts` keeps the expiry times. */

import type { KeyValue } from '../../../../protocol/messages/etcd.ts';
import type { KeyChange } from './mvcc.ts';

/** A granted lease. Every member stores it, but only the leader knows when it expires. */
export interface Lease {
  readonly id: number;
  readonly ttlSeconds: number;
  readonly keys: Set<string>;
}

/** The longest time to live of a lease, in seconds. As etcd's `MaxLeaseTTL`. */
export const maxLeaseTtlSeconds = 9_000_000_000;

/**
 * Returns the shortest time to live in seconds: one and a half election timeouts, so that it outlasts a change of
 * leaders. As etcd.
 */
export function minLeaseTtlSeconds(electionTimeoutMs: number): number {
  return Math.ceil((electionTimeoutMs * 1.5) / 1000);
}

/** Attaches changed keys to the leases of their new versions, and detaches them from those of their old versions. */
export function attachToLeases(leases: Map<number, Lease>, changes: readonly KeyChange[]): void {
  for (const { kv, prev } of changes) {
    const before = prev === undefined ? 0 : prev.lease;
    if (before === kv.lease) continue;
    if (before !== 0) leases.get(before)?.keys.delete(kv.key);
    if (kv.lease !== 0) leases.get(kv.lease)?.keys.add(kv.key);
  }
}

/** Attaches the keys of a recovered store to their leases. */
export function attachRecoveredKeys(leases: Map<number, Lease>, kvs: Iterable<KeyValue>): void {
  for (const kv of kvs) if (kv.lease !== 0) leases.get(kv.lease)?.keys.add(kv.key);
}

/** Returns a lease's keys in order, so that every member deletes them in the same order. */
export function keysOf(lease: Lease): string[] {
  return [...lease.keys].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}
