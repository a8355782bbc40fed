/** The recovery of a restarted runtime, as dockerd's live-restore: it reads its records and inspects the processes. */

import type { WithNote } from '../../../protocol/message.ts';
import type { ProcessInspect, ProcessInspected, ProcessStatus } from '../../../protocol/messages/container.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import { clusterOf, containerAddress } from '../../../protocol/subjects.ts';
import { recordContainerExit } from './container-end.ts';
import { readLog } from './container-logs.ts';
import { containerPrefix } from './container-records.ts';
import { finishCreate } from './containers.ts';
import { reckonImages } from './file-systems/file-systems.ts';
import { readStoredFiles } from './file-systems/stored-files.ts';
import { readImages } from './images.ts';
import { recordProcesses } from './processes.ts';
import { addSandbox, makeSandbox, sandboxPrefix } from './sandbox-records.ts';
import { awaitPause, handlePauseExit, loseSandbox } from './sandboxes.ts';
import type {
  ContainerRecord,
  NoteWith,
  RequestNote,
  RuntimeContainer,
  RuntimeSelf,
  Sandbox,
  SandboxRecord,
} from './state.ts';

/** Reads the records, and inspects every process that may still run. */
export function readRecords(self: RuntimeSelf): void {
  const { disk } = self;
  readImages(self);
  reckonImages(self);
  readStoredFiles(self);
  const files = disk.files();
  for (const file of files) {
    if (file.startsWith(sandboxPrefix)) restoreSandbox(self, disk.read(file)[0] as SandboxRecord);
  }
  for (const file of files) {
    if (file.startsWith(containerPrefix)) restoreContainer(self, disk.read(file)[0] as ContainerRecord);
  }
}

function restoreSandbox(self: RuntimeSelf, record: SandboxRecord): void {
  const { sandboxId } = record.status;
  const sandbox = makeSandbox(self, record, 'not-ready');
  addSandbox(self, sandbox);
  const { pause } = sandbox;
  const isLatest = (self.state.byAddress.get(pause) ?? '') === '' || record.status.state === 'ready';
  // An unfinished sandbox may have its pause container too. Of several sandboxes of a pod at most one has it.
  if (record.status.ip === '' || !isLatest) return;
  self.state.byAddress.set(pause, sandboxId);
  inspectProcess(self, pause, sandboxId);
}

function restoreContainer(self: RuntimeSelf, record: ContainerRecord): void {
  const { state } = self;
  const { status, config } = record;
  const sandbox = state.sandboxes.get(status.sandboxId);
  if (sandbox === undefined) {
    self.disk.remove(containerPrefix + status.containerId);
    return;
  }
  const address = containerAddress(clusterOf(self.address), state.input.node, status.podUid, config.name);
  const container: RuntimeContainer = {
    record,
    address,
    isEnding: false,
    log: readLog(self, status.containerId),
    createAskers: [],
    startAskers: [],
    stopAskers: [],
    removeAskers: [],
  };
  state.containers.set(status.containerId, container);
  sandbox.containers.add(status.containerId);
  if (status.state === 'exited' && !self.isAlive(address)) return;
  if (status.state === 'exited' && state.byAddress.has(address)) return;
  state.byAddress.set(address, status.containerId);
  inspectProcess(self, address, status.containerId);
}

function inspectProcess(self: RuntimeSelf, address: string, id: string): void {
  self.state.unsure += 1;
  const note = { inspect: id };
  const options = { deadlineMs: 10_000, retries: 4, retryMs: 2000, note };
  self.request<ProcessInspect>(address, 'process.inspect', undefined, options);
}

/** Handles the status of a process that still runs. */
export function handleRunningProcess(self: RuntimeSelf, event: WithNote<ProcessInspected, NoteWith<'inspect'>>): void {
  const { inspect } = event.note;
  const { state } = self;
  const status = event.body;
  const container = state.containers.get(inspect);
  const sandbox = state.sandboxes.get(inspect);
  if (status.containerId !== inspect) handleLostProcess(self, inspect);
  else if (sandbox !== undefined) adoptSandbox(self, sandbox, status.state);
  else if (container !== undefined) adoptContainer(self, container, status);
  countInspected(self);
}

function adoptSandbox(self: RuntimeSelf, sandbox: Sandbox, state: ProcessStatus['state']): void {
  if (state !== 'created' && sandbox.record.status.state === 'ready') sandbox.phase = 'ready';
  if (state === 'exited') loseSandbox(self, sandbox);
  // The sandbox was being created when the runtime died. Nobody knows of it yet, and it is finished now.
  else if (sandbox.phase !== 'ready') awaitPause(self, sandbox);
}

function adoptContainer(self: RuntimeSelf, container: RuntimeContainer, status: ProcessStatus): void {
  const { state, startedAt } = status;
  if (container.isEnding) return;
  const record = { ...container.record, status: { ...container.record.status, state, startedAt } };
  if (state === 'exited') {
    container.record = { ...record, status: { ...record.status, state: 'running' } };
    recordContainerExit(self, container, status);
  } else {
    container.record = record;
    recordProcesses(self, container);
  }
}

/** Handles a process that is gone or does not answer. */
export function handleMissingProcess(
  self: RuntimeSelf,
  event: WithNote<RequestExpired, RequestNote | undefined>,
): void {
  const inspect = event.note?.inspect;
  if (inspect === undefined) return;
  // A process that exists but does not answer is assumed to be unchanged.
  if (event.body.reason === 'refused' || !self.isAlive(event.body.to)) handleLostProcess(self, inspect);
  else assumeRunning(self, inspect);
  countInspected(self);
}

function assumeRunning(self: RuntimeSelf, id: string): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox !== undefined) adoptSandbox(self, sandbox, 'running');
}

function handleLostProcess(self: RuntimeSelf, id: string): void {
  const { state } = self;
  const container = state.containers.get(id);
  const sandbox = state.sandboxes.get(id);
  if (sandbox !== undefined) {
    if (sandbox.record.status.state === 'ready') sandbox.phase = 'ready';
    handlePauseExit(self, id);
  } else if (container !== undefined && !container.isEnding) handleLostContainer(self, container);
}

function handleLostContainer(self: RuntimeSelf, container: RuntimeContainer): void {
  const { containerId, state } = container.record.status;
  if (state === 'exited') return;
  // As in containerd: a container that was only created has lost nothing, whether its process existed or not.
  if (state === 'created' && !self.isAlive(container.address)) finishCreate(self, containerId);
  // These are containerd's values for an end that nobody has observed.
  else recordContainerExit(self, container, { exitCode: 255, reason: 'Unknown', message: '' });
}

function countInspected(self: RuntimeSelf): void {
  self.state.unsure -= 1;
  if (self.state.unsure === 0) self.raise({ type: 'recovery.completed' });
}
