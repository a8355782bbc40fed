/** Tells whether pods start or end: then a cluster is not at rest, even if nobody writes. */

import type { Pod } from '../../protocol/objects.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';

/** Why a container waits while its pod starts. */
const startingReason = 'ContainerCreating';

/** Returns whether any pod starts or ends. */
export function hasMovingPods(objects: StoredObjects): boolean {
  for (const pod of objects.of<Pod>('pods').values())
    if (pod.metadata.deletionTimestamp !== undefined || isStarting(pod)) return true;
  return false;
}

/** Returns whether a pod gets its containers; one whose image cannot be pulled may stay as it is for ever. */
function isStarting({ spec, status }: Pod): boolean {
  if (spec.nodeName === undefined || (status?.phase ?? 'Pending') !== 'Pending') return false;
  const reasons = (status?.containerStatuses ?? []).map(({ state }) => state?.waiting?.reason ?? startingReason);
  return reasons.every((reason) => [startingReason, 'PodInitializing'].includes(reason));
}
