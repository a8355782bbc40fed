/** The kubelet's eviction manager: it looks at its node, sets its conditions, and evicts pods if something is short. */

import type { ContainerUsage, DiskPressured, RuntimeStats, RuntimeUsage } from '../../../../protocol/messages/cri.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { isCritical } from '../admission/admission.ts';
import { evictPod } from '../pods.ts';
import { type KubeletSelf, type KubeletState, recordNodeEvent, recordPodEvent, workerContextOf } from '../state.ts';
import { describeEviction } from './eviction-message.ts';
import { exceededLimit } from './local-storage.ts';
import type { PodUsage } from './pod-ranking.ts';
import { mostUrgent, observePressure, pressureEndMs } from './pressure.ts';
import { type SignalDefinition, signals } from './signals.ts';
import { crossedThresholds, type Threshold, thresholdsOf } from './thresholds.ts';

/** The period in which the kubelet looks at its node (`evictionMonitoringPeriod`). */
const monitoringPeriodMs = 10_000;
/** The grace period for hard thresholds (`immediateEvictionGracePeriodSeconds`). */
const immediateGraceSeconds = 1;
/** How long the kubelet waits until an evicted pod is killed, at least, and until the rest of it is gone. */
const minKillTimeoutMs = 10_000;
const cleanupTimeoutMs = 30_000;

/** Requests what the node has left, and what its containers use. */
export function observeNode(self: KubeletSelf): void {
  const { eviction } = self.state;
  eviction.lookedMs = self.monotonic();
  eviction.isCalled = false;
  eviction.evicted = [];
  eviction.reclaim = eviction.reclaim === 'wanted' ? 'done' : 'none';
  const options = { deadlineMs: monitoringPeriodMs, note: { about: 'eviction' } } as const;
  self.request<RuntimeStats>(workerContextOf(self).runtime, 'runtime.stats', {}, options);
}

/** Remembers that something got short while the kubelet looked: the answer may be older. */
export function rememberShortage({ state }: KubeletSelf): void {
  state.eviction.isCalled = true;
}

/** Applies the eviction thresholds to the measured usage. Evicts one pod at most, or all that exceed their storage limits. */
export function manageEvictions(self: KubeletSelf, { body }: RuntimeUsage): void {
  const { eviction, input } = self.state;
  const { observations = {}, containers } = body;
  const thresholds = thresholdsOf(input.config);
  const times = { nowMs: eviction.lookedMs, transitionMs: input.config['eviction-pressure-transition-period'] };
  eviction.pressure = observePressure(eviction.pressure, thresholds, observations, times);
  const pods = activePods(self.state, containers);
  if (evictForStorage(self, pods)) return;
  const threshold = mostUrgent(thresholds, eviction.pressure.driving);
  if (threshold === undefined) return;
  const { resource, rank, fileSystem } = signals[threshold.signal] as SignalDefinition;
  if (eviction.reclaim === 'none') {
    recordNodeEvent(self, 'Warning', 'EvictionThresholdMet', `Attempting to reclaim ${resource}`);
    // Where images have a disk of their own, there is nothing to delete on the other one.
    if (fileSystem === 'imagefs' || (fileSystem === 'nodefs' && body.hasImageDisk !== true)) {
      eviction.reclaim = 'wanted';
      return;
    }
  }
  const victim = rank(pods).find(({ pod }) => !isCritical(pod));
  if (victim === undefined) return;
  const { status, annotations } = describeEviction(victim, threshold, observations, toRfc3339(self.now()));
  recordPodEvent(self, victim.pod, 'Warning', 'Evicted', status.message, annotations);
  const graceSeconds = graceSecondsOf(victim, threshold, input.config['eviction-max-pod-grace-period']);
  evictPod(self, victim.pod, status, graceSeconds);
  awaitEnd(self, [victim], graceSeconds);
}

/** Evicts all pods that have more on disk than they may. Returns whether there were any. */
function evictForStorage(self: KubeletSelf, pods: readonly PodUsage[]): boolean {
  const { exceeding } = self.state.eviction;
  const evicted = pods.filter((usage) => {
    const measuredMs = exceeding.get(usage.pod.metadata.uid ?? '');
    if (measuredMs === undefined || isCritical(usage.pod)) return false;
    const message = exceededLimit(usage, self.monotonic() >= measuredMs);
    if (message === undefined) return false;
    recordPodEvent(self, usage.pod, 'Warning', 'Evicted', message);
    evictPod(self, usage.pod, { reason: 'Evicted', message }, immediateGraceSeconds);
    return true;
  });
  if (evicted.length > 0) awaitEnd(self, evicted, immediateGraceSeconds);
  return evicted.length > 0;
}

function awaitEnd(self: KubeletSelf, evicted: readonly PodUsage[], graceSeconds: number): void {
  const { eviction } = self.state;
  eviction.evicted = evicted.map(({ pod }) => pod.metadata.uid ?? '');
  eviction.waitsUntilMs = self.monotonic() + killTimeoutMs(graceSeconds) + cleanupTimeoutMs;
}

/** Returns for how many ms the kubelet waits for a pod that it kills (`killPodNow`). */
export function killTimeoutMs(graceSeconds: number): number {
  return Math.max(minKillTimeoutMs, 1500 * graceSeconds);
}

/** Returns whether a report about the disk matters here. Others are only about images. */
export function isToLookAt({ state }: KubeletSelf, { observations, exceeding }: DiskPressured['body']): boolean {
  return exceeding.length > 0 || crossedThresholds(thresholdsOf(state.input.config), observations, []).length > 0;
}

/** Returns whether the kubelet first deletes what nobody uses. */
export function isReclaiming({ state }: KubeletSelf): boolean {
  return state.eviction.reclaim === 'wanted';
}

/** Returns the pods of which something still runs, with what they use. */
function activePods({ pods }: KubeletState, containers: readonly ContainerUsage[]): PodUsage[] {
  const usages = new Map<string, { pod: Pod; containers: ContainerUsage[] }>();
  for (const [uid, { pod, holds, isVanished }] of pods) {
    if (holds !== undefined && !isVanished) usages.set(uid, { pod, containers: [] });
  }
  for (const container of containers) usages.get(container.podUid)?.containers.push(container);
  return [...usages.values()];
}

/** Returns how long an evicted pod may take to end. Only a soft threshold leaves it more than a second. */
export function graceSecondsOf({ pod }: PodUsage, { graceMs }: Threshold, longest: number): number {
  if (graceMs === 0) return immediateGraceSeconds;
  return Math.max(1, Math.min(longest, pod.spec.terminationGracePeriodSeconds ?? longest));
}

/** Returns whether the kubelet waits for the end of a pod that it has evicted. */
export function isEvicting({ state }: KubeletSelf): boolean {
  return state.eviction.evicted.length > 0;
}

/** Returns whether nothing of the evicted pods runs any more, or the kubelet has waited long enough for that. */
export function isCleanedUp(self: KubeletSelf): boolean {
  const { eviction, pods } = self.state;
  const isGone = eviction.evicted.every((uid) => pods.get(uid)?.holds === undefined);
  return isGone || self.monotonic() >= eviction.waitsUntilMs;
}

/** Returns whether something is short, or got short during the last look. */
export function isShort({ state }: KubeletSelf): boolean {
  const { isCalled, pressure, exceeding } = state.eviction;
  return isCalled || pressure.crossedMs.size > 0 || exceeding.size > 0;
}

/** Returns whether the node has a condition that tells of a shortage, now or shortly before. */
export function isUnderPressure({ state }: KubeletSelf): boolean {
  return state.eviction.pressure.pressures.length > 0;
}

/** Returns the ms until the kubelet looks again. */
export function msUntilNextLook(self: KubeletSelf): number {
  return monitoringPeriodMs - ((self.monotonic() - self.state.eviction.lookedMs) % monitoringPeriodMs);
}

/** Returns the ms until the first look at which a condition of the node has ended. */
export function msUntilPressureEnds(self: KubeletSelf): number {
  const { eviction, input } = self.state;
  const endMs = pressureEndMs(eviction.pressure, input.config['eviction-pressure-transition-period']);
  const looks = Math.ceil((endMs - eviction.lookedMs) / monitoringPeriodMs);
  return Math.max(0, eviction.lookedMs + Math.max(1, looks) * monitoringPeriodMs - self.monotonic());
}
