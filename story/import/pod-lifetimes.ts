/** How long pods ran: as the recording says directly, or as the status of the pods shows. */

import type { Pod } from '../../protocol/objects.ts';
import { fromRfc3339, isRfc3339 } from '../../protocol/time.ts';

/** The lifetime of one pod, from the start of its containers. */
export interface PodLifetime {
  /** The key of the pod; or of its owner, where only that was recorded. */
  readonly ownerKey: string;
  readonly startMs: number;
  /** Undefined where the pod still ran at the end of the recording. */
  readonly endMs: number | undefined;
  /** The exit code of its program; undefined where the pod was deleted while it ran, or the code is unknown. */
  readonly exitCode: number | undefined;
}

/** All pod lifetimes of a recording. */
export class PodLifetimes {
  readonly all: PodLifetime[] = [];
  /** Owner kinds (`CronJob`) whose pods' lifetimes were recorded; `all` for all, `some` where it depends. */
  readonly recordedKinds = new Set<string>();
  /** Start times of running pods, by key; below it, pods that have ended and still exist. */
  readonly #running = new Map<string, number>();
  readonly #ended = new Set<string>();

  /** Adds a lifetime that the recording has directly. */
  add(lifetime: PodLifetime): void {
    this.all.push(lifetime);
  }

  /** Returns whether the lifetimes of an owner's pods were recorded. There may be none. */
  areRecordedFor(kind: string, hasAny: boolean): boolean {
    return this.recordedKinds.has('all') || this.recordedKinds.has(kind) || (this.recordedKinds.has('some') && hasAny);
  }

  /** Handles a recorded version of a pod; undefined when the pod was deleted. */
  handlePod(key: string, atMs: number, pod: Pod | undefined): void {
    const phase = pod?.status?.phase;
    const startMs = this.#running.get(key);
    if (phase === 'Running' && startMs === undefined) this.#running.set(key, atMs);
    if ((phase === 'Succeeded' || phase === 'Failed') && !this.#ended.has(key)) {
      this.#ended.add(key);
      this.#end(key, startMs ?? atMs - ranMs(pod as Pod), atMs, exitCodeOf(pod as Pod));
    }
    if (pod !== undefined) return;
    this.#ended.delete(key);
    if (startMs !== undefined) this.#end(key, startMs, atMs, undefined);
  }

  /** Adds the pods that still run. */
  close(): void {
    for (const [of, startMs] of this.#running)
      this.add({ ownerKey: of, startMs, endMs: undefined, exitCode: undefined });
    this.#running.clear();
  }

  #end(of: string, startMs: number, endMs: number, exitCode: number | undefined): void {
    this.#running.delete(of);
    this.add({ ownerKey: of, startMs, endMs, exitCode });
  }
}

function terminatedOf({ status }: Pod) {
  return (status?.containerStatuses ?? []).flatMap(({ state }) => state?.terminated ?? []);
}

/** Returns the first exit code that is not 0. A failed pod always has one. */
function exitCodeOf(pod: Pod): number {
  const failed = terminatedOf(pod).find(({ exitCode }) => exitCode !== 0);
  return failed?.exitCode ?? (pod.status?.phase === 'Failed' ? 1 : 0);
}

/** Returns how long the pod's containers ran by their own status, in ms. */
function ranMs(pod: Pod): number {
  const times = terminatedOf(pod).flatMap(({ startedAt = '', finishedAt = '' }) =>
    isRfc3339(startedAt) && isRfc3339(finishedAt)
      ? [{ from: fromRfc3339(startedAt), to: fromRfc3339(finishedAt) }]
      : [],
  );
  if (times.length === 0) return 0;
  return Math.max(...times.map(({ to }) => to)) - Math.min(...times.map(({ from }) => from));
}
