/**
 * The CSI drivers of clouds. Each corresponds to the Deployment and the DaemonSet of a real driver, which run as pods there.
 * Here they are one controller, as the local-path provisioner is one.
 *
 * Its queue has keys of claims, volumes, VolumeAttachments and nodes: `claim/default/data`.
 */

import { settingsOf } from '../../../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import {
  type CSIDriver,
  csiResources,
  type VolumeAttachment,
} from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import { add } from '../../../client-go/work-queue.ts';
import { type Reconciler, recordObjectEvent } from '../../../control-plane/controller-manager/controller/reconciler.ts';
import { type StageTable, stagesOf } from '../../../control-plane/controller-manager/controller/stages.ts';
import { finishSync } from '../../../control-plane/controller-manager/controller/sync.ts';
import { type AttachStages, attachStages, syncAttachment } from './attach.ts';
import { type DriverCache, type DriverSelf, isOfDriver, makeCache, updateCache } from './cache.ts';
import { type ProvisionStages, provisionStages, syncClaim, syncVolume } from './provision.ts';
import { type RegisterStages, registerStages, syncNode } from './register.ts';
import { type ResizeStages, resizeStages, syncGrowth } from './resize.ts';

interface Stages extends AttachStages, ProvisionStages, RegisterStages, ResizeStages {}

const { stage } = stagesOf<DriverCache, Stages>();

/** The resources whose objects have keys in the queue, by the prefix of the keys. */
const resources = {
  claim: 'persistentvolumeclaims',
  volume: 'persistentvolumes',
  attachment: csiResources.attachments,
  node: 'nodes',
} as const;

const stages: StageTable<DriverCache, Stages> = {
  begin: stage({
    next: [
      'holding the attachment',
      'moving the disk',
      'making a disk',
      'deleting a volume',
      'releasing a volume',
      'registering drivers',
      'reporting the growth',
      'growing the disk',
    ],
    after(self, key) {
      const { objects } = self.state.known;
      const name = key.slice(key.indexOf('/') + 1);
      const claim = key.startsWith('claim/') ? objects.persistentvolumeclaims.objects.get(name) : undefined;
      if (claim !== undefined)
        return claim.spec?.volumeName ? syncGrowth(self, key, claim) : syncClaim(self, key, claim);
      const volume = key.startsWith('volume/') ? objects.persistentvolumes.objects.get(name) : undefined;
      if (volume !== undefined) return syncVolume(self, volume);
      const attachment = key.startsWith('attachment/')
        ? objects[csiResources.attachments].objects.get(name)
        : undefined;
      if (attachment !== undefined) return syncAttachment(self, key, attachment);
      const node = key.startsWith('node/') ? objects.nodes.objects.get(name) : undefined;
      return node === undefined ? finishSync : syncNode(self, node);
    },
  }),
  ...attachStages,
  ...provisionStages,
  ...registerStages,
  ...resizeStages,
};

/** The reconciler of the CSI drivers. */
export const csiDriversReconciler: Reconciler<DriverCache> = {
  kind: 'csi-drivers',
  component: 'csi-drivers',
  onDemandFor: 'disks',
  watched: Object.keys(makeCache().objects),
  // As `--worker-threads` of the sidecars.
  workers: () => 100,
  rate: () => ({ qps: 100, burst: 200 }),
  // As `--retry-interval-start` and `--retry-interval-max`.
  retryMsMin: 1000,
  retryMsMax: 300_000,
  initialCache: makeCache,
  onChange: handleChange,
  stages,
};

function handleChange(self: DriverSelf, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  updateCache(known, resource, change);
  const { object } = change;
  const kind = (Object.keys(resources) as (keyof typeof resources)[]).find((one) => resources[one] === resource);
  if (kind !== undefined) add(queue, `${kind}/${objectKey(object)}`);
  // Volumes are deleted when they are detached, and their file systems grow when they are attached.
  if (kind === 'attachment') {
    const name = (object as VolumeAttachment).spec.source.persistentVolumeName ?? '';
    add(queue, `volume/${name}`);
    const { claimRef } = known.objects.persistentvolumes.objects.get(name)?.spec ?? {};
    if (claimRef !== undefined) add(queue, `claim/${claimRef.namespace}/${claimRef.name}`);
  }
  if (resource === csiResources.drivers) {
    const settings = change.type === 'DELETED' ? undefined : settingsOf(object as CSIDriver);
    if (typeof settings === 'string') recordObjectEvent(self, object, 'Warning', 'InvalidAnnotation', settings);
    addAll(self);
  } else if (isOfDriver(known, resource, object)) addAll(self);
}

/** Queues everything that may have waited for a driver. */
function addAll({ state: { known, queue } }: DriverSelf): void {
  for (const [kind, resource] of Object.entries(resources))
    for (const name of known.objects[resource].objects.keys()) add(queue, `${kind}/${name}`);
}
