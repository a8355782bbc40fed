/**
 * The controller of ResourceClaims (`resourceclaim-controller`): it makes claims from the templates that pods name, and
 * frees their devices when no pod uses them any more.
 *
 * Its queue has keys of pods and of claims.
 */

import { claimNamesOfPod } from '../../../../protocol/kubernetes/kinds/resource/pod-claim-names.ts';
import { isDeleting, keyOf, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { applyChange, byIndex } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import type { Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { finishSync } from '../controller/sync.ts';
import {
  type ClaimCache,
  claimIndexers,
  isDone,
  makeClaimCache,
  needsWork,
  podIndexers,
  rememberDeleted,
  resources,
} from './cache.ts';
import { beginClaim, claimStages } from './claim-stages.ts';
import { beginPod, podStages } from './pod-stages.ts';
import type { ClaimSelf, ClaimStages, PodStages } from './stages.ts';

type Stages = PodStages & ClaimStages;

const { stage } = stagesOf<ClaimCache, Stages>();

const podPrefix = 'pod:';
const claimPrefix = 'claim:';

const stages: StageTable<ClaimCache, Stages> = {
  begin: stage({
    next: ['making', 'recording', 'reserving', 'checking', 'releasing', 'unprotecting', 'deleting'],
    after(self, key) {
      const { known } = self.state;
      if (key.startsWith(podPrefix)) {
        const pod = known.pods.objects.get(key.slice(podPrefix.length));
        return pod === undefined || isDeleting(pod) ? finishSync : beginPod(self, pod);
      }
      const claim = known.claims.objects.get(key.slice(claimPrefix.length));
      return claim === undefined ? finishSync : beginClaim(known, claim);
    },
  }),
  ...podStages,
  ...claimStages,
};

/** The reconciler of `resourceclaim-controller`. */
export const resourceClaimReconciler: Reconciler<ClaimCache> = {
  kind: 'resourceclaim-controller',
  olderName: 'resource-claim-controller',
  component: 'resource_claim',
  onDemandFor: 'devices',
  watched: Object.values(resources),
  changeFilter: (resource) => (resource === resources.pods ? { usesDevices: true } : undefined),
  workers: () => 10,
  initialCache: makeClaimCache,
  onChange: handleChange,
  stages,
};

function handleChange(self: ClaimSelf, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  const key = objectKey(change.object);
  if (resource === resources.pods) {
    applyChange(known.pods, change, podIndexers);
    if (change.type === 'DELETED') rememberDeleted(known, change.object as Pod);
    handlePod(self, change.object as Pod, change.type === 'DELETED');
    return;
  }
  const isClaim = resource === resources.claims;
  if (isClaim) applyChange(known.claims, change, claimIndexers);
  else applyChange(known.templates, change);
  if (change.type !== 'DELETED' && isClaim) add(queue, claimPrefix + key);
  if (change.type === 'DELETED' && !isClaim) return;
  for (const pod of byIndex(known.pods, isClaim ? 'claim' : 'template', key).values()) handlePod(self, pod, false);
}

/** Queues a pod with open work, and the claims that a pod has left. */
function handlePod({ state: { known, queue } }: ClaimSelf, pod: Pod, isGone: boolean): void {
  if (isGone || isDone(pod)) {
    for (const name of claimNamesOfPod(pod)) add(queue, claimPrefix + keyOf(pod.metadata.namespace, name));
  }
  if (!isGone && needsWork(known, pod)) add(queue, podPrefix + objectKey(pod));
}
