/**
 * The pass that taints the nodes whose pods are to be evicted, at the rate of their zone (`doNoExecuteTaintingPass`).
 */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { type PartialTable, stagesOf } from '../controller/stages.ts';
import { requeueAfter, type SyncEnd } from '../controller/sync.ts';
import { type NodeCache, type NodeController, zoneFor } from './cache.ts';
import {
  handleTaintResults,
  refreshCalls,
  retryTaints,
  startTaints,
  type TaintWork,
  taintCalls,
} from './taint-writes.ts';
import { noExecuteChange, type TaintChange } from './taints.ts';
import { type EvictionZone, nextNode, requeueNode, untilNextNodeMs } from './zones.ts';

/** The delay before a node without a Ready condition is checked again, in ms. */
const retryMs = 50;

/** The stages of the pass, and the data of each. */
export interface EvictionStages {
  'tainting evictions': TaintWork;
  'refreshing evictions': TaintWork;
}

const { stage, enter } = stagesOf<NodeCache, EvictionStages>();

/** The stages of the pass over the queues of all zones. */
export const evictionStages: PartialTable<NodeCache, EvictionStages> = {
  'tainting evictions': stage({
    next: ['refreshing evictions'],
    calls: (self, taints) => taintCalls(taints, self.now()),
    after(self, taints, answers) {
      const left = handleTaintResults(taints, answers);
      return left.open.length > 0 ? enter('refreshing evictions', left) : endPass(self, left);
    },
  }),

  'refreshing evictions': stage({
    next: ['tainting evictions'],
    calls: (_self, taints) => refreshCalls(taints),
    after: (_self, taints, answers) => enter('tainting evictions', retryTaints(taints, answers)),
  }),
};

/** Begins the pass. */
export function beginEvictions(self: NodeController) {
  return enter('tainting evictions', startTaints(dueChanges(self)));
}

function dueChanges(self: NodeController): TaintChange[] {
  const changes: TaintChange[] = [];
  for (const zone of self.state.known.zones.values()) {
    for (let name = nextNode(zone, self.monotonic()); name !== undefined; name = nextNode(zone, self.monotonic())) {
      const change = changeOf(self, zone, name);
      if (change === undefined) continue;
      self.state.known.evicting.add(name);
      changes.push(change);
    }
  }
  return changes;
}

/** Returns the taint change of a node, or undefined if the node is gone or ready again. */
function changeOf(self: NodeController, zone: EvictionZone, name: string): TaintChange | undefined {
  const node = self.state.known.nodes.objects.get(name);
  if (node === undefined) return undefined;
  const ready = conditionOf(node.status?.conditions, 'Ready');
  if (ready === undefined) requeueNode(zone, name, self.monotonic() + retryMs);
  return ready === undefined ? undefined : noExecuteChange(node, ready);
}

function endPass(self: NodeController, { failed }: TaintWork): SyncEnd {
  const { zones, nodes, evicting } = self.state.known;
  evicting.clear();
  for (const name of failed) {
    const node = nodes.objects.get(name);
    if (node !== undefined) requeueNode(zoneFor(self, node), name, self.monotonic());
  }
  let againMs: number | undefined;
  for (const zone of zones.values()) {
    const ms = untilNextNodeMs(zone, self.monotonic());
    if (ms !== undefined && (againMs === undefined || ms < againMs)) againMs = ms;
  }
  // Kubernetes makes this pass every 100 ms (`NodeEvictionPeriod`).
  return requeueAfter(againMs === undefined ? undefined : Math.max(100, Math.ceil(againMs)));
}
