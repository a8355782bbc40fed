/** The health check in a run with `fastForward`: it is left out together with the heartbeats that it checks. */

import type { Self } from '../../../../protocol/actor.ts';
import { leaseKey } from '../../../../protocol/fast-forward.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { FastForwardSwitched } from '../../../../protocol/messages/system.ts';
import { deadlineOf } from '../../../client-go/deadline-heap.ts';
import { addAfter, removeKey } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import { healthKey, type NodeController } from './cache.ts';
import { flags } from './flags.ts';

/** Returns whether all nodes are Ready, and have sent heartbeats well after the last disturbance. */
export function isIdle(self: Self<NodeController['state']>, calmMs: number): boolean {
  const { known, syncs, queue } = self.state;
  if (syncs.size + known.unmarked.size > 0 || deadlineOf(queue.delayed, healthKey) === undefined) return false;
  return [...known.nodes.objects.keys(), ...known.known.keys()].every((name) => {
    const health = known.health.get(name);
    return health?.ready?.status === 'True' && self.monotonic() - health.heardAtMs < calmMs / 2;
  });
}

/** Stops the health check, or continues it at its phase, with what the checks in between would have seen. */
export function handleSwitch(self: NodeController, { isOn, heartbeats = {} }: FastForwardSwitched['body']): void {
  const { known, queue, input } = self.state;
  const nowMs = self.monotonic();
  if (isOn) {
    known.nextCheckMs = deadlineOf(queue.delayed, healthKey) ?? nowMs;
    removeKey(queue, healthKey);
    return;
  }
  const { nextCheckMs = nowMs } = known;
  const periodMs = configOf(input, flags)['node-monitor-period'];
  const checkAfter = (ms: number) => nextCheckMs + Math.ceil((ms - nextCheckMs) / periodMs) * periodMs;
  for (const [name, { ready }] of known.health) {
    // A kubelet without heartbeats is renewing its Lease just now.
    const agoMs = Math.min(heartbeats[leaseKey(name)] ?? 0, heartbeats[`nodes/${name}`] ?? 0);
    const heardAtMs = checkAfter(nowMs - agoMs);
    // What the cache has is no new heartbeat, unless the last one has come after the last check.
    const posted = conditionOf(known.nodes.objects.get(name)?.status?.conditions, 'Ready');
    const renewTime = heardAtMs < nowMs ? known.leases.get(name)?.spec?.renewTime : undefined;
    known.health.set(name, { ready: posted ?? ready, heardAtMs, renewTime });
  }
  addAfter(queue, healthKey, checkAfter(nowMs) - nowMs, nowMs);
}
