/** The end of containers: they are stopped, killed or exit by themselves, and the end is written to disk first. */

import type { ProcessStatus, SignalSend } from '../../../protocol/messages/container.ts';
import type {
  ContainerRemove,
  ContainerRemoved,
  ContainerStarted,
  ContainerStop,
  ContainerStopped,
} from '../../../protocol/messages/cri.ts';
import type { PortClose } from '../../../protocol/messages/network.ts';
import { clusterOf, pauseAddress } from '../../../protocol/subjects.ts';
import { deadlineOf, removeDeadline, setDeadline } from '../../client-go/deadline-heap.ts';
import { deleteLog, storeLog } from './container-logs.ts';
import { containerPrefix, findContainerRecord, refuseCall, setStatus } from './container-records.ts';
import { closeFiles, deleteFiles } from './file-systems/stored-files.ts';
import { freeMemory } from './node-memory.ts';
import type { RuntimeContainer, RuntimeSelf, Sandbox } from './state.ts';
import { notifyContainer } from './watchers.ts';

/** Stops a container: SIGTERM now, SIGKILL after the grace period. Of several requests the shortest period counts. */
export function stopContainer(self: RuntimeSelf, event: ContainerStop): void {
  const container = findContainerRecord(self, event);
  if (container === undefined) return;
  const { containerId, state } = container.record.status;
  if (state === 'exited') {
    self.reply<ContainerStopped>(event, 'container.stopped', container.record.status);
    return;
  }
  container.stopAskers.push(event);
  if (container.isEnding) return;
  const { timeoutSeconds } = event.body;
  if (state === 'created' || timeoutSeconds <= 0) killContainer(self, container);
  else {
    const at = Math.min(
      self.monotonic() + timeoutSeconds * 1000,
      deadlineOf(self.state.kills, containerId) ?? Number.POSITIVE_INFINITY,
    );
    setDeadline(self.state.kills, containerId, at);
    self.raise({ type: 'kill.added' });
    sendSignal(self, container, 'SIGTERM');
  }
}

/** Kills a container, by order or because the kernel has no memory left. */
export function killContainer(self: RuntimeSelf, container: RuntimeContainer, reason?: 'OOMKilled'): void {
  if (container.isEnding || container.record.status.state === 'exited') return;
  removeDeadline(self.state.kills, container.record.status.containerId);
  sendSignal(self, container, 'SIGKILL', reason);
}

function sendSignal(
  self: RuntimeSelf,
  container: RuntimeContainer,
  name: 'SIGTERM' | 'SIGKILL',
  reason?: 'OOMKilled',
): void {
  const { containerId } = container.record.status;
  const options = { deadlineMs: 5000, retries: 4, retryMs: 1000, note: { [name]: containerId } };
  const body: SignalSend['body'] = { containerId, signal: name };
  if (reason !== undefined) body.reason = reason;
  self.request<SignalSend>(container.address, 'signal.send', body, options);
}

/** Ends a container whose process does not answer, or is gone. */
export function forceEnd(self: RuntimeSelf, id: string): void {
  const container = self.state.containers.get(id);
  if (container === undefined || container.isEnding || container.record.status.state === 'exited') return;
  recordContainerExit(self, container, { exitCode: 137, reason: 'Error', message: '' });
  // The kernel closes the sockets of a dead process.
  const pause = pauseAddress(clusterOf(self.address), self.state.input.node, container.record.status.podUid);
  self.send<PortClose>(pause, 'port.close', { container: container.record.config.name });
}

/** Writes the end of a container to disk. The end is reported only when it is durable. */
export function recordContainerExit(
  self: RuntimeSelf,
  container: RuntimeContainer,
  exit: Pick<ProcessStatus, 'exitCode' | 'reason' | 'message' | 'log'> & { finishedAt?: number },
): void {
  const { state } = self;
  const { containerId } = container.record.status;
  const { exitCode, reason, message, finishedAt = self.now() } = exit;
  container.isEnding = true;
  if (exit.log !== undefined) storeLog(self, container, exit.log);
  setStatus(self, container, { state: 'exited', exitCode, reason, message, finishedAt });
  self.disk.sync({ ended: containerId });
  removeDeadline(state.kills, containerId);
  state.processes.growths.delete(containerId);
  freeMemory(self, containerId);
  closeFiles(self, containerId);
}

/** Handles a container's own report of its exit. */
export function handleExit(self: RuntimeSelf, status: ProcessStatus, from: string): void {
  const { state } = self;
  const container = state.containers.get(status.containerId);
  if (container === undefined) {
    if (self.isAlive(from) && !state.byAddress.has(from)) self.stop(from);
  } else if (!container.isEnding && container.record.status.state !== 'exited') {
    if (container.record.status.startedAt === 0 && status.startedAt > 0) {
      setStatus(self, container, { startedAt: status.startedAt });
    }
    recordContainerExit(self, container, status);
  }
}

/** Reports a container's end after it was written to disk, and returns the container's sandbox. */
export function reapContainer(self: RuntimeSelf, id: string): Sandbox | undefined {
  const { state } = self;
  const container = state.containers.get(id);
  if (container === undefined || !container.isEnding) return undefined;
  container.isEnding = false;
  stopProcess(self, container, id);
  self.processor.removeGroup(id);
  notifyContainer(self, container);
  const { status } = container.record;
  for (const requester of container.stopAskers) self.reply<ContainerStopped>(requester, 'container.stopped', status);
  const message = `rpc error: code = Unknown desc = container "${id}" has exited`;
  for (const requester of container.createAskers) refuseCall(self, requester, 'RunContainerError', message);
  const { startedAt } = status;
  for (const requester of container.startAskers) {
    // The exit may be the only report of the start, but the container was started.
    if (startedAt > 0) self.reply<ContainerStarted>(requester, 'container.started', { containerId: id, startedAt });
    else if (status.reason === 'StartError') refuseCall(self, requester, status.reason, status.message);
    else refuseCall(self, requester, 'RunContainerError', message);
  }
  container.createAskers = [];
  container.startAskers = [];
  container.stopAskers = [];
  const askers = container.removeAskers;
  if (askers.length > 0) forgetContainer(self, container);
  for (const requester of askers) self.reply<ContainerRemoved>(requester, 'container.removed', { containerId: id });
  return state.sandboxes.get(status.sandboxId);
}

function stopProcess(self: RuntimeSelf, { address }: RuntimeContainer, id: string): void {
  if (self.state.byAddress.get(address) !== id) return;
  self.state.byAddress.delete(address);
  if (self.isAlive(address)) self.stop(address);
}

/** Removes a container. A running one is killed first. */
export function removeContainer(self: RuntimeSelf, event: ContainerRemove): void {
  const { containerId } = event.body;
  const container = self.state.containers.get(containerId);
  if (container !== undefined && (container.isEnding || container.record.status.state !== 'exited')) {
    container.removeAskers.push(event);
    killContainer(self, container);
    return;
  }
  if (container !== undefined) forgetContainer(self, container);
  self.reply<ContainerRemoved>(event, 'container.removed', { containerId });
}

/** Removes an ended container's records. */
export function forgetContainer(self: RuntimeSelf, { record, log }: RuntimeContainer): void {
  const { containerId, sandboxId, imageId } = record.status;
  self.state.containers.delete(containerId);
  const times = self.state.storage.imageTimes.get(imageId);
  if (times !== undefined) times.usedMs = self.monotonic();
  self.state.sandboxes.get(sandboxId)?.containers.delete(containerId);
  self.disk.remove(containerPrefix + containerId);
  if (log !== undefined) deleteLog(self, containerId);
  deleteFiles(self, containerId);
  self.disk.sync();
}
