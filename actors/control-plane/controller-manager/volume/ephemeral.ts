/**
 * The ephemeral volume controller: it creates the claims of volumes that live as long as their pod
 * (`ephemeral.volumeClaimTemplate`).
 */

import { number } from '../../../../protocol/flags.ts';
import { controllerReference, isControlledBy, isDeleting, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { createCall, liveReadCall } from '../controller/patches.ts';
import { type ControllerSelf, type Reconciler, recordObjectEvent } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { failSync, finishSync } from '../controller/sync.ts';
import { storageResources } from './cache.ts';

/** The stages of a sync, in their order, and the data of each. */
interface Stages {
  making: { readonly claims: readonly PersistentVolumeClaim[] };
  looking: Stages['making'];
}

const { stage, enter } = stagesOf<Store<Pod>, Stages>();

const stages: StageTable<Store<Pod>, Stages> = {
  begin: stage({
    next: ['making'],
    after(self, key) {
      const pod = stayingPod(self, key);
      return pod === undefined ? finishSync : enter('making', { claims: claimsFor(pod) });
    },
  }),

  /** Creates all claims of the pod. */
  making: stage({
    next: ['looking'],
    calls: (_self, { claims }) => claims.map((claim) => createCall(storageResources.claims, claim)),
    after(self, _data, answers, key) {
      const pod = stayingPod(self, key);
      if (pod === undefined) return finishSync;
      const claims = claimsFor(pod);
      const refused = answers.findIndex(({ refusal }) => refusal !== undefined && refusal.reason !== 'AlreadyExists');
      const name = claims[refused]?.metadata.name;
      if (name !== undefined) return fail(self, pod, name, `create PVC ${name}: ${answers[refused]?.refusal?.message}`);
      return enter('looking', { claims: claims.filter((_, place) => answers[place]?.object === undefined) });
    },
  }),

  /** Reads existing claims. They must belong to the pod, because they may contain the data of another. */
  looking: stage({
    calls: (_self, { claims }) => claims.map((claim) => liveReadCall(storageResources.claims, claim)),
    after(self, _data, answers, key) {
      const pod = stayingPod(self, key);
      if (pod === undefined) return finishSync;
      const other = answers.find(({ object }) => object !== undefined && !isControlledBy(object, pod))?.object;
      if (other === undefined) return finishSync;
      const reason = `PVC ${objectKey(other)} was not created for pod ${key} (pod is not owner)`;
      return fail(self, pod, other.metadata.name, reason);
    },
  }),
};

const flags = {
  'concurrent-ephemeralvolume-syncs': number(5, 'Pods whose ephemeral volume claims are synced at once.'),
};

/** The reconciler of `ephemeral-volume-controller`. */
export const ephemeralVolumeReconciler: Reconciler<Store<Pod>, typeof flags> = {
  kind: 'ephemeral-volume-controller',
  olderName: 'ephemeral-volume',
  flags,
  component: 'ephemeral_volume',
  watched: ['pods'],
  changeFilter: () => ({ hasClaims: true }),
  workers: (config) => config['concurrent-ephemeralvolume-syncs'],
  initialCache: makeStore,
  onChange: ({ state: { known, queue } }, _resource, change: ObjectDelta) => {
    applyChange(known, change);
    if (change.type === 'ADDED' && !isDeleting(change.object)) add(queue, objectKey(change.object));
  },
  stages,
};

/** Returns the pod of a key, if it is there and not being deleted. */
function stayingPod({ state: { known } }: ControllerSelf<Store<Pod>>, key: string): Pod | undefined {
  const pod = known.objects.get(key);
  return pod !== undefined && isDeleting(pod) ? undefined : pod;
}

/** Records why a claim of a pod cannot be used. The key is tried again. */
function fail(self: ControllerSelf<Store<Pod>>, pod: Pod, claim: string, reason: string) {
  const message = `ephemeral volume ${claim.slice(pod.metadata.name.length + 1)}: ${reason}`;
  recordObjectEvent(self, pod, 'Warning', 'FailedBinding', message);
  return failSync(message);
}

function claimsFor(pod: Pod): PersistentVolumeClaim[] {
  const { namespace = '', name } = pod.metadata;
  return (pod.spec.volumes ?? []).flatMap((volume) => {
    const template = volume.ephemeral?.volumeClaimTemplate;
    if (template === undefined) return [];
    const { labels, annotations } = template.metadata ?? {};
    const metadata = {
      name: `${name}-${volume.name}`,
      namespace,
      ...(labels !== undefined && { labels }),
      ...(annotations !== undefined && { annotations }),
      ownerReferences: [controllerReference(pod)],
    };
    return [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: template.spec }];
  });
}
