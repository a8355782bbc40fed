/** What the requests of a claim ask for: devices of a class, or the first possible one of several alternatives. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { isTolerated } from '../../../../protocol/kubernetes/kinds/resource/device-tolerations.ts';
import type { Node, StoredObject } from '../../../../protocol/objects.ts';
import { AllocationError } from './allocation-error.ts';
import type { RequestName } from './constraints.ts';
import { isOnNode, type Pool } from './pools.ts';
import { isSelected, type SliceDevice } from './slice-devices.ts';

export type ResourceClaim = StoredObject<resourcev1.ResourceClaim>;
export type DeviceClass = StoredObject<resourcev1.DeviceClass>;

/** Devices that a request asks for, or one of its alternatives. */
export interface RequestedDevices {
  readonly name: RequestName;
  readonly claim: ResourceClaim;
  readonly wanted: Partial<resourcev1.ExactDeviceRequest>;
  readonly deviceClass: DeviceClass;
  readonly hasAdminAccess: boolean;
  /** All matching devices, if all are wanted. */
  readonly all: readonly SliceDevice[] | undefined;
  readonly count: number;
  /** Whether a device matches, as far as that is known. */
  readonly matches: Map<SliceDevice, boolean>;
}

/** What is the same for all requests. */
export interface RequestContext {
  readonly node: Node;
  readonly pools: readonly Pool[];
  readonly classOf: (name: string) => DeviceClass | undefined;
  readonly isFree: (device: SliceDevice, requests: resourcev1.CapacityRequirements | undefined) => boolean;
}

/** Returns the alternatives of a request, in the order in which they are tried. Most requests have one. */
export function alternativesOf(
  claim: ResourceClaim,
  { name, exactly, firstAvailable = [] }: resourcev1.DeviceRequest,
  context: RequestContext,
): RequestedDevices[] {
  if (firstAvailable.length === 0) {
    return [requestedDevices(claim, { request: name, alternative: undefined }, exactly ?? {}, context)];
  }
  return firstAvailable.map((one) => requestedDevices(claim, { request: name, alternative: one.name }, one, context));
}

/** Returns the name by which the result refers to a request. */
export function nameOfRequest({ request, alternative }: RequestName): string {
  return alternative === undefined ? request : `${request}/${alternative}`;
}

function requestedDevices(
  claim: ResourceClaim,
  name: RequestName,
  wanted: Partial<resourcev1.ExactDeviceRequest>,
  context: RequestContext,
): RequestedDevices {
  const { deviceClassName = '', allocationMode, count = 0, adminAccess = false } = wanted;
  const found = context.classOf(deviceClassName);
  if (found === undefined) {
    const problem = `deviceclass.resource.k8s.io "${deviceClassName}" not found`;
    throw new AllocationError(`${textOf(claim, name)}: could not retrieve device class ${deviceClassName}: ${problem}`);
  }
  const one = {
    name,
    claim,
    wanted,
    deviceClass: found,
    hasAdminAccess: adminAccess,
    matches: new Map<SliceDevice, boolean>(),
  };
  if (allocationMode !== 'All') return { ...one, all: undefined, count };
  const all = allDevices({ ...one, all: undefined, count }, context);
  return { ...one, all, count: all.length };
}

/** Returns how errors call a request. */
export function textOf({ metadata }: ResourceClaim, { request, alternative }: RequestName): string {
  return `claim ${metadata.namespace}/${metadata.name}, request ${alternative ?? request}`;
}

function allDevices(requested: RequestedDevices, { pools, node, isFree }: RequestContext): SliceDevice[] {
  return pools.flatMap(({ key, state, devices }) => {
    if (state !== 'usable') {
      const problem = `${key} is currently ${state === 'invalid' ? 'invalid' : 'being updated'}`;
      const text = `asks for all devices, but resource pool ${problem}`;
      throw new AllocationError(`${textOf(requested.claim, requested.name)}: ${text}`);
    }
    return devices.filter((device) => isMatch(requested, device, node) && isFree(device, requested.wanted.capacity));
  });
}

/** Returns whether a device has the properties that a request and its class ask for. @throws AllocationError */
export function isMatch(requested: RequestedDevices, device: SliceDevice, node: Node): boolean {
  const known = requested.matches.get(device);
  if (known !== undefined) return known;
  const { claim, wanted, deviceClass } = requested;
  const result =
    areSelectorsMet(deviceClass.spec?.selectors, device, `class ${deviceClass.metadata.name}`) &&
    areSelectorsMet(wanted.selectors, device, `claim ${claim.metadata.namespace}/${claim.metadata.name}`) &&
    (!device.slice.spec.perDeviceNodeSelection || isOnNode(device.device, node));
  requested.matches.set(device, result);
  return result;
}

function areSelectorsMet(
  selectors: readonly resourcev1.DeviceSelector[] = [],
  device: SliceDevice,
  owner: string,
): boolean {
  return selectors.every(({ cel }, i) => {
    try {
      return cel === undefined || isSelected(cel, device);
    } catch (error) {
      throw new AllocationError(`${owner}: selector #${i}: ${(error as Error).message}`);
    }
  });
}

/** Returns whether a request tolerates all taints that keep a device from being allocated. */
export function toleratesTaints({ wanted }: RequestedDevices, { device }: SliceDevice): boolean {
  return (device.taints ?? []).every(
    (taint) =>
      (taint.effect !== 'NoExecute' && taint.effect !== 'NoSchedule') ||
      (wanted.tolerations ?? []).some((toleration) => isTolerated(taint, toleration)),
  );
}
