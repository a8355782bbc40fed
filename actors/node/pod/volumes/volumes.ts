/** The contents of a pod's volumes, with their modes and owners. */

import { ownField, setField } from '../../../../protocol/copy-object.ts';
import { type PodVolume, usedVolumesOf } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import {
  csiSourceOf,
  isForManyNodes,
  sharedFilesOf,
} from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { Mount } from '../../../../protocol/messages/cri.ts';
import type { VolumeContent, WorkerContext } from '../../../../protocol/messages/pod-worker.ts';
import { type TokenProjection, tokenPlaceholder } from '../../../../protocol/messages/tokens.ts';
import { cloudVolume, folderVolume } from '../../../../protocol/messages/volume-files.ts';
import type { Container, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import { writeNodeHostsFile } from '../../../network/resolver/hosts-file.ts';
import { isForOnePod, isUsedByAnother, podsOfNode } from '../exclusive-claims.ts';
import { podField, resourceField } from './downward.ts';
import { describeSetUpFailure, findMountError } from './mount-checks.ts';
import { cleanPath } from './mounts.ts';
import { claimOf, entriesOf, type FetchedSources, findSource, type SourceRef, sourceKey } from './sources.ts';

type Items = readonly { key: string; path: string; mode?: number }[] | undefined;
type Files = Record<string, string>;

/** What the contents of volumes depend on of their node. */
type VolumeContext = Pick<WorkerContext, 'node' | 'nodeIP' | 'allocatable' | 'version'>;

/** A volume that cannot be mounted, with the message of its `FailedMount` event. */
export interface MountFailure {
  volume: string;
  message: string;
}

/** Returns the contents of the volumes that a pod uses, or the first one that cannot be mounted. */
export function makeVolumes(
  pod: Pod,
  context: VolumeContext,
  sources: FetchedSources,
): { volumes: Record<string, VolumeContent> } | { failure: MountFailure } {
  const volumes: Record<string, VolumeContent> = {};
  for (const volume of usedVolumesOf(pod)) {
    const message = findMountError(volume, pod, sources, context.version);
    if (message !== undefined) return { failure: { volume: volume.name, message } };
    const content = makeVolume(volume, pod, context, sources);
    if (typeof content === 'string')
      return { failure: { volume: volume.name, message: describeSetUpFailure(volume.name, content) } };
    volumes[volume.name] = content;
  }
  return { volumes };
}

function makeVolume(
  volume: PodVolume,
  pod: Pod,
  context: VolumeContext,
  sources: FetchedSources,
): VolumeContent | string {
  const parts = volume.projected?.sources ?? [volume];
  const isFiles = volume.projected ?? volume.configMap ?? volume.secret ?? volume.downwardAPI;
  if (volume.image !== undefined) return { image: volume.image.reference ?? '' };
  if (volume.hostPath !== undefined) return hostVolume(volume.hostPath, context);
  if (volume.persistentVolumeClaim ?? volume.ephemeral) return claimedVolume(volume, pod, sources);
  if (!isFiles) {
    // A volume of a CSI driver that a pod describes itself lives as long as the pod.
    const shared = volume.csi === undefined ? sharedFilesOf(volume as unknown as PersistentVolume['spec']) : undefined;
    const writable = shared === undefined ? volume.name : cloudVolume(shared);
    const fsGroup = pod.spec.securityContext?.fsGroup;
    if (volume.emptyDir === undefined) return { writable, mount: { kind: 'shared' } };
    return fsGroup === undefined ? { writable } : { writable, mount: { fsGroup } };
  }
  const files: Files = {};
  for (const part of parts) {
    const failure = addFileSource(files, part, pod, context, sources);
    if (failure !== undefined) return failure;
  }
  const mount = mountOfFiles(volume, parts, pod);
  return mount === undefined ? { files } : { files, mount };
}

/** A bound claim is a folder of the node, as with the default storage class, or what all nodes can reach. */
function claimedVolume(volume: PodVolume, pod: Pod, sources: FetchedSources): VolumeContent | string {
  const claimName = claimOf(volume, pod) ?? '';
  const claim = sources.get(
    sourceKey({ resource: 'persistentvolumeclaims', name: claimName }),
  ) as PersistentVolumeClaim;
  if (isForOnePod(claim)) {
    const pods = findSource(sources, podsOfNode, false);
    if (typeof pods === 'string') return pods;
    if (isUsedByAnother(claimName, pod, (pods as unknown as { items: Pod[] }).items))
      return 'volume uses the ReadWriteOncePod access mode and is already in use by another pod';
  }
  const { volumeName = '' } = claim.spec ?? {};
  const found = sources.get(sourceKey({ resource: 'persistentvolumes', name: volumeName }));
  const persistent = (found ?? {}) as PersistentVolume;
  const shared = sharedFilesOf(persistent.spec);
  // The kubelet applies fsGroup to a disk of one node, and neither to shared file systems nor to the node's folders.
  const isDisk = csiSourceOf(persistent) !== undefined && !isForManyNodes(persistent);
  const fsGroup = isDisk ? pod.spec.securityContext?.fsGroup : undefined;
  const mount: Mount = shared === undefined ? {} : { kind: isDisk ? 'disk' : 'shared' };
  const { fsType } = (persistent.spec?.csi ?? {}) as { fsType?: string };
  if (isDisk && fsType?.startsWith('ext')) mount.hasLostFound = true;
  if (fsGroup !== undefined) mount.fsGroup = fsGroup;
  if (volume.persistentVolumeClaim?.readOnly) mount.isReadOnly = true;
  return { writable: shared === undefined ? folderVolume(volumeName) : cloudVolume(shared), mount };
}

/** A source of files: a whole volume, or a part of a projected volume. */
interface FileSource {
  configMap?: { name?: string; items?: Items; optional?: boolean };
  secret?: { name?: string; secretName?: string; items?: Items; optional?: boolean };
  downwardAPI?: PodVolume['downwardAPI'];
  serviceAccountToken?: { path: string } & Partial<TokenProjection>;
}

function addFileSource(
  files: Files,
  part: FileSource,
  pod: Pod,
  context: VolumeContext,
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
    if (value === null) return `container ${resourceFieldRef?.containerName} not found`;
    setField(files, cleanPath(path), value ?? '');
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

/** Returns null if the pod has no such container. */
function resourceValue(
  pod: Pod,
  ref: ResourceRef,
  allocatable: WorkerContext['allocatable'],
): string | null | undefined {
  if (ref === undefined) return undefined;
  const { containers, initContainers = [] } = pod.spec;
  const container = [...containers, ...initContainers].find(({ name }) => name === ref.containerName);
  if (container === undefined) return null;
  return resourceField(pod, container, ref.resource, ref.divisor, allocatable);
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
  const entries = entriesOf(ref, object, true);
  if (items === undefined || items.length === 0) {
    for (const [key, value] of Object.entries(entries)) setField(files, key, value);
    return undefined;
  }
  for (const { key, path } of items) {
    const value = ownField(entries, key);
    if (value !== undefined) setField(files, cleanPath(path), value);
    else if (!optional)
      return `${ref.resource === 'configmaps' ? 'configmap' : 'secret'} references non-existent config key: ${key} (${pod.metadata.namespace}/${ref.name})`;
  }
  return undefined;
}

/** Returns the modes and owners of a volume that the kubelet writes, or undefined for a Secret with the defaults. */
function mountOfFiles(volume: PodVolume, parts: readonly FileSource[], { spec }: Pod): Mount | undefined {
  const { defaultMode = 0o644 } = volume.projected ?? volume.configMap ?? volume.secret ?? volume.downwardAPI ?? {};
  const fsGroup = spec.securityContext?.fsGroup;
  let items: Mount['items'];
  for (const { configMap, secret, downwardAPI, serviceAccountToken } of parts) {
    for (const { path, mode } of (configMap ?? secret ?? downwardAPI)?.items ?? [])
      if (mode !== undefined) items = { ...items, [cleanPath(path)]: { mode } };
    if (serviceAccountToken === undefined) continue;
    // Only its owner and its group may read a token, if the kubelet knows who they are.
    const uid = commonUser(spec);
    if ((uid ?? fsGroup) !== undefined)
      items = { ...items, [serviceAccountToken.path]: { mode: 0o600, uid: uid ?? 0 } };
  }
  if (!volume.configMap && defaultMode === 0o644 && (fsGroup ?? items) === undefined) return undefined;
  const kind = volume.configMap ? 'config' : 'secret';
  return { kind, defaultMode, ...(items && { items }), ...(fsGroup !== undefined && { fsGroup }) };
}

/** Returns the `runAsUser` that all containers of a pod have, if they have the same. */
function commonUser({ securityContext, containers, initContainers = [] }: Pod['spec']): number | undefined {
  const userOf = (container?: Container) => container?.securityContext?.runAsUser ?? securityContext?.runAsUser;
  const uid = userOf(containers[0]);
  return uid === undefined || [...containers, ...initContainers].some((one) => userOf(one) !== uid) ? undefined : uid;
}

/** Returns a file or a directory of the node. Of its files only `/etc/hosts` is known, and the others are taken to exist. */
function hostVolume(
  { path, type = '' }: NonNullable<PodVolume['hostPath']>,
  context: VolumeContext,
): VolumeContent | string {
  const writable = folderVolume(path);
  if (path !== '/etc/hosts') return { writable, mount: { kind: 'shared', ...(/^[^D]/.test(type) && { file: '' }) } };
  if (/^[^F]/.test(type)) return `hostPath type check failed: ${path} is not a ${hostPathNouns[type.charAt(0)]}`;
  return { writable, mount: { kind: 'shared', file: writeNodeHostsFile(context.node, context.nodeIP) } };
}

const hostPathNouns: Readonly<Record<string, string>> = {
  D: 'directory',
  S: 'socket file',
  C: 'character device',
  B: 'block device',
};
