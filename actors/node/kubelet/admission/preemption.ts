/** The choice of pods to preempt for a critical pod that does not fit. */

import {
  podRequests,
  qosClass,
  type ResourceAmounts,
} from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { isCritical } from './admission.ts';

/** A pod that may be preempted, and the resources that this would free. */
interface Candidate {
  pod: Pod;
  freed: ResourceAmounts;
}

/** The pods to preempt, or a failure in the kubelet's words if even all of them do not free enough. */
export type Preemption = { victims: Pod[] } | { failure: string };

/**
 * Picks the pods to preempt, as the kubelet's critical pod admission handler does: as few Guaranteed pods as possible,
 * then as few Burstable pods, then as few BestEffort pods. Among equal choices it prefers the smallest requests.
 */
export function pickPreempted(critical: Pod, others: readonly Pod[], lacking: ResourceAmounts): Preemption {
  const missing = stillMissing(lacking, []);
  const candidates = others.filter((pod) => mayPreempt(critical, pod)).map(candidateOf(missing));
  const of = (quality: string) => candidates.filter(({ pod }) => qosClass(pod) === quality);
  const bestEffort = of('BestEffort');
  const burstable = of('Burstable');
  const guaranteed = of('Guaranteed');
  const left = stillMissing(missing, candidates);
  if (!isEmpty(left)) return { failure: `no set of running pods found to reclaim resources: ${formatAmounts(left)}` };
  const first = pickNearest(guaranteed, stillMissing(missing, [...bestEffort, ...burstable]));
  const second = pickNearest(burstable, stillMissing(missing, [...bestEffort, ...first]));
  const third = pickNearest(bestEffort, stillMissing(missing, [...second, ...first]));
  return { victims: [...third, ...second, ...first].map(({ pod }) => pod) };
}

/** A critical pod can preempt any pod that is not critical. Between critical pods the higher priority wins. */
function mayPreempt(critical: Pod, pod: Pod): boolean {
  if (isCritical(critical) && !isCritical(pod)) return true;
  const criticalPriority = critical.spec.priority;
  const podPriority = pod.spec.priority;
  return criticalPriority !== undefined && podPriority !== undefined && criticalPriority > podPriority;
}

function candidateOf(missing: ResourceAmounts): (pod: Pod) => Candidate {
  return (pod) => {
    const requests = podRequests(pod);
    const freed = Object.fromEntries(Object.keys(missing).map((name) => [name, requests[name] ?? 0]));
    if (missing.pods !== undefined) freed.pods = 1;
    return { pod, freed: { cpu: requests.cpu ?? 0, memory: requests.memory ?? 0, ...freed } };
  };
}

/** Returns what is still lacking after some pods are gone. Resources that are no longer lacking are left out. */
function stillMissing(lacking: ResourceAmounts, gone: readonly Candidate[]): ResourceAmounts {
  const left = Object.entries(lacking).map(([name, amount]): [string, number] => [
    name,
    gone.reduce((sum, { freed }) => sum - (freed[name] ?? 0), amount),
  ]);
  return Object.fromEntries(left.filter(([, amount]) => amount > 0));
}

function isEmpty(missing: ResourceAmounts): boolean {
  return Object.keys(missing).length === 0;
}

/** Picks pods until nothing is lacking. Each time it picks the pod that leaves the least lacking. */
function pickNearest(candidates: readonly Candidate[], lacking: ResourceAmounts): Candidate[] {
  const picked: Candidate[] = [];
  let missing = lacking;
  while (!isEmpty(missing) && picked.length < candidates.length) {
    const rest = candidates.filter((one) => !picked.includes(one));
    const nearest = rest.reduce((best, one) => (isNearer(one, best, missing) ? one : best));
    picked.push(nearest);
    missing = stillMissing(missing, [nearest]);
  }
  return picked;
}

function isNearer(one: Candidate, best: Candidate, missing: ResourceAmounts): boolean {
  const distance = distanceOf(one, missing);
  const least = distanceOf(best, missing);
  return distance < least || (distance === least && requestsLess(one, best));
}

/** Returns how much is still lacking without a pod: the sum of squared fractions, so that all resources count alike. */
function distanceOf({ freed }: Candidate, missing: ResourceAmounts): number {
  return Object.entries(missing).reduce((sum, [name, amount]) => {
    const part = Math.max(0, amount - (freed[name] ?? 0)) / amount;
    return sum + part * part;
  }, 0);
}

function requestsLess(one: Candidate, other: Candidate): boolean {
  for (const name of ['memory', 'cpu']) {
    const difference = (one.freed[name] ?? 0) - (other.freed[name] ?? 0);
    if (difference !== 0) return difference < 0;
  }
  return true;
}

function formatAmounts(missing: ResourceAmounts): string {
  return `[${Object.entries(missing)
    .map(([name, amount]) => `(res: ${name}, q: ${amount}), `)
    .join('')}]`;
}
