/** The volumes of a pod that have to be attached to the node before they are mounted. */

import { localPathProvisioner, volumeAnnotations } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import {
  type CSIDriver,
  csiResources,
  csiSourceOf,
  needsAttachment,
  nodeVolumeName,
} from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { VolumesAwait } from '../../../../protocol/messages/pod-worker.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import type { PodWorkerSelf } from '../state.ts';
import { claimOf, type FetchedSources, type SourceRef, sourceKey } from './sources.ts';

/** The kubelet reports volumes that are still missing after this time, in ms (`podAttachAndMountTimeout`). */
export const attachTimeoutMs = 123_000;

/** Returns the object that leads on from another one: from a claim to its volume, and from that to its CSI driver. */
function nextSource(object: unknown): SourceRef | undefined {
  const { kind, metadata, spec } = object as PersistentVolumeClaim;
  if (kind === 'PersistentVolumeClaim') {
    // The volumes of this provisioner are folders of the node, so nothing else need be known about them.
    const isFolder = metadata.annotations?.[volumeAnnotations.provisioner] === localPathProvisioner;
    return isFolder || !spec?.volumeName ? undefined : { resource: 'persistentvolumes', name: spec.volumeName };
  }
  const source = kind === 'PersistentVolume' ? csiSourceOf(object as PersistentVolume) : undefined;
  return source === undefined ? undefined : { resource: csiResources.drivers, name: source.driver };
}

/** Returns the volumes and drivers that the claims among the sources lead to, as far as they are known. */
export function storageSources(sources: FetchedSources): SourceRef[] {
  return [...sources.values()].flatMap((object) => (object === null ? [] : (nextSource(object) ?? [])));
}

/** Returns the volumes of a pod that are attached, by their names in the pod, with those of the node's status. */
function attachedVolumes(pod: Pod, sources: FetchedSources): Map<string, string> {
  const found = new Map<string, string>();
  for (const volume of pod.spec.volumes ?? []) {
    const claim = claimOf(volume, pod);
    if (claim === undefined) continue;
    const object = sources.get(sourceKey({ resource: 'persistentvolumeclaims', name: claim }));
    const name = (object as PersistentVolumeClaim | null | undefined)?.spec?.volumeName ?? '';
    const persistent = sources.get(sourceKey({ resource: 'persistentvolumes', name })) as PersistentVolume | undefined;
    const source = persistent ? csiSourceOf(persistent) : undefined;
    if (source === undefined) continue;
    const driver = sources.get(sourceKey({ resource: csiResources.drivers, name: source.driver }));
    if (needsAttachment((driver ?? undefined) as CSIDriver | undefined)) found.set(volume.name, nodeVolumeName(source));
  }
  return found;
}

/** Asks the kubelet to wait for the volumes that have to be attached. Returns false if there are none. */
export function awaitAttachment(self: PodWorkerSelf, sources: FetchedSources): boolean {
  const { pod, input } = self.state;
  const volumes = attachedVolumes(pod, sources);
  if (volumes.size === 0) return false;
  const body = { uid: pod.metadata.uid ?? '', volumes: [...volumes.values()] };
  self.send<VolumesAwait>(input.place.kubelet, 'volumes.await', body);
  return true;
}
