/** The wait of a critical pod, while the kubelet stops other pods for it one after the other. */

import { toRfc3339 } from '../../../protocol/time.ts';
import { podResourceUseOf } from './admission/pod-resource-use.ts';
import { freeDevices } from './devices/plugins.ts';
import { killTimeoutMs } from './eviction/eviction.ts';
import { evictPod, retryPendingResizes, startWorker } from './pods.ts';
import { type KubeletSelf, recordPodEvent } from './state.ts';

/** Returns whether a pod is left to preempt. */
export function hasVictim({ state }: KubeletSelf): boolean {
  return state.preemption?.victims[0] !== undefined;
}

/** Terminates the next victim, with its own grace period. */
export function preemptVictim(self: KubeletSelf): void {
  const victim = self.state.preemption?.victims[0];
  if (victim === undefined || isVictimStopped(self)) return;
  const message = 'Preempted in order to admit critical pod';
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'TerminationByKubelet',
    message: 'Pod was preempted by Kubelet to accommodate a critical pod.',
    lastTransitionTime: toRfc3339(self.now()),
  };
  recordPodEvent(self, victim, 'Warning', 'Preempting', message);
  evictPod(self, victim, { reason: 'Preempting', message, condition });
}

/** Returns whether the victim's resources are free. */
export function isVictimStopped({ state }: KubeletSelf): boolean {
  return state.pods.get(state.preemption?.victims[0]?.metadata.uid ?? '')?.holds === undefined;
}

/** Returns for how many ms the kubelet waits for the victim at most. */
export function victimTimeoutMs({ state }: KubeletSelf): number {
  return killTimeoutMs(state.preemption?.victims[0]?.spec.terminationGracePeriodSeconds ?? 30);
}

/** Ends the wait for the victim, with a warning if it still runs. */
export function dropVictim(self: KubeletSelf): void {
  const isStopped = isVictimStopped(self);
  const victim = self.state.preemption?.victims.shift();
  if (victim === undefined || isStopped) return;
  const message = 'Container runtime did not kill the pod within specified grace period.';
  recordPodEvent(self, victim, 'Warning', 'ExceededGracePeriod', message);
}

/** Starts the critical pod, unless it is a static pod whose manifest has been removed meanwhile. */
export function admitCriticalPod(self: KubeletSelf): void {
  const { state } = self;
  if (state.preemption === undefined) return;
  const { critical, source } = state.preemption;
  state.preemption = undefined;
  const { uid = '' } = critical.metadata;
  const isRemoved = source === 'static' && ![...state.statics.values()].some(({ metadata }) => metadata.uid === uid);
  if (isRemoved) freeDevices(self, uid);
  else startWorker(self, critical, source, { holds: podResourceUseOf(critical) });
  retryPendingResizes(self);
}
