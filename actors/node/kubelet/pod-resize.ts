/** In-place resizes of pods, decided as by the kubelet's allocation manager. */

import {
  podRequests,
  qosClass,
  type ResourceAmounts,
} from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { PodResize } from '../../../protocol/messages/pod-worker.ts';
import { hasSameResources } from '../pod/allocated-resources.ts';
import { describeResize } from '../pod/resize-message.ts';
import { type AdmissionFacts, checkAdmission } from './admission/admission.ts';
import { addAmounts, podResourceUseOf } from './admission/pod-resource-use.ts';
import { setPodGroup } from './control-groups.ts';
import { type KubeletSelf, type ManagedPod, type PendingResize, recordPodEvent } from './state.ts';

/** Handles a new version of a running pod, whose resources may have changed. */
export function considerResize(self: KubeletSelf, entry: ManagedPod, factsOf: () => AdmissionFacts): void {
  if (entry.holds === undefined || entry.allocated === undefined || entry.isVanished) return;
  const { pod, pending } = entry;
  if (hasSameResources(pod.spec, entry.allocated)) {
    if (pending === undefined) return;
    entry.pending = undefined;
    self.send<PodResize>(entry.worker, 'pod.resize', { generation: pod.metadata.generation ?? 0 });
    return;
  }
  const refusal = findResizeRefusal(entry, factsOf());
  if (refusal === undefined) allocate(self, entry);
  else defer(self, entry, refusal);
}

/** A pod as the API has it, and what it occupies so far. */
type ResizedPod = Pick<ManagedPod, 'pod' | 'holds'>;

/** Returns why a pod cannot have the resources of its spec now; undefined if it can. */
export function findResizeRefusal(
  { pod, holds }: ResizedPod,
  facts: AdmissionFacts,
): Pick<PendingResize, 'reason' | 'message'> | undefined {
  const needs = podResourceUseOf(pod);
  for (const name of ['memory', 'cpu']) {
    const requested = needs.requests[name] ?? 0;
    const capacity = facts.allocatable[name] ?? 0;
    if (requested <= capacity) continue;
    const amounts = `${name}, requested: ${requested}, capacity: ${capacity}`;
    return { reason: 'Infeasible', message: `Node didn't have enough capacity: ${amounts}` };
  }
  // The pod competes with all others, but not with itself.
  const used: Record<string, number> = { ...facts.used };
  addAmounts(used, holds?.requests ?? {}, -1);
  const usedPorts = new Map([...facts.usedPorts].filter(([port]) => !needs.ports.includes(port)));
  const result = checkAdmission(pod, { ...facts, used, usedPorts, podCount: facts.podCount - 1 }, needs);
  return result.admitted ? undefined : { reason: 'Deferred', message: result.status.message };
}

function allocate(self: KubeletSelf, entry: ManagedPod): void {
  const { pod, holds } = entry;
  const generation = pod.metadata.generation ?? 0;
  const requests = podRequests(pod);
  addAmounts(self.state.used, holds?.requests ?? {}, -1);
  addAmounts(self.state.used, requests);
  const { cpu = 0 } = requests;
  setPodGroup(self, pod, cpu, cpu - (holds?.requests.cpu ?? 0));
  entry.holds = { requests, ports: holds?.ports ?? [] };
  entry.allocated = pod.spec;
  entry.pending = undefined;
  recordPodEvent(self, pod, 'Normal', 'ResizeStarted', describeResize(pod, 'Pod resize started', generation));
  self.send<PodResize>(entry.worker, 'pod.resize', { generation, spec: pod.spec });
}

function defer(self: KubeletSelf, entry: ManagedPod, { reason, message }: Pick<PendingResize, 'reason' | 'message'>) {
  const { pod, pending } = entry;
  const generation = pod.metadata.generation ?? 0;
  entry.pending = { reason, message, generation };
  if (pending?.reason !== reason || pending.generation !== generation) {
    const text = describeResize(pod, `Pod resize ${reason}`, generation, message);
    recordPodEvent(self, pod, 'Warning', `Resize${reason}`, text);
  } else if (pending.message === message) return;
  self.send<PodResize>(entry.worker, 'pod.resize', { generation, pending: { reason, message } });
}

/** Tries all deferred resizes again, since the node may have more room. */
export function retryResizes(self: KubeletSelf, factsOf: () => AdmissionFacts): void {
  const deferred = [...self.state.pods.values()].filter(({ pending }) => pending?.reason === 'Deferred');
  for (const entry of inRetryOrder(deferred)) considerResize(self, entry, factsOf);
}

/** Sorts deferred resizes as the kubelet does: those that need no more than before, then by priority, then guaranteed pods. */
export function inRetryOrder<Entry extends ResizedPod>(deferred: readonly Entry[]): Entry[] {
  const rankOf = (entry: Entry): readonly number[] => [
    isGrowing(podRequests(entry.pod), entry.holds?.requests ?? {}) ? 1 : 0,
    -(entry.pod.spec.priority ?? 0),
    qosClass(entry.pod) === 'Guaranteed' ? 0 : 1,
  ];
  const ranked = deferred.map((entry) => ({ entry, rank: rankOf(entry) }));
  return ranked.sort((a, b) => compareRanks(a.rank, b.rank)).map(({ entry }) => entry);
}

function isGrowing(now: ResourceAmounts, before: ResourceAmounts): boolean {
  return ['cpu', 'memory'].some((name) => (now[name] ?? 0) > (before[name] ?? 0));
}

function compareRanks(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((rank, i) => rank !== b[i]);
  return at < 0 ? 0 : (a[at] ?? 0) - (b[at] ?? 0);
}
