/** The status of a ReplicationController or ReplicaSet. */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import { matchesLabels, selectorFromLabels } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import { hasSameItems, memoizeByObject, memoizeItems } from '../../../../protocol/memoize.ts';
import type { Pod, ReplicationController } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import type { ReplicaOwner } from '../pods/owner-kinds.ts';
import { isAvailable } from '../pods/pod-state.ts';

/** The status of a ReplicationController or ReplicaSet. Only ReplicaSets count their terminating pods. */
export type ReplicaStatus = NonNullable<ReplicationController['status']> & { readonly terminatingReplicas?: number };
type Condition = NonNullable<ReplicaStatus['conditions']>[number];

const failureType = 'ReplicaFailure';

/**
 * Makes the status. `terminating` is undefined for a ReplicationController. `failure` is the reason why pods could not be
 * created or deleted, if there is one.
 */
export function makeStatus(
  rc: ReplicaOwner,
  pods: readonly Pod[],
  terminating: number | undefined,
  failure: string | undefined,
  nowMs: number,
): ReplicaStatus {
  const minReadySeconds = rc.spec.minReadySeconds ?? 0;
  let labelled = 0;
  let ready = 0;
  let available = 0;
  for (const replica of replicasOf(rc.spec, pods)) {
    if (replica.isLabelled) labelled++;
    if (!replica.isReady) continue;
    ready++;
    if (minReadySeconds === 0 || isAvailable(replica.pod, minReadySeconds, nowMs)) available++;
  }
  const conditions = conditionsOf(rc, pods.length, failure, nowMs);
  const { generation } = rc.metadata;
  // The older counts except `replicas` are left out if they are zero, as in Kubernetes.
  return {
    replicas: pods.length,
    ...(labelled > 0 && { fullyLabeledReplicas: labelled }),
    ...(ready > 0 && { readyReplicas: ready }),
    ...(available > 0 && { availableReplicas: available }),
    ...(terminating !== undefined && { terminatingReplicas: terminating }),
    ...(generation !== undefined && { observedGeneration: generation }),
    ...(conditions.length > 0 && { conditions }),
  };
}

const replicasOf = memoizeItems(({ template }: ReplicaOwner['spec'], pod: Pod) => ({
  pod,
  isLabelled: matchesLabels(templateSelector(template ?? {}), pod.metadata.labels),
  isReady: isReady(pod),
}));

const templateSelector = memoizeByObject(({ metadata }: NonNullable<ReplicaOwner['spec']['template']>) =>
  selectorFromLabels(metadata?.labels),
);

function conditionsOf(
  { spec, status }: ReplicaOwner,
  podCount: number,
  failure: string | undefined,
  nowMs: number,
): Condition[] {
  const conditions = status?.conditions ?? [];
  const hasFailed = conditions.some(({ type }) => type === failureType);
  if (failure === undefined) return hasFailed ? conditions.filter(({ type }) => type !== failureType) : conditions;
  if (hasFailed) return conditions;
  const difference = podCount - (spec.replicas ?? 1);
  const reason = difference < 0 ? 'FailedCreate' : difference > 0 ? 'FailedDelete' : '';
  const lastTransitionTime = toRfc3339(nowMs);
  return [...conditions, { type: failureType, status: 'True', lastTransitionTime, reason, message: failure }];
}

/** Returns whether the new status equals the existing one. */
export function isStatusCurrent(rc: ReplicaOwner, next: ReplicaStatus): boolean {
  const { metadata } = rc;
  const status: ReplicaStatus | undefined = rc.status;
  return (
    status !== undefined &&
    status.replicas === next.replicas &&
    (status.fullyLabeledReplicas ?? 0) === (next.fullyLabeledReplicas ?? 0) &&
    (status.readyReplicas ?? 0) === (next.readyReplicas ?? 0) &&
    (status.availableReplicas ?? 0) === (next.availableReplicas ?? 0) &&
    status.terminatingReplicas === next.terminatingReplicas &&
    (status.observedGeneration ?? 0) === (metadata.generation ?? 0) &&
    // Only the failure condition is ever added or removed, and the others are kept.
    hasSameItems(status.conditions ?? [], next.conditions ?? [])
  );
}
