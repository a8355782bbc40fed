/**
 * Graceful node shutdown, as by the kubelet's shutdown manager (pkg/kubelet/nodeshutdown): the node is not ready, new pods are
 * refused, and the pods are terminated, the critical ones last.
 */

import { reportOmission } from '../../../protocol/assumptions.ts';
import type { FoldersSync } from '../../../protocol/messages/container.ts';
import type { ShutdownProgress } from '../../../protocol/messages/node-shutdown.ts';
import { clusterOf, nodeAddress } from '../../../protocol/subjects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { criticalPriority } from './admission/admission.ts';
import { evictPod } from './pods.ts';
import { type KubeletSelf, recordNodeEvent } from './state.ts';

/**
 *   up ─► regular ─ all stopped, or out of time ─► critical ─ the same ─► releasing ─► over
 *    └─ without a grace period ─────────────────────────────────────────────────────────┘
 */
export const shutdownRegion = {
  initial: 'up',
  states: {
    up: {
      on: {
        'node.shutdown': [
          { guard: 'hasShutdownGrace', actions: 'beginShutdown', target: 'regular' },
          { actions: 'reportAbruptShutdown', target: 'over' },
        ],
      },
    },
    regular: {
      entry: 'stopRegularPods',
      on: { 'group.stopped': { guard: 'isGroupStopped', target: 'critical' } },
      after: { regularGrace: 'critical' },
    },
    critical: {
      entry: 'stopCriticalPods',
      on: { 'group.stopped': { guard: 'isGroupStopped', target: 'releasing' } },
      after: { criticalGrace: 'releasing' },
    },
    releasing: { entry: 'syncDisks', after: { systemStop: 'over' } },
    over: { entry: 'endShutdown' },
  },
} as const;

/** The ms that systemd needs to stop the kubelet, which reports the last pods meanwhile. An estimate. */
export const systemStopMs = 2000;

/** Returns the ms for regular pods. */
export function regularGraceMs(self: KubeletSelf): number {
  return wholeSeconds(self.state.input.config['shutdown-grace-period'] - criticalGraceMs(self));
}

/** Returns the ms for critical pods. */
export function criticalGraceMs({ state }: KubeletSelf): number {
  return wholeSeconds(state.input.config['shutdown-grace-period-critical-pods']);
}

function wholeSeconds(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

/** Returns whether the kubelet delays a shutdown. */
export function hasShutdownGrace(self: KubeletSelf): boolean {
  return regularGraceMs(self) >= 0 && regularGraceMs(self) + criticalGraceMs(self) > 0;
}

/** Reports that the machine only loses power. A real one's systemd would first signal the containers. */
export function reportAbruptShutdown(self: KubeletSelf): void {
  const why =
    regularGraceMs(self) < 0
      ? 'shutdown-grace-period-critical-pods exceeds shutdown-grace-period'
      : 'its kubelet has no shutdown-grace-period';
  const text = `the shutdown of ${self.state.input.node.name} is simulated as a power cut, because ${why}`;
  reportOmission(self, { name: 'settings', subject: 'shutdown-grace-period', text });
}

/** Begins the shutdown. The node's status is posted at once. */
export function beginShutdown(self: KubeletSelf): void {
  self.state.runtime = { ...self.state.runtime, isShuttingDown: true };
  recordNodeEvent(self, 'Normal', 'Shutdown', 'Shutdown manager detected shutdown event');
  self.raise({ type: 'node.closing' });
}

const message = 'Pod was terminated in response to imminent node shutdown.';

/** Terminates the critical pods or the others. Only the priority counts, also for static pods. */
export function stopGroup(self: KubeletSelf, isCritical: boolean): void {
  const seconds = (isCritical ? criticalGraceMs(self) : regularGraceMs(self)) / 1000;
  const pods = [...self.state.pods.values()]
    .flatMap(({ pod, holds }) => (holds === undefined ? [] : [pod]))
    .filter(({ spec }) => (spec.priority ?? 0) >= criticalPriority === isCritical);
  const lastTransitionTime = toRfc3339(self.now());
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'TerminationByKubelet',
    message,
    lastTransitionTime,
  };
  for (const pod of pods) {
    const graceSeconds = Math.min(seconds, pod.spec.terminationGracePeriodSeconds ?? seconds);
    evictPod(self, pod, { reason: 'Terminated', message, condition }, graceSeconds);
  }
  self.state.shutdown = { stopping: pods.map(({ metadata }) => metadata.uid ?? '') };
  checkShutdown(self);
}

/** Returns whether all pods that were terminated last have stopped. */
export function isGroupStopped({ state }: KubeletSelf): boolean {
  return state.shutdown?.stopping.every((uid) => state.pods.get(uid)?.holds === undefined) === true;
}

/** Lets a shutdown continue if it waits for no more pods. */
export function checkShutdown(self: KubeletSelf): void {
  if (isGroupStopped(self)) self.raise({ type: 'group.stopped' });
}

/** Saves what the pods have not synced, as systemd does before it powers off. */
export function syncDisks(self: KubeletSelf): void {
  self.send<FoldersSync>(
    nodeAddress(clusterOf(self.address), self.state.input.node.name, 'runtime'),
    'folders.sync',
    undefined,
  );
}

/** Lets the machine power off. */
export function endShutdown({ state }: KubeletSelf): void {
  state.shutdown = { stopping: [], isOver: true };
}

/** Returns how far the shutdown is. */
export function readShutdown(self: KubeletSelf): ShutdownProgress {
  const delayMs = regularGraceMs(self) + criticalGraceMs(self) + systemStopMs;
  return { boot: self.boot, delayMs, isOver: self.state.shutdown?.isOver === true };
}
