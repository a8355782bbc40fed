/** The health check in a run with `fastForward`: it stands still together with the heartbeats that it checks. */

import type { Self } from '../../../../protocol/actor.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { FastForwardSwitched } from '../../../../protocol/messages/system.ts';
import { deadlineOf } from '../../../client-go/deadline-heap.ts';
import { addAfter, removeKey } from '../../../client-go/work-queue.ts';
import { healthKey, type NodeController } from './cache.ts';

/** Returns whether all nodes are Ready, and have sent heartbeats well after the last disturbance. */
export function isIdle(self: Self<NodeController['state']>, calmMs: number): boolean {
  const { known, syncs, queue } = self.state;
  if (syncs.size + known.unmarked.size > 0 || deadlineOf(queue.delayed, healthKey) === undefined) return false;
  return [...known.nodes.objects.keys(), ...known.known.keys()].every((name) => {
    const health = known.health.get(name);
    return health?.ready?.status === 'True' && self.monotonic() - health.heardAtMs < calmMs / 2;
  });
}

/** Stops the health check, or continues it as if no time had passed. */
export function handleSwitch(self: NodeController, { isOn, skippedMs }: FastForwardSwitched['body']): void {
  const { known, queue } = self.state;
  const nowMs = self.monotonic();
  if (isOn) {
    known.untilCheckMs = (deadlineOf(queue.delayed, healthKey) ?? nowMs) - nowMs;
    removeKey(queue, healthKey);
    return;
  }
  for (const [name, { ready, heardAtMs, renewTime }] of known.health) {
    // The status that a node has posted meanwhile is no new heartbeat.
    const posted = conditionOf(known.nodes.objects.get(name)?.status?.conditions, 'Ready');
    known.health.set(name, { ready: posted ?? ready, heardAtMs: heardAtMs + skippedMs, renewTime });
  }
  addAfter(queue, healthKey, known.untilCheckMs ?? 0, nowMs);
}
