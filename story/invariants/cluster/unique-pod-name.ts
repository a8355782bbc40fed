/**
 * Checks that a StatefulSet never runs two pods with the same name: the next is created only after the old one has
 * stopped.
 */

import { controllerOf, keyOf } from '../../../protocol/kubernetes/meta.ts';
import type { ObjectDelete } from '../../../protocol/messages/api.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import type { Invariant } from './invariant.ts';
import { podUidOf } from './pod-process.ts';

export const uniquePodName: Invariant = {
  name: 'no two pods of a StatefulSet have one name at once',
  checks: 'the same for all pods that ever had the name, except pods that were force-deleted',
  watch: ({ keep }, { checked, violated }) => {
    /** The names of StatefulSet pods, by uid. */
    const names = keep(new Map<string, string>());
    /**
     * The running pause containers, and the new ones since the last check. Their pods may be written to etcd in the
     * meantime.
     */
    const runningPauses = keep(new Set<string>());
    const state = keep({ newPauses: [] as string[] });
    /** The latest pause container for each pod name. */
    const latestByName = keep(new Map<string, string>());
    /** Names of pods that a user has deleted by force. Two pods may run then. */
    const forceDeleted = keep(new Set<string>());

    function check(address: string): void {
      const name = names.get(podUidOf(address));
      if (name === undefined || !runningPauses.has(address)) return;
      checked();
      const other = latestByName.get(name) ?? address;
      latestByName.set(name, address);
      if (other === address || !runningPauses.has(other) || forceDeleted.has(name)) return;
      violated(`pod ${name} runs on ${nodeOf(address)}, and another of that name still runs on ${nodeOf(other)}`);
    }

    return {
      wrote: ({ resource, key, now }) => {
        const isMeant = resource === 'pods' && now !== undefined && controllerOf(now)?.kind === 'StatefulSet';
        if (isMeant) names.set(now.metadata.uid ?? '', key);
      },
      delivered: {
        'object.delete': ({ from, body }) => {
          const { resource, namespace, name = '', options } = body as ObjectDelete['body'];
          if (resource !== 'pods' || options?.gracePeriodSeconds !== 0) return;
          // A kubelet also deletes without a grace period, after the pod has ended.
          if (nodeOf(from) === undefined) forceDeleted.add(keyOf(namespace, name));
        },
      },
      spawned: ({ kind, address }) => {
        if (kind !== 'pause') return;
        runningPauses.add(address);
        state.newPauses.push(address);
      },
      ended: ({ kind, address }) => {
        if (kind === 'pause') runningPauses.delete(address);
      },
      passed: () => {
        if (names.size > 0) for (const address of state.newPauses) check(address);
        if (state.newPauses.length > 0) state.newPauses = [];
      },
    };
  },
};
