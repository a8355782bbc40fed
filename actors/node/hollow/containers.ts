/** The containers of a pod on a hollow node. They start in the order of the kubelet's own plan, and stop in its order. */

import { isSidecar } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ContainerStage } from '../../../protocol/messages/pod-worker.ts';
import type { Container, Pod } from '../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { untouchedStatus } from '../pod/status/container-status.ts';
import { type ContainerReport, planOf, type SyncPlan } from '../pod/sync/sync-plan.ts';
import { changeStatus, exitContainer, isRunning, runContainer } from './container-run.ts';
import { idPrefix, startContainer } from './container-start.ts';
import { recordPodEvent } from './events.ts';
import type { HollowContainer, HollowPod, HollowSelf } from './state.ts';

const never = Number.POSITIVE_INFINITY;

/** Returns the containers of a pod, as far as its status says that they have come. */
export function containersOf(self: HollowSelf, pod: Pod): HollowContainer[] {
  const { initContainers = [], containers } = pod.spec;
  const shown = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];
  const make = (spec: Container, role: HollowContainer['role']) => {
    const status = shown.find(({ name }) => name === spec.name) ?? untouchedStatus(spec, initContainers.length > 0);
    const container: HollowContainer = {
      spec,
      role,
      status,
      startMs: monotonicOf(self, status.state?.running?.startedAt),
      backOff: undefined,
      isBegun: status.containerID?.startsWith(idPrefix(self)) === true,
      pullMs: undefined,
      pullBackOff: undefined,
      image: undefined,
      times: undefined,
      replacedMs: undefined,
    };
    if (!container.isBegun) handleReboot(self, pod, container);
    return container;
  };
  return [
    ...initContainers.map((spec) => make(spec, isSidecar(spec) ? 'sidecar' : 'init')),
    ...containers.map((spec) => make(spec, 'main')),
  ];
}

/** What ran before a reboot has ended. A container that stays down needs no turn, but init containers run again. */
function handleReboot(self: HollowSelf, pod: Pod, container: HollowContainer): void {
  if (isRunning(container))
    exitContainer(self, pod, container, { exitCode: 255, reason: 'Unknown' }, pod.spec.restartPolicy === 'Never');
  const terminated = container.status.state?.terminated;
  if (terminated === undefined) return;
  if (container.role === 'main' || terminated.exitCode !== 0 || pod.spec.restartPolicy === 'Never')
    container.isBegun = true;
  else
    changeStatus(container, {
      state: { waiting: { reason: 'PodInitializing' } },
      lastState: { terminated },
      ready: false,
    });
}

/** Converts a timestamp to the monotonic clock. Without one it returns the present. */
export function monotonicOf(self: HollowSelf, time: string | undefined): number {
  return self.monotonic() - (time === undefined ? 0 : self.now() - fromRfc3339(time));
}

/** Brings the containers of a pod to the present, and stops the pod if it is ending or complete. Returns when the next changes. */
export function advanceContainers(self: HollowSelf, played: HollowPod, isEnding: boolean): number {
  const { containers } = played;
  // As on a full node, the end of a pod waits for a pull that is under way.
  if (isEnding && !containers.some(isPulling)) stopPod(self, played);
  if (played.stoppedMs !== undefined) return stopContainers(self, played);
  let nextMs = never;
  for (const container of containers) nextMs = Math.min(nextMs, runContainer(self, played, container));
  if (played.podIP === '' || containers.every(isRunning)) return nextMs;
  const plan = planSync(self, played);
  played.isInitialized = plan.isInitialized;
  if (plan.isComplete) {
    stopPod(self, played);
    return stopContainers(self, played);
  }
  // As in a kubelet's sync, a start that is under way holds up those after it.
  const underWay = containers.find(isStarting);
  const next = underWay ?? containers.find(({ spec }) => spec.name === plan.starts[0]);
  if (next === undefined) return containers.reduce((ms, one) => Math.min(ms, retryTimeOf(self, one)), nextMs);
  next.isBegun = true;
  const untilMs = startContainer(self, played, next);
  return untilMs === undefined ? advanceContainers(self, played, isEnding) : Math.min(nextMs, untilMs);
}

function planSync(self: HollowSelf, { spec, containers, isInitialized }: HollowPod): SyncPlan {
  const reports = new Map<string, ContainerReport>();
  for (const one of containers)
    if (one.isBegun) reports.set(one.spec.name, { stage: stageOf(self, one), status: one.status });
  const { ephemeralContainers, ...played } = spec;
  return planOf(played, { reports, begun: new Set(reports.keys()), isInitialized });
}

function stageOf(self: HollowSelf, container: HollowContainer): ContainerStage {
  if (isRunning(container)) return 'running';
  if (container.status.state?.terminated !== undefined) return 'finished';
  return container.startMs > self.monotonic() ? 'blocked' : 'due';
}

export function isPulling({ pullMs }: HollowContainer): boolean {
  return pullMs !== undefined;
}

/** Returns whether a container waits for its pull or for its launch time. */
export function isStarting({ pullMs, image }: HollowContainer): boolean {
  return (pullMs ?? image) !== undefined;
}

function retryTimeOf(self: HollowSelf, container: HollowContainer): number {
  return stageOf(self, container) === 'blocked' ? container.startMs : never;
}

/** Tells all containers of a pod to stop for good. */
function stopPod(self: HollowSelf, played: HollowPod): void {
  if (played.stoppedMs !== undefined) return;
  played.stoppedMs = self.monotonic();
  for (const container of played.containers) {
    const { name, state, lastState } = container.status;
    if (isRunning(container))
      recordPodEvent(self, { pod: played.pod, container }, 'Normal', 'Killing', `Stopping container ${name}`);
    // One that was about to restart keeps its end.
    else if (state?.waiting?.reason === 'ContainerCreating' && lastState?.terminated !== undefined)
      changeStatus(container, { state: lastState, lastState: {} });
  }
}

/** Lets the main containers end, and then the sidecars in reverse order. */
function stopContainers(self: HollowSelf, played: HollowPod): number {
  let nextMs = never;
  let isTurn = true;
  for (const container of played.containers.toReversed()) {
    const isWaiting = container.role === 'sidecar' && !isTurn;
    if (container.role === 'sidecar' && isTurn) container.turnMs ??= self.monotonic();
    nextMs = Math.min(nextMs, runContainer(self, played, container, isWaiting ? never : container.turnMs));
    if (container.role !== 'init' && isRunning(container)) isTurn = false;
  }
  return nextMs;
}
