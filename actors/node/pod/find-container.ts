/** The replies to requests for a container's address or log, with the kubelet's messages for refusals. */

import type { ContainerFind, ContainerFound, ContainerUnfound } from '../../../protocol/messages/streaming.ts';
import type { ContainerStatus, Pod } from '../../../protocol/objects.ts';
import { clusterOf, containerAddress, pauseAddress } from '../../../protocol/subjects.ts';
import { containersOf, findStatus, type PodWorkerSelf } from './state.ts';

type Refusal = ContainerUnfound['body'];

/** Replies with the address of a container, for the purpose that the request names. */
export function findContainer(self: PodWorkerSelf, event: ContainerFind): void {
  const { purpose } = event.body;
  if (purpose === 'log') replyLog(self, event);
  else if (purpose === 'portforward') replySandbox(self, event);
  else replyProcess(self, event);
}

function statusOf({ state }: PodWorkerSelf, name: string): ContainerStatus | undefined {
  return findStatus(state.status, name);
}

function replyLog(self: PodWorkerSelf, event: ContainerFind): void {
  const { container, pod, previous = false } = event.body;
  const found = findLog(statusOf(self, container), { container, pod, previous });
  if (typeof found === 'string') refuse(self, event, { code: 400, message: found });
  else replyFound(self, event, found.containerId, found.isRunning ? processOf(self, container) : runtimeOf(self));
}

/** Returns the container whose log is requested, as kubelet's validateContainerLogStatus does, or a refusal. */
export function findLog(
  status: ContainerStatus | undefined,
  { container, pod, previous }: { container: string; pod: string; previous: boolean },
): { containerId: string; isRunning: boolean } | string {
  const title = `container "${container}" in pod "${pod}"`;
  if (status === undefined) return `${title} is not available`;
  const last = status.lastState?.terminated?.containerID;
  const { running, terminated, waiting } = status.state ?? {};
  if (previous) return last ? endedContainer(last) : `previous terminated ${title} not found`;
  if (running !== undefined) return { containerId: idOf(status.containerID ?? ''), isRunning: true };
  if (terminated !== undefined) {
    const id = terminated.containerID || last;
    return id ? endedContainer(id) : `${title} is terminated`;
  }
  if (last) return endedContainer(last);
  if (waiting === undefined) return `${title} is waiting to start - no logs yet`;
  return `${title} is waiting to start: ${describeWaiting(waiting.reason ?? '')}`;
}

function describeWaiting(reason: string): string {
  if (reason === 'ErrImagePull') return "image can't be pulled";
  return reason === 'ImagePullBackOff' ? 'trying and failing to pull image' : reason;
}

function endedContainer(containerID: string): { containerId: string; isRunning: boolean } {
  return { containerId: idOf(containerID), isRunning: false };
}

function idOf(containerID: string): string {
  return containerID.slice(containerID.indexOf('://') + 3);
}

/** Replies with the container that runs now. If none runs, the kubelet finds no container of that name. */
function replyProcess(self: PodWorkerSelf, event: ContainerFind): void {
  const { container } = event.body;
  const status = self.state.reports.get(container)?.status;
  if (status?.state?.running === undefined) {
    refuse(self, event, { code: 500, message: `container not found ("${container}")` });
  } else replyFound(self, event, idOf(status.containerID ?? ''), processOf(self, container));
}

function replySandbox(self: PodWorkerSelf, event: ContainerFind): void {
  const { sandbox, pod } = self.state;
  const { metadata } = pod;
  if (sandbox?.state === 'ready') {
    const { node } = self.state.input.place;
    replyFound(self, event, sandbox.sandboxId, pauseAddress(clusterOf(self.address), node, uidOf(pod)));
  } else refuse(self, event, { code: 500, message: `pod not found ("${metadata.name}_${metadata.namespace ?? ''}")` });
}

function uidOf({ metadata }: Pod): string {
  return metadata.uid ?? '';
}

function processOf(self: PodWorkerSelf, container: string): string {
  const { input, pod } = self.state;
  return containerAddress(clusterOf(self.address), input.place.node, uidOf(pod), container);
}

function runtimeOf({ state }: PodWorkerSelf): string {
  return state.input.place.runtime;
}

function replyFound(self: PodWorkerSelf, event: ContainerFind, containerId: string, address: string): void {
  const tty = containersOf(self.state.pod).find(({ name }) => name === event.body.container)?.tty ?? false;
  self.reply<ContainerFound>(event, 'container.found', { containerId, address, tty });
}

function refuse(self: PodWorkerSelf, event: ContainerFind, refusal: Refusal): void {
  self.reply<ContainerUnfound>(event, 'container.unfound', refusal);
}
