/** What the scheduler finds out about the devices of a pod while it looks for a node. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import { cpuMilli } from '../../../../protocol/kubernetes/quantity.ts';
import { matchesRequired, nodeAffinityOfTerms } from '../../../../protocol/kubernetes/selectors/node-terms.ts';
import { memoizeByObject } from '../../../../protocol/memoize.ts';
import type { Node, Pod } from '../../../../protocol/objects.ts';
import { type SchedulingContext, SchedulingError } from '../plugin.ts';
import { AllocationError } from './allocation-error.ts';
import { makeAllocator, type NodeAllocation } from './allocator.ts';
import { readinessOfDevices } from './binding-conditions.ts';
import type { DeviceObjects } from './device-objects.ts';
import {
  classesFor,
  type ExtendedClaim,
  earlierClaimOf,
  extendedClaimOf,
  type ResourceClasses,
} from './extended-claim.ts';
import { claimsOfPod, isReservedFor } from './pod-claims.ts';
import type { ResourceClaim } from './requested-devices.ts';

type Allocation = resourcev1.AllocationResult;

/** What a pod gets on one node. */
export interface NodeDevices {
  /** The allocations for the claims without one, and then that for `extended`. */
  readonly allocations: readonly Allocation[];
  /** The claim for the extended resources that the node does not have itself. */
  readonly extended: ExtendedClaim | undefined;
}

/** The claims of a pod, and the devices for them on each node that was checked. */
export interface DeviceCycle {
  readonly claims: readonly ResourceClaim[];
  /** The claim for extended resources that an earlier attempt has left. It has to go first. */
  readonly leftover: ResourceClaim | undefined;
  /** Why no node fits. */
  readonly problem: string | undefined;
  /** By the name of each node that fits. */
  readonly found: ReadonlyMap<string, NodeDevices>;
  /** The claims with devices that some node cannot use. */
  readonly unavailable: ReadonlySet<ResourceClaim>;
  /** Returns why a node does not fit. @throws SchedulingError */
  check(node: Node): string | undefined;
}

/** Returns this for a pod, or undefined if it needs no devices. While the pod is scheduled, it is the same object. */
export function deviceCycleOf(candidate: SchedulingContext): DeviceCycle | undefined {
  const { devices, pod, needs } = candidate;
  if (devices === undefined) return undefined;
  return pod.spec.resourceClaims?.length || classesFor(devices, needs).size > 0 ? cycleOf(candidate) : undefined;
}

const cycleOf = memoizeByObject((candidate: SchedulingContext): DeviceCycle => {
  const { pod, needs, nowMs = 0 } = candidate;
  const devices = candidate.devices as DeviceObjects;
  const own = claimsOfPod(devices, pod);
  const claims = 'problem' in own ? [] : own;
  const problem = 'problem' in own ? own.problem : problemOf(devices, claims, pod);
  const classes = classesFor(devices, needs);
  const leftover = classes.size === 0 ? undefined : earlierClaimOf(devices, pod);
  const extendedOn = extendedClaims(pod, classes);
  const found = new Map<string, NodeDevices>();
  const unavailable = new Set<ResourceClaim>();
  const allocated = claims.filter(({ status }) => status?.allocation !== undefined);
  const failed = allocated.filter((claim) => typeof readinessOfDevices(claim, nowMs) === 'string');
  const open = claims.filter(({ status }) => status?.allocation === undefined);
  const classOf = (name: string) => devices.classes.objects.get(name);
  const allocate = makeAllocator({ slices: devices.slices, classOf, allocated: devices.allocated });
  const check = (node: Node) => {
    if (leftover !== undefined) return 'cannot schedule extended resource claim';
    const away = allocated.filter((claim) => failed.includes(claim) || !isReachable(claim, node));
    for (const claim of away) unavailable.add(claim);
    const extended = extendedOn(node);
    const wanted = extended === undefined ? open : [...open, extended.claim];
    const allocations = wanted.length === 0 ? [] : tryAllocate(() => allocate(node, wanted));
    if ('refusal' in allocations) return allocations.refusal;
    if (away.length > 0) return 'resourceclaim not available on the node';
    found.set(node.metadata.name, { allocations, extended });
    return undefined;
  };
  return { claims, leftover, problem, found, unavailable, check };
});

/** Returns a function that gives the claim for those extended resources of a pod which a node does not have itself. */
function extendedClaims(pod: Pod, classes: ResourceClasses): (node: Node) => ExtendedClaim | undefined {
  const made = new Map<string, ExtendedClaim>();
  return ({ status }) => {
    const lacking = [...classes].filter(([resource]) => cpuMilli(status?.allocatable?.[resource] ?? 0) === 0);
    if (lacking.length === 0) return undefined;
    const key = lacking.join();
    if (!made.has(key)) made.set(key, extendedClaimOf(pod, new Map(lacking)));
    return made.get(key);
  };
}

/** The most pods that share a claim (`ResourceClaimReservedForMaxSize`). */
const maxConsumers = 256;

/** Returns why the claims of a pod cannot get devices on any node. */
function problemOf(devices: DeviceObjects, claims: readonly ResourceClaim[], pod: Pod): string | undefined {
  for (const claim of claims) {
    const isFull = (claim.status?.reservedFor?.length ?? 0) >= maxConsumers;
    if (isFull && !isReservedFor(claim, pod)) return 'resourceclaim in use';
    if (claim.status?.allocation !== undefined) continue;
    const key = objectKey(claim);
    if (devices.pending.has(key)) return `resource claim ${key} is in the process of being allocated`;
    for (const { name, exactly, firstAvailable = [] } of claim.spec?.devices?.requests ?? []) {
      const classes = [
        ...(exactly === undefined ? [] : [[name, exactly.deviceClassName]]),
        ...firstAvailable.map((one) => [`${name}/${one.name}`, one.deviceClassName]),
      ];
      const missing = classes.find(([, className = '']) => !devices.classes.objects.has(className));
      if (missing !== undefined) return `request ${missing[0]}: device class ${missing[1]} does not exist`;
    }
  }
  return undefined;
}

function isReachable({ status }: ResourceClaim, node: Node): boolean {
  const selector = status?.allocation?.nodeSelector;
  return selector === undefined || matchesRequired(nodeAffinityOfTerms(selector), node);
}

function tryAllocate(allocate: () => NodeAllocation): NodeAllocation {
  try {
    return allocate();
  } catch (error) {
    if (!(error instanceof AllocationError)) throw error;
    throw new SchedulingError(`running "DynamicResources" filter plugin: ${error.message}`);
  }
}
