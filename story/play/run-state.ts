/** What can be read of a run: its cluster, and what the story has applied. Observers of a run need no more. */

import type { Cluster } from '../../cluster/cluster.ts';
import type { Engine } from '../../engine/engine.ts';
import type { AimedFault } from '../../faults/commands/apply-fault.ts';
import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { TriggerPoint } from '../format/step.ts';
import type { EtcdView } from '../invariants/cluster/etcd-view.ts';
import type { ServiceAddresses } from '../timeline/service-addresses.ts';
import type { AppliedObjects } from './applied-objects.ts';
import type { FailureCauses } from './causes/failure-causes.ts';
import type { ClusterView } from './cluster-view.ts';
import type { BegunFault } from './fault-record.ts';

/** A live cluster on which a story plays, in place of one of its own; see `story/live/`. */
export interface RunSite {
  readonly engine: Engine;
  readonly cluster: Cluster;
  readonly causes: Pick<FailureCauses, 'countsOf'>;
  /** @throws StoryError where a host cannot apply it */
  beginFault(fault: AimedFault): BegunFault;
  /** Makes the hosts stop where a trigger point may be, until the returned function is called. */
  stopAt(point: TriggerPoint): () => void;
}

export interface RunState {
  /** Absent where the cluster runs on `engine` itself. */
  readonly site?: RunSite | undefined;
  readonly engine: Engine;
  readonly cluster: Cluster;
  /** The custom kinds that the story defines, and those that the cluster has had until now. */
  readonly kinds: KindLookup;
  /** When the story began, in ms since the epoch. */
  readonly startMs: number;
  readonly applied: AppliedObjects;
  readonly view: ClusterView;
  readonly etcd: EtcdView;
  readonly addresses: Pick<ServiceAddresses, 'countOf'> & Partial<Pick<ServiceAddresses, 'gaps'>>;
  /** Returns whether an API server serves, so that a user could see anything. */
  readonly isServed: () => boolean;
}

/** The objects that etcd has committed, or those that an API server knows. */
export type KnownObjects = Pick<ClusterView, 'nodes' | 'pods' | 'find'> &
  Partial<Pick<ClusterView, 'findExpired' | 'all' | 'unsorted'>>;
