/** The container's status: updates from the runtime, and reports to the pod's worker. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { restartingAll, restartingAllMessage } from '../../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type {
  ContainerChanged,
  ContainerRemove,
  ContainerStopped,
  RuntimeContainerStatus,
  RuntimeListed,
} from '../../../../protocol/messages/cri.ts';
import type { ContainerReported, ContainerStage } from '../../../../protocol/messages/pod-worker.ts';
import { containerStatus } from '../status/container-status.ts';
import { type ContainerWorkerSelf, type ContainerWorkerState, specOf } from './state.ts';

/**
 * Converts a time of this machine's wall clock to its monotonic clock. A time in the future counts as now.
 *
 * The real kubelet compares such times with the wall clock whenever it needs them. A time that is converted once, when
 * it is new, is not affected when the wall clock jumps.
 */
export function toMonotonic(self: ContainerWorkerSelf, stampMs: number): number {
  return self.monotonic() - Math.max(0, self.now() - stampMs);
}

const stateOrder = { created: 0, running: 1, exited: 2 } as const;

/** Updates the status with a newer one of the same container, or with the first one of its successor. */
export function updateStatus(self: ContainerWorkerSelf, status: RuntimeContainerStatus): void {
  const { state } = self;
  const { latest } = state;
  if (status.name !== state.input.name) return;
  if (latest !== undefined && isReset(latest) && status.attempt <= latest.attempt) return;
  if (latest === undefined) state.latest = status;
  else if (status.containerId === latest.containerId) {
    if (stateOrder[status.state] >= stateOrder[latest.state]) state.latest = status;
  } else if (status.attempt > latest.attempt) {
    // As kubelet's --maximum-dead-containers-per-container: one dead container is kept.
    if (state.previous !== undefined) removeContainer(self, state.previous.containerId);
    state.previous = latest;
    state.latest = status;
  }
}

function removeContainer(self: ContainerWorkerSelf, containerId: string): void {
  const { runtime } = self.state.input.place;
  self.forget(self.request<ContainerRemove>(runtime, 'container.remove', { containerId }, { retries: 3 }));
}

/**
 * Removes a container that starts again with all others of its pod. Nothing of its end stays, except the reason: as the
 * kubelet, which removes it from the runtime, so that it has no back-off either.
 */
export function resetContainer(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { latest, previous } = state;
  for (const old of [latest, previous]) if (old !== undefined) removeContainer(self, old.containerId);
  state.previous = undefined;
  if (latest === undefined) return;
  const end = { exitCode: 137, reason: restartingAll, message: restartingAllMessage };
  state.latest = { ...latest, state: 'exited', startedAt: 0, finishedAt: 0, ...end };
}

/** Returns whether a container was removed for a restart of all containers. */
export function isReset({ state, reason }: RuntimeContainerStatus): boolean {
  return state === 'exited' && reason === restartingAll;
}

/** Handles a change that the runtime reported. */
export function handleContainerChange(self: ContainerWorkerSelf, event: ContainerChanged): void {
  updateStatus(self, event.body);
}

/** Handles the reply to a stop. A container that was never started counts as ended too. */
export function handleContainerStopped(self: ContainerWorkerSelf, event: ContainerStopped): void {
  updateStatus(self, event.body);
  if (event.body.containerId === self.state.latest?.containerId) markLost(self);
}

/** Handles the runtime's full list. A container that is not in it is lost. */
export function handleRuntimeList(self: ContainerWorkerSelf, event: RuntimeListed): void {
  for (const status of event.body.containers) updateStatus(self, status);
  const { latest } = self.state;
  if (latest === undefined || latest.state === 'exited') return;
  if (!event.body.containers.some(({ containerId }) => containerId === latest.containerId)) markLost(self);
}

/** Marks the container as lost: the runtime no longer has it. */
export function markLost(self: ContainerWorkerSelf): void {
  const { state } = self;
  if (state.latest === undefined || state.latest.state === 'exited') return;
  state.latest = {
    ...state.latest,
    state: 'exited',
    finishedAt: self.now(),
    exitCode: 137,
    reason: 'ContainerStatusUnknown',
    message: 'The container could not be located when the pod was terminated',
  };
}

/** Removes a container if the reply to its creation came too late to use it. */
export function removeUnused(self: ContainerWorkerSelf, event: { body: { containerId: string } }): void {
  if (event.body.containerId !== self.state.latest?.containerId) removeContainer(self, event.body.containerId);
}

/** Reports a new stage to the pod's worker. If its sync waits for this worker, that ends the step. */
export function reportToPod(self: ContainerWorkerSelf, _event: unknown, { stage }: { stage: ContainerStage }): void {
  sendReport(self, stage, self.state.hasStep);
  self.state.hasStep = false;
}

/** Reports a stage within a step, which goes on. */
export function reportProgress(self: ContainerWorkerSelf, _event: unknown, { stage }: { stage: ContainerStage }): void {
  sendReport(self, stage, false);
}

/** Ends a step for which nothing is left to do. */
export function endStep(self: ContainerWorkerSelf): void {
  reportToPod(self, undefined, { stage: self.state.told?.stage ?? 'due' });
}

/** Reports what has changed within the last reported stage. */
export function repeatReport(self: ContainerWorkerSelf): void {
  sendReport(self, self.state.told?.stage ?? 'running', false);
}

function sendReport(self: ContainerWorkerSelf, stage: ContainerStage, isDone: boolean): void {
  const { state } = self;
  const body: ContainerReported['body'] = { name: state.input.name, stage, status: containerStatus(factsOf(state)) };
  if (state.probed !== undefined) body.probed = probeResults(state, true);
  if (state.kill?.isHalt === false) body.kill = state.kill.isRestart ? 'restart' : 'stop';
  if (state.isResizing) body.isResizing = true;
  if (!isDone && deepEqual(state.told, body)) return;
  state.told = body;
  self.send<ContainerReported>(self.parent, 'container.reported', isDone ? { ...body, isDone } : body);
}

/** Returns whether a running container has started and is ready. A probe that it lacks counts as passed. */
function probeResults(state: ContainerWorkerState, isProbed: boolean): { started: boolean; ready: boolean } {
  const { startupProbe, readinessProbe } = specOf(state);
  const serves = state.input.role === 'main' || state.input.role === 'sidecar';
  const started = startupProbe === undefined || (isProbed && state.started);
  return { started, ready: serves && started && (readinessProbe === undefined || (isProbed && state.ready)) };
}

const restartingAllWait = { reason: restartingAll, message: restartingAllMessage };

function factsOf(state: ContainerWorkerState) {
  const { latest, input } = state;
  const isRunning = latest?.state === 'running';
  const hasSucceeded = latest?.state === 'exited' && latest.exitCode === 0;
  const { started, ready } = probeResults(state, state.probed?.containerId === latest?.containerId);
  // The kubelet shows no reason for waiting on an init container that has exited with 0, even on a sidecar.
  const waiting = input.role === 'sidecar' && hasSucceeded ? undefined : state.waiting;
  return {
    pod: state.pod.spec,
    container: specOf(state),
    latest,
    previous: state.previous,
    waiting: waiting ?? (latest !== undefined && isReset(latest) ? restartingAllWait : undefined),
    ready: isRunning ? ready : input.role === 'init' && hasSucceeded,
    started: isRunning && started,
    shown: input.shown,
    resources: (isRunning ? state.actuated : undefined) ?? specOf(state).resources,
    allocated: specOf(state).resources,
    hasInit: input.role !== 'ephemeral' && (state.pod.spec.initContainers?.length ?? 0) > 0,
  };
}
