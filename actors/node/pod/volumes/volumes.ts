/** The contents of a pod's volumes, and their mounts in a container. */

import { ownField, setField } from '../../../../protocol/copy-object.ts';
import { sharedFilesOf } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { ImageMount } from '../../../../protocol/messages/cri.ts';
import type { VolumeContent, WorkerContext } from '../../../../protocol/messages/pod-worker.ts';
import { type TokenProjection, tokenPlaceholder } from '../../../../protocol/messages/tokens.ts';
import { cloudVolume, folderVolume } from '../../../../protocol/messages/volume-files.ts';
import type { Container, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import { isForOnePod, isUsedByAnother, podsOfNode } from '../exclusive-claims.ts';
import { podField, resourceField } from './downward.ts';
import { claimOf, entriesOf, type FetchedSources, findSource, type SourceRef, sourceKey } from './sources.ts';

type Volume = NonNullable<Pod['spec']['volumes']>[number];
type Items = readonly { key: string; path: string }[] | undefined;
type Files = Record<string, string>;

/** A volume that cannot be mounted, with the message of its `FailedMount` event. */
export interface MountFailure {
  volume: string;
  message: string;
}

/** Returns the contents of all volumes, or the first volume that cannot be mounted. */
export function makeVolumes(
  pod: Pod,
  context: WorkerContext,
  sources: FetchedSources,
): { volumes: Record<string, VolumeContent> } | { failure: MountFailure } {
  const volumes: Record<string, VolumeContent> = {};
  for (const volume of pod.spec.volumes ?? []) {
    const content = makeVolume(volume, pod, context, sources);
    if (typeof content === 'string') {
      const message = `MountVolume.SetUp failed for volume "${volume.name}" : ${content}`;
      return { failure: { volume: volume.name, message } };
    }
    volumes[volume.name] = content;
  }
  return { volumes };
}

function makeVolume(volume: Volume, pod: Pod, context: WorkerContext, sources: FetchedSources): VolumeContent | string {
  const parts = volume.projected?.sources ?? [volume];
  const isFiles = volume.projected ?? volume.configMap ?? volume.secret ?? volume.downwardAPI;
  if (volume.image !== undefined) return { image: volume.image.reference ?? '' };
  if (volume.hostPath !== undefined) return { writable: folderVolume(volume.hostPath.path) };
  if (volume.persistentVolumeClaim ?? volume.ephemeral) return claimedVolume(volume, pod, sources);
  if (!isFiles) {
    // A volume of a CSI driver that a pod describes itself lives as long as the pod.
    const shared = volume.csi === undefined ? sharedFilesOf(volume as unknown as PersistentVolume['spec']) : undefined;
    return { writable: shared === undefined ? volume.name : cloudVolume(shared) };
  }
  const files: Files = {};
  for (const part of parts) {
    const failure = addFileSource(files, part, pod, context, sources);
    if (failure !== undefined) return failure;
  }
  return { files };
}

/** A bound claim is a folder of the node, as with the default storage class, or what all nodes can reach. */
function claimedVolume(volume: Volume, pod: Pod, sources: FetchedSources): VolumeContent | string {
  const claimName = claimOf(volume, pod) ?? '';
  const claim = findSource(sources, { resource: 'persistentvolumeclaims', name: claimName }, false);
  if (claim === undefined || typeof claim === 'string') return claim ?? '';
  if (isForOnePod(claim)) {
    const pods = findSource(sources, podsOfNode, false);
    if (typeof pods === 'string') return pods;
    if (isUsedByAnother(claimName, pod, (pods as unknown as { items: Pod[] }).items))
      return 'volume uses the ReadWriteOncePod access mode and is already in use by another pod';
  }
  const { volumeName } = (claim as PersistentVolumeClaim).spec ?? {};
  if (volumeName) {
    const persistent = sources.get(sourceKey({ resource: 'persistentvolumes', name: volumeName }));
    const shared = sharedFilesOf((persistent as PersistentVolume | null | undefined)?.spec);
    return { writable: shared === undefined ? folderVolume(volumeName) : cloudVolume(shared) };
  }
  return `error processing PVC ${pod.metadata.namespace}/${claimName}: PVC is not bound`;
}

/** A source of files: a whole volume, or a part of a projected volume. */
interface FileSource {
  configMap?: { name?: string; items?: Items; optional?: boolean };
  secret?: { name?: string; secretName?: string; items?: Items; optional?: boolean };
  downwardAPI?: Volume['downwardAPI'];
  serviceAccountToken?: { path: string } & Partial<TokenProjection>;
}

function addFileSource(
  files: Files,
  part: FileSource,
  pod: Pod,
  context: WorkerContext,
  sources: FetchedSources,
): string | undefined {
  const named = part.configMap ?? part.secret;
  if (named !== undefined) {
    const name = part.configMap?.name ?? part.secret?.secretName ?? part.secret?.name ?? '';
    return addEntries(files, { resource: part.configMap ? 'configmaps' : 'secrets', name }, named, pod, sources);
  }
  if (part.serviceAccountToken) setField(files, part.serviceAccountToken.path, tokenOf(pod, part.serviceAccountToken));
  for (const { path, fieldRef, resourceFieldRef } of part.downwardAPI?.items ?? []) {
    const value = fieldRef
      ? podField(pod, fieldRef.fieldPath, context, '')
      : resourceValue(pod, resourceFieldRef, context.allocatable);
    setField(files, path, value ?? '');
  }
  return undefined;
}

/** The container fetches the token itself when it is first read. */
function tokenOf(pod: Pod, source: NonNullable<FileSource['serviceAccountToken']>): string {
  const { path, expirationSeconds = 3600, audience = '' } = source;
  const user = `system:serviceaccount:${pod.metadata.namespace ?? ''}:${pod.spec.serviceAccountName ?? 'default'}`;
  return tokenPlaceholder(user, path, { expirationSeconds, audience });
}

type ResourceRef = { containerName?: string; resource: string; divisor?: string } | undefined;

function resourceValue(pod: Pod, ref: ResourceRef, allocatable: WorkerContext['allocatable']): string | undefined {
  const container = pod.spec.containers.find(({ name }) => name === ref?.containerName);
  if (ref === undefined || container === undefined) return undefined;
  return resourceField(container, ref.resource, ref.divisor, allocatable);
}

function addEntries(
  files: Files,
  ref: SourceRef,
  { items, optional }: { items?: Items; optional?: boolean },
  pod: Pod,
  sources: FetchedSources,
): string | undefined {
  const object = findSource(sources, ref, optional);
  if (object === undefined || typeof object === 'string') return object;
  const entries = entriesOf(ref, object);
  if (items === undefined || items.length === 0) {
    for (const [key, value] of Object.entries(entries)) setField(files, key, value);
    return undefined;
  }
  for (const { key, path } of items) {
    const value = ownField(entries, key);
    if (value !== undefined) setField(files, path, value);
    else if (!optional)
      return `${ref.resource === 'configmaps' ? 'configmap' : 'secret'} references non-existent config key: ${key} (${pod.metadata.namespace}/${ref.name})`;
  }
  return undefined;
}

/** The files and volumes that are mounted in a container. */
export interface ContainerMounts {
  /** Contents by absolute path. */
  files: Record<string, string>;
  /** Names of writable volumes by mount path. */
  volumes: Record<string, string>;
  /** Images by mount path. */
  images: Record<string, ImageMount>;
}

/** Returns the mounts of a container. */
export function mountsOf(container: Container, volumes: Readonly<Record<string, VolumeContent>>): ContainerMounts {
  const mounts: ContainerMounts = { files: {}, volumes: {}, images: {} };
  for (const { name, mountPath, subPath } of container.volumeMounts ?? []) {
    const content = ownField(volumes, name);
    if (content === undefined) continue;
    if ('image' in content) mounts.images[mountPath] = { image: content.image, ...(subPath && { subPath }) };
    else if ('writable' in content) mounts.volumes[mountPath] = content.writable;
    else if (subPath && Object.hasOwn(content.files, subPath))
      mounts.files[mountPath] = content.files[subPath] as string;
    else {
      for (const [path, text] of Object.entries(content.files))
        mounts.files[`${mountPath.replace(/\/$/, '')}/${path}`] = text;
    }
  }
  return mounts;
}
