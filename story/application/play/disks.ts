/** The claims that only one node can mount, and the workloads that need them. */

import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import type { PersistentVolumeClaim } from '../../../protocol/objects.ts';
import type { SourceManifest } from '../learn/sources.ts';
import { type DeployedWorkload, objectNameOf } from './workloads.ts';

/** Returns whether several nodes can mount a claim. */
export function isShared({ spec }: Pick<PersistentVolumeClaim, 'spec'>): boolean {
  return spec?.accessModes?.some((mode) => mode.endsWith('Many')) === true;
}

function mounts({ pod, object }: DeployedWorkload, claim: Manifest): boolean {
  const { namespace, name } = objectNameOf(claim);
  const { volumes = [] } = pod.spec;
  return namespace === object.namespace && volumes.some((one) => one.persistentVolumeClaim?.claimName === name);
}

/** Returns the claims of a workload that only one node can mount. */
export function disksOf(workload: DeployedWorkload, manifests: readonly Manifest[]): Manifest[] {
  return manifests.filter(
    (one) =>
      one.kind.kind === 'PersistentVolumeClaim' &&
      mounts(workload, one) &&
      !isShared(one.object as PersistentVolumeClaim),
  );
}

/** Returns the workloads whose pods compete for a claim: there are several pods, and nothing keeps them on one node. */
export function rivalsFor(claim: Manifest, workloads: readonly DeployedWorkload[]): DeployedWorkload[] {
  const users = workloads.filter((one) => one.replicas !== 0 && mounts(one, claim));
  const pods = users.reduce((sum, { replicas = 2 }) => sum + replicas, 0);
  const isHeld = ({ pod: { spec } }: DeployedWorkload) =>
    spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ??
    spec.nodeName ??
    spec.nodeSelector?.['kubernetes.io/hostname'];
  return pods > 1 && !users.some(isHeld) ? users : [];
}

/** Returns the claims of the files for which a workload's pods compete with other pods. */
export function contestedDisksOf(
  workload: DeployedWorkload,
  all: readonly DeployedWorkload[],
  manifests: readonly Manifest[],
): Manifest[] {
  return disksOf(workload, manifests).filter((claim) => !isStandIn(claim) && rivalsFor(claim, all).length > 0);
}

/** Returns whether the files lack an object, so that its fields are only guessed. */
function isStandIn(manifest: SourceManifest): boolean {
  return manifest.isStandIn === true;
}

/**
 * Returns whether a claim is known to be a disk that gets attached. A local volume draws all its pods to its node, and a
 * file share does not mind its access mode.
 */
export function isSurelyAttached(claim: Manifest): boolean {
  const { storageClassName = '', volumeName, accessModes = [] } = (claim.object as PersistentVolumeClaim).spec ?? {};
  const isOther =
    volumeName !== undefined || /local|hostpath|manual|nfs|efs|file|cephfs|lvm|zfs/.test(storageClassName);
  return !isStandIn(claim) && (!isOther || accessModes.includes('ReadWriteOncePod'));
}
