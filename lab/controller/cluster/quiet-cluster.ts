/** Waits until nobody writes any more in a live cluster. */

import type { ObjectWrite } from '../../../story/invariants/cluster/stored-objects.ts';
import { hasMovingPods } from '../moving-pods.ts';
import { isObserved, isSystemObject } from '../observed-objects.ts';
import type { EphemeralCluster } from './ephemeral-cluster.ts';

/** ms of real time between two looks at the cluster. */
const lookEveryMs = 20;

function isOfUsers({ resource, key, now, before }: ObjectWrite): boolean {
  return isObserved(resource, key, now ?? before) && !isSystemObject(`${resource} ${key}`);
}

/** Follows the writes of a cluster. Leases, Events and the like do not count. */
export class QuietWatch {
  readonly #cluster: EphemeralCluster;
  readonly #onWrite: (write: ObjectWrite) => boolean;
  readonly #clock: { now(): number };
  /** When anybody has written last, by the clock of the watch. */
  lastWriteAt: number;
  /** The same in real time. */
  #lastRealWriteAt = performance.now();
  /** ms of real time: the longest time between two writes, or between `restart` and a write. */
  longestPauseMs = 0;
  /** The object that was written last: `pods default/web`. */
  lastWritten = 'nothing';

  /** `onWrite` is called with each write, and returns whether it counts. `clock` has the ms that are waited. */
  constructor(
    cluster: EphemeralCluster,
    onWrite: (write: ObjectWrite) => boolean = isOfUsers,
    clock: { now(): number } = performance,
  ) {
    this.#cluster = cluster;
    this.#onWrite = onWrite;
    this.#clock = clock;
    this.lastWriteAt = clock.now();
  }

  /** Reads what was written since the last call. */
  read(): void {
    this.#cluster.read((write) => {
      if (!this.#onWrite(write)) return;
      this.longestPauseMs = Math.max(this.longestPauseMs, performance.now() - this.#lastRealWriteAt);
      this.restart();
      this.lastWritten = `${write.resource} ${write.key}`;
    });
  }

  /** Returns how many ms nobody has written; 0 while a pod starts or ends. */
  quietMs(): number {
    this.read();
    if (hasMovingPods(this.#cluster.etcd.objects)) this.restart();
    return this.#clock.now() - this.lastWriteAt;
  }

  /** Begins to count again: something outside the cluster has happened. */
  restart(): void {
    this.lastWriteAt = this.#clock.now();
    this.#lastRealWriteAt = performance.now();
  }

  /** Looks at the cluster until a condition holds. Returns false when the time is over, or the cluster has ended. */
  async until(holds: () => boolean, timeoutMs: number): Promise<boolean> {
    const endsAt = this.#clock.now() + timeoutMs;
    let hasEnded = false;
    const ended = this.#cluster.running.finally(() => {
      hasEnded = true;
    });
    // An error of the cluster is thrown below, if anybody still waits.
    ended.catch(() => {});
    while (!holds()) {
      if (hasEnded || this.#clock.now() > endsAt) return false;
      await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, lookEveryMs))]);
    }
    return true;
  }
}
