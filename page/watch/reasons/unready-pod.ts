/** Why a pod is not ready, when a container that has exited is the beginning of it. */

import { conditionOf } from '../../../protocol/kubernetes/conditions.ts';
import { textOf } from '../../../protocol/kubernetes/tables/fields.ts';
import type { ContainerStatus, Pod } from '../../../protocol/objects.ts';
import { clauseOf } from '../../../protocol/reasons/cause-words.ts';
import { explainPod } from '../../../protocol/reasons/pod-reason.ts';
import type { ClusterFacts, Reason } from '../../../protocol/reasons/reason.ts';

/** Explains a pod. A restarted container fails its probes while it starts, so its exit comes first until it is ready again. */
export function explainUnreadyPod(pod: Pod, facts: ClusterFacts): Reason {
  const now = explainPod(pod, facts);
  const { conditions, containerStatuses = [] } = pod.status ?? {};
  const unreadySince = textOf(conditionOf(conditions, 'ContainersReady')?.lastTransitionTime);
  const isRestarting = ({ ready, state, lastState }: ContainerStatus) =>
    !ready && lastState?.terminated !== undefined && isAfter(state?.running?.startedAt, unreadySince);
  if (!['probe', 'starting'].includes(now.code) || !containerStatuses.some(isRestarting)) return now;
  const ended = containerStatuses.map((one) =>
    isRestarting(one) ? { ...one, state: { waiting: { reason: 'CrashLoopBackOff' } } } : one,
  );
  const exit = explainPod({ ...pod, status: { ...pod.status, containerStatuses: ended } }, facts);
  // A probe that goes on failing is worth a word too.
  return now.isUsual || exit.text === now.text ? exit : { ...exit, text: `${exit.text}: now ${clauseOf(now)}` };
}

/** The times of the API have whole seconds, and the status is written a moment after the start. */
function isAfter(startedAt: string | undefined, unreadySince: string): boolean {
  return Date.parse(startedAt ?? '') + 1000 >= Date.parse(unreadySince);
}
