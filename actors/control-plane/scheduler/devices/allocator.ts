/** The allocator of devices: it finds devices on a node for all claims of a pod (`structured.Allocator`). */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { ResourceSlice } from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { Node } from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';
import type { AllocatedDevices } from './allocated-devices.ts';
import { allocationOf } from './allocation-result.ts';
import type { FreeCounters } from './counters.ts';
import { DeviceSearch } from './device-search.ts';
import { gatherPools } from './pools.ts';
import type { DeviceClass, ResourceClaim } from './requested-devices.ts';

/** The devices of a cluster. */
export interface DeviceInventory {
  readonly slices: Store<ResourceSlice>;
  readonly classOf: (name: string) => DeviceClass | undefined;
  readonly allocated: AllocatedDevices;
}

/** The result for a node: an allocation for each claim, or why there is none. */
export type NodeAllocation = readonly resourcev1.AllocationResult[] | { readonly refusal: string };

/** Returns a function that allocates devices on a node. It is for one pod: what it computes once must not change. */
export function makeAllocator(
  inventory: DeviceInventory,
): (node: Node, claims: readonly ResourceClaim[]) => NodeAllocation {
  const free: FreeCounters = new Map();
  return (node, claims) => {
    const { slices, classOf, allocated } = inventory;
    const pools = gatherPools(slices, node);
    const found = new DeviceSearch(claims, { node, pools, classOf }, allocated, free).run();
    if (found !== undefined) {
      return claims.map((claim, i) => allocationOf(claim, found[i] ?? { devices: [], alternatives: [] }, node));
    }
    const isInvalid = pools.some(({ state }) => state === 'invalid');
    return { refusal: isInvalid ? 'invalid resource pools were encountered' : 'cannot allocate all claims' };
  };
}
