/** The scheduler's cache of devices: claims, classes and slices, and which devices are taken. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import {
  type ResourceSlice,
  resourceSliceResource,
} from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { controllerOf, keyOf, objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import {
  applyChange,
  type Indexers,
  makeStore,
  putObject,
  removeObject,
  type Store,
} from '../../../client-go/store.ts';
import type { ClusterEvent } from '../cluster-events.ts';
import { type AllocatedDevices, countAllocation, makeAllocatedDevices } from './allocated-devices.ts';
import { sliceIndexers } from './pools.ts';
import type { DeviceClass, ResourceClaim } from './requested-devices.ts';

/** The resources that the scheduler watches as soon as a pod may need devices. */
export const deviceResources = {
  claims: 'resourceclaims.resource.k8s.io',
  classes: 'deviceclasses.resource.k8s.io',
  slices: resourceSliceResource,
} as const;

/** The annotation of the claim that the scheduler has made for the extended resources of a pod. */
export const extendedClaimAnnotation = 'resource.kubernetes.io/extended-resource-claim';

/** The index of these claims: by the uid of their pod. */
const claimIndexers: Indexers<ResourceClaim> = {
  extended: (claim) =>
    claim.metadata.annotations?.[extendedClaimAnnotation] === 'true' ? [controllerOf(claim)?.uid ?? ''] : [],
};

/** Claims, classes and slices, and what follows from them. */
export interface DeviceObjects {
  /** Whether a pod may need devices. Until then nothing is watched. */
  isNeeded: boolean;
  readonly claims: Store<ResourceClaim>;
  readonly classes: Store<DeviceClass>;
  readonly slices: Store<ResourceSlice>;
  /** The allocations that are not yet in the status of their claim, by its key. */
  readonly pending: Map<string, resourcev1.AllocationResult>;
  /** The devices of all these allocations. */
  readonly allocated: AllocatedDevices;
}

/** Makes an empty cache. */
export function makeDeviceObjects(): DeviceObjects {
  return {
    isNeeded: false,
    claims: makeStore(),
    classes: makeStore(),
    slices: makeStore(),
    pending: new Map(),
    allocated: makeAllocatedDevices(),
  };
}

/** Returns whether a resource is in this cache. */
export function isDeviceResource(resource: string): boolean {
  const { claims, classes, slices } = deviceResources;
  return resource === claims || resource === classes || resource === slices;
}

/** Applies a change, and returns the event that it is for waiting pods. */
export function applyDeviceChange(
  devices: DeviceObjects,
  resource: string,
  change: ObjectDelta,
): ClusterEvent | undefined {
  const isGone = change.type === 'DELETED';
  if (resource === deviceResources.claims) return applyClaimChange(devices, change);
  if (resource === deviceResources.classes) {
    applyChange(devices.classes, change);
    return isGone ? undefined : { about: 'device class' };
  }
  applyChange(devices.slices, change, sliceIndexers);
  return isGone ? undefined : { about: 'resource slice' };
}

function applyClaimChange(devices: DeviceObjects, change: ObjectDelta): ClusterEvent | undefined {
  const key = objectKey(change.object);
  const old = devices.claims.objects.get(key);
  if (change.type === 'DELETED') {
    changeAllocation(devices, key, () => removeObject(devices.claims, key, claimIndexers));
    return undefined;
  }
  return putClaim(devices, change.object)
    ? { about: 'resource claim', old, now: change.object as ResourceClaim }
    : undefined;
}

/** Adds a version of a claim. Returns false if a newer one is known: the answer to a write comes before the informer. */
export function putClaim(devices: DeviceObjects, claim: KubernetesObject): boolean {
  const key = objectKey(claim);
  const known = devices.claims.objects.get(key);
  const isSame = known !== undefined && known.metadata.uid === claim.metadata.uid;
  if (isSame && versionOf(known) >= versionOf(claim)) return false;
  setClaim(devices, claim as ResourceClaim);
  return true;
}

/** Replaces a claim, whatever its version is. */
export function setClaim(devices: DeviceObjects, claim: ResourceClaim): void {
  changeAllocation(devices, objectKey(claim), () => putObject(devices.claims, claim, claimIndexers));
}

function versionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.resourceVersion ?? 0);
}

/** Sets the allocation that is being written for a claim, or removes it. */
export function setPending(devices: DeviceObjects, key: string, allocation?: resourcev1.AllocationResult): void {
  changeAllocation(devices, key, () => {
    if (allocation === undefined) devices.pending.delete(key);
    else devices.pending.set(key, allocation);
  });
}

/** Makes a change that may allocate or free the devices of a claim. */
function changeAllocation(devices: DeviceObjects, key: string, change: () => void): void {
  const allocation = () => devices.pending.get(key) ?? devices.claims.objects.get(key)?.status?.allocation;
  const before = allocation();
  change();
  const now = allocation();
  if (before === now) return;
  countAllocation(devices.allocated, before, -1n);
  countAllocation(devices.allocated, now, 1n);
}

/** Returns a claim by name. */
export function claimNamed({ claims }: DeviceObjects, namespace = '', name = ''): ResourceClaim | undefined {
  return claims.objects.get(keyOf(namespace, name));
}
