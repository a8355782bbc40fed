/** The history of a run's pods and drains, as plain data. Times are ms since the start. */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { controllerOf, objectKey } from '../../protocol/kubernetes/meta.ts';
import type { Pod } from '../../protocol/objects.ts';

/** One pod, from its creation. */
export interface PodTimeline {
  /** `namespace/name` */
  readonly key: string;
  readonly createdMs: number;
  /** `Kind/name` of its controller. */
  owner?: string;
  node?: string;
  scheduledMs?: number;
  /** The scheduler's last reason for finding no node. */
  unschedulable?: string;
  /** When it became ready and stopped being so, in turn. A terminating pod is not ready. */
  readonly readyMs: number[];
  deletedMs?: number;
}

/** A pod that holds up a drain. */
export interface DrainBlocker {
  /** `namespace/name` */
  readonly pod: string;
  readonly cause: 'budget' | 'overlap' | 'timeout' | 'bare' | 'annotation' | 'returns';
  readonly isReady: boolean;
  /** Set if the provider deletes the pod after this time, and goes on. */
  readonly deadline?: string;
  readonly budgets: readonly { name: string; healthy: number; desired: number; expected: number }[];
}

/** What happened to a node in a `rotate` step. */
export interface NodeRotation {
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly blockers: readonly DrainBlocker[];
}

/** The history. */
export interface PodHistory {
  /** By uid, in the order of their creation. */
  readonly pods: Map<string | undefined, PodTimeline>;
  readonly rotations: NodeRotation[];
  /** The evictions that each budget allowed when the rotation began, by `namespace/name`. */
  allowed?: ReadonlyMap<string, number>;
  /** When the rotation had passed its last node. */
  finishedMs?: number;
}

/** Records the change of a pod. */
export function recordPod({ pods }: PodHistory, now: Pod | undefined, before: Pod | undefined, atMs: number): void {
  const pod = (now ?? before) as Pod;
  const life = pods.get(pod.metadata.uid) ?? { key: objectKey(pod), createdMs: atMs, readyMs: [] };
  pods.set(pod.metadata.uid, life);
  const owner = controllerOf(pod);
  if (owner !== undefined) life.owner ??= `${owner.kind}/${owner.name}`;
  if (pod.spec.nodeName && life.node === undefined) Object.assign(life, { node: pod.spec.nodeName, scheduledMs: atMs });
  const refusal = pod.status?.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;
  if (refusal !== undefined) life.unschedulable = refusal;
  if (now === undefined || pod.metadata.deletionTimestamp) life.deletedMs ??= atMs;
  if ((life.deletedMs === undefined && isReady(pod)) !== (life.readyMs.length % 2 === 1)) life.readyMs.push(atMs);
}
