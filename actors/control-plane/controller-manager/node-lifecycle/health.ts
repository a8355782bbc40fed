/**
 * The decision whether a node is alive, by the changes of its status and lease, measured with this machine's clock
 * only.
 */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { Lease, Node, NodeCondition } from '../../../../protocol/objects.ts';
import { fromRfc3339, isEarlier, toRfc3339 } from '../../../../protocol/time.ts';

/** The last observed heartbeats of a node. */
export interface NodeHealth {
  /** The Ready condition, or undefined if there was none. */
  readonly ready: NodeCondition | undefined;
  /** When the last heartbeat was observed, in ms since boot, so that a changed wall clock has no effect. */
  readonly heardAtMs: number;
  /** The renewTime of the lease, as text. */
  readonly renewTime: string | undefined;
}

/** How long a node may be silent, in ms, if it has reported a status before, and if it never has. */
export interface GracePeriods {
  readonly monitorMs: number;
  readonly startupMs: number;
}

/** The times of this machine's two clocks, in ms. */
export interface Clocks {
  readonly nowMs: number;
  readonly monotonicMs: number;
}

/** The result of the health check for one node. */
export interface NodeObservation {
  readonly node: Node;
  readonly observed: NodeCondition;
  readonly current: NodeCondition | undefined;
}

/** The decision on a node. */
export interface HealthDecision {
  readonly health: NodeHealth;
  /** The Ready condition before the check (`Unknown` if there was none), and after it. */
  readonly observed: NodeCondition;
  readonly current: NodeCondition | undefined;
  /** The node with its new status, if it has been silent for too long. */
  readonly changed: Node | undefined;
}

const kubeletConditions = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'];

/** Decides whether the conditions of a node become `Unknown` (`tryUpdateNodeHealth`). */
export function tryUpdateNodeHealth(
  node: Node,
  before: NodeHealth | undefined,
  lease: Lease | undefined,
  grace: GracePeriods,
  clocks: Clocks,
): HealthDecision {
  const { nowMs, monotonicMs } = clocks;
  const ready = conditionOf(node.status?.conditions, 'Ready');
  const observed = ready ?? neverReady(node);
  const graceMs = ready === undefined ? grace.startupMs : grace.monitorMs;
  const health = withLease(withStatus(node, ready, before, clocks), before, lease, monotonicMs);
  // A real check takes time too, so that one that is due when the grace period ends comes after it. Here it is on time.
  if (monotonicMs < health.heardAtMs + graceMs) return { health, observed, current: ready, changed: undefined };
  const changed = markUnknown(node, nowMs);
  const current = conditionOf(changed.status?.conditions, 'Ready');
  return { health, observed, current, changed: current === ready ? undefined : changed };
}

/** Returns the health of a node after it was marked as `Unknown`. */
export function healthWhenMarked({ health, current }: HealthDecision, lease: Lease | undefined): NodeHealth {
  return { ready: current, heardAtMs: health.heardAtMs, renewTime: lease?.spec?.renewTime };
}

function neverReady({ metadata }: Node): NodeCondition {
  const since = metadata.creationTimestamp;
  const times = since === undefined ? {} : { lastHeartbeatTime: since, lastTransitionTime: since };
  return { type: 'Ready', status: 'Unknown', ...times };
}

function withStatus(
  { metadata }: Node,
  ready: NodeCondition | undefined,
  before: NodeHealth | undefined,
  { nowMs, monotonicMs }: Clocks,
): NodeHealth {
  if (ready === undefined) {
    if (before !== undefined) return before.ready === undefined ? before : { ...before, ready };
    const { creationTimestamp } = metadata;
    const ageMs = creationTimestamp === undefined ? 0 : nowMs - fromRfc3339(creationTimestamp);
    return { ready, heardAtMs: monotonicMs - ageMs, renewTime: undefined };
  }
  const isOld = before?.ready !== undefined && before.ready.lastHeartbeatTime === ready.lastHeartbeatTime;
  return isOld ? before : { ready, heardAtMs: monotonicMs, renewTime: undefined };
}

/** Counts a renewed lease as a heartbeat, whatever the status says. */
function withLease(
  health: NodeHealth,
  before: NodeHealth | undefined,
  lease: Lease | undefined,
  monotonicMs: number,
): NodeHealth {
  const renewTime = lease?.spec?.renewTime;
  if (lease === undefined || !isLater(renewTime, before?.renewTime)) return health;
  return { ready: health.ready, heardAtMs: monotonicMs, renewTime };
}

function isLater(renewTime: string | undefined, before: string | undefined): boolean {
  if (before === undefined) return true;
  if (renewTime === undefined || renewTime === before) return false;
  return isEarlier(before, renewTime);
}

function markUnknown(node: Node, nowMs: number): Node {
  const lastTransitionTime = toRfc3339(nowMs);
  const conditions = (node.status?.conditions ?? []).map((condition): NodeCondition => {
    if (!kubeletConditions.includes(condition.type) || condition.status === 'Unknown') return condition;
    const message = 'Kubelet stopped posting node status.';
    return { ...condition, status: 'Unknown', reason: 'NodeStatusUnknown', message, lastTransitionTime };
  });
  for (const type of kubeletConditions) {
    if (conditionOf(node.status?.conditions, type) !== undefined) continue;
    const { creationTimestamp } = node.metadata;
    const heartbeat = creationTimestamp === undefined ? {} : { lastHeartbeatTime: creationTimestamp };
    const reason = 'NodeStatusNeverUpdated';
    const message = 'Kubelet never posted node status.';
    conditions.push({ type, status: 'Unknown', ...heartbeat, lastTransitionTime, reason, message });
  }
  return { ...node, status: { ...node.status, conditions } };
}
