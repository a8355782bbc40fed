/** Which disruption budgets cover which pods of a dump. */

import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';

/** Returns the budgets that select pods of a workload. */
export function budgetsFor({ dump }: SimulatedCopy, { namespace, pods }: CopiedWorkload): PodDisruptionBudget[] {
  return dump
    .all<PodDisruptionBudget>('PodDisruptionBudget')
    .filter(
      ({ metadata, spec }) =>
        metadata.namespace === namespace &&
        pods.some((pod) => matchesLabels(selectorFromLabelSelector(spec?.selector), pod.metadata.labels)),
    );
}

/** Returns the pods that a budget selects. */
export function podsUnder({ workloads }: SimulatedCopy, { metadata, spec }: PodDisruptionBudget): Pod[] {
  const selector = selectorFromLabelSelector(spec?.selector);
  return workloads
    .filter(({ namespace }) => namespace === metadata.namespace)
    .flatMap(({ pods }) => pods.filter((pod) => matchesLabels(selector, pod.metadata.labels)));
}

const scaledKinds = ['Deployment', 'ReplicaSet', 'ReplicationController', 'StatefulSet'];

/**
 * Returns whether all pods of a budget have an owner that is known to have a scale. Without that, Kubernetes can only
 * apply a whole number as `minAvailable`. The stand-in for an operator has a scale, so no run would show this.
 */
export function hasKnownScale(copy: SimulatedCopy, budget: PodDisruptionBudget): boolean {
  const selected = podsUnder(copy, budget);
  return copy.workloads
    .filter(({ pods }) => pods.some((pod) => selected.includes(pod)))
    .every(({ kind, isAssumed }) => scaledKinds.includes(kind) && !isAssumed);
}
