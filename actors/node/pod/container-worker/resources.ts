/** The worker's steps to give a running container the resources that its pod was resized to. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import type { ContainerResources, ContainerUpdate, CriRefused } from '../../../../protocol/messages/cri.ts';
import type { ContainerReported } from '../../../../protocol/messages/pod-worker.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Container } from '../../../../protocol/objects.ts';
import { rpcError } from '../rpc-error.ts';
import { containerResources } from './config/container-config.ts';
import { repeatReport } from './runtime-status.ts';
import { type ContainerWorkerSelf, runtimeCall, specOf } from './state.ts';

/** Returns whether a change needs a restart, by the resize policy of each resource whose amounts have changed. */
export function needsRestart(
  { resizePolicy = [] }: Container,
  now: ContainerResources,
  before: ContainerResources,
): boolean {
  return resizePolicy.some(
    ({ resourceName, restartPolicy }) =>
      restartPolicy === 'RestartContainer' &&
      (resourceName === 'cpu' ? cpuFields : memoryFields).some((field) => now[field] !== before[field]),
  );
}

const cpuFields = ['cpuRequestMilli', 'cpuLimitMilli'] as const;
const memoryFields = ['memoryRequestBytes', 'memoryLimitBytes'] as const;

/** Requests the new limits from the runtime. */
export function requestUpdate(self: ContainerWorkerSelf): void {
  const { state } = self;
  if (state.updating !== undefined) self.forget(state.updating);
  const resources = containerResources(specOf(state), state.pod.spec);
  const containerId = state.latest?.containerId ?? '';
  const options = { ...runtimeCall, note: { about: 'resources' } } as const;
  const { runtime } = state.input.place;
  state.updating = self.request<ContainerUpdate>(runtime, 'container.update', { containerId, resources }, options);
}

/** Records that the container has the resources of its spec. */
export function finishUpdate(self: ContainerWorkerSelf): void {
  self.state.updating = undefined;
  self.state.actuated = undefined;
  self.state.isResizing = false;
  // The pod's worker waits for this report, even if nothing in it has changed.
  self.state.told = undefined;
  repeatReport(self);
}

/** Reports why the container keeps its old resources for now. */
export function handleUpdateFailure(self: ContainerWorkerSelf, event: CriRefused | RequestExpired): void {
  const { state } = self;
  state.updating = undefined;
  state.jitter = self.random();
  if (state.told === undefined) return;
  const resizeError = event.type === 'cri.refused' ? event.body.message : rpcError(event);
  self.send<ContainerReported>(self.parent, 'container.reported', {
    ...state.told,
    resizeError,
  });
}

/** Returns whether a container still has to get resources that were allocated while it started, or by an earlier kubelet. */
export function isUpdateOwed({ state }: ContainerWorkerSelf): boolean {
  if (state.kill !== undefined) return false;
  if (state.isResizing) return true;
  return state.actuated !== undefined && !deepEqual(state.actuated, specOf(state).resources ?? {});
}

/** Gives up the resize of a container that is stopped or has ended. */
export function cancelUpdate(self: ContainerWorkerSelf): void {
  const { state } = self;
  if (state.updating !== undefined) self.forget(state.updating);
  state.updating = undefined;
  state.actuated = undefined;
}
