/** Checks that a pod is bound once, to an existing node, and stays there: Kubernetes never moves a pod. */

import type { Pod } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { watchDelayMaxMs } from './recent-values.ts';

export const boundOnce: Invariant = {
  name: 'a pod is bound once, to a node that exists',
  checks: '`spec.nodeName` is written once; the node may have been deleted within the last minute',
  watch: ({ objects, now, keep }, { checked, violated }) => {
    /** When nodes were deleted, in ms since the epoch. */
    const deletedAt = keep(new Map<string, number>());
    const isKnownNode = (node: string) =>
      objects.of('nodes').has(node) || now() - (deletedAt.get(node) ?? -watchDelayMaxMs) < watchDelayMaxMs;
    return {
      wrote: (write) => {
        if (write.resource === 'nodes' && write.now === undefined) deletedAt.set(write.key, now());
        if (write.resource !== 'pods' || write.now === undefined) return;
        const is = (write.now as Pod).spec.nodeName;
        const was = nodeBefore(write.now as Pod, write.before as Pod);
        if (is === was) return;
        checked();
        if (was !== undefined) violated(`pod ${write.key} was bound to ${was}, and is now bound to ${is ?? 'none'}`);
        else if (!isKnownNode(is ?? '')) violated(`pod ${write.key} is bound to ${is}, which does not exist`);
      },
    };
  },
};

/** Returns the node that the same pod had before. A new pod with the same name does not count. */
function nodeBefore(now: Pod, before: Pod | undefined): string | undefined {
  return before?.metadata.uid === now.metadata.uid ? before?.spec.nodeName : undefined;
}
