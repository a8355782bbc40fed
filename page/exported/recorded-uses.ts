/** What was used on the nodes of a run that is played again for its page: the records do not have it. */

import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import { watchOptionsOf } from '../watch/node-patience.ts';
import { RunWatcher } from '../watch/run-watcher.ts';

/** Collects it from the start of the run. */
export class RecordedUses {
  /** Each has only what is used on the nodes. */
  readonly changes: ClusterChange[] = [];
  readonly #cluster: ClusterSpec;
  readonly #watcher: RunWatcher;

  constructor(epochMs: number, cluster: ClusterSpec) {
    this.#cluster = cluster;
    this.#watcher = new RunWatcher({ epochMs, ...watchOptionsOf(cluster) }, ({ atMs, nodeUses }) => {
      if (nodeUses !== undefined) this.changes.push({ atMs, nodeUses });
    });
  }

  get recorder(): Recorder {
    return this.#watcher;
  }

  /** Begins to read the states of the engine that plays the run. */
  read(engine: Engine): void {
    this.#watcher.readFrom(engine, this.#cluster.name);
  }
}
