/** The creation and start of containers, and commands in them. */

import { findRootError, reportedUserOf } from '../../../kernel/files/users.ts';
import type { ContainerInput, ProcessStart, ProcessStarted } from '../../../protocol/messages/container.ts';
import type {
  ContainerConfig,
  ContainerCreate,
  ContainerCreated,
  ContainerExec,
  ContainerStart,
  ContainerStarted,
  ContainerUpdate,
  RuntimeContainerStatus,
} from '../../../protocol/messages/cri.ts';
import { clusterOf, containerAddress } from '../../../protocol/subjects.ts';
import { findStartError } from '../../programs/start-errors.ts';
import { processorGroupOf } from '../container/processor-group.ts';
import { forgetContainer, recordContainerExit } from './container-end.ts';
import { findContainerRecord, refuseCall, setStatus, writeContainerRecord } from './container-records.ts';
import { execForkMessage, fullDiskMessage, notFoundMessage, startForkMessage } from './error-messages.ts';
import { isDiskFull } from './file-systems/file-systems.ts';
import { recordFiles } from './file-systems/stored-files.ts';
import { imageOf } from './images.ts';
import { drawLaunchError, drawLaunchMs } from './launch.ts';
import { recordMemoryGrowth } from './node-memory.ts';
import { isOutOfProcesses, recordProcesses } from './processes.ts';
import { isFirstRequest, makeId, type RuntimeContainer, type RuntimeSelf, type Sandbox } from './state.ts';
import { notifyContainer } from './watchers.ts';

/** Creates a container, and replies when its record is durable. A repeated request creates no second one. */
export function createContainer(self: RuntimeSelf, event: ContainerCreate): void {
  const { sandboxId } = event.body;
  const config = withImageVolumes(self, event.body.container);
  const sandbox = self.state.sandboxes.get(sandboxId);
  const image = imageOf(self, config.image);
  if (sandbox === undefined || sandbox.phase !== 'ready') {
    const reason = sandbox === undefined ? notFoundMessage('sandbox', sandboxId) : notRunningMessage(sandboxId);
    refuseCall(self, event, 'CreateContainerError', reason);
    return;
  }
  const existing = findExisting(self, sandbox, config.name, config.attempt);
  const rootError = image && findRootError(config, image.workload);
  if (existing?.record.config.attempt === config.attempt) {
    if (existing.createAskers.length > 0) existing.createAskers.push(event);
    else self.reply<ContainerCreated>(event, 'container.created', createdOf(self, existing));
  } else if (existing !== undefined && !isAbandoned(existing)) {
    refuseCall(self, event, 'CreateContainerError', reservedMessage(existing));
  } else if (image === undefined) {
    const message = `rpc error: code = NotFound desc = failed to get image from containerd: image "${config.image}": not found`;
    refuseCall(self, event, 'CreateContainerError', message);
  } else if (rootError !== undefined) {
    refuseCall(self, event, 'CreateContainerConfigError', rootError);
  } else if (isDiskFull(self, 'imagefs')) {
    refuseCall(self, event, 'CreateContainerError', fullDiskMessage('container', makeId(self)));
  } else if (isFirstRequest(self, event)) {
    if (existing !== undefined) forgetContainer(self, existing);
    const { podUid } = sandbox.record.config;
    const status = newStatus(self, event.body, podUid, image.imageId);
    const user = reportedUserOf(config, image.workload);
    if (user !== undefined) status.user = user;
    const container: RuntimeContainer = {
      record: { config, workload: image.workload, status },
      address: containerAddress(clusterOf(self.address), self.state.input.node, podUid, config.name),
      isEnding: false,
      log: undefined,
      createAskers: [event],
      startAskers: [],
      stopAskers: [],
      removeAskers: [],
    };
    self.state.containers.set(status.containerId, container);
    self.state.byAddress.set(container.address, status.containerId);
    sandbox.containers.add(status.containerId);
    writeContainerRecord(self, container);
    self.disk.sync({ created: status.containerId });
  }
}

function createdOf(self: RuntimeSelf, { record }: RuntimeContainer): ContainerCreated['body'] {
  const { containerId, user } = record.status;
  const launchMs = record.config.attempt === 0 ? drawLaunchMs(record, () => self.random()) : undefined;
  return { containerId, ...(user !== undefined && { user }), ...(launchMs !== undefined && { launchMs }) };
}

/** Returns the container of that name and attempt, or one of that name whose process still exists. */
function findExisting(
  { state }: RuntimeSelf,
  sandbox: Sandbox,
  name: string,
  attempt: number,
): RuntimeContainer | undefined {
  for (const id of sandbox.containers) {
    const container = state.containers.get(id);
    if (container?.record.config.name !== name) continue;
    if (container.record.config.attempt === attempt || state.byAddress.get(container.address) === id) return container;
  }
  return undefined;
}

/** Returns whether a container was created but never started, since its kubelet died. The next kubelet replaces it. */
function isAbandoned({ record, isEnding, createAskers, startAskers }: RuntimeContainer): boolean {
  return record.status.state === 'created' && !isEnding && createAskers.length === 0 && startAskers.length === 0;
}

function reservedMessage({ record }: RuntimeContainer): string {
  const { name, podUid, attempt, containerId } = record.status;
  const reserved = `${name}_${podUid}_${attempt}`;
  return `rpc error: code = Unknown desc = failed to reserve container name "${reserved}": name "${reserved}" is reserved for "${containerId}"`;
}

function notRunningMessage(sandboxId: string): string {
  return `rpc error: code = Unknown desc = sandbox container "${sandboxId}" is not running`;
}

function newStatus(
  self: RuntimeSelf,
  { sandboxId, container }: ContainerCreate['body'],
  podUid: string,
  imageId: string,
): RuntimeContainerStatus {
  return {
    containerId: makeId(self),
    sandboxId,
    podUid,
    name: container.name,
    attempt: container.attempt,
    image: container.image,
    imageId,
    state: 'created',
    createdAt: self.now(),
    startedAt: 0,
    finishedAt: 0,
    exitCode: 0,
    reason: '',
    message: '',
  };
}

/** Spawns a container's process, not started yet, after its record was written. */
export function finishCreate(self: RuntimeSelf, id: string): void {
  const container = self.state.containers.get(id);
  const sandbox = container && self.state.sandboxes.get(container.record.status.sandboxId);
  if (container === undefined || sandbox === undefined || container.isEnding) return;
  const { config, workload } = container.record;
  const input: ContainerInput = {
    runtime: self.address,
    pause: sandbox.pause,
    dns: sandbox.record.dns,
    containerId: id,
    namespace: sandbox.record.config.namespace,
    pod: sandbox.record.config.name,
    hostname: sandbox.record.config.hostname,
    ip: sandbox.record.status.ip,
    config,
    workload,
    logMaxBytes: self.state.input.config['container-log-max-size'],
    ...(sandbox.record.config.names !== undefined && { names: sandbox.record.config.names }),
    ...(self.state.input.egress !== undefined && { egress: self.state.input.egress }),
    ...(self.state.input.machine !== undefined && { machine: self.state.input.machine }),
  };
  if (self.isAlive(container.address)) self.stop(container.address);
  self.processor.setGroup(id, { parent: sandbox.record.config.podUid, ...processorGroupOf(config.resources) });
  self.spawn(container.address, 'container', input, { detached: true });
  for (const requester of container.createAskers) {
    self.reply<ContainerCreated>(requester, 'container.created', createdOf(self, container));
  }
  container.createAskers = [];
  notifyContainer(self, container);
}

/** Starts a container. A repeated request does not start it again, even if it has ended since. */
export function startContainer(self: RuntimeSelf, event: ContainerStart): void {
  const container = findContainerRecord(self, event);
  if (container === undefined) return;
  const { state, startedAt, sandboxId, containerId, podUid } = container.record.status;
  const sandbox = self.state.sandboxes.get(sandboxId);
  if (startedAt > 0) self.reply<ContainerStarted>(event, 'container.started', { containerId, startedAt });
  else if (state === 'exited' || container.isEnding) {
    const message = `rpc error: code = Unknown desc = container "${containerId}" is in CONTAINER_EXITED state`;
    refuseCall(self, event, 'RunContainerError', message);
  } else if (sandbox?.phase !== 'ready') refuseCall(self, event, 'RunContainerError', notRunningMessage(sandboxId));
  else if (isOutOfProcesses(self, podUid)) refuseCall(self, event, 'RunContainerError', startForkMessage);
  else {
    container.startAskers.push(event);
    if (container.startAskers.length > 1) return;
    const message = findStartError(container.record) ?? drawLaunchError(container.record, () => self.random());
    if (message !== undefined) {
      recordContainerExit(self, container, { exitCode: 128, reason: 'StartError', message });
      return;
    }
    const options = { deadlineMs: 60_000, retries: 11, note: { start: containerId } };
    self.request<ProcessStart>(container.address, 'process.start', { containerId }, options);
  }
}

/** Records that a container's process runs. */
export function handleStarted(self: RuntimeSelf, { body }: ProcessStarted): void {
  const container = self.state.containers.get(body.containerId);
  if (container === undefined || container.isEnding || container.record.status.state !== 'created') return;
  setStatus(self, container, { state: 'running', startedAt: body.startedAt });
  self.disk.sync();
  const reply = { containerId: body.containerId, startedAt: body.startedAt };
  for (const requester of container.startAskers) self.reply<ContainerStarted>(requester, 'container.started', reply);
  container.startAskers = [];
  notifyContainer(self, container);
  recordProcesses(self, container);
  if (body.memory !== undefined) recordMemoryGrowth(self, body.containerId, body.memory);
  if (body.files !== undefined) recordFiles(self, body.containerId, body.files);
}

/** Forwards a command or new limits to a running container, which replies itself. */
export function execCommand(self: RuntimeSelf, event: ContainerExec | ContainerUpdate): void {
  const container = findContainerRecord(self, event);
  if (container === undefined) return;
  const { state, containerId, podUid } = container.record.status;
  if (state === 'running' && event.type === 'container.exec' && isOutOfProcesses(self, podUid)) {
    refuseCall(self, event, 'Unknown', execForkMessage(makeId(self)));
  } else if (state === 'running') self.forward(event, container.address);
  else {
    const message = `rpc error: code = Unknown desc = container ${containerId} is in CONTAINER_${state.toUpperCase()} state`;
    refuseCall(self, event, 'FailedPrecondition', message);
  }
}

/** Returns the configuration of a container with the files of its image volumes. */
function withImageVolumes(self: RuntimeSelf, config: ContainerConfig): ContainerConfig {
  if (config.imageVolumes === undefined) return config;
  const files: Record<string, string> = { ...config.files };
  for (const [mount, { image, subPath = '' }] of Object.entries(config.imageVolumes)) {
    const from = `/${subPath.replace(/^\/|\/$/g, '')}`.replace(/\/$/, '');
    for (const [path, text] of Object.entries(imageOf(self, image)?.workload.files ?? {})) {
      if (path.startsWith(`${from}/`)) files[mount.replace(/\/$/, '') + path.slice(from.length)] = text;
    }
  }
  return { ...config, files };
}
