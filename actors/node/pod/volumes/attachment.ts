/** The volumes of a pod that have to be attached to the node before they are mounted. */

import { usedVolumesOf } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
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
import { claimOf, type FetchedSources, isFolderOf, type SourceRef, sourceKey } from './sources.ts';

/** The kubelet reports volumes that are still missing after this time, in ms (`podAttachAndMountTimeout`). */
export const attachTimeoutMs = 123_000;

/** Returns the objects that lead on from another one: from a claim to its volume, and from that to its driver and node. */
function nextSources(object: unknown, node: string): SourceRef[] {
  const claim = object as PersistentVolumeClaim;
  const { kind, spec } = claim;
  if (kind === 'PersistentVolumeClaim')
    return isFolderOf(claim, node) || !spec?.volumeName
      ? []
      : [{ resource: 'persistentvolumes', name: spec.volumeName }];
  if (kind !== 'PersistentVolume') return [];
  const volume = object as PersistentVolume;
  const source = csiSourceOf(volume);
  const refs: SourceRef[] = source === undefined ? [] : [{ resource: csiResources.drivers, name: source.driver }];
  if (volume.spec?.nodeAffinity !== undefined) refs.push({ resource: 'nodes', name: node });
  return refs;
}

/** Returns the volumes, drivers and node that the claims among the sources lead to, as far as they are known. */
export function storageSources(sources: FetchedSources, node: string): SourceRef[] {
  return [...sources.values()].flatMap((object) => (object === null ? [] : nextSources(object, node)));
}

/** Returns the volumes of a pod that are attached, by their names in the pod, with those of the node's status. */
function attachedVolumes(pod: Pod, sources: FetchedSources): Map<string, string> {
  const found = new Map<string, string>();
  for (const volume of usedVolumesOf(pod)) {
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
