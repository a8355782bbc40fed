/** The scans that a run with `fastForward` leaves out, because they would find what the last one found. */

import type { Self } from '../../../protocol/actor.ts';
import type { Repetition } from '../../../protocol/fast-forward.ts';
import { readinessOf } from './readiness.ts';
import { isUnschedulable, type ScanResult } from './scan.ts';
import type { ClusterAutoscalerState } from './state.ts';

/** Returns whether a scan did nothing, and found nothing that changes with time alone. */
export function isSettled(state: ClusterAutoscalerState, { effects, states }: ScanResult): boolean {
  const { unneeded, removals, groups, nodes, pods } = state;
  const pending = [unneeded, removals, groups.growths, groups.backoffs, groups.unregistered];
  if (effects.length > 0 || pending.some(({ size }) => size > 0)) return false;
  if (states.some(({ group, ready }) => ready.length !== group.size)) return false;
  for (const node of nodes.objects.values()) if (!readinessOf(node).isReady) return false;
  for (const pod of pods.objects.values()) if (pod.metadata.deletionTimestamp || isUnschedulable(pod)) return false;
  return true;
}

/** Returns for how long scans find nothing: until an object changes, or a node that could not go is checked again. */
export function findIdleScans(self: Self<ClusterAutoscalerState>): Repetition | undefined {
  const { isSettled, unremovable, input } = self.state;
  if (!isSettled) return undefined;
  return { everyMs: input.config['scan-interval'], forMs: Math.min(...unremovable.values()) - self.monotonic() };
}
