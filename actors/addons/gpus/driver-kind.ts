/** What the drivers of devices differ in: their devices, and what containers see of these. */

import type * as resourcev1 from '../../../protocol/api-types/resource-v1.ts';
import type { DevicesReported, PreparedDevice } from '../../../protocol/messages/device-plugin.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ResourceClaim } from '../../node/pod/claims/claimed-devices.ts';

/** A device, its capacity and its attributes, as ResourceSlices have them. */
export type Device = resourcev1.Device;
export type AllocatedDevice = resourcev1.DeviceRequestAllocationResult;

/** The part of a pool that is in one ResourceSlice. */
export interface SliceContent {
  readonly devices?: readonly Device[];
  readonly sharedCounters?: readonly resourcev1.CounterSet[];
}

/** The taints of broken devices, by the name of the device. */
export type BrokenDevices = ReadonlyMap<string, resourcev1.DeviceTaint>;

/** A claim's devices, or the reason why they cannot be prepared. */
export type PreparedClaim = { readonly devices: readonly PreparedDevice[] } | { readonly error: string };

/** The functions of a kind of driver. */
export interface DriverKind<Driver> {
  /** The name by which claims and slices know it. */
  nameOf(driver: Driver): string;
  /** The extended resource that it offers, if it is a device plugin. */
  resourceOf?(driver: Driver): string | undefined;
  /** Its pool, slice by slice. */
  slicesOf(driver: Driver, node: string, broken: BrokenDevices): readonly SliceContent[];
  /** What it reports to the kubelet about its devices. */
  reportOf(driver: Driver, node: string, broken: BrokenDevices): DevicesReported['body'];
  prepare(driver: Driver, node: string, claim: ResourceClaim): PreparedClaim;
  /** The DeviceClasses that come with it, if nothing else installs them. The first one shows whether they exist. */
  readonly classes?: readonly KubernetesObject[];
}

/** Returns the devices of a claim that one driver has to prepare. */
export function devicesOfClaim({ status }: ResourceClaim, driver: string): readonly AllocatedDevice[] {
  return (status?.allocation?.devices?.results ?? []).filter((one) => one.driver === driver);
}
