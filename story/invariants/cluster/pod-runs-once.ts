/** Checks that a pod, identified by its uid, runs on only one node at a time, whatever happens to the node. */

import { nodeOf } from '../../../protocol/subjects.ts';
import type { Invariant } from './invariant.ts';
import { podTitle, podUidOf } from './pod-process.ts';

export const podRunsOnce: Invariant = {
  name: 'no pod runs twice at once',
  checks: 'each pod UID has one pause container in the whole cluster; a replacement on another node is a different pod',
  watch: ({ objects, keep }, { checked, violated }) => {
    /** The pause container of each pod, by the pod's uid. */
    const pauseByPod = keep(new Map<string, string>());
    return {
      spawned: ({ kind, address }) => {
        if (kind !== 'pause') return;
        checked();
        const uid = podUidOf(address);
        const otherPause = pauseByPod.get(uid);
        if (otherPause !== undefined) {
          violated(`${podTitle(uid, objects)} runs on ${nodeOf(address)}, but also still on ${nodeOf(otherPause)}`);
        }
        pauseByPod.set(uid, address);
      },
      ended: ({ kind, address }) => {
        if (kind !== 'pause') return;
        const uid = podUidOf(address);
        if (pauseByPod.get(uid) === address) pauseByPod.delete(uid);
      },
    };
  },
};
