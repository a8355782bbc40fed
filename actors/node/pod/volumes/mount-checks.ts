/** The reasons for which the kubelet cannot mount a volume, apart from the objects that its files come from. */

import { sumPodResources } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import {
  findOwnerError,
  isBound,
  isReachable,
  isUsedIn,
  type PodVolume,
  protectionFinalizers,
} from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { type CSIDriver, csiResources, csiSourceOf } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import { isBefore } from '../../../../protocol/versions.ts';
import { claimOf, type FetchedSources, findSource, isFolderOf, type SourceRef, sourceKey } from './sources.ts';

/** The versions of Kubernetes from which the kubelet no longer has the plugin for a type of volume. */
const removedPlugins = Object.entries({
  photonPersistentDisk: '1.16',
  scaleIO: '1.22',
  flocker: '1.25',
  quobyte: '1.25',
  storageos: '1.25',
  glusterfs: '1.26',
  cephfs: '1.31',
  rbd: '1.31',
});

/** Returns the message of the event about a volume whose set-up has failed. */
export function describeSetUpFailure(name: string, reason: string): string {
  return `MountVolume.SetUp failed for volume "${name}" : ${reason}`;
}

/** Returns the message of the `FailedMount` event, if a volume cannot be mounted. `version` is the kubelet's. */
export function findMountError(
  volume: PodVolume,
  pod: Pod,
  sources: FetchedSources,
  version: string | undefined,
): string | undefined {
  const { name } = volume;
  const claimName = claimOf(volume, pod);
  const claim = sourceOf<PersistentVolumeClaim>(sources, 'persistentvolumeclaims', claimName);
  const persistent = sourceOf<PersistentVolume>(sources, 'persistentvolumes', claim?.spec?.volumeName);
  const invalid =
    (claimName === undefined ? undefined : findClaimError(volume, pod, claimName, claim, persistent)) ??
    findPluginError(persistent?.metadata.name ?? name, persistent?.spec ?? volume, version);
  if (invalid !== undefined) {
    const lists = `unmounted volumes=[${name}], unattached volumes=[], failed to process volumes=[${name}]`;
    return `Unable to attach or mount volumes: ${lists}: ${invalid}`;
  }
  if (persistent) return findVolumeError(persistent, pod, sources);
  const reason = findInlineError(volume, pod, sources, version);
  return reason === undefined ? undefined : describeSetUpFailure(name, reason);
}

/** Returns an object that was read, null if it does not exist, or undefined if it is not known. */
function sourceOf<T>(sources: FetchedSources, resource: SourceRef['resource'], name: string | undefined) {
  return name === undefined ? undefined : (sources.get(sourceKey({ resource, name })) as T | null | undefined);
}

/** As `createVolumeSpec` of the volume manager's populator. A bound claim has the mode of its volume. */
function findClaimError(
  volume: PodVolume,
  pod: Pod,
  claimName: string,
  claim: PersistentVolumeClaim | null | undefined,
  persistent: PersistentVolume | null | undefined,
): string | undefined {
  const about = `error processing PVC ${pod.metadata.namespace}/${claimName}`;
  if (!claim)
    return `${about}: failed to fetch PVC from API server: ${whyUnknown(claim, 'persistentvolumeclaims', claimName)}`;
  if (isDeleting(claim) && !claim.metadata.finalizers?.includes(protectionFinalizers.claim))
    return `${about}: PVC is being deleted`;
  // The phase follows a moment after the binding.
  const { phase } = claim.status ?? {};
  if (phase === 'Lost' || !(phase === 'Bound' || isBound(claim))) return `${about}: PVC is not bound`;
  const notOwned = volume.ephemeral && findOwnerError(pod, claim);
  if (notOwned) return notOwned;
  const { volumeMode = 'Filesystem', volumeName = '' } = claim.spec ?? {};
  if (!persistent && !isFolderOf(claim, pod.spec.nodeName))
    return `${about}: failed to fetch PV ${volumeName} from API server: ${whyUnknown(persistent, 'persistentvolumes', volumeName)}`;
  const wrongField = volumeMode === 'Block' ? 'volumeMounts' : 'volumeDevices';
  if (!isUsedIn(pod, volume, wrongField)) return undefined;
  return `volume ${volume.name} has volumeMode ${volumeMode}, but is specified in ${wrongField}`;
}

function whyUnknown(object: null | undefined, resource: string, name: string): string {
  return object === null ? `${resource} "${name}" not found` : 'context deadline exceeded';
}

function findPluginError(name: string, source: object, version: string | undefined): string | undefined {
  if (!removedPlugins.some(([field, since]) => field in source && !isBefore(version, since))) return undefined;
  return `failed to get Plugin from volumeSpec for volume "${name}" err=no volume plugin matched`;
}

function findVolumeError(volume: PersistentVolume, pod: Pod, sources: FetchedSources): string | undefined {
  const { name } = volume.metadata;
  const node = sourceOf<Node>(sources, 'nodes', pod.spec.nodeName);
  if (volume.spec?.nodeAffinity !== undefined && !(node && isReachable(volume, node))) {
    const operation = volume.spec?.volumeMode === 'Block' ? 'MapVolume' : 'MountVolume';
    const reason = node ? 'no matching NodeSelectorTerms' : whyUnknown(node, 'nodes', pod.spec.nodeName ?? '');
    return `${operation}.NodeAffinity check failed for volume "${name}" : ${reason}`;
  }
  const driver = sourceOf<CSIDriver>(sources, csiResources.drivers, csiSourceOf(volume)?.driver);
  const reason = driver ? findModeError(driver, 'Persistent') : undefined;
  return reason === undefined ? undefined : describeSetUpFailure(name, reason);
}

/** Checks a volume that the pod describes itself. */
function findInlineError(
  { csi, emptyDir, gitRepo }: PodVolume,
  pod: Pod,
  sources: FetchedSources,
  version: string | undefined,
): string | undefined {
  if (emptyDir?.medium) return findMediumError(emptyDir.medium, pod);
  if (gitRepo !== undefined && !isBefore(version, '1.33'))
    return 'git-repo volume plugin has been disabled; if necessary, it may be re-enabled by enabling the feature-gate `GitRepoVolumeDriver`';
  if (csi === undefined) return undefined;
  // A driver is installed once its CSIDriver exists.
  const driver = sourceOf<CSIDriver>(sources, csiResources.drivers, csi.driver);
  if (!driver)
    return `kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: driver name ${csi.driver} not found in the list of registered CSI drivers`;
  const { name } = csi.nodePublishSecretRef ?? {};
  const secret = name ? findSource(sources, { resource: 'secrets', name }, false) : undefined;
  const secretError = `fetching NodePublishSecretRef ${pod.metadata.namespace}/${name} failed: ${secret}`;
  return findModeError(driver, 'Ephemeral') ?? (typeof secret === 'string' ? secretError : undefined);
}

function findModeError({ metadata, spec }: CSIDriver, mode: 'Persistent' | 'Ephemeral'): string | undefined {
  const { volumeLifecycleModes = ['Persistent'] } = spec;
  if (volumeLifecycleModes.includes(mode)) return undefined;
  const supported = volumeLifecycleModes.map((one) => `"${one}"`).join(' ');
  return `kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: volume mode "${mode}" not supported by driver ${metadata.name} (only supports [${supported}])`;
}

/** The API server accepts any medium. */
function findMediumError(medium: string, { spec }: Pod): string | undefined {
  if (medium === 'Memory') return undefined;
  if (!/^HugePages(-|$)/.test(medium)) return `unknown storage medium "${medium}"`;
  const requested = Object.keys(sumPodResources(spec, 'requests'));
  const size = medium.slice('HugePages-'.length);
  const sizes = requested.filter((name) =>
    size === '' ? name.startsWith('hugepages-') : name === `hugepages-${size}`,
  );
  if (sizes.length > 1) return `medium: ${medium} can't be used if container requests multiple huge page sizes`;
  if (sizes.length === 1) return undefined;
  return `medium ${medium}: hugePages storage requested, but there is no resource request for huge pages`;
}
