/** The creation of sandboxes: image, record, address and pause container, one after the other. */

import type { PauseInput, ProcessStart } from '../../../protocol/messages/container.ts';
import type { SandboxConfig, SandboxRun, SandboxStarted, SandboxStatus } from '../../../protocol/messages/cri.ts';
import type { AddressAllocate, AddressAllocated, LinkLost } from '../../../protocol/messages/network.ts';
import { refuseCall } from './container-records.ts';
import { fullDiskMessage, sandboxImageMessage, sandboxNetworkMessage } from './error-messages.ts';
import { isDiskFull } from './file-systems/file-systems.ts';
import { imageOf, type PullResult, requestPull } from './images.ts';
import { addSandbox, makeSandbox, removeSandboxRecord, setStatus, writeSandboxRecord } from './sandbox-records.ts';
import { beginTeardown, finishPause, refuseRun, runRefusal } from './sandbox-teardown.ts';
import { isBeingMade, isFirstRequest, makeId, type RuntimeSelf, type RuntimeState, type Sandbox } from './state.ts';
import { notifySandbox } from './watchers.ts';

/** Creates a sandbox. A repeated request for the same attempt creates no second one. */
export function runSandbox(self: RuntimeSelf, event: SandboxRun): void {
  const { state } = self;
  const config = event.body;
  const existing = findExisting(state, config);
  if (existing !== undefined) {
    joinRun(self, existing, event);
    return;
  }
  if (!isFirstRequest(self, event)) return;
  const { podUid, name, namespace, attempt } = config;
  const sandboxId = makeId(self);
  if (isDiskFull(self, 'nodefs')) {
    refuseCall(self, event, runRefusal, fullDiskMessage('sandbox', sandboxId));
    return;
  }
  const createdAt = self.now();
  const status: SandboxStatus = { sandboxId, podUid, name, namespace, attempt, state: 'not-ready', ip: '', createdAt };
  const sandbox = makeSandbox(self, { config, status, dns: '' }, 'pulling');
  sandbox.runAskers.push(event);
  addSandbox(self, sandbox);
  const image = state.input.config['pod-sandbox-image'];
  if (image === '' || imageOf(self, image) !== undefined) writeNewRecord(self, sandbox);
  else requestPull(self, image, sandboxId);
}

/** Returns the sandbox of that pod and attempt. */
function findExisting({ byPod, sandboxes }: RuntimeState, { podUid, attempt }: SandboxConfig): Sandbox | undefined {
  for (const id of byPod.get(podUid) ?? []) {
    const sandbox = sandboxes.get(id);
    if (sandbox?.record.config.attempt === attempt) return sandbox;
  }
  return undefined;
}

function joinRun(self: RuntimeSelf, existing: Sandbox, event: SandboxRun): void {
  const { status } = existing.record;
  if (existing.phase === 'ready') self.reply<SandboxStarted>(event, 'sandbox.started', status);
  else if (isBeingMade(existing)) existing.runAskers.push(event);
  else {
    const name = `${status.name}_${status.namespace}_${status.podUid}_${status.attempt}`;
    const reason = `failed to reserve sandbox name "${name}": name "${name}" is reserved for "${status.sandboxId}"`;
    refuseCall(self, event, runRefusal, `rpc error: code = Unknown desc = ${reason}`);
  }
}

/** Continues after the pull of the pause container's image, or fails with it. */
export function handlePauseImage(self: RuntimeSelf, id: string, pulled: PullResult): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox?.phase !== 'pulling') return;
  const image = self.state.input.config['pod-sandbox-image'];
  if ('message' in pulled) failSandbox(self, sandbox, sandboxImageMessage(image, pulled.message));
  else writeNewRecord(self, sandbox);
}

function writeNewRecord(self: RuntimeSelf, sandbox: Sandbox): void {
  sandbox.phase = 'writing';
  writeSandboxRecord(self, sandbox);
  self.disk.sync({ made: sandbox.record.status.sandboxId });
}

/** Requests an address after the record was written, so that a restarted runtime can find the sandbox. */
export function requestAddress(self: RuntimeSelf, id: string): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox?.phase !== 'writing') return;
  sandbox.phase = 'addressing';
  const { podUid, hostNetwork } = sandbox.record.config;
  const body = { podUid, sandboxId: id, pause: sandbox.pause, hostNetwork };
  const options = { deadlineMs: 30_000, retries: 5, note: { address: id } };
  self.request<AddressAllocate>(self.state.network, 'address.allocate', body, options);
}

/** Starts the pause container with the pod's address. */
export function startPause(self: RuntimeSelf, id: string, { ip, dns }: AddressAllocated['body']): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox?.phase !== 'addressing') return;
  const { pause } = sandbox;
  if (self.state.byAddress.has(pause)) {
    const message = `rpc error: code = Unknown desc = failed to create containerd task: task ${pause}: already exists`;
    failSandbox(self, sandbox, message);
    return;
  }
  // This process was not started by the runtime. Somebody else has started it again.
  if (self.isAlive(pause)) self.stop(pause);
  sandbox.record = { ...sandbox.record, dns };
  setStatus(self, sandbox, { ip });
  const { hostNetwork, memoryVolumes } = sandbox.record.config;
  const { config } = self.state.input;
  const input: PauseInput = {
    runtime: self.address,
    network: self.state.network,
    sandboxId: id,
    ip,
    hostNetwork,
    ...(memoryVolumes !== undefined && { memoryVolumes }),
    setupMs: config['sandbox-setup'],
    teardownMs: config['sandbox-teardown'],
  };
  self.state.byAddress.set(pause, id);
  self.spawn(pause, 'pause', input, { detached: true });
  awaitPause(self, sandbox);
}

/** Waits until the pause container holds the pod's namespaces. */
export function awaitPause(self: RuntimeSelf, sandbox: Sandbox): void {
  const containerId = sandbox.record.status.sandboxId;
  sandbox.phase = 'starting';
  const options = { deadlineMs: 60_000, retries: 11, note: { pause: containerId } };
  self.request<ProcessStart>(sandbox.pause, 'process.start', { containerId }, options);
}

/** Marks the sandbox as ready: its pause container runs. */
export function finishRun(self: RuntimeSelf, id: string): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox?.phase !== 'starting') return;
  sandbox.phase = 'ready';
  setStatus(self, sandbox, { state: 'ready' });
  self.disk.sync();
  for (const requester of sandbox.runAskers)
    self.reply<SandboxStarted>(requester, 'sandbox.started', sandbox.record.status);
  sandbox.runAskers = [];
  notifySandbox(self, sandbox);
}

/** Gives up a sandbox that could not be created, and removes what was created of it. */
function failSandbox(self: RuntimeSelf, sandbox: Sandbox, message: string): void {
  refuseRun(self, sandbox, message);
  if (sandbox.phase === 'pulling' || sandbox.phase === 'writing') removeSandboxRecord(self, sandbox);
  else {
    sandbox.isDoomed = true;
    beginTeardown(self, sandbox);
  }
}

/** Gives up a sandbox whose network could not be set up. */
export function failNetwork(self: RuntimeSelf, id: string, reason: string): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox?.phase === 'addressing') failSandbox(self, sandbox, sandboxNetworkMessage(id, reason));
}

/** Gives up a sandbox whose pause container did not start. */
export function failPause(self: RuntimeSelf, id: string): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox?.phase !== 'starting') return;
  failSandbox(
    self,
    sandbox,
    `rpc error: code = Unknown desc = failed to start sandbox container task "${id}": context deadline exceeded`,
  );
}

/** Handles the end of a pause container. If it was not ordered, the pod has lost its network. */
export function handlePauseExit(self: RuntimeSelf, id: string): void {
  const sandbox = self.state.sandboxes.get(id);
  if (sandbox === undefined) return;
  if (sandbox.phase === 'ending') {
    finishPause(self, sandbox);
    return;
  }
  const { pause } = sandbox;
  if (self.state.byAddress.get(pause) === id) self.state.byAddress.delete(pause);
  self.send<LinkLost>(self.state.network, 'link.lost', { sandboxId: id });
  loseSandbox(self, sandbox);
}

/** Reports a sandbox whose pause process has died. */
export function loseSandbox(self: RuntimeSelf, sandbox: Sandbox): void {
  if (sandbox.phase === 'starting') failPause(self, sandbox.record.status.sandboxId);
  else if (sandbox.phase === 'ready') {
    sandbox.phase = 'not-ready';
    setStatus(self, sandbox, { state: 'not-ready' });
    self.disk.sync();
    notifySandbox(self, sandbox);
  }
}
