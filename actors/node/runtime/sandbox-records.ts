/** The records of sandboxes, in memory and on disk. */

import type { SandboxStatus } from '../../../protocol/messages/cri.ts';
import { appendTo } from '../../../protocol/multimap.ts';
import { clusterOf, pauseAddress } from '../../../protocol/subjects.ts';
import { forgetContainer as dropContainer } from './container-end.ts';
import { deleteFiles } from './file-systems/stored-files.ts';
import type { RuntimeSelf, Sandbox, SandboxPhase, SandboxRecord } from './state.ts';

/** The prefix of the records' files. */
export const sandboxPrefix = 'sandbox/';

/** Returns a sandbox without containers from its record. */
export function makeSandbox(self: RuntimeSelf, record: SandboxRecord, phase: SandboxPhase): Sandbox {
  return {
    record,
    pause: pauseAddress(clusterOf(self.address), self.state.input.node, record.config.podUid),
    phase,
    isDoomed: false,
    isPodOver: false,
    containers: new Set(),
    runAskers: [],
    stopAskers: [],
    removeAskers: [],
  };
}

/** Adds a sandbox to the runtime's state. */
export function addSandbox({ state }: RuntimeSelf, sandbox: Sandbox): void {
  const { sandboxId, podUid } = sandbox.record.status;
  state.sandboxes.set(sandboxId, sandbox);
  appendTo(state.byPod, podUid, sandboxId);
}

/** Writes a sandbox's record. It is durable after the next sync. */
export function writeSandboxRecord({ disk }: RuntimeSelf, { record }: Sandbox): void {
  disk.replace(sandboxPrefix + record.status.sandboxId, [record]);
}

/** Changes a sandbox's status and its record. */
export function setStatus(self: RuntimeSelf, sandbox: Sandbox, change: Partial<SandboxStatus>): void {
  sandbox.record = { ...sandbox.record, status: { ...sandbox.record.status, ...change } };
  writeSandboxRecord(self, sandbox);
}

/** Removes a sandbox's record, and those of its containers. */
export function removeSandboxRecord(self: RuntimeSelf, sandbox: Sandbox): void {
  const { state, disk } = self;
  const { sandboxId, podUid } = sandbox.record.status;
  for (const id of [...sandbox.containers]) {
    const container = state.containers.get(id);
    if (container !== undefined) dropContainer(self, container);
  }
  state.sandboxes.delete(sandboxId);
  const ids = (state.byPod.get(podUid) ?? []).filter((id) => id !== sandboxId);
  if (ids.length === 0) {
    state.byPod.delete(podUid);
    deleteFiles(self, podUid);
  } else state.byPod.set(podUid, ids);
  disk.remove(sandboxPrefix + sandboxId);
  disk.sync();
}
