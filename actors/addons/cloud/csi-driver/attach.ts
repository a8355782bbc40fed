/** The part of a driver that attaches volumes as VolumeAttachments ask for it (the CSI external-attacher). */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { csiResources, type VolumeAttachment } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { isDeleting, withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, PersistentVolume } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { replaceCall } from '../../../control-plane/controller-manager/controller/patches.ts';
import { type PartialTable, stagesOf } from '../../../control-plane/controller-manager/controller/stages.ts';
import {
  endSync,
  failSync,
  failureOf,
  finishSync,
  requeueAfter,
} from '../../../control-plane/controller-manager/controller/sync.ts';
import { type DriverCache, type DriverSelf, driverOf, untilCallEnds } from './cache.ts';
import { callErrorOf, cloudCall, zoneOf } from './cloud-calls.ts';

/** The stages of the sync of a VolumeAttachment, and the data of each. */
export interface AttachStages {
  /** Keeps the attachment and its volume until the volume is detached. */
  'holding the attachment': VolumeAttachment;
  /** Attaches or detaches the disk. */
  'moving the disk': VolumeAttachment;
  /** Writes the end of a call into the attachment. With an error, the call is repeated later. */
  'reporting the attachment': { readonly object: VolumeAttachment; readonly error: string };
  'releasing the attachment': VolumeAttachment;
}

const { stage, enter } = stagesOf<DriverCache, AttachStages>();

const attachments = csiResources.attachments;

export const attachStages: PartialTable<DriverCache, AttachStages> = {
  'holding the attachment': stage({
    calls({ state: { known } }, object) {
      const volume = volumeOf(known, object);
      const finalizer = finalizerOf(object.spec.attacher);
      const isHeld = volume === undefined || volume.metadata.finalizers?.includes(finalizer) === true;
      const calls = [replaceCall<KubernetesObject>(attachments, withFinalizer(object, finalizer))];
      return isHeld ? calls : [replaceCall('persistentvolumes', withFinalizer(volume, finalizer)), ...calls];
    },
    after: (_self, _object, answers) => endSync(answers, ['NotFound']),
  }),

  'moving the disk': stage({
    next: ['releasing the attachment', 'reporting the attachment'],
    calls: ({ state: { known } }, object) => [cloudCall(zoneOf(volumeOf(known, object)))],
    after(self, object, [answer]) {
      const settings = driverOf(self.state.known, object.spec.attacher);
      if (settings === undefined) return finishSync;
      const isLeaving = isDeleting(object);
      const error = callErrorOf(settings, answer);
      if (error === '' && isLeaving) return enter('releasing the attachment', object);
      if (error === '') reportExcess(self, object, settings.volumesPerNode);
      const failure = { message: error, time: toRfc3339(self.now()) };
      const status =
        error === ''
          ? { attached: true, attachmentMetadata: { devicePath: '/dev/xvdaa' } }
          : { attached: object.status?.attached === true, [isLeaving ? 'detachError' : 'attachError']: failure };
      return enter('reporting the attachment', { object: { ...object, status }, error });
    },
  }),

  'reporting the attachment': stage({
    calls: (_self, { object }) => [replaceCall(attachments, object, 'status')],
    after: (_self, { error }, answers) =>
      failureOf(answers, ['NotFound']) ?? (error === '' ? finishSync : failSync(error)),
  }),

  'releasing the attachment': stage({
    calls: (_self, object) => [replaceCall(attachments, withoutFinalizer(object, finalizerOf(object.spec.attacher)))],
    after: (_self, _object, answers) => endSync(answers, ['NotFound']),
  }),
};

/** Attaches or detaches a volume, as its attachment wants it. */
export function syncAttachment(self: DriverSelf, key: string, object: VolumeAttachment) {
  const { spec, status, metadata } = object;
  const settings = driverOf(self.state.known, spec.attacher);
  const isHeld = metadata.finalizers?.includes(finalizerOf(object.spec.attacher)) === true;
  const isLeaving = isDeleting(object);
  if (settings === undefined || (isLeaving ? !isHeld : status?.attached === true)) return finishSync;
  if (!isHeld) return enter('holding the attachment', object);
  const leftMs = untilCallEnds(self, key, spec.attacher, settings, isLeaving ? 'detach' : 'attach');
  return leftMs > 0 ? requeueAfter(leftMs) : enter('moving the disk', object);
}

/** Reports a disk above the limit of its node. Its pod bypassed the scheduler, or came before the driver. */
function reportExcess(self: DriverSelf, { spec: { nodeName, attacher } }: VolumeAttachment, limit: number): void {
  const { objects } = self.state.known.objects[attachments];
  if (limit === 0 || objects.size <= limit) return;
  let count = 0;
  for (const one of objects.values())
    if (one.spec.nodeName === nodeName && one.spec.attacher === attacher && !isDeleting(one)) count += 1;
  const text =
    'a node got more disks than its limit, and all were attached; in a cloud, the surplus pods would not start';
  if (count > limit) reportOmission(self, { name: 'disks', subject: 'disk-limits', text, isMinor: true });
}

function volumeOf({ objects }: DriverCache, { spec }: VolumeAttachment): PersistentVolume | undefined {
  return objects.persistentvolumes.objects.get(spec.source.persistentVolumeName ?? '');
}

/** Returns the finalizer with which a driver keeps what it has attached. */
export function finalizerOf(driver: string): string {
  return `external-attacher/${driver.replaceAll('.', '-')}`;
}

function withFinalizer<T extends KubernetesObject>(object: T, finalizer: string): T {
  return withMeta(object, { finalizers: [...(object.metadata.finalizers ?? []), finalizer] });
}

/** Returns an object without a finalizer. */
export function withoutFinalizer<T extends KubernetesObject>(object: T, finalizer: string): T {
  return withMeta(object, { finalizers: object.metadata.finalizers?.filter((one) => one !== finalizer) ?? [] });
}
