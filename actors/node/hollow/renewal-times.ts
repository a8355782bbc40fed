/** When a hollow node renews its Lease. */

import { fnv1a } from '../../../protocol/texts.ts';
import { renewIntervalMs } from '../kubelet/heartbeat/lease.ts';
import { renewPeriodMs } from '../kubelet/heartbeat/lease-writer.ts';
import type { HollowSelf } from './state.ts';

/** The time between two ticks, as a share of the interval. Thirty ticks are a kubelet's interval with its mean jitter. */
const tickShare = 0.034;

/**
 * Returns the ms until the next renewal. If all renewals are sent, the nodes of one /24 use the kubelet's jitter of 4 %
 * to wait for a common tick. About eight then share one wake-up of a live cluster, and one sync of its disk.
 */
export function msUntilRenewal(self: HollowSelf): number {
  const { input, startedMs, jitter } = self.state;
  const { config, node } = input;
  if (!config['send-all-renewals']) return renewPeriodMs(self);
  const intervalMs = renewIntervalMs(config['node-lease-duration-seconds']);
  const tickMs = intervalMs * tickShare;
  const offsetMs = fnv1a(node.address.slice(0, node.address.lastIndexOf('.')));
  // Nodes that register together would otherwise share one tick for good.
  const leastMs = self.monotonic() - startedMs < intervalMs * jitter ? intervalMs * jitter : intervalMs;
  return leastMs + tickMs - ((self.now() + leastMs + offsetMs) % tickMs);
}
