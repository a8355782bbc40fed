/** The marking of pods as not ready if their node is not, so that they get no traffic (`MarkPodsNotReady`). */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { replaceCall } from '../controller/patches.ts';
import { recordObjectEvent } from '../controller/reconciler.ts';
import type { CallFor } from '../controller/stages.ts';
import { type ApiResult, isRefusedAs } from '../controller/sync.ts';
import type { NodeController } from './cache.ts';

/** Returns the pods whose Ready condition is still True. */
export function podsToMark(pods: Iterable<Pod>): Pod[] {
  const marked: Pod[] = [];
  for (const pod of pods) if (isReady(pod)) marked.push(pod);
  return marked;
}

/** Returns the call that marks a pod as not ready. */
export function markCall(pod: Pod, nowMs: number): CallFor<Pod> {
  const { generation } = pod.metadata;
  const change = {
    status: 'False',
    lastTransitionTime: toRfc3339(nowMs),
    ...(generation !== undefined && { observedGeneration: generation }),
  };
  const conditions = (pod.status?.conditions ?? []).map((condition) =>
    condition.type === 'Ready' ? { ...condition, ...change } : condition,
  );
  const marked: Pod = { ...pod, status: { ...pod.status, conditions } };
  return replaceCall('pods', marked, 'status');
}

/** Handles the result for a pod. Returns false if it must be tried again. */
export function handleMarkResult(self: NodeController, pod: Pod, answer: ApiResult | undefined): boolean {
  if (isRefusedAs(answer, 'NotFound')) return true;
  recordObjectEvent(self, pod, 'Warning', 'NodeNotReady', 'Node is not ready');
  return answer?.refusal === undefined;
}
