/** The claims that only one pod may use at a time (`ReadWriteOncePod`), as the kubelet checks them before it mounts. */

import { usedVolumesOf } from '../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { KubernetesObject, PersistentVolumeClaim, Pod } from '../../../protocol/objects.ts';
import { claimOf, type SourceRef } from './volumes/sources.ts';

/** The pods of the node, which are only read if a claim needs them. */
export const podsOfNode: SourceRef = { resource: 'pods', name: '' };

/** Returns whether an object is a claim that only one pod may use. */
export function isForOnePod(object: KubernetesObject): boolean {
  return (object as Partial<PersistentVolumeClaim>).spec?.accessModes?.includes('ReadWriteOncePod') === true;
}

/** Returns whether another pod of the node has mounted a claim, or will before this one. */
export function isUsedByAnother(claim: string, pod: Pod, pods: readonly Pod[]): boolean {
  return pods.some(
    (other) =>
      other.metadata.uid !== pod.metadata.uid &&
      other.status?.phase !== 'Succeeded' &&
      other.status?.phase !== 'Failed' &&
      usedVolumesOf(other).some((volume) => claimOf(volume, other) === claim) &&
      mountsBefore(other, pod),
  );
}

/** A pod with an address has mounted its volumes. Of two that start together, the older one goes first. */
function mountsBefore(other: Pod, pod: Pod): boolean {
  const isMounted = other.status?.podIP !== undefined;
  if (isMounted !== (pod.status?.podIP !== undefined)) return isMounted;
  const ageOf = ({ metadata }: Pod) => `${metadata.creationTimestamp} ${metadata.uid}`;
  return ageOf(other) < ageOf(pod);
}
