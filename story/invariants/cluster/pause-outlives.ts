/**
 * Checks the order of containers: pause holds the pod's network and volumes, so it starts first and ends last, unless
 * it is killed.
 */

import { addToSet } from '../../../protocol/multimap.ts';
import type { Invariant } from './invariant.ts';
import { podTitle, podUidOf } from './pod-process.ts';

export const pauseOutlives: Invariant = {
  name: 'the pause container outlives its business containers',
  checks: 'each pause container that stops before an app container of its pod, unless it was killed',
  watch: ({ objects, keep }, { checked, violated }) => {
    /** The running app containers of each pause container, by address. */
    const containersOfPause = keep(new Map<string, Set<string>>());
    return {
      spawned: ({ kind, address }) => {
        if (kind !== 'container') return;
        const pause = pauseOf(address);
        addToSet(containersOfPause, pause, address);
      },
      ended: ({ kind, address, reason }) => {
        if (kind === 'container') containersOfPause.get(pauseOf(address))?.delete(address);
        if (kind !== 'pause') return;
        checked();
        const remaining = [...(containersOfPause.get(address) ?? [])];
        // After a crash of the pause container, the kubelet ends the others.
        if (reason !== 'crashed' && remaining.length > 0) {
          const names = remaining.map((one) => one.slice(one.lastIndexOf('.') + 1)).join(', ');
          violated(`the pause container of ${podTitle(podUidOf(address), objects)} was stopped before ${names}`);
        }
      },
    };
  },
};

function pauseOf(container: string): string {
  return `${container.slice(0, container.lastIndexOf('.container.'))}.pause`;
}
