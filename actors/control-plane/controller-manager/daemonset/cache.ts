/** The cache of the DaemonSet controller, and the choice of the DaemonSets that a change concerns. */

import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import { appendTo } from '../../../../protocol/multimap.ts';
import type { DaemonSet, Node, Pod } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { dependentIndexers } from '../controller/dependents.ts';
import type { ControllerSelf } from '../controller/reconciler.ts';
import type { HistoryCache } from '../history/owned-revisions.ts';
import { revisionResource } from '../history/revisions.ts';
import { makeCache as makeOwnerCache, queueOwner, handleChange as takeOwnerChange } from '../pods/owner-cache.ts';
import { daemonSets } from '../pods/owner-kinds.ts';
import { isEnded } from '../pods/pod-state.ts';
import type { FailureBackoff } from './failure-backoff.ts';
import { nodeFitFor } from './node-fit.ts';

/** The caches of the DaemonSet controller. */
export interface DaemonCache extends HistoryCache<DaemonSet> {
  nodes: Store<Node>;
  failures: FailureBackoff;
}

/** Makes an empty cache. */
export function makeCache(): DaemonCache {
  return { ...makeOwnerCache<DaemonSet>(daemonSets), nodes: makeStore(), revisions: makeStore(), failures: new Map() };
}

/** Updates the cache with a change, and queues the DaemonSets that it concerns. */
export function handleChange(self: ControllerSelf<DaemonCache>, resource: string, change: ObjectDelta): void {
  const { known } = self.state;
  if (resource === 'nodes') handleNodeChange(self, change);
  else if (resource === revisionResource) {
    applyChange(known.revisions, change, dependentIndexers);
    queueOwner(self, change.object);
  } else takeOwnerChange(self, resource, change);
}

/** Queues the DaemonSets for which the change affects whether the node gets or keeps a pod. */
function handleNodeChange({ state: { known, queue } }: ControllerSelf<DaemonCache>, change: ObjectDelta): void {
  applyChange(known.nodes, change);
  const now = change.type === 'DELETED' ? undefined : (change.object as Node);
  const before = change.type === 'ADDED' ? undefined : ((change.old ?? change.object) as Node);
  for (const [key, set] of known.owners.objects) {
    if (isDeleting(set)) continue;
    const fitOf = nodeFitFor(set);
    const [was, is] = [before, now].map((node) => (node === undefined ? noFit : fitOf(node)));
    if (was?.isDue !== is?.isDue || was?.mayStay !== is?.mayStay) add(queue, key);
  }
}

const noFit = { isDue: false, mayStay: false };

/**
 * Groups pods by the node that they run on or are created for. Pods without such a node are left out, and ended pods
 * that are being deleted.
 */
export function byNode(pods: readonly Pod[], nodeOf: (pod: Pod) => string | undefined): Map<string, Pod[]> {
  const groups = new Map<string, Pod[]>();
  for (const pod of pods) {
    const node = nodeOf(pod);
    if (node === undefined || (isEnded(pod) && isDeleting(pod))) continue;
    appendTo(groups, node, pod);
  }
  return groups;
}
