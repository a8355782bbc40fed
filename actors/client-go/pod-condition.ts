/** The conditions that components of the control plane write into the status of pods. */

import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import type { Pod, PodCondition } from '../../protocol/objects.ts';
import { toRfc3339 } from '../../protocol/time.ts';

/** What a condition says. */
export type PodConditionContent = Pick<PodCondition, 'type' | 'status' | 'reason' | 'message'>;

/**
 * Makes a condition for the present generation of a pod. Its transition time stays the same for as long as its status
 * does.
 */
export function podCondition({ metadata, status }: Pod, content: PodConditionContent, nowMs: number): PodCondition {
  const existing = conditionOf(status?.conditions, content.type);
  const since = existing?.status === content.status ? existing.lastTransitionTime : undefined;
  const { generation } = metadata;
  return {
    ...content,
    ...(generation !== undefined && { observedGeneration: generation }),
    lastTransitionTime: since ?? toRfc3339(nowMs),
  };
}
