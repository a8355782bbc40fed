/** The worker's steps to stop its container: preStop hook, SIGTERM, and SIGKILL after the grace period. */

import type { ContainerStop, CriRefused } from '../../../../protocol/messages/cri.ts';
import type { ContainerHalt, EventOccurred } from '../../../../protocol/messages/pod-worker.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import { referenceTo } from '../../../client-go/event-recorder.ts';
import { rpcError } from '../rpc-error.ts';
import { repeatReport } from './runtime-status.ts';
import { type ContainerWorkerSelf, podGraceSeconds, recordContainerEvent, specOf } from './state.ts';

/** kubelet's minimumGracePeriodInSeconds, which a container gets after its hook, however short its grace period is. */
export const minGraceSeconds = 2;

/** Asks the pod's next sync to kill the container. Without `isRestart`, the policy decides about a restart. */
export function requestKill(
  self: ContainerWorkerSelf,
  message: string,
  isRestart: boolean,
  graceSeconds = podGraceSeconds(self.state.pod),
): void {
  self.state.kill ??= { isHalt: false, isRestart, message, graceSeconds };
  repeatReport(self);
}

/** Returns whether the preStop hook runs. Without a grace period it does not. */
export function hasPreStop({ state }: ContainerWorkerSelf): boolean {
  if (state.latest?.state !== 'running' || state.kill?.graceSeconds === 0) return false;
  return specOf(state).lifecycle?.preStop !== undefined;
}

/** Returns whether the container may get SIGTERM. A sidecar that stops with its pod waits for its turn. */
export function mayEnd({ state }: ContainerWorkerSelf): boolean {
  return state.input.role !== 'sidecar' || state.kill?.isHalt !== true || state.isInTurn;
}

/** Returns the ms until SIGKILL is due, for which a sidecar waits at most for its turn. */
export function killLeftMs(self: ContainerWorkerSelf): number {
  return Math.max(0, self.state.killAt - self.monotonic());
}

/** Handles the order to stop the container for good. A second order gives a sidecar its turn. */
export function handleHalt(self: ContainerWorkerSelf, event: ContainerHalt): void {
  const { state } = self;
  const { graceSeconds } = event.body;
  state.hasStep = false;
  state.isInTurn ||= event.body.isTurn === true;
  state.kill = { isHalt: true, message: `Stopping container ${state.input.name}`, graceSeconds };
}

/** Starts to stop the container. */
export function startKill(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { message, graceSeconds } = state.kill ?? { message: '', graceSeconds: 30 };
  state.killAt = self.monotonic() + graceSeconds * 1000;
  recordContainerEvent(self, 'Normal', 'Killing', message);
}

/** Requests SIGTERM, then SIGKILL after what is left of the grace period. */
export function requestStop(self: ContainerWorkerSelf): void {
  const { state } = self;
  const containerId = state.latest?.containerId ?? '';
  const leftSeconds = Math.ceil((state.killAt - self.monotonic()) / 1000);
  const timeoutSeconds = Math.max(leftSeconds, minGraceSeconds);
  const options = { deadlineMs: timeoutSeconds * 1000 + 120_000, retries: 10, retryMs: timeoutSeconds * 1000 + 10_000 };
  self.request<ContainerStop>(state.input.place.runtime, 'container.stop', { containerId, timeoutSeconds }, options);
}

/** Records that the runtime has not stopped the container. */
export function recordStopFailure(self: ContainerWorkerSelf, event: { type: string }): void {
  const { state } = self;
  state.jitter = self.random();
  if (state.kill?.isHalt !== true) return;
  const error = JSON.stringify(rpcError(event as CriRefused | RequestExpired));
  const message = `error killing pod: failed to "KillContainer" for "${state.input.name}" with KillContainerError: ${error}`;
  const body = { regarding: referenceTo(state.pod), type: 'Warning', reason: 'FailedKillPod', message } as const;
  self.send<EventOccurred>(state.input.place.kubelet, 'event.occurred', body);
}
