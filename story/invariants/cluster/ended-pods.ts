/** Checks that a kubelet reports a pod's end only when all of it has stopped: the scheduler then gives its room away. */

import { conditionOf, conditionStatus } from '../../../protocol/kubernetes/conditions.ts';
import type { ObjectPatch } from '../../../protocol/messages/api.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { nodeOf, podOf } from '../../../protocol/subjects.ts';
import type { Invariant } from './invariant.ts';

export const endedPods: Invariant = {
  name: 'a pod ends only when all of it has stopped',
  checks:
    'a pod that its kubelet ends, other than by rejecting it, has no ready sandbox, running container or crash back-off',
  watch: ({ keep }, { checked, violated }) => {
    /** The uids of the pods whose end a kubelet has sent, until it is written. */
    const reported = keep(new Set<string | undefined>());
    return {
      delivered: {
        'object.patch': ({ from, body }) => {
          const { resource, subresource, patch } = body as ObjectPatch['body'];
          if (resource !== 'pods' || subresource !== 'status') return;
          const sent = patch as Partial<Pod> | undefined;
          // A program in a container has an address on its node too.
          if (hasEnded(sent) && nodeOf(from) !== undefined && podOf(from) === undefined)
            reported.add(sent?.metadata?.uid);
        },
      },
      wrote: ({ resource, key, now, before }) => {
        if (resource !== 'pods' || reported.size === 0) return;
        const pod = now as Pod | undefined;
        if (pod === undefined) reported.delete(before?.metadata.uid);
        if (pod === undefined || !hasEnded(pod) || !reported.delete(pod.metadata.uid)) return;
        if (hasEnded(before as Pod | undefined) || isFailedWithoutStopping(pod)) return;
        checked();
        const remains = remainsOf(pod);
        if (remains.length > 0)
          violated(`${pod.spec.nodeName} reports pod ${key} as ${pod.status?.phase}, but ${remains.join(' and ')}`);
      },
    };
  },
};

function hasEnded(pod: Partial<Pod> | undefined): boolean {
  return pod?.status?.phase === 'Succeeded' || pod?.status?.phase === 'Failed';
}

/** A restarted kubelet can reject a running pod, and the pod GC can fail one whose kubelet's report was never stored. */
function isFailedWithoutStopping({ status }: Pod): boolean {
  const isCollected = conditionOf(status?.conditions, 'DisruptionTarget')?.reason === 'DeletionByPodGC';
  return isCollected || status?.message?.startsWith('Pod was rejected') === true;
}

/** Describes what has not stopped. */
function remainsOf(pod: Pod): string[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const remains = conditionStatus(pod, 'PodReadyToStartContainers') === 'True' ? ['its sandbox is ready'] : [];
  for (const { name, state } of [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses]) {
    if (state?.running !== undefined) remains.push(`container ${name} is running`);
    if (state?.waiting?.reason === 'CrashLoopBackOff') remains.push(`container ${name} is in CrashLoopBackOff`);
  }
  return remains;
}
