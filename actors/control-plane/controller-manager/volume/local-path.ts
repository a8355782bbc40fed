/**
 * The local-path provisioner: it creates volumes from folders of the node that a pod runs on, makes them grow, and
 * deletes released ones.
 *
 * It corresponds to kind's local-path-provisioner, which runs as a pod there. Here it is one of the controllers. Unlike
 * that one, it has a resizer, for classes with `allowVolumeExpansion`.
 */

import {
  classNameOf,
  localPathProvisioner,
  volumeAnnotations as named,
} from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { isDeleting, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../../../protocol/objects.ts';
import { add } from '../../../client-go/work-queue.ts';
import { createCall, deleteCall, replaceCall } from '../controller/patches.ts';
import { type ControllerSelf, type Reconciler, recordObjectEvent } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { endSync, failSync, failureOf, failWith, finishSync } from '../controller/sync.ts';
import { makeCache, type StorageCache, storageResources, updateCache } from './cache.ts';
import { growingClaim, grownClaim, grownVolume, wantsToGrow } from './growth.ts';

type ProvisionerSelf = ControllerSelf<StorageCache>;

/** A claim and its volume, as they were written last. */
interface Growth {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
}

/** The stages of a sync, and the data of each. */
interface Stages {
  making: { readonly volume: PersistentVolume };
  'marking the claim': Growth;
  'growing the volume': Growth;
  reporting: Growth;
  deleting: { readonly volume: PersistentVolume };
}

const { stage, enter } = stagesOf<StorageCache, Stages>();

const stages: StageTable<StorageCache, Stages> = {
  begin: stage({
    next: ['making', 'marking the claim', 'growing the volume', 'deleting'],
    after(self, key) {
      const { claims, volumes } = self.state.known;
      const claim = claims.objects.get(key);
      const volume = volumes.objects.get(key);
      if (claim !== undefined) return wantsToGrow(claim) ? beginGrowth(self, claim) : provision(self, claim);
      return volume !== undefined && isDone(volume) ? enter('deleting', { volume }) : finishSync;
    },
  }),

  /** Creates the volume of a claim. */
  making: stage({
    calls: (_self, { volume }) => [createCall(storageResources.volumes, volume)],
    after(self, _data, answers, key) {
      const failure = failureOf(answers, ['NotFound', 'AlreadyExists']);
      const claim = self.state.known.claims.objects.get(key);
      if (failure !== undefined || claim === undefined) return failure ?? finishSync;
      const message = `Successfully provisioned volume ${volumeNameOf(claim)}`;
      recordObjectEvent(self, claim, 'Normal', 'ProvisioningSucceeded', message);
      return finishSync;
    },
  }),

  /** Says in the claim that it grows. */
  'marking the claim': stage({
    next: ['growing the volume'],
    calls: (_self, { claim }) => [replaceCall(storageResources.claims, claim, 'status')],
    after: (_self, { volume }, [answer]) =>
      answer.refusal === undefined
        ? enter('growing the volume', { claim: answer.object, volume })
        : failWith([answer.refusal]),
  }),

  'growing the volume': stage({
    next: ['reporting'],
    calls(_self, { claim, volume }) {
      const grown = grownVolume(volume, claim);
      return grown === volume ? [] : [replaceCall(storageResources.volumes, grown)];
    },
    after: (_self, { claim, volume }, [answer]) =>
      answer?.refusal === undefined
        ? enter('reporting', { claim, volume: answer?.object ?? volume })
        : failWith([answer.refusal]),
  }),

  /** Writes the new size into the claim. */
  reporting: stage({
    calls: (_self, { claim, volume }) => [replaceCall(storageResources.claims, grownClaim(claim, volume), 'status')],
    after(self, { claim }, answers) {
      const failure = failureOf(answers);
      if (failure !== undefined) return failure;
      recordObjectEvent(self, claim, 'Normal', 'VolumeResizeSuccessful', 'Resize volume succeeded');
      return finishSync;
    },
  }),

  deleting: stage({
    calls: (_self, { volume }) => [deleteCall(storageResources.volumes, volume)],
    after: (_self, _data, answers) => endSync(answers, ['NotFound']),
  }),
};

/** The provisioner of the class `standard`. */
export const localPathReconciler: Reconciler<StorageCache> = {
  kind: 'local-path-provisioner',
  component: `${localPathProvisioner}_local-path-provisioner`,
  watched: Object.values(storageResources),
  workers: () => 4,
  initialCache: makeCache,
  onChange: ({ state: { known, queue } }, resource: string, change: ObjectDelta) => {
    updateCache(known, resource, change);
    if (resource !== storageResources.classes && change.type !== 'DELETED') add(queue, objectKey(change.object));
  },
  stages,
};

/** Returns whether a volume was made here and is to be deleted, since its claim is gone. */
function isDone(volume: PersistentVolume): boolean {
  const isReleased = volume.status?.phase === 'Released' && volume.spec?.persistentVolumeReclaimPolicy === 'Delete';
  return isOurs(volume) && isReleased && !isDeleting(volume);
}

function isOurs({ metadata }: PersistentVolume): boolean {
  return metadata.annotations?.[named.provisionedBy] === localPathProvisioner;
}

function provision(self: ProvisionerSelf, claim: PersistentVolumeClaim) {
  const { volumes, classes } = self.state.known;
  const { annotations } = claim.metadata;
  const storageClass = classes.objects.get(classNameOf(claim));
  if (annotations?.[named.provisioner] !== localPathProvisioner || claim.spec?.volumeName || storageClass === undefined)
    return finishSync;
  if (volumes.objects.has(volumeNameOf(claim))) return finishSync;
  const node = annotations[named.selectedNode];
  if (node === undefined) {
    const why = 'configuration error, no node was specified';
    const message = `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${why}`;
    recordObjectEvent(self, claim, 'Warning', 'ProvisioningFailed', message);
    return failSync(why);
  }
  const message = `External provisioner is provisioning volume for claim "${objectKey(claim)}"`;
  recordObjectEvent(self, claim, 'Normal', 'Provisioning', message);
  return enter('making', { volume: volumeFor(claim, storageClass, node) });
}

function beginGrowth(self: ProvisionerSelf, claim: PersistentVolumeClaim) {
  const volume = self.state.known.volumes.objects.get(claim.spec?.volumeName ?? '');
  if (volume === undefined || !isOurs(volume) || volume.spec?.claimRef?.uid !== claim.metadata.uid) return finishSync;
  const growing = growingClaim(claim, self.now());
  if (growing === claim) return enter('growing the volume', { claim, volume });
  const message = `External resizer is resizing volume ${volume.metadata.name}`;
  recordObjectEvent(self, claim, 'Normal', 'Resizing', message);
  return enter('marking the claim', { claim: growing, volume });
}

function volumeNameOf({ metadata }: PersistentVolumeClaim): string {
  return `pvc-${metadata.uid}`;
}

/** Makes a volume from a folder of one node. A pod that uses it can only run on that node. */
function volumeFor(claim: PersistentVolumeClaim, storageClass: StorageClass, node: string): PersistentVolume {
  const { namespace = '', name, uid = '', resourceVersion = '' } = claim.metadata;
  const { accessModes, resources, volumeMode } = claim.spec ?? {};
  const volume = volumeNameOf(claim);
  const own = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name: volume,
      annotations: { 'local.path.provisioner/selected-node': node, [named.provisionedBy]: localPathProvisioner },
    },
    spec: {
      ...(accessModes !== undefined && { accessModes }),
      capacity: { storage: resources?.requests?.storage ?? '0' },
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
      hostPath: { path: `/var/local-path-provisioner/${volume}_${namespace}_${name}`, type: 'DirectoryOrCreate' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [own] }] } },
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: storageClass.metadata.name,
      ...(volumeMode !== undefined && { volumeMode }),
    },
  };
}
