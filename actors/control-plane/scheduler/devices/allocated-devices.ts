/** The devices that claims have. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { parseAmounts, type UsedCapacity, useCapacity } from './capacity.ts';

/** The allocated devices of a cluster, by id. Access for administrators does not count. */
export interface AllocatedDevices {
  /** The devices that one claim has alone. */
  readonly dedicated: Set<string>;
  /** What claims use of shared devices. */
  readonly shared: UsedCapacity;
}

/** Makes an empty table. */
export function makeAllocatedDevices(): AllocatedDevices {
  return { dedicated: new Set(), shared: new Map() };
}

/** Adds the devices of an allocation, or removes them. */
export function countAllocation(
  { dedicated, shared }: AllocatedDevices,
  allocation: resourcev1.AllocationResult | undefined,
  sign: 1n | -1n,
): void {
  for (const { driver, pool, device, adminAccess, shareID, consumedCapacity } of allocation?.devices?.results ?? []) {
    if (adminAccess) continue;
    const id = `${driver}/${pool}/${device}`;
    if (shareID !== undefined) useCapacity(shared, id, parseAmounts(consumedCapacity), sign);
    else if (sign > 0n) dedicated.add(id);
    else dedicated.delete(id);
  }
}
