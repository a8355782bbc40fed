/** Binding of PersistentVolumeClaims to PersistentVolumes: annotations, and the choice of a volume. */

import type { Container, Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../../objects.ts';
import { isControlledBy, objectKey } from '../../meta.ts';
import { compareQuantities, parseQuantity } from '../../quantity.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../selectors/label-selectors.ts';
import { matchesRequired, nodeAffinityOfTerms } from '../../selectors/node-terms.ts';

/** Annotations for volumes and claims (https://kubernetes.io/docs/reference/labels-annotations-taints/). */
export const volumeAnnotations = {
  /** On a claim: its binding is complete. */
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  /** On a claim or volume: the controller has bound them, not a user. */
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  /** On a volume: its provisioner. */
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
  /** On a claim: the provisioner that should make its volume, with the name of the annotation before v1.23. */
  provisioner: 'volume.kubernetes.io/storage-provisioner',
  betaProvisioner: 'volume.beta.kubernetes.io/storage-provisioner',
  /** On a claim: the node of the pod that needs it. */
  selectedNode: 'volume.kubernetes.io/selected-node',
  /** On a claim that has grown: the kubelet need not resize its file system. */
  nodeNeedNotGrow: 'volume.kubernetes.io/node-expansion-not-required',
  /** On a claim or volume: its class, from before there was a field for it. */
  betaClass: 'volume.beta.kubernetes.io/storage-class',
} as const;

/** The provisioner that makes volumes in folders of nodes, as StorageClasses name it. */
export const localPathProvisioner = 'rancher.io/local-path';

/** The finalizers that protect storage in use from deletion. */
export const protectionFinalizers = {
  claim: 'kubernetes.io/pvc-protection',
  volume: 'kubernetes.io/pv-protection',
} as const;

/** Returns the names of a pod's claims, in its namespace. The name of an ephemeral one begins with that of the pod. */
export function claimNamesOf({ metadata, spec }: Pod): readonly string[] {
  let names: string[] | undefined;
  for (const { name, persistentVolumeClaim, ephemeral } of spec.volumes ?? []) {
    if (persistentVolumeClaim === undefined && ephemeral === undefined) continue;
    names ??= [];
    names.push(persistentVolumeClaim?.claimName ?? `${metadata.name}-${name}`);
  }
  return names ?? noNames;
}

/** Shared, since most pods have no claims and this is called often. */
const noNames: readonly string[] = [];

/** A volume in the spec of a pod. */
export type PodVolume = NonNullable<Pod['spec']['volumes']>[number];

/** Returns whether any container of a pod has a volume among its mounts, or among its devices. */
export function isUsedIn({ spec }: Pod, { name }: PodVolume, field: 'volumeMounts' | 'volumeDevices'): boolean {
  const uses = (container: Pick<Container, typeof field>) => container[field]?.some((one) => one.name === name);
  return (
    spec.containers.some(uses) || (spec.initContainers?.some(uses) || spec.ephemeralContainers?.some(uses)) === true
  );
}

/** Returns the volumes that the kubelet mounts. The scheduler and the attach-detach controller count the others too. */
export function usedVolumesOf(pod: Pod): readonly PodVolume[] {
  const isUsed = (volume: PodVolume) => isUsedIn(pod, volume, 'volumeMounts') || isUsedIn(pod, volume, 'volumeDevices');
  return pod.spec.volumes?.filter(isUsed) ?? [];
}

/** Returns why a claim cannot be that of a pod's ephemeral volume, although it has its name (`VolumeIsForPod`). */
export function findOwnerError(pod: Pod, claim: PersistentVolumeClaim): string | undefined {
  if (isControlledBy(claim, pod)) return undefined;
  return `PVC ${objectKey(claim)} was not created for pod ${objectKey(pod)} (pod is not owner)`;
}

/** Returns whether a volume is available on a node. */
export function isReachable({ spec }: PersistentVolume, node: Node): boolean {
  const required = spec?.nodeAffinity?.required;
  return required === undefined || matchesRequired(nodeAffinityOfTerms(required), node);
}

/** Returns the class of a claim or volume; empty if it has none. */
export function classNameOf({ metadata, spec }: PersistentVolume | PersistentVolumeClaim): string {
  return metadata.annotations?.[volumeAnnotations.betaClass] ?? spec?.storageClassName ?? '';
}

/** Returns whether a claim names a class. An empty name counts: it asks for a volume without one. */
export function hasClass({ metadata, spec }: PersistentVolumeClaim): boolean {
  return (spec?.storageClassName ?? metadata.annotations?.[volumeAnnotations.betaClass]) !== undefined;
}

/** Returns whether the volumes of a class are only made for the node of the first pod (`WaitForFirstConsumer`). */
export function waitsForConsumer(storageClass: StorageClass | undefined): boolean {
  return storageClass?.volumeBindingMode === 'WaitForFirstConsumer';
}

/** Returns whether the controller has bound a claim. */
export function isBound({ metadata, spec }: PersistentVolumeClaim): boolean {
  return Boolean(spec?.volumeName) && metadata.annotations?.[volumeAnnotations.bindCompleted] !== undefined;
}

/** Returns whether a volume is reserved for a claim, by its name and, if the volume has it, by its uid. */
export function isReservedFor({ spec }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const { namespace = '', name, uid } = spec?.claimRef ?? {};
  return name === metadata.name && namespace === (metadata.namespace ?? '') && (!uid || uid === metadata.uid);
}

/**
 * Returns the volumes that match a claim (`FindMatchingVolume`): only the reserved one if there is one, else the
 * available ones, the smallest first.
 *
 * @param isOwnOnly whether only a reserved volume is allowed, as for a class that waits for a pod
 */
export function findVolumes(
  claim: PersistentVolumeClaim,
  volumes: Iterable<PersistentVolume>,
  isOwnOnly = false,
): PersistentVolume[] {
  const free: PersistentVolume[] = [];
  for (const volume of volumes) {
    const isKept = volume.spec?.claimRef !== undefined;
    // Most volumes belong to other claims, so this is checked first.
    if (isKept ? !isReservedFor(volume, claim) : isOwnOnly || volume.status?.phase !== 'Available') continue;
    if (volume.metadata.deletionTimestamp !== undefined || volumeMismatch(volume, claim) !== undefined) continue;
    if (isKept) return [volume];
    if (isSelected(volume, claim)) free.push(volume);
  }
  return free.sort((a, b) => compareQuantities(sizeOf(a), sizeOf(b)));
}

function isSelected({ metadata }: PersistentVolume, { spec }: PersistentVolumeClaim): boolean {
  return spec?.selector === undefined || matchesLabels(selectorFromLabelSelector(spec.selector), metadata.labels);
}

function sizeOf({ spec }: PersistentVolume) {
  return parseQuantity(spec?.capacity?.storage ?? '0');
}

/**
 * Returns why a volume does not match a claim, apart from its node (`checkVolumeSatisfyClaim`);
 * undefined if it matches.
 */
export function volumeMismatch(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  const requested = parseQuantity(claim.spec?.resources?.requests?.storage ?? '0');
  if (compareQuantities(sizeOf(volume), requested) < 0) return 'requested PV is too small';
  // A volume that is reserved for the claim may have any class.
  if (classNameOf(volume) !== classNameOf(claim) && !isReservedFor(volume, claim))
    return 'storageClassName does not match';
  if (!hasAttributesOf(volume, claim)) return 'volumeAttributesClassName does not match';
  const modeOf = ({ spec }: PersistentVolume | PersistentVolumeClaim) => spec?.volumeMode ?? 'Filesystem';
  if (modeOf(volume) !== modeOf(claim)) return 'incompatible volumeMode';
  const modes = volume.spec?.accessModes ?? [];
  if (claim.spec?.accessModes?.some((mode) => !modes.includes(mode))) return 'incompatible accessMode';
  return undefined;
}

/** The local provisioner stands in for any driver, but only a CSI volume can name a VolumeAttributesClass. */
function hasAttributesOf({ metadata, spec }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  if (metadata.annotations?.[volumeAnnotations.provisionedBy] === localPathProvisioner) return true;
  return (spec?.volumeAttributesClassName ?? '') === (claim.spec?.volumeAttributesClassName ?? '');
}
