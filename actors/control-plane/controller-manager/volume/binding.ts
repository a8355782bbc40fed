/** The fields of a claim and a volume that are bound to each other. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { volumeAnnotations as named } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../../protocol/objects.ts';

/** Returns the volume with a reference to its claim, or the same object if it has one. */
export function boundVolume(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume {
  const { claimRef } = volume.spec ?? {};
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  if (claimRef?.uid === uid) return volume;
  const reference = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    ...(namespace !== undefined && { namespace }),
    name,
    ...(uid !== undefined && { uid }),
    ...(resourceVersion !== undefined && { resourceVersion }),
  };
  const annotations = { ...volume.metadata.annotations, [named.boundByController]: 'yes' };
  const annotated = claimRef === undefined ? withMeta(volume, { annotations }) : volume;
  return Object.assign({}, annotated, { spec: { ...volume.spec, claimRef: reference } });
}

/** Returns the volume without its claim. A reference by name that a user has set is kept. */
export function freedVolume(volume: PersistentVolume): PersistentVolume {
  const { [named.boundByController]: isOurs, ...annotations } = volume.metadata.annotations ?? {};
  const { claimRef, ...spec } = volume.spec ?? {};
  if (isOurs !== undefined) return Object.assign({}, withMeta(volume, { annotations }), { spec });
  const { uid, ...reference } = claimRef ?? {};
  return Object.assign({}, volume, { spec: { ...spec, claimRef: reference } });
}

/** Returns the volume with another phase. */
export function withPhase(volume: PersistentVolume, phase: string): PersistentVolume {
  return Object.assign({}, volume, { status: { ...volume.status, phase } });
}

/** Returns the claim with the name of its volume, or the same object if it has it. */
export function boundClaim(claim: PersistentVolumeClaim, volume: PersistentVolume): PersistentVolumeClaim {
  const { annotations } = claim.metadata;
  const isNamed = claim.spec?.volumeName === volume.metadata.name;
  if (isNamed && annotations?.[named.bindCompleted] !== undefined) return claim;
  const next = {
    ...annotations,
    [named.bindCompleted]: 'yes',
    ...(!isNamed && { [named.boundByController]: 'yes' }),
  };
  const spec = { ...claim.spec, volumeName: volume.metadata.name };
  return Object.assign({}, withMeta(claim, { annotations: next }), { spec });
}

/**
 * Returns the claim with the status of its volume, or the same object if it is up to date. After the binding, only the
 * growth of the volume (`growth.ts`) changes the capacity, and only its driver the VolumeAttributesClass.
 */
export function reportedClaim(claim: PersistentVolumeClaim, { spec }: PersistentVolume): PersistentVolumeClaim {
  const capacity = claim.status?.phase === 'Bound' ? claim.status.capacity : spec?.capacity;
  const attributes = claim.status?.phase === 'Pending' ? spec?.volumeAttributesClassName : undefined;
  const status = {
    ...claim.status,
    phase: 'Bound',
    accessModes: spec?.accessModes,
    capacity,
    ...(attributes !== undefined && { currentVolumeAttributesClassName: attributes }),
  };
  return deepEqual(status, claim.status) ? claim : Object.assign({}, claim, { status });
}
