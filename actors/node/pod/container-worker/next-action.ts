/** What the worker does with a container that does not run: start it, wait for its back-off, or leave it. */

import { isRestartedAfter, restartsAllAfter } from '../../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import { backOffLeftMs, nextBackOff } from './backoff.ts';
import { imagesOf } from './image.ts';
import { type ContainerAction, nextContainerAction } from './restart.ts';
import { isReset, resetContainer, toMonotonic } from './runtime-status.ts';
import { describeCrashLoop } from './start-messages.ts';
import { type ContainerWorkerSelf, recordContainerEvent, specOf } from './state.ts';

/** Records that the container has exited, by itself or because a sync has killed it. */
export function recordExit(self: ContainerWorkerSelf): void {
  const { state } = self;
  // The sync that kills a container has read the status before, so doBackOff counts from the previous container's end.
  state.isReplacing = state.kill?.isRestart && crashLeftMs(self) === 0;
  state.kill = undefined;
  recordEnd(self);
  if (isFinished(self)) state.waiting = undefined;
}

/** Returns whether a container that has exited stays down. */
export function isFinished(self: ContainerWorkerSelf): boolean {
  return nextAction(self) === 'finish';
}

/** Decides what to do in the container's step of a sync. */
export function decideNextAction(self: ContainerWorkerSelf): void {
  const { state } = self;
  state.kill = undefined;
  recordEnd(self);
  if (state.isAnew) resetContainer(self);
  const move = nextAction(self);
  state.isAnew = false;
  // A back-off goes on in a new sandbox.
  if (move !== 'wait') state.waiting = undefined;
  self.raise({ type: `move.${move}` });
}

function nextAction(self: ContainerWorkerSelf): ContainerAction {
  const { state } = self;
  if (state.isReplacing) return 'start';
  const container = specOf(state);
  const exitCode = state.latest?.exitCode ?? 0;
  if (state.latest !== undefined && isReset(state.latest)) return 'start';
  // It does not start alone: the pod's worker starts all containers again.
  if (state.latest?.state === 'exited' && restartsAllAfter(container, exitCode)) return 'finish';
  return nextContainerAction({
    role: state.input.role,
    isRestartable: isRestartedAfter(state.pod.spec, container, exitCode),
    latest: state.latest,
    sandboxId: state.sandboxId,
    // A timer can be early by a rounding error.
    backOffLeftMs: Math.floor(crashLeftMs(self)),
  });
}

/** Records when the container ended. The back-off counts from there, even if the wall clock is changed. */
function recordEnd(self: ContainerWorkerSelf): void {
  const { latest, ended } = self.state;
  if (latest?.state !== 'exited' || latest.containerId === ended?.containerId) return;
  self.state.ended = { containerId: latest.containerId, atMs: toMonotonic(self, latest.finishedAt) };
}

/** Shows that the container waits for its crash back-off. */
export function showCrashLoop(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { event, waiting } = describeCrashLoop(state.pod, state.input.name, state.crash?.durationMs ?? 0);
  recordContainerEvent(self, 'Warning', 'BackOff', event);
  state.waiting = waiting;
}

/** Returns the ms until a crashed container may start. */
export function crashLeftMs(self: ContainerWorkerSelf): number {
  const { crash, ended } = self.state;
  return ended === undefined ? 0 : backOffLeftMs(crash, ended.atMs, self.monotonic());
}

/** Starts an attempt. An attempt after an end increases the back-off. */
export function beginAttempt(self: ContainerWorkerSelf): void {
  const { state } = self;
  const { isReplacing } = state;
  state.isReplacing = false;
  state.images = imagesOf(state);
  // A container that was removed for a restart of all containers has no back-off.
  if (state.latest?.state !== 'exited' || isReset(state.latest)) return;
  if (isReplacing && state.previous === undefined) return;
  const now = self.monotonic();
  state.crash = nextBackOff(state.crash, state.ended?.atMs ?? now, now, state.input.place.maxRestartMs);
}
