/** Follows what everybody writes in a run in virtual time, and how long nobody has written. */

import type { Engine } from '../../../engine/engine.ts';
import type { EtcdView } from '../../../story/invariants/cluster/etcd-view.ts';
import { hasMovingPods } from '../moving-pods.ts';
import { ObjectChanges } from '../object-changes.ts';
import { ObjectHistory } from '../object-history.ts';
import type { Workload } from '../workload.ts';
import { WorkloadConditions } from '../workload-conditions.ts';
import { WriteNotes } from '../write-notes.ts';
import { RunTimers } from './run-timers.ts';

/** ms of virtual time between two looks at the cluster. */
export const stepMs = 50;

/** Watches one cluster. What belongs to the state of the run is not `#private`, so that it can be saved. */
export class ClusterWatch {
  readonly etcd: EtcdView;
  readonly history: ObjectHistory;
  readonly changes: ObjectChanges;
  readonly notes: WriteNotes;
  readonly conditions: WorkloadConditions;
  readonly timers: RunTimers;
  lastWriteMs: number;
  longestPauseMs = 0;
  readonly #engine: Engine;

  /** `ignored` has the fields that may differ: a write that changes nothing else does not count. */
  constructor(engine: Engine, etcd: EtcdView, workload: Workload, ignored: readonly string[]) {
    this.#engine = engine;
    this.etcd = etcd;
    this.timers = new RunTimers(engine);
    this.history = new ObjectHistory(workload);
    this.changes = new ObjectChanges(ignored);
    this.notes = new WriteNotes(() => engine.now());
    this.conditions = new WorkloadConditions(engine, etcd, workload);
    this.lastWriteMs = engine.now();
    engine.record({ spawned: (actor) => etcd.handleSpawned(actor), ended: (actor) => etcd.handleEnded(actor) });
  }

  /** Reads what was written since the last call. */
  read(): void {
    this.etcd.read(this.#engine, (write) => {
      this.notes.noteStored(write);
      if (this.history.note(write) && this.changes.note(write)) this.noteActivity();
      this.conditions.handleWrite(write);
    });
  }

  /** Begins to count the time without a write again. */
  noteActivity(): void {
    const now = this.#engine.now();
    this.longestPauseMs = Math.max(this.longestPauseMs, now - this.lastWriteMs);
    this.lastWriteMs = now;
  }

  /** Returns how many ms nobody has written; 0 while a pod starts or ends. */
  quietMs(): number {
    this.read();
    if (hasMovingPods(this.etcd.objects)) this.lastWriteMs = this.#engine.now();
    return this.#engine.now() - this.lastWriteMs;
  }

  /** Lets time pass until a condition holds. Returns false when the time is over. */
  until(holds: () => boolean, withinMs: number): boolean {
    const endMs = this.#engine.now() + withinMs;
    for (this.read(); !holds(); this.read()) {
      if (this.#engine.now() >= endMs) return false;
      this.timers.run(stepMs);
    }
    return true;
  }
}
