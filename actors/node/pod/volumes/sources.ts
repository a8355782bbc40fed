/** The ConfigMaps, Secrets and claims that a pod's environment and volumes are made from. */

import { decodeBytes } from '../../../../protocol/byte-text.ts';
import { decodeBase64, decodeBase64Text } from '../../../../protocol/kubernetes/base64.ts';
import {
  localPathProvisioner,
  type PodVolume,
  usedVolumesOf,
  volumeAnnotations,
} from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { csiResources } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type {
  ConfigMap,
  Container,
  KubernetesObject,
  PersistentVolumeClaim,
  Pod,
  Secret,
} from '../../../../protocol/objects.ts';

/** A reference to an object that is read from the API. */
export interface SourceRef {
  resource:
    | 'configmaps'
    | 'secrets'
    | 'persistentvolumeclaims'
    | 'pods'
    | 'nodes'
    | 'persistentvolumes'
    | typeof csiResources.drivers;
  name: string;
}

/** The objects read, by `sourceKey`. Null means that the object does not exist. Failed reads have no entry. */
export type FetchedSources = ReadonlyMap<string, KubernetesObject | null>;

/** Returns the key of a source among those of one pod. */
export function sourceKey({ resource, name }: SourceRef): string {
  return `${resource}/${name}`;
}

/** Returns the name of the claim that a volume of a pod refers to; undefined if it refers to none. */
export function claimOf({ name, persistentVolumeClaim, ephemeral }: PodVolume, { metadata }: Pod): string | undefined {
  return persistentVolumeClaim?.claimName ?? (ephemeral === undefined ? undefined : `${metadata.name}-${name}`);
}

/** Returns whether a claim's volume is a folder that was made on this node. Then nothing else need be read about it. */
export function isFolderOf(
  { metadata: { annotations = {} } }: PersistentVolumeClaim,
  node: string | undefined,
): boolean {
  const { provisioner, selectedNode } = volumeAnnotations;
  return annotations[provisioner] === localPathProvisioner && annotations[selectedNode] === node;
}

/** Lists the sources of a container's environment, without duplicates. */
export function environmentSources(container: Container): SourceRef[] {
  const refs: SourceRef[] = [];
  for (const { configMapRef, secretRef } of container.envFrom ?? []) {
    if (configMapRef?.name) refs.push({ resource: 'configmaps', name: configMapRef.name });
    if (secretRef?.name) refs.push({ resource: 'secrets', name: secretRef.name });
  }
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.configMapKeyRef?.name) refs.push({ resource: 'configmaps', name: valueFrom.configMapKeyRef.name });
    if (valueFrom?.secretKeyRef?.name) refs.push({ resource: 'secrets', name: valueFrom.secretKeyRef.name });
  }
  return unique(refs);
}

/** Lists the sources of the volumes that a pod uses, without duplicates. */
export function volumeSources(pod: Pod): SourceRef[] {
  const refs: SourceRef[] = [];
  for (const volume of usedVolumesOf(pod)) {
    if (volume.configMap?.name) refs.push({ resource: 'configmaps', name: volume.configMap.name });
    if (volume.secret?.secretName) refs.push({ resource: 'secrets', name: volume.secret.secretName });
    for (const { configMap, secret } of volume.projected?.sources ?? []) {
      if (configMap?.name) refs.push({ resource: 'configmaps', name: configMap.name });
      if (secret?.name) refs.push({ resource: 'secrets', name: secret.name });
    }
    const claim = claimOf(volume, pod);
    if (claim !== undefined) refs.push({ resource: 'persistentvolumeclaims', name: claim });
    if (volume.csi !== undefined) refs.push({ resource: csiResources.drivers, name: volume.csi.driver });
    if (volume.csi?.nodePublishSecretRef?.name)
      refs.push({ resource: 'secrets', name: volume.csi.nodePublishSecretRef.name });
  }
  return unique(refs);
}

function unique(refs: SourceRef[]): SourceRef[] {
  return refs.length < 2 ? refs : [...new Map(refs.map((ref) => [sourceKey(ref), ref])).values()];
}

/** Returns the entries of a ConfigMap or Secret. Files keep all bytes, and variables get only text. */
export function entriesOf(ref: SourceRef, object: KubernetesObject, areFiles = false): Record<string, string> {
  const decode = (encoded: Readonly<Record<string, string>> = {}) =>
    Object.fromEntries(
      Object.entries(encoded).map(([key, value]) => {
        const bytes = areFiles ? decodeBase64(value) : undefined;
        return [key, bytes === undefined ? decodeBase64Text(value) : decodeBytes(bytes)];
      }),
    );
  if (ref.resource === 'configmaps') {
    const { data, binaryData } = object as ConfigMap;
    return { ...data, ...(areFiles && binaryData && decode(binaryData)) };
  }
  const { data, stringData } = object as Secret;
  return { ...decode(data), ...stringData };
}

/**
 * Returns the object, undefined if it is optional and does not exist, or an error in the kubelet's words.
 *
 * `isOptional` applies only to objects that do not exist. If a read failed, nobody knows whether the object exists.
 */
export function findSource(
  sources: FetchedSources,
  ref: SourceRef,
  isOptional: boolean | undefined,
): KubernetesObject | string | undefined {
  const object = sources.get(sourceKey(ref));
  const kind = ref.resource.slice(0, -1);
  // As kubelet's watch-based manager, while its reflector has no list yet.
  if (object === undefined) return `failed to sync ${kind} cache: timed out waiting for the condition`;
  if (object !== null) return object;
  return isOptional ? undefined : `${kind} "${ref.name}" not found`;
}
