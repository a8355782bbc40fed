/** The decision on the next changes to the pods of a StatefulSet (`updateStatefulSet`). */

import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { Pod, StatefulSet } from '../../../../protocol/objects.ts';
import { revisionLabel } from '../history/revisions.ts';
import { isEnded } from '../pods/pod-state.ts';
import { isPodHealthy, isPodSettled, type OrdinalPod, type OrdinalPods, ordinalRangeOf } from './ordinal-pods.ts';

/** The next changes. Unless the set uses the policy `Parallel`, at most one pod is created or deleted. */
export interface StatefulSetPlan {
  readonly create: OrdinalPod[];
  /** The pods that are pending, perhaps because a claim was deleted. */
  readonly pending: OrdinalPod[];
  /** The pods whose labels and claims must be right before the next step. */
  readonly settled: Pod[];
  readonly remove: Pod[];
  /** Whether a removed pod is replaced by a newer one. */
  isUpdate: boolean;
}

/** Decides on the next changes. `isHeld` returns whether the claims of a pod still belong to its predecessor. */
export function planPodChanges(
  set: StatefulSet,
  members: OrdinalPods,
  update: string,
  isHeld: (replica: OrdinalPod) => boolean,
  nowMs: number,
): StatefulSetPlan {
  const plan: StatefulSetPlan = { create: [], pending: [], settled: [], remove: [], isUpdate: false };
  if (isDeleting(set)) return plan;
  const isInOrder = set.spec.podManagementPolicy !== 'Parallel';
  for (const replica of members.replicas) {
    if (!planReplica(set, replica, plan, isHeld, nowMs) && isInOrder) return plan;
  }
  for (const pod of members.condemned) plan.settled.push(pod);
  for (const pod of members.condemned) {
    if (isInOrder && (isDeleting(pod) || (!isPodSettled(set, pod, nowMs) && pod !== members.firstUnwell))) return plan;
    if (!isDeleting(pod)) plan.remove.push(pod);
    if (isInOrder) return plan;
  }
  if (set.spec.updateStrategy?.type !== 'OnDelete') planUpdate(set, members, update, plan, nowMs);
  return plan;
}

/** Plans the change of one replica. Returns true if the following replicas need not wait for it. */
function planReplica(
  set: StatefulSet,
  replica: OrdinalPod,
  plan: StatefulSetPlan,
  isHeld: (replica: OrdinalPod) => boolean,
  nowMs: number,
): boolean {
  const { pod, isThere } = replica;
  if (!isThere) {
    if (!isHeld(replica)) plan.create.push(replica);
    return false;
  }
  if (isEnded(pod)) {
    if (!isDeleting(pod)) plan.remove.push(pod);
    return false;
  }
  if (pod.status?.phase === 'Pending') plan.pending.push(replica);
  if (set.spec.podManagementPolicy !== 'Parallel' && !isPodSettled(set, pod, nowMs)) return false;
  plan.settled.push(pod);
  return true;
}

/**
 * Plans the next replacement of a rolling update. It goes from the highest ordinal down to the partition, one pod at a
 * time.
 */
function planUpdate(
  set: StatefulSet,
  { replicas }: OrdinalPods,
  update: string,
  plan: StatefulSetPlan,
  nowMs: number,
): void {
  const partition = set.spec.updateStrategy?.rollingUpdate?.partition ?? 0;
  const [start, end] = ordinalRangeOf(set);
  for (const [above, { ordinal, pod }] of replicas.toReversed().entries()) {
    // A gap is a missing pod that a later sync creates.
    if (ordinal < start + partition || ordinal !== end - 1 - above) return;
    if (pod.metadata.labels?.[revisionLabel] !== update && !isDeleting(pod)) {
      plan.remove.push(pod);
      plan.isUpdate = true;
      return;
    }
    if (!isPodHealthy(set, pod, nowMs)) return;
  }
}
