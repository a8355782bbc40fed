/** The healthy pods of a PodDisruptionBudget, and the number that it requires. */

import { ownField } from '../../../../protocol/copy-object.ts';
import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import type { BudgetStatus } from '../../../../protocol/kubernetes/kinds/policy/pod-disruption-budget.ts';
import type { Pod, PodDisruptionBudget } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';
import { scaledValue } from '../pods/scaled-value.ts';
import { type Controllers, type KnownScales, scaleOf } from './scale.ts';

/** The time after which an evicted pod should be gone, in ms. After that it counts again. */
const deletionTimeoutMs = 120_000;

/** The number of healthy pods that a budget requires, or the reason why it is unknown. */
export type HealthyRequirement =
  | {
      readonly expectedPods: number;
      readonly desiredHealthy: number;
      /** The pods without a controller, if they matter to the budget. */
      readonly unmanaged: readonly Pod[];
    }
  | { readonly failure: string };

/** Returns whether a budget depends on the scale of the pods' controllers. */
export function isOfScale({ spec = {} }: PodDisruptionBudget): boolean {
  return typeof spec.minAvailable !== 'number' || spec.maxUnavailable !== undefined;
}

/** Returns how many pods are expected, and how many of them must be healthy. */
export function healthyRequirementOf(
  budget: PodDisruptionBudget,
  pods: readonly Pod[],
  controllers: Controllers,
  scales: KnownScales,
): HealthyRequirement {
  const { minAvailable, maxUnavailable } = budget.spec ?? {};
  if (!isOfScale(budget)) {
    return { expectedPods: pods.length, desiredHealthy: Number(minAvailable), unmanaged: [] };
  }
  if (minAvailable === undefined && maxUnavailable === undefined) {
    return { expectedPods: 0, desiredHealthy: 0, unmanaged: [] };
  }
  const scale = scaleOf(controllers, scales, pods);
  if ('failure' in scale) return scale;
  const { wanted, unmanaged } = scale;
  const desiredHealthy =
    maxUnavailable === undefined
      ? scaledValue(minAvailable ?? 0, wanted, Math.ceil)
      : Math.max(0, wanted - scaledValue(maxUnavailable, wanted, Math.ceil));
  return { expectedPods: wanted, desiredHealthy, unmanaged };
}

/** The pods that may be evicted but are not being deleted yet. */
export interface DisruptedPods {
  /** The time of each eviction, by the name of the pod that should still go. */
  readonly awaited: NonNullable<BudgetStatus['disruptedPods']>;
  /** The pods that should be gone by now. */
  readonly overdue: readonly Pod[];
  /** The time until the next pod is overdue, in ms. */
  readonly againMs: number | undefined;
}

/** Returns the pods whose eviction was allowed and that are not being deleted yet. */
export function disruptedOf({ status }: PodDisruptionBudget, pods: readonly Pod[], nowMs: number): DisruptedPods {
  const awaited: Record<string, string> = {};
  const overdue: Pod[] = [];
  let againMs: number | undefined;
  for (const pod of pods) {
    const allowedAt = ownField(status?.disruptedPods, pod.metadata.name);
    if (allowedAt === undefined || pod.metadata.deletionTimestamp !== undefined) continue;
    const leftMs = fromRfc3339(allowedAt) + deletionTimeoutMs - nowMs;
    if (leftMs <= 0) overdue.push(pod);
    else {
      awaited[pod.metadata.name] = allowedAt;
      againMs = Math.min(againMs ?? leftMs, leftMs);
    }
  }
  return { awaited, overdue, againMs };
}

/** Counts the healthy pods that are not about to go. */
export function countHealthy(pods: readonly Pod[], { awaited }: DisruptedPods): number {
  const isLeaving = ({ metadata }: Pod) =>
    metadata.deletionTimestamp !== undefined || Object.hasOwn(awaited, metadata.name);
  return pods.filter((pod) => !isLeaving(pod) && isReady(pod)).length;
}
