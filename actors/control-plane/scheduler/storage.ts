/** The scheduler's cache of storage objects, and how a pod's claims can get volumes on a node. */

import { ownField } from '../../../protocol/copy-object.ts';
import {
  classNameOf,
  findVolumes,
  isBound,
  isReachable,
  volumeAnnotations,
  waitsForConsumer,
} from '../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import {
  type CSINode,
  csiResources,
  type VolumeAttachment,
} from '../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../../protocol/objects.ts';
import { makeStore, type Store } from '../../client-go/store.ts';
import type { PodRequirements } from './pod-requirements.ts';

/** Claims, volumes, classes, and what CSI drivers have attached, by group-resource. */
export interface StorageObjects {
  readonly persistentvolumeclaims: Store<PersistentVolumeClaim>;
  readonly persistentvolumes: Store<PersistentVolume>;
  readonly 'storageclasses.storage.k8s.io': Store<StorageClass>;
  readonly [csiResources.nodes]: Store<CSINode>;
  readonly [csiResources.attachments]: Store<VolumeAttachment>;
}

/** Makes an empty cache. */
export function makeStorage(): StorageObjects {
  return {
    persistentvolumeclaims: makeStore(),
    persistentvolumes: makeStore(),
    'storageclasses.storage.k8s.io': makeStore(),
    [csiResources.nodes]: makeStore(),
    [csiResources.attachments]: makeStore(),
  };
}

/** Returns the claims of a pod, with undefined for each missing one. */
export function claimsOf(storage: StorageObjects, { metadata }: Pod, names: readonly string[]) {
  return names.map((name) => storage.persistentvolumeclaims.objects.get(keyOf(metadata.namespace, name)));
}

/** Returns whether a claim is one of a pod. */
export function isClaimOf(
  { metadata }: Pod,
  { claims }: PodRequirements,
  claim: PersistentVolumeClaim | undefined,
): boolean {
  return claim?.metadata.namespace === metadata.namespace && claims.includes(claim?.metadata.name ?? '');
}

/** Returns the storage class of a claim. */
export function storageClassOf(storage: StorageObjects, claim: PersistentVolumeClaim): StorageClass | undefined {
  return storage['storageclasses.storage.k8s.io'].objects.get(classNameOf(claim));
}

/** The way in which a claim gets its volume on a node: an existing volume, or a new one. */
export type ClaimProvision = { readonly volume: PersistentVolume } | { readonly isMade: true };

/** Returns a function that decides this for a node. It returns undefined if the claim cannot get a volume there. */
export function provisionFor(
  storage: StorageObjects,
  claim: PersistentVolumeClaim,
): (node: Node) => ClaimProvision | undefined {
  const chosen = claim.metadata.annotations?.[volumeAnnotations.selectedNode];
  const volumes = findVolumes(claim, storage.persistentvolumes.objects.values());
  const { provisioner, allowedTopologies = [] } = storageClassOf(storage, claim) ?? {};
  const isMade = provisioner !== undefined && provisioner !== 'kubernetes.io/no-provisioner';
  return (node) => {
    if (chosen !== undefined && chosen !== node.metadata.name) return undefined;
    const volume = volumes.find((one) => isReachable(one, node));
    if (volume !== undefined) return { volume };
    const isThere = allowedTopologies.some(({ matchLabelExpressions = [] }) =>
      matchLabelExpressions.every(({ key, values }) => values.includes(ownField(node.metadata.labels, key) ?? '')),
    );
    return isMade && (allowedTopologies.length === 0 || isThere) ? { isMade } : undefined;
  };
}

/** Returns whether a claim must be bound before the pod can be scheduled. */
export function isImmediate(storage: StorageObjects, claim: PersistentVolumeClaim): boolean {
  return !isBound(claim) && !waitsForConsumer(storageClassOf(storage, claim));
}
