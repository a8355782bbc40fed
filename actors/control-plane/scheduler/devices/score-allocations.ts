/** The score of a node by the alternatives that its devices allow. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { SchedulingError } from '../plugin.ts';
import type { ResourceClaim } from './requested-devices.ts';

/** The most alternatives of a request (`FirstAvailableDeviceRequestMaxSize`). */
const maxAlternatives = 8;

/**
 * Returns a higher score, the earlier the possible alternatives come in their requests.
 *
 * @throws SchedulingError as Kubernetes 1.36 if one claim has devices already, and another one gets them now.
 */
export function scoreAllocations(
  claims: readonly ResourceClaim[],
  allocations: readonly resourcev1.AllocationResult[],
): number {
  if (allocations.length === 0) return 0;
  let score = 0;
  for (const [i, { spec }] of claims.entries()) {
    const allocation = allocations[i];
    if (allocation === undefined) {
      const problem = `number of allocations ${allocations.length} is smaller than number of claims`;
      throw new SchedulingError(`running Score plugins: plugin "DynamicResources" failed with: ${problem}`);
    }
    const names = new Set(allocation.devices?.results?.map(({ request }) => request));
    for (const { name, firstAvailable = [] } of spec?.devices?.requests ?? []) {
      const place = firstAvailable.findIndex((one) => names.has(`${name}/${one.name}`));
      if (place >= 0) score += maxAlternatives - place;
    }
  }
  return score;
}
