/** The set-up of a run: the same for a live run, for a story and for a rerun. */

import type { Engine } from '../engine/engine.ts';
import { hostAddress } from '../protocol/subjects.ts';
import { Cluster } from './cluster.ts';
import type { ClusterPart } from './cluster-part.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { hasFailed, isOutOfMemory, type OnCrash, superviseProcesses } from './supervisor.ts';

/** The data that a run is set up from. */
export interface ClusterSetUp {
  readonly cluster: ClusterSpec;
  /** The part of the cluster that runs here; by default all of it. */
  readonly part?: ClusterPart | undefined;
  /** Whether crashed processes are restarted, as by systemd and the kubelet; otherwise they stay down until a fault ends. */
  readonly isSupervised: boolean;
  /** The caller adds the nodes itself, before the first event. */
  readonly leavesNodes?: boolean;
}

/** Creates a cluster on an engine, as a part of the run's set-up. A rerun calls this first, too. */
export function setUpCluster(
  engine: Engine,
  { cluster, part, isSupervised, leavesNodes }: ClusterSetUp,
  onCrash?: OnCrash,
): Cluster {
  const supervisor = hostAddress(cluster.name, part?.host ?? 'local', 'supervisor');
  if (isSupervised) superviseProcesses(engine, supervisor, { needsRestart: hasFailed, onCrash });
  else if (cluster.settings['kube-apiserver']?.['memory-limit'] !== undefined)
    superviseProcesses(engine, supervisor, { needsRestart: isOutOfMemory });
  const newCluster = new Cluster(engine, cluster, part);
  engine.setUp(() => newCluster.start(leavesNodes ? [] : undefined));
  return newCluster;
}
