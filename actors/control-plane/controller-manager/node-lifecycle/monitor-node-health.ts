/** The health check of all nodes, every `node-monitor-period` (`monitorNodeHealth`). */

import { copyWith } from '../../../../protocol/copy-object.ts';
import type { Node, NodeCondition, Pod } from '../../../../protocol/objects.ts';
import { addAfter } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import { liveReadCall, replaceCall } from '../controller/patches.ts';
import { type PartialTable, stagesOf } from '../controller/stages.ts';
import { requeueAfter } from '../controller/sync.ts';
import { evictionsKey, type NodeCache, type NodeController, podsOn, recordNodeEvent, zoneFor } from './cache.ts';
import { handleDisruption } from './disruption.ts';
import { flags } from './flags.ts';
import { type HealthDecision, healthWhenMarked, type NodeObservation, tryUpdateNodeHealth } from './health.ts';
import { handleMarkResult, markCall, podsToMark } from './mark-pods-not-ready.ts';
import {
  handleTaintResults,
  refreshCalls,
  retryTaints,
  startTaints,
  type TaintWork,
  taintCalls,
} from './taint-writes.ts';
import {
  hasTaint,
  noExecuteChange,
  notReadyTaint,
  reachableChange,
  type TaintChange,
  unreachableTaint,
} from './taints.ts';
import { dequeueNode, enqueueNode } from './zones.ts';

/**
 * The time until the next eviction pass, in ms. Kubernetes makes one every 100 ms, so this is the mean. By then the
 * caches show the new condition.
 */
const untilPassMs = 50;

/** The most attempts to write a status (`NodeHealthUpdateRetry`). */
const triesMax = 5;

/** A node whose new status is still to be written. */
type SilentNode = HealthDecision & { readonly node: Node };

/** What a check has found. */
interface HealthCheck {
  readonly findings: readonly NodeObservation[];
  /** The taint changes by node. A later change replaces an earlier one. */
  readonly changes: ReadonlyMap<string, TaintChange>;
}

/** The stages of a check, in their order, and the data of each. */
export interface HealthStages {
  reporting: HealthCheck & { readonly open: readonly SilentNode[]; readonly tries: number };
  rereading: HealthStages['reporting'];
  /** The pods that are marked, with their nodes. */
  marking: {
    readonly marks: readonly { readonly node: string; readonly pod: Pod }[];
    readonly changes: ReadonlyMap<string, TaintChange>;
  };
  tainting: { readonly taints: TaintWork };
  refreshing: { readonly taints: TaintWork };
}

const { stage, enter } = stagesOf<NodeCache, HealthStages>();

/** The stages of the health check. */
export const healthStages: PartialTable<NodeCache, HealthStages> = {
  /** Marks silent nodes as Unknown. */
  reporting: stage({
    next: ['rereading', 'marking'],
    calls: (_self, { open }) => open.map(({ changed, node }) => replaceCall('nodes', changed ?? node, 'status')),
    after(self, check, answers) {
      const { health, leases } = self.state.known;
      const findings = [...check.findings];
      const failed = check.open.filter((decision, index) => {
        const written = answers[index]?.object;
        if (written === undefined) return true;
        const { name } = written.metadata;
        health.set(name, healthWhenMarked(decision, leases.get(name)));
        findings.push({ node: written, observed: decision.observed, current: decision.current });
        return false;
      });
      // A node whose status cannot be written waits for the next check. Its pods are not evicted.
      return failed.length > 0 && check.tries < triesMax
        ? enter('rereading', copyWith(check, { findings, open: failed }))
        : collectChanges(self, { ...check, findings });
    },
  }),

  rereading: stage({
    next: ['reporting'],
    calls: (_self, { open }) => open.map(({ node }) => liveReadCall('nodes', node)),
    after(self, check, answers) {
      const { findings, open } = checkNodes(
        self,
        answers.flatMap(({ object }) => object ?? []),
      );
      return enter('reporting', {
        ...check,
        findings: [...check.findings, ...findings],
        open,
        tries: check.tries + 1,
      });
    },
  }),

  /** Marks the pods of nodes that are not ready. */
  marking: stage({
    next: ['tainting'],
    calls: (self, { marks }) => marks.map(({ pod }) => markCall(pod, self.now())),
    after(self, { marks, changes }, answers) {
      marks.forEach(({ node, pod }, index) => {
        if (!handleMarkResult(self, pod, answers[index])) self.state.known.unmarked.add(node);
      });
      return enter('tainting', { taints: startTaints([...changes.values()]) });
    },
  }),

  /** Updates the taints of nodes whose readiness has changed. */
  tainting: stage({
    next: ['refreshing'],
    calls: (self, { taints }) => taintCalls(taints, self.now()),
    after({ state }, { taints }, answers) {
      const left = handleTaintResults(taints, answers);
      return left.open.length > 0
        ? enter('refreshing', { taints: left })
        : requeueAfter(configOf(state.input, flags)['node-monitor-period']);
    },
  }),

  refreshing: stage({
    next: ['tainting'],
    calls: (_self, { taints }) => refreshCalls(taints),
    after: (_self, { taints }, answers) => enter('tainting', { taints: retryTaints(taints, answers) }),
  }),
};

/** Begins the check. */
export function beginHealthCheck(self: NodeController) {
  const changes = new Map<string, TaintChange>();
  handleNodeListChanges(self, changes);
  return enter('reporting', { changes, tries: 1, ...checkNodes(self, self.state.known.nodes.objects.values()) });
}

/** Handles new and removed nodes. */
function handleNodeListChanges(self: NodeController, changes: Map<string, TaintChange>): void {
  const { nodes, known, health } = self.state.known;
  for (const [name, node] of nodes.objects) {
    zoneFor(self, node);
    if (known.has(name)) continue;
    recordNodeEvent(self, node, 'RegisteredNode', `Node ${name} event: Registered Node ${name} in Controller`);
    known.set(name, node);
    markReachable(self, changes, node);
  }
  if (known.size === nodes.objects.size) return;
  for (const [name, node] of known) {
    if (nodes.objects.has(name)) continue;
    recordNodeEvent(self, node, 'RemovingNode', `Node ${name} event: Removing Node ${name} from Controller`);
    known.delete(name);
    health.delete(name);
  }
}

/** Checks nodes. The result is known at once, unless a new status must be written first. */
function checkNodes(self: NodeController, nodes: Iterable<Node>) {
  const { known, input } = self.state;
  const grace = {
    monitorMs: configOf(input, flags)['node-monitor-grace-period'],
    startupMs: configOf(input, flags)['node-startup-grace-period'],
  };
  const clocks = { nowMs: self.now(), monotonicMs: self.monotonic() };
  const findings = [] as NodeObservation[];
  const open = [] as SilentNode[];
  for (const node of nodes) {
    const { name } = node.metadata;
    const before = known.health.get(name);
    const decision = tryUpdateNodeHealth(node, before, known.leases.get(name), grace, clocks);
    if (decision.health !== before) known.health.set(name, decision.health);
    if (decision.changed !== undefined) open.push({ node, ...decision });
    else findings.push({ node, observed: decision.observed, current: decision.current });
  }
  return { findings, open };
}

/** Decides for all nodes whose taints change and whose pods are marked. */
function collectChanges(self: NodeController, check: HealthCheck) {
  const changes = new Map(check.changes);
  const marks: { node: string; pod: Pod }[] = [];
  for (const finding of check.findings) {
    if (finding.current === undefined) continue;
    updateTaints(self, changes, finding.node, finding.current);
    collectMarks(self, finding, marks);
  }
  for (const node of handleDisruption(self, check.findings)) markReachable(self, changes, node);
  return enter('marking', { marks, changes });
}

/** Updates the taints of a node by its present condition (`processTaintBaseEviction`). */
function updateTaints(self: NodeController, changes: Map<string, TaintChange>, node: Node, ready: NodeCondition): void {
  if (ready.status === 'True') {
    markReachable(self, changes, node);
    return;
  }
  const [own, other] = ready.status === 'False' ? [notReadyTaint, unreachableTaint] : [unreachableTaint, notReadyTaint];
  const change = noExecuteChange(node, ready);
  if (change === undefined) return;
  if (hasTaint(node, other)) {
    changes.set(node.metadata.name, change);
    return;
  }
  const zone = zoneFor(self, node);
  const isEvicting = self.state.known.evicting.has(node.metadata.name);
  if (!hasTaint(node, own) && !isEvicting) dequeueNode(zone, node.metadata.name);
  if (enqueueNode(zone, node.metadata.name, self.monotonic()))
    addAfter(self.state.queue, evictionsKey, untilPassMs, self.monotonic());
}

function markReachable(self: NodeController, changes: Map<string, TaintChange>, node: Node): void {
  const { name } = node.metadata;
  if (node.spec?.taints !== undefined || changes.has(name)) changes.set(name, reachableChange(node));
  dequeueNode(zoneFor(self, node), name);
}

/** Collects the pods to mark when their node becomes not ready. Failed attempts are repeated at every check. */
function collectMarks(
  self: NodeController,
  { node, observed, current }: NodeObservation,
  marks: { node: string; pod: Pod }[],
): void {
  const { known } = self.state;
  const { name } = node.metadata;
  const becameNotReady = observed.status === 'True' && current?.status !== 'True';
  if (becameNotReady) recordNodeEvent(self, node, 'NodeNotReady', `Node ${name} status is now: NodeNotReady`);
  const isRetry = known.unmarked.delete(name) && observed.status !== 'True';
  if (!becameNotReady && !isRetry) return;
  for (const pod of podsToMark(podsOn(known, name))) marks.push({ node: name, pod });
}
