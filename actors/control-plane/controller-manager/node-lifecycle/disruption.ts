/** The effect of unhealthy zones on evictions (`handleDisruption`). */

import type { Node } from '../../../../protocol/objects.ts';
import { add } from '../../../client-go/work-queue.ts';
import { type ControllerConfig, configOf } from '../controller/config.ts';
import { evictionsKey, type NodeController } from './cache.ts';
import { flags } from './flags.ts';
import type { NodeObservation } from './health.ts';
import {
  detectDisruption,
  type EvictionZone,
  setRate,
  stateOf,
  type ZoneCount,
  type ZoneState,
  zoneOf,
} from './zones.ts';

const excludedLabel = 'node.kubernetes.io/exclude-disruption';

/** Counts the nodes of each zone and sets its eviction rate. Returns the nodes to mark as reachable again. */
export function handleDisruption(self: NodeController, observations: readonly NodeObservation[]): Node[] {
  const { known, input } = self.state;
  const config = configOf(input, flags);
  if (config['old-behaviours'].includes('kubernetes#24597')) return [];
  const counts = countZones(observations);
  const states = new Map<string, ZoneState>();
  for (const [name, count] of counts) states.set(name, stateOf(count, config['unhealthy-zone-threshold']));
  const disruption = detectDisruption(known.zones, states);
  for (const name of known.zones.keys()) if (!counts.has(name)) known.zones.delete(name);
  if (disruption === 'total') return stopEvictions(self);
  if (disruption === 'over') restartGracePeriods(self);
  if (disruption === 'same') return [];
  for (const [name, zone] of known.zones) {
    const state = states.get(name) ?? 'normal';
    if (disruption === 'local' && zone.state === state) continue;
    setRate(zone, rateOf(config, state, counts.get(name)), self.monotonic());
    zone.state = state;
    add(self.state.queue, evictionsKey);
  }
  return [];
}

function countZones(observations: readonly NodeObservation[]): Map<string, ZoneCount> {
  const counts = new Map<string, ZoneCount>();
  for (const { node, current } of observations) {
    if (node.metadata.labels?.[excludedLabel] !== undefined) continue;
    const name = zoneOf(node);
    const count = counts.get(name) ?? { ready: 0, notReady: 0 };
    counts.set(name, count);
    if (current?.status === 'True') count.ready++;
    else count.notReady++;
  }
  return counts;
}

/** Stops all evictions because no node is ready. More likely, this machine is disconnected. */
function stopEvictions(self: NodeController): Node[] {
  const { known } = self.state;
  self.log('warn', 'no node is ready: all evictions stop');
  for (const zone of known.zones.values()) {
    setRate(zone, 0, self.monotonic());
    zone.state = 'full';
  }
  return [...known.nodes.objects.values()];
}

/** Restarts the grace period of all nodes, since no node could be observed in the meantime. */
function restartGracePeriods(self: NodeController): void {
  const { health } = self.state.known;
  self.log('info', 'some nodes are ready: evictions begin anew');
  for (const [name, one] of health) health.set(name, { ...one, heardAtMs: self.monotonic() });
}

/**
 * Returns the eviction rate of a zone. If all its nodes are not ready, it has the usual rate, as long as another zone
 * is healthy.
 */
function rateOf(
  config: ControllerConfig<typeof flags>,
  state: EvictionZone['state'],
  count: ZoneCount | undefined,
): number {
  if (state !== 'partial') return config['node-eviction-rate'];
  const size = (count?.ready ?? 0) + (count?.notReady ?? 0);
  return size > config['large-cluster-size-threshold'] ? config['secondary-node-eviction-rate'] : 0;
}
