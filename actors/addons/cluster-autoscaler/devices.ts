/**
 * The devices in a snapshot: the slices of nodes that may come, and the claims of pods that are tried on nodes.
 *
 * As in the cluster autoscaler 1.36, only the claims in a pod's spec take devices. A pod that asks for an extended
 * resource of a DeviceClass needs a node with free devices, and leaves them free.
 */

import type * as resourcev1 from '../../../protocol/api-types/resource-v1.ts';
import { ownField } from '../../../protocol/copy-object.ts';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { controllerOf, objectKey } from '../../../protocol/kubernetes/meta.ts';
import { parseQuantity } from '../../../protocol/kubernetes/quantity.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { byIndex, putObject, removeObject } from '../../client-go/store.ts';
import { reserveFor, withShareIds } from '../../control-plane/scheduler/devices/claim-binding.ts';
import type { DeviceCycle } from '../../control-plane/scheduler/devices/device-cycle.ts';
import {
  type DeviceObjects,
  makeDeviceObjects,
  setClaim,
} from '../../control-plane/scheduler/devices/device-objects.ts';
import { claimsOfPod, isReservedFor } from '../../control-plane/scheduler/devices/pod-claims.ts';
import { sliceIndexers } from '../../control-plane/scheduler/devices/pools.ts';
import type { ResourceClaim } from '../../control-plane/scheduler/devices/requested-devices.ts';
import { devicesOf, poolKey } from '../../control-plane/scheduler/devices/slice-devices.ts';

/** Devices that can be changed, and what takes each change back. */
interface DeviceSnapshot {
  readonly devices: DeviceObjects | undefined;
  readonly undo: (() => void)[];
}

/** Returns a copy that can be changed; undefined in a cluster without devices. */
export function copyDevices({ isNeeded, classes, claims, slices }: DeviceObjects): DeviceObjects | undefined {
  if (!isNeeded) return undefined;
  const copy = { ...makeDeviceObjects(), classes };
  for (const claim of claims.objects.values()) setClaim(copy, claim);
  for (const slice of slices.objects.values()) putObject(copy.slices, slice, sliceIndexers);
  return copy;
}

/** Returns the slices that belong to one node. */
export function slicesOn(devices: DeviceObjects | undefined, node: string): ResourceSlice[] {
  if (devices === undefined) return [];
  const indexed = [node, ''].flatMap((value) => [...byIndex(devices.slices, 'node', value).values()]);
  return indexed.filter(({ spec }) => spec.nodeName === node);
}

/** Returns the same devices for another node, in pools of its own. */
export function slicesFor(slices: readonly ResourceSlice[], nodeName: string): ResourceSlice[] {
  return slices.map(({ metadata, spec, ...kind }) => ({
    ...kind,
    metadata: { name: `${metadata.name}-${nodeName}` },
    spec: { ...spec, nodeName, pool: { ...spec.pool, name: `${spec.pool.name}-${nodeName}` } },
  }));
}

/** Adds the slices of a new node. */
export function addSlices({ devices, undo }: DeviceSnapshot, slices: readonly ResourceSlice[]): void {
  if (devices === undefined) return;
  for (const slice of slices) {
    putObject(devices.slices, slice, sliceIndexers);
    undo.push(() => removeObject(devices.slices, objectKey(slice), sliceIndexers));
  }
}

function changeClaim({ devices, undo }: DeviceSnapshot, old: ResourceClaim, claim: ResourceClaim): void {
  setClaim(devices as DeviceObjects, claim);
  undo.push(() => setClaim(devices as DeviceObjects, old));
}

/** Gives the claims of a pod the devices that they find on a node. */
export function takeDevices(snapshot: DeviceSnapshot, cycle: DeviceCycle, pod: Pod, node: Node): void {
  if (cycle.check(node) !== undefined) return;
  const found = [...(cycle.found.get(node.metadata.name)?.allocations ?? [])];
  for (const claim of cycle.claims) {
    const allocation = claim.status?.allocation ?? withShareIds(found.shift(), () => 0);
    if (allocation !== undefined && !isReservedFor(claim, pod))
      changeClaim(snapshot, claim, reserveFor(claim, allocation, pod, 0));
  }
}

/** Takes a pod out of its claims. One that is its own, or has no other pod, gives its devices back. */
export function freeDevices(snapshot: DeviceSnapshot, pod: Pod): void {
  const { uid } = pod.metadata;
  for (const claim of claimsOf(snapshot.devices, pod)) {
    const reservedFor = (claim.status?.reservedFor ?? []).filter((one) => one.uid !== uid);
    const isFree = reservedFor.length === 0 || controllerOf(claim)?.uid === uid;
    changeClaim(snapshot, claim, { ...claim, status: isFree ? {} : { ...claim.status, reservedFor } });
  }
}

function claimsOf(devices: DeviceObjects | undefined, pod: Pod): readonly ResourceClaim[] {
  const claims = devices === undefined ? [] : claimsOfPod(devices, pod);
  return 'problem' in claims ? [] : claims;
}

/** Returns the slices of the newest generation of each pool that has all of them. */
function completePools(slices: readonly ResourceSlice[]): ResourceSlice[][] {
  return [...new Set(slices.map(poolKey))].flatMap((key) => {
    const pool = slices.filter((slice) => poolKey(slice) === key);
    const generation = Math.max(...pool.map(({ spec }) => spec.pool.generation));
    const newest = pool.filter(({ spec }) => spec.pool.generation === generation);
    return newest.length === newest[0]?.spec.pool.resourceSliceCount ? [newest] : [];
  });
}

/** Returns whether each driver has published as many pools as it has for the template of a group. */
export function arePoolsReady(slices: readonly ResourceSlice[], expected: readonly ResourceSlice[]): boolean {
  const driversOf = (some: readonly ResourceSlice[]) => completePools(some).map(([first]) => first?.spec.driver);
  const has = driversOf(slices);
  const needs = driversOf(expected);
  const countOf = (drivers: typeof has, driver: unknown) => drivers.filter((one) => one === driver).length;
  return needs.every((driver) => countOf(has, driver) >= countOf(needs, driver));
}

/** Returns the pool of a node of which its pods claim the most, and that share; undefined if it has no pool. */
export function deviceUtilizationOf(
  devices: DeviceObjects | undefined,
  node: string,
  pods: readonly Pod[],
): { resource: string; share: number } | undefined {
  const pools = completePools(slicesOn(devices, node));
  if (pools.length === 0) return undefined;
  const results = pods
    .flatMap((pod) => claimsOf(devices, pod))
    .flatMap(({ status }) => status?.allocation?.devices?.results ?? []);
  const taken = new Set(results.flatMap((one) => (one.adminAccess ? [] : `${one.driver}/${one.pool}/${one.device}`)));
  const shares = pools.map((pool) => ({ resource: poolKey(pool[0] as ResourceSlice), share: shareOf(pool, taken) }));
  return shares.reduce((most, one) => (one.share >= most.share ? one : most));
}

/** Returns the share of a pool's devices that are taken. A device with parts counts by its fullest counter. */
function shareOf(pool: readonly ResourceSlice[], taken: ReadonlySet<string>): number {
  const all = pool.flatMap(devicesOf);
  const used = all.filter(({ id }) => taken.has(id));
  const sets = pool.flatMap(({ spec }) => spec.sharedCounters ?? []);
  if (sets.length === 0) return used.length / (all.length || 1);
  const amountOf = (counter: resourcev1.Counter | undefined) => Number(parseQuantity(counter?.value ?? '0').nano);
  const consumed = used.flatMap(({ device }) => device.consumesCounters ?? []);
  const fullest = sets.map(({ name, counters }) => {
    const own = consumed.filter(({ counterSet }) => counterSet === name);
    const sumOf = (counter: string) => own.reduce((sum, one) => sum + amountOf(ownField(one.counters, counter)), 0);
    return Math.max(0, ...Object.entries(counters).map(([counter, total]) => sumOf(counter) / amountOf(total) || 0));
  });
  const wholes = new Set(all.flatMap(({ device }) => (device.consumesCounters ?? []).map((one) => one.counterSet)));
  return fullest.reduce((sum, share) => sum + share, 0) / (wholes.size || Number.POSITIVE_INFINITY);
}
