/** The control group of a container, which the runtime makes and a resize changes. */

import { containerWeight, quotaOfLimit } from '../../../protocol/kubernetes/cpu-shares.ts';
import type { ContainerResources } from '../../../protocol/messages/cri.ts';
import type { ProcessorGroup } from '../../../protocol/processor.ts';

/** Returns the weight and the limit of a container. Without a request it has that of its limit. */
export function processorGroupOf({ cpuRequestMilli, cpuLimitMilli = 0 }: ContainerResources): ProcessorGroup {
  const weight = containerWeight(cpuRequestMilli ?? cpuLimitMilli);
  return cpuLimitMilli > 0 ? { weight, quotaMs: quotaOfLimit(cpuLimitMilli) } : { weight };
}
