/** The run of a container on a hollow node: its status goes from running to started, ready and terminated, by its times. */

import { copyWith } from '../../../protocol/copy-object.ts';
import { isRestartedAfter } from '../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type { ContainerState, ContainerStatus, Pod } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { backOffLeftMs, nextBackOff } from '../pod/container-worker/backoff.ts';
import { describeCrashLoop } from '../pod/container-worker/start-messages.ts';
import { podGraceSeconds } from '../pod/container-worker/state.ts';
import { minGraceSeconds } from '../pod/container-worker/stop.ts';
import { relistPeriodMs } from '../pod/relist.ts';
import type { ContainerTimes } from './container-times.ts';
import { recordPodEvent } from './events.ts';
import type { HollowContainer, HollowPod, HollowSelf } from './state.ts';

const never = Number.POSITIVE_INFINITY;

export function isRunning({ status }: HollowContainer): boolean {
  return status.state?.running !== undefined;
}

/**
 * Lets a running container start, become ready or exit. Returns when it changes next.
 *
 * @param turnMs from when it may get SIGTERM: a sidecar waits for the containers that need it
 */
export function runContainer(self: HollowSelf, played: HollowPod, container: HollowContainer, turnMs = 0): number {
  const { role, startMs, status, times } = container;
  if (times === undefined) return never;
  const nowMs = self.monotonic();
  const { endMs, exitCode } = endOf(played, container, times, turnMs);
  if (endMs <= nowMs) {
    const reason = exitCode === 0 ? 'Completed' : 'Error';
    exitContainer(self, played.pod, container, { exitCode, reason }, played.stoppedMs !== undefined);
    return never;
  }
  const startedMs = status.started ? never : startMs + times.startedMs;
  const readyMs = role === 'init' || status.ready ? never : startMs + times.readyMs;
  if (readyMs <= nowMs) changeStatus(container, { started: true, ready: true });
  else if (startedMs <= nowMs) changeStatus(container, { started: true });
  return Math.min(endMs, startedMs > nowMs ? startedMs : never, readyMs > nowMs ? readyMs : never);
}

/** Returns what comes first: its own exit, its exit after SIGTERM, or SIGKILL. */
function endOf({ pod, stoppedMs }: HollowPod, container: HollowContainer, times: ContainerTimes, turnMs: number) {
  const own = { endMs: container.startMs + times.exitMs, exitCode: times.exitCode };
  const orderMs = container.replacedMs ?? stoppedMs;
  if (orderMs === undefined) return own;
  const graceEndMs = orderMs + (pod.metadata.deletionGracePeriodSeconds ?? podGraceSeconds(pod)) * 1000;
  const signalMs = Math.min(Math.max(orderMs + times.preStopMs, turnMs), graceEndMs);
  const killMs = Math.max(graceEndMs, signalMs + minGraceSeconds * 1000);
  const stoppedAtMs = signalMs + times.termMs;
  if (own.endMs <= Math.min(stoppedAtMs, killMs)) return own;
  return stoppedAtMs <= killMs ? { endMs: stoppedAtMs, exitCode: times.stopCode } : { endMs: killMs, exitCode: 137 };
}

/** Ends a container. If it is restarted, it waits for its back-off. */
export function exitContainer(
  self: HollowSelf,
  pod: Pod,
  container: HollowContainer,
  end: NonNullable<ContainerState['terminated']>,
  isStopped: boolean,
): void {
  const { spec, role, status, backOff } = container;
  const nowMs = self.monotonic();
  const terminated = { finishedAt: toRfc3339(self.now()), ...end, ...status.state?.running };
  const isReplaced = container.replacedMs !== undefined;
  container.replacedMs = undefined;
  container.times = undefined;
  const isInitialized = role === 'init' && end.exitCode === 0;
  if (isStopped || isInitialized || !(isReplaced || isRestartedAfter(pod.spec, spec, end.exitCode))) {
    changeStatus(container, { state: { terminated }, ready: isInitialized, started: false });
    return;
  }
  const waitMs = backOffLeftMs(backOff, nowMs, nowMs);
  const crashLoop = waitMs > 0 ? describeCrashLoop(pod, spec.name, waitMs) : undefined;
  if (crashLoop !== undefined) recordPodEvent(self, { pod, container }, 'Warning', 'BackOff', crashLoop.event);
  container.startMs = nowMs + Math.max(waitMs, isReplaced ? 0 : relistPeriodMs);
  const longestMs = self.state.input.config['max-container-restart-period'];
  if (!isReplaced || status.restartCount > 0)
    container.backOff = nextBackOff(backOff, nowMs, container.startMs, longestMs);
  const waiting = crashLoop?.waiting ?? { reason: 'ContainerCreating' };
  changeStatus(container, { state: { waiting }, lastState: { terminated }, ready: false, started: false });
}

export function changeStatus(container: HollowContainer, fields: Partial<ContainerStatus>): void {
  container.status = copyWith(container.status, fields);
}

/** Shows the resources of a container's spec as allocated, and unless it still has to restart for them, as its own. */
export function showResources(container: HollowContainer): void {
  const { resources = noResources } = container.spec;
  const { allocatedResources, ...status } = container.status;
  container.status = copyWith(status, {
    ...(container.replacedMs === undefined && { resources }),
    ...(resources.requests !== undefined && { allocatedResources: resources.requests }),
  });
}

const noResources: NonNullable<ContainerStatus['resources']> = {};
