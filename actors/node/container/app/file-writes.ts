/** The container as the host of the kernel's writes: it sends them to its pod's volumes, and fetches the contents of those. */

import { storeFile, takeVolumes } from '../../../../kernel/files/page-cache.ts';
import { type AwaitedSync, initialAccounts, type VolumeHost } from '../../../../kernel/files/volume-host.ts';
import * as writeBack from '../../../../kernel/files/write-back.ts';
import type { RequestOptions } from '../../../../protocol/actor.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import type { FileChange } from '../../../../protocol/files/changes.ts';
import type { FileContent } from '../../../../protocol/files/file-content.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type {
  VolumesListed,
  VolumesRead,
  VolumeWrite,
  VolumeWritten,
} from '../../../../protocol/messages/container.ts';
import { folderPath, foldersOf } from '../../../../protocol/messages/volume-files.ts';
import { systemCall } from '../system-call.ts';
import { firstPathOf, readContainerFile } from './files.ts';
import type { Purpose } from './purpose.ts';
import { type AppContainerSelf, addTask, dropTask, timerToleranceMs, type VolumesNote } from './state.ts';
import { countFile } from './written-files.ts';

class ContainerVolumes implements VolumeHost<Purpose> {
  readonly #self: AppContainerSelf;

  constructor(self: AppContainerSelf) {
    this.#self = self;
  }

  get config() {
    return this.#self.state.input.config;
  }
  get containerId() {
    return this.#self.state.input.containerId;
  }
  get hasProgram() {
    return this.#self.state.plan?.workload.program !== undefined;
  }
  get accounts() {
    return accountsOf(this.#self);
  }
  get written() {
    this.#self.state.written ??= new Map();
    return this.#self.state.written;
  }

  monotonic() {
    return this.#self.monotonic();
  }
  read(key: string) {
    return readContainerFile(this.#self.state, key);
  }
  send(write: VolumeWrite['body'], number?: number) {
    const options = number === undefined ? systemCall : { ...systemCall, note: number };
    this.#self.request<VolumeWrite>(this.#self.state.input.pause, 'volume.write', write, options);
  }
  countFile(path: string, bytes: number) {
    countFile(this.#self, path, bytes);
  }
  reportLossless(volume: string) {
    const text = `the container ${this.config.name} writes to a CSI disk or a shared file system, where a power cut loses no unsynced write`;
    reportOmission(this.#self, { name: 'disks', subject: folderPath(volume) ?? volume, text });
  }
}

function accountsOf({ state }: AppContainerSelf) {
  state.scriptFiles ??= initialAccounts();
  return state.scriptFiles;
}

/** Writes or removes a file, as `storeFile` does. */
export function writeFile(
  self: AppContainerSelf,
  path: string,
  content: FileContent | undefined,
  attributes?: string,
  isBatched = false,
): boolean {
  const host = new ContainerVolumes(self);
  return storeFile(host, firstPathOf(host.config, path), content, attributes, isBatched);
}

/** Sends what was written with `isBatched`. `waiter` goes on when the syncs among the changes have ended. */
export function sendChanges(
  self: AppContainerSelf,
  changes: readonly FileChange[],
  waiter: Omit<AwaitedSync<Purpose>, 'sendCount'> | undefined,
): void {
  writeBack.sendChanges(new ContainerVolumes(self), changes);
  if (waiter !== undefined) writeBack.awaitWrites(accountsOf(self), waiter);
}

/** Sends the files that were written whole. A large one that was just sent waits, unless `isFinal`. */
export function saveFiles(self: AppContainerSelf, isFinal = false, isSynced = false): void {
  if (!self.state.scriptFiles?.changed.size) return;
  const dueMs = isFinal ? Number.POSITIVE_INFINITY : self.monotonic() + timerToleranceMs;
  const nextMs = writeBack.sendFiles(new ContainerVolumes(self), dueMs, isSynced);
  const waiting = self.state.due.find(({ kind }) => kind === 'save-files');
  if (waiting !== undefined) dropTask(self, waiting);
  if (Number.isFinite(nextMs)) addTask(self, { at: nextMs, kind: 'save-files' });
}

/** Sends all written files. When the volumes have confirmed them, their contents are fetched for the program. */
export function syncFiles(self: AppContainerSelf, purpose: Purpose): void {
  saveFiles(self, true, true);
  writeBack.sendSyncs(new ContainerVolumes(self));
  writeBack.awaitWrites(accountsOf(self), { purpose });
  continueSyncs(self);
}

/** Handles that a volume has a write of a user's program. Returns who has waited for a batch, and goes on now. */
export function confirmWrite(
  self: AppContainerSelf,
  { body, note = 0 }: WithNote<VolumeWritten, number | undefined>,
): Purpose[] {
  writeBack.confirm(accountsOf(self), note, body.hasFailed === true);
  return continueSyncs(self);
}

function continueSyncs(self: AppContainerSelf): Purpose[] {
  const ended: Purpose[] = [];
  for (const { purpose, onFailure } of writeBack.takeEndedSyncs(accountsOf(self))) {
    if (onFailure === undefined) requestVolumes(self, purpose, systemCall);
    else ended.push(purpose);
  }
  return ended;
}

/** Asks for the contents of the container's volumes, for a program. */
export function requestVolumes(self: AppContainerSelf, purpose: Purpose, options: RequestOptions): void {
  const { input, scriptFiles } = self.state;
  const note: VolumesNote = { volumes: purpose, sendCount: scriptFiles && writeBack.confirmedCount(scriptFiles) };
  self.request<VolumesRead>(input.pause, 'volumes.read', foldersOf(input.config), { ...options, note });
}

/** Returns whether a script that polls a volume may ask for its contents again. */
export function mayRefreshVolumes(self: AppContainerSelf): boolean {
  return self.monotonic() >= accountsOf(self).listsAtMs;
}

/** Stores the contents of the volumes. They take the place of what the container had sent before it asked. */
export function storeVolumes(self: AppContainerSelf, { body, note }: VolumesListed): void {
  const { sendCount = 0 } = (note ?? {}) as Partial<VolumesNote>;
  if (takeVolumes(new ContainerVolumes(self), body, sendCount)) self.state.volumes = body;
}
