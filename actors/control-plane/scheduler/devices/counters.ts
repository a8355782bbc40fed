/** The counters that the partitions of a device share. A partition can be allocated while enough of them are left. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { parseQuantity } from '../../../../protocol/kubernetes/quantity.ts';
import type { Pool } from './pools.ts';
import type { SliceDevice } from './slice-devices.ts';

/** Amounts in billionths by counter, for each set of counters. */
export type CounterSets = Map<string, Map<string, bigint>>;

/** The counters that allocated devices leave, by the name of the pool. */
export type FreeCounters = Map<string, CounterSets>;

/** Adds what a device consumes to the sums, or subtracts it. */
function consume(sums: CounterSets, { device }: SliceDevice, sign: 1n | -1n): void {
  for (const { counterSet, counters } of device.consumesCounters ?? []) {
    const set = sums.get(counterSet) ?? new Map<string, bigint>();
    sums.set(counterSet, set);
    for (const [name, amount] of entriesOf(counters)) set.set(name, (set.get(name) ?? 0n) + sign * amount);
  }
}

function entriesOf(counters: Readonly<Record<string, resourcev1.Counter>>): [string, bigint][] {
  return Object.entries(counters).map(([name, { value }]) => [name, parseQuantity(value).nano]);
}

/** Returns the counters that allocated devices leave in a pool. */
function freeIn({ counters, devices, others }: Pool, isAllocated: (id: string) => boolean): CounterSets {
  const sets = counters.flatMap(({ spec }) => spec.sharedCounters ?? []);
  const free: CounterSets = new Map(sets.map((set) => [set.name, new Map(entriesOf(set.counters))]));
  for (const device of [...devices, ...others]) if (isAllocated(device.id)) consume(free, device, -1n);
  return free;
}

/**
 * The counters of the devices that are being chosen.
 *
 * As in Kubernetes 1.36, pools of the same name share an entry, even if their drivers differ.
 */
export class CounterSearch {
  readonly #free: FreeCounters;
  readonly #isAllocated: (id: string) => boolean;
  readonly #consumed: FreeCounters = new Map();

  constructor(free: FreeCounters, isAllocated: (id: string) => boolean) {
    this.#free = free;
    this.#isAllocated = isAllocated;
  }

  /** Takes the counters of a device. Returns false and takes nothing if too few are left. */
  take(device: SliceDevice, pool: Pool): boolean {
    const { name } = device.slice.spec.pool;
    const free = this.#free.get(name) ?? freeIn(pool, this.#isAllocated);
    this.#free.set(name, free);
    const consumed: CounterSets = this.#consumed.get(name) ?? new Map();
    this.#consumed.set(name, consumed);
    consume(consumed, device, 1n);
    for (const [set, counters] of free) {
      for (const [counter, amount] of counters) {
        if (amount >= (consumed.get(set)?.get(counter) ?? 0n)) continue;
        this.release(device);
        return false;
      }
    }
    return true;
  }

  /** Gives back the counters of a device. */
  release(device: SliceDevice): void {
    consume(this.#consumed.get(device.slice.spec.pool.name) ?? new Map(), device, -1n);
  }
}
