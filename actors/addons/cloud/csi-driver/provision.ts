/** The part of a driver that makes the volumes of claims, and deletes released ones (the CSI external-provisioner). */

import { ownField } from '../../../../protocol/copy-object.ts';
import { classNameOf, volumeAnnotations as named } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { type DriverSettings, zoneLabel } from '../../../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { csiResources } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { isDeleting, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../../../protocol/objects.ts';
import { byIndex } from '../../../client-go/store.ts';
import { createCall, deleteCall, replaceCall } from '../../../control-plane/controller-manager/controller/patches.ts';
import { recordObjectEvent } from '../../../control-plane/controller-manager/controller/reconciler.ts';
import { type PartialTable, stagesOf } from '../../../control-plane/controller-manager/controller/stages.ts';
import {
  endSync,
  failSync,
  failureOf,
  finishSync,
  requeueAfter,
  type SyncEnd,
} from '../../../control-plane/controller-manager/controller/sync.ts';
import { finalizerOf, withoutFinalizer } from './attach.ts';
import { type DriverCache, type DriverSelf, driverOf, untilCallEnds } from './cache.ts';
import { callErrorOf, cloudCall, zoneOf } from './cloud-calls.ts';

/** The stages of the syncs of claims and volumes, and the data of each. */
export interface ProvisionStages {
  /** Makes the disk. */
  'making a disk': { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume };
  /** Writes the disk as a volume. */
  'making a volume': { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume };
  'deleting a volume': PersistentVolume;
  /** Lets a volume go that is being deleted and is attached nowhere. */
  'releasing a volume': PersistentVolume;
}

const { stage, enter } = stagesOf<DriverCache, ProvisionStages>();

export const provisionStages: PartialTable<DriverCache, ProvisionStages> = {
  'making a disk': stage({
    next: ['making a volume'],
    calls: (_self, { volume }) => [cloudCall(zoneOf(volume))],
    after(self, { claim, volume }, [answer]) {
      const settings = driverOf(self.state.known, volume.spec?.csi?.driver ?? '');
      const error = settings === undefined ? '' : callErrorOf(settings, answer);
      return error === '' ? enter('making a volume', { claim, volume }) : failProvisioning(self, claim, error);
    },
  }),

  'making a volume': stage({
    calls: (_self, { volume }) => [createCall('persistentvolumes', volume)],
    after(self, { claim, volume }, answers) {
      const failure = failureOf(answers, ['AlreadyExists']);
      if (failure !== undefined) return failure;
      const message = `Successfully provisioned volume ${volume.metadata.name}`;
      recordObjectEvent(self, claim, 'Normal', 'ProvisioningSucceeded', message);
      return finishSync;
    },
  }),

  'deleting a volume': stage({
    calls: (_self, volume) => [deleteCall('persistentvolumes', volume)],
    after: (_self, _volume, answers) => endSync(answers, ['NotFound']),
  }),

  'releasing a volume': stage({
    calls: (_self, volume) => [
      replaceCall('persistentvolumes', withoutFinalizer(volume, finalizerOf(volume.spec?.csi?.driver ?? ''))),
    ],
    after: (_self, _volume, answers) => endSync(answers, ['NotFound']),
  }),
};

/** Makes a volume for a claim that waits for its driver. */
export function syncClaim(self: DriverSelf, key: string, claim: PersistentVolumeClaim) {
  const { objects } = self.state.known;
  const { annotations, uid = '' } = claim.metadata;
  const driver = annotations?.[named.provisioner] ?? '';
  const settings = driverOf(self.state.known, driver);
  const storageClass = objects['storageclasses.storage.k8s.io'].objects.get(classNameOf(claim));
  const name = `pvc-${uid}`;
  if (settings === undefined || storageClass === undefined || isDeleting(claim)) return finishSync;
  if (claim.spec?.volumeName || objects.persistentvolumes.objects.has(name)) return finishSync;
  const zone = zoneFor(self.state.known, claim, storageClass, settings);
  if (zone === undefined) {
    const why = 'error generating accessibility requirements: no topology key found for node';
    return failProvisioning(self, claim, why);
  }
  if (!self.state.known.calls.has(`create ${key}`)) {
    const message = `External provisioner is provisioning volume for claim "${objectKey(claim)}"`;
    recordObjectEvent(self, claim, 'Normal', 'Provisioning', message);
  }
  const leftMs = untilCallEnds(self, key, driver, settings, 'create');
  if (leftMs > 0) return requeueAfter(leftMs);
  return enter('making a disk', { claim, volume: volumeFor(claim, storageClass, driver, zone) });
}

function failProvisioning(self: DriverSelf, claim: PersistentVolumeClaim, why: string): SyncEnd {
  const message = `failed to provision volume with StorageClass "${classNameOf(claim)}": ${why}`;
  recordObjectEvent(self, claim, 'Warning', 'ProvisioningFailed', message);
  return failSync(why);
}

/** Deletes a volume that the driver has made and that no claim has any more, once it is detached. */
export function syncVolume(self: DriverSelf, volume: PersistentVolume) {
  const { known } = self.state;
  const { name, annotations } = volume.metadata;
  const isMade = driverOf(known, annotations?.[named.provisionedBy] ?? '') !== undefined;
  const isOver = volume.status?.phase === 'Released' && volume.spec?.persistentVolumeReclaimPolicy === 'Delete';
  if (byIndex(known.objects[csiResources.attachments], 'volume', name).size > 0) return finishSync;
  if (!isDeleting(volume)) return isMade && isOver ? enter('deleting a volume', volume) : finishSync;
  const isHeld = volume.metadata.finalizers?.includes(finalizerOf(volume.spec?.csi?.driver ?? '')) === true;
  return isHeld ? enter('releasing a volume', volume) : finishSync;
}

/**
 * Returns the zone of a new disk: that of the node that the scheduler has chosen, else one that differs between claims. It
 * is empty where there are no zones, and undefined if no allowed one is known.
 */
function zoneFor(
  { objects }: DriverCache,
  { metadata }: PersistentVolumeClaim,
  { allowedTopologies = [] }: StorageClass,
  settings: DriverSettings,
): string | undefined {
  if (settings.zoneLabel === '') return '';
  const selected = metadata.annotations?.[named.selectedNode];
  const nodes = [...objects.nodes.objects.values()];
  const isAllowed = ({ metadata: { labels = {} } }: Node) =>
    allowedTopologies.length === 0 ||
    allowedTopologies.some(({ matchLabelExpressions = [] }) =>
      matchLabelExpressions.every(({ key, values }) => values.includes(ownField(labels, key) ?? '')),
    );
  const possible =
    selected === undefined ? nodes.filter(isAllowed) : nodes.filter((one) => one.metadata.name === selected);
  const zones = [...new Set(possible.map((one) => one.metadata.labels?.[zoneLabel] ?? ''))].sort();
  return zones[hashOf(metadata.name) % Math.max(1, zones.length)];
}

/** Spreads the claims of a StatefulSet over the zones: their names end with a number. */
function hashOf(name: string): number {
  const ordinal = /-(\d+)$/.exec(name)?.[1];
  let hash = 0;
  for (const letter of name.slice(0, name.length - (ordinal?.length ?? 0)))
    hash = (hash * 31 + letter.charCodeAt(0)) >>> 0;
  return hash + Number(ordinal ?? 0);
}

function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  driver: string,
  zone: string,
): PersistentVolume {
  const { namespace = '', name, uid = '', resourceVersion = '' } = claim.metadata;
  const { accessModes, resources, volumeAttributesClassName, volumeMode } = claim.spec ?? {};
  const own = { key: zoneLabel, operator: 'In', values: [zone] };
  const volume = `pvc-${uid}`;
  const { parameters = {} } = storageClass;
  const fsType = parameters['csi.storage.k8s.io/fstype'] ?? parameters.fsType ?? 'ext4';
  const isEbs = driver === 'ebs.csi.aws.com';
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: volume, annotations: { [named.provisionedBy]: driver } },
    spec: {
      ...(accessModes !== undefined && { accessModes }),
      capacity: { storage: resources?.requests?.storage ?? '0' },
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
      csi: {
        driver,
        volumeHandle: isEbs ? `vol-0${uid.replaceAll('-', '').slice(0, 16)}` : volume,
        ...(volumeMode !== 'Block' && { fsType }),
      },
      ...(zone !== '' && { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [own] }] } } }),
      ...(storageClass.mountOptions !== undefined && { mountOptions: storageClass.mountOptions }),
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: storageClass.metadata.name,
      ...(volumeAttributesClassName && { volumeAttributesClassName }),
      ...(volumeMode !== undefined && { volumeMode }),
    },
  };
}
