/** The pods of a StatefulSet by ordinal: the replicas, whether they exist or not, and the surplus pods. */

import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { ControllerRevision, Pod, PodTemplateSpec, StatefulSet } from '../../../../protocol/objects.ts';
import { isAvailable } from '../pods/pod-state.ts';
import { newPod, ordinalOf } from './identity.ts';

/** A replica of the set. */
export interface OrdinalPod {
  readonly ordinal: number;
  /** The existing pod, or the pod to create. */
  readonly pod: Pod;
  readonly isThere: boolean;
}

/** All pods of the set. */
export interface OrdinalPods {
  /** The existing replicas and the first missing ones, in ascending order. */
  readonly replicas: readonly OrdinalPod[];
  /** The surplus pods, in descending order. */
  readonly condemned: readonly Pod[];
  /** The first unhealthy pod. Only this one may be deleted before all others are healthy. */
  readonly firstUnwell: Pod | undefined;
}

/** The current revision, and the update revision that replaces it. */
export interface Revisions {
  readonly current: ControllerRevision;
  readonly update: ControllerRevision;
}

/** The most pods that one sync creates, as for ReplicaSets and Jobs. Their creation triggers the next sync. */
const burst = 500;

/** Sorts the existing pods, and makes the missing ones that this sync may create. */
export function ordinalPodsOf(
  set: StatefulSet,
  pods: readonly Pod[],
  revisions: Revisions,
  nowMs: number,
): OrdinalPods {
  const [start, end] = ordinalRangeOf(set);
  const existing = new Map(pods.map((pod) => [ordinalOf(set, pod) ?? -1, pod]));
  const replicas = [...existing]
    .filter(([ordinal]) => ordinal >= start && ordinal < end)
    .map(([ordinal, pod]): OrdinalPod => ({ ordinal, pod, isThere: true }));
  const most = replicas.length + (set.spec.podManagementPolicy === 'Parallel' ? burst : 1);
  for (let ordinal = start; ordinal < end && replicas.length < most; ordinal++) {
    if (existing.has(ordinal)) continue;
    replicas.push({ ordinal, pod: missingPod(set, ordinal - start, ordinal, revisions), isThere: false });
  }
  replicas.sort((a, b) => a.ordinal - b.ordinal);
  const condemned = [...existing]
    .filter(([ordinal]) => ordinal >= 0 && (ordinal < start || ordinal >= end))
    .sort(([a], [b]) => b - a)
    .map(([, pod]) => pod);
  const inOrder = [...replicas.map(({ pod }) => pod), ...condemned.toReversed()];
  return { replicas, condemned, firstUnwell: inOrder.find((pod) => !isPodHealthy(set, pod, nowMs)) };
}

/** Returns the ordinal of the first replica, and the one after the last. */
export function ordinalRangeOf({ spec }: StatefulSet): [start: number, end: number] {
  const start = spec.ordinals?.start ?? 0;
  return [start, start + (spec.replicas ?? 1)];
}

/** Makes a missing pod. Below the partition of a rolling update it has the current revision. */
function missingPod(set: StatefulSet, index: number, ordinal: number, { current, update }: Revisions): Pod {
  const { type, rollingUpdate } = set.spec.updateStrategy ?? {};
  const kept = rollingUpdate?.partition ?? set.status?.currentReplicas ?? 0;
  const revision = type === 'RollingUpdate' && index < kept ? current : update;
  return newPod(set, ordinal, templateOf(revision), revision.metadata.name);
}

function templateOf({ data }: ControllerRevision): PodTemplateSpec {
  const { $patch, ...template } = (data as { spec: { template: PodTemplateSpec & { $patch?: string } } }).spec.template;
  return template;
}

/** Returns whether a pod is available and not being deleted (the opposite of `isUnavailable`). */
export function isPodHealthy({ spec }: StatefulSet, pod: Pod, nowMs: number): boolean {
  return isAvailable(pod, spec.minReadySeconds ?? 0, nowMs) && !isDeleting(pod);
}

/** Returns whether the next pod in order need not wait for this one: it runs too. */
export function isPodSettled(set: StatefulSet, pod: Pod, nowMs: number): boolean {
  return pod.status?.phase === 'Running' && isPodHealthy(set, pod, nowMs);
}
