/** The files that a container's programs write: in its own layer, or in a volume, whose keeper gets them after each step. */

import { isInMemory, volumePathOf } from '../../../../kernel/files/mounts.ts';
import type { RequestOptions } from '../../../../protocol/actor.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import { attributesKey } from '../../../../protocol/files/changes.ts';
import {
  type FileContent,
  isSizeOnly,
  sizeOfContent,
  storedBytesOf,
  zeros,
} from '../../../../protocol/files/file-content.ts';
import { textOf } from '../../../../protocol/files/pages.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type {
  VolumesListed,
  VolumesRead,
  VolumeWrite,
  VolumeWritten,
} from '../../../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { folderPath, foldersOf, isInCloud } from '../../../../protocol/messages/volume-files.ts';
import { checkCount, filesMax, keptBytesMax } from '../../../programs/shell/script-limits.ts';
import { systemCall } from '../system-call.ts';
import { firstPathOf, readContainerFile } from './files.ts';
import type { Purpose } from './purpose.ts';
import {
  type AppContainerSelf,
  addTask,
  dropTask,
  type ScriptFiles,
  timerToleranceMs,
  type VolumesNote,
} from './state.ts';
import { countFile } from './written-files.ts';

/**
 * The file of a script is sent whole. So that a growing log costs no more than the time that passes, much text is sent,
 * and fetched, no faster than this. The writes of a user's program never wait, since a kill must not lose them.
 */
const exchangedBytesPerMs = 64;
const smallBytes = 16_384;

function pauseAfter(bytes: number): number {
  return bytes <= smallBytes ? 0 : bytes / exchangedBytesPerMs;
}

/** Returns the accounts of the container's written files. */
export function filesOf({ state }: AppContainerSelf): ScriptFiles {
  state.scriptFiles ??= { sizes: new Map(), bytes: 0, changed: new Set(), sent: new Map(), sendCount: 0, listsAtMs: 0 };
  return state.scriptFiles;
}

/**
 * Writes or removes a file. Returns false if there is no room for its text, so that only its size is kept. The
 * caller sends a change that `isBatched` itself.
 */
export function writeFile(
  self: AppContainerSelf,
  given: string,
  stored: FileContent | undefined,
  attributes?: string,
  isBatched = false,
): boolean {
  const { state } = self;
  const files = filesOf(self);
  const path = firstPathOf(state.input.config, given);
  const content = isBatched ? stored : textOf(stored);
  const exists = (content ?? attributes) !== undefined;
  if (exists && !files.sizes.has(path)) checkCount(files.sizes.size + 1, filesMax, 'files');
  const growth = storedBytesOf(content) - (files.sizes.get(path) ?? 0);
  if (isBatched && growth > 0) checkCount(files.bytes + growth, pagedBytesMax, 'bytes in files');
  files.bytes -= files.sizes.get(path) ?? 0;
  const fits =
    isBatched ||
    typeof content !== 'string' ||
    content.length <= smallText ||
    files.bytes + content.length <= keptBytesMax;
  const kept = fits ? content : zeros(content.length);
  if (exists) files.sizes.set(path, storedBytesOf(kept));
  else files.sizes.delete(path);
  files.bytes += storedBytesOf(kept);
  if (isBatched) files.batched = (files.batched ?? new Set<string>()).add(path);
  else files.changed.add(path);
  state.written ??= new Map();
  for (const [key, text] of [
    [path, kept],
    [attributesKey(path), attributes],
  ] as const) {
    state.written.delete(key);
    // A removed file is remembered only if it would show through from the image or a volume.
    if (text !== undefined || files.sent.has(path) || readContainerFile(state, key) !== undefined)
      state.written.set(key, text);
  }
  return fits && (content === stored || !isSizeOnly(content as string));
}

const pagedBytesMax = 512 * 1024 * 1024;
/** A text this short always fits. The mark that stands for a large file is one. */
const smallText = 64;

/** Counts the changed files and sends those of volumes. A large one that was just sent waits, unless `isFinal`. */
export function saveFiles(self: AppContainerSelf, isFinal = false, isSynced = false): void {
  const { scriptFiles, written, input, plan } = self.state;
  if (scriptFiles === undefined || scriptFiles.changed.size === 0) return;
  const now = self.monotonic();
  const isProgram = plan?.workload.program !== undefined;
  let nextMs = Number.POSITIVE_INFINITY;
  for (const path of scriptFiles.changed) {
    const { againAtMs = 0 } = scriptFiles.sent.get(path) ?? {};
    if (!isFinal && againAtMs > now + timerToleranceMs) {
      nextMs = Math.min(nextMs, againAtMs);
      continue;
    }
    scriptFiles.changed.delete(path);
    const content = textOf(written?.get(path));
    countFile(self, path, sizeOfContent(content ?? ''));
    const volumePath = volumePathOf(input.config, path);
    if (volumePath === undefined) continue;
    const attributes = textOf(written?.get(attributesKey(path)));
    const body = { ...volumePath, ...(content !== undefined && { content }), ...(attributes && { attributes }) };
    const number = ++scriptFiles.sendCount;
    // Only a user's program can wait for its writes.
    if (isProgram) scriptFiles.unconfirmed ??= new Set();
    scriptFiles.unconfirmed?.add(number);
    if (scriptFiles.unconfirmed === undefined) self.request<VolumeWrite>(input.pause, 'volume.write', body, systemCall);
    else {
      reportIfLossless(self, body.volume);
      const isCached = !isSynced && isOnNodeDisk(input.config, path, body.volume);
      if (isCached) scriptFiles.unsynced = (scriptFiles.unsynced ?? new Set<string>()).add(body.volume);
      const write: VolumeWrite['body'] = isCached ? { ...body, isCached } : { ...body, isSynced: true };
      self.request<VolumeWrite>(input.pause, 'volume.write', write, { ...systemCall, note: number });
    }
    const pauseMs = isProgram ? 0 : pauseAfter(content?.length ?? 0);
    scriptFiles.sent.set(path, { number, againAtMs: now + pauseMs });
  }
  const waiting = self.state.due.find(({ kind }) => kind === 'save-files');
  if (waiting !== undefined) dropTask(self, waiting);
  if (Number.isFinite(nextMs)) addTask(self, { at: nextMs, kind: 'save-files' });
}

/** Returns whether a write to a path of a volume goes through the page cache, so that a power cut can lose it. */
export function isOnNodeDisk(config: ContainerConfig, path: string, volume: string): boolean {
  return !isInCloud(volume) && !isInMemory(config, path);
}

/** Names a volume of the cloud among the assumptions of the run, at the first write to it. */
export function reportIfLossless(self: AppContainerSelf, volume: string): void {
  const files = filesOf(self);
  if (!isInCloud(volume) || files.lossless?.has(volume)) return;
  files.lossless = (files.lossless ?? new Set<string>()).add(volume);
  const { name } = self.state.input.config;
  const text = `the container ${name} writes to a CSI disk or a shared file system, where a power cut loses no unsynced write`;
  reportOmission(self, { name: 'disks', subject: folderPath(volume) ?? volume, text });
}

/** Returns up to which write the volumes have all of them, as far as the container knows. */
function confirmedCount({ unconfirmed, sendCount }: ScriptFiles): number {
  const [oldest = sendCount + 1] = unconfirmed ?? [];
  return oldest - 1;
}

/** Sends all written files. When the volumes have confirmed them, their contents are fetched for the program. */
export function syncFiles(self: AppContainerSelf, purpose: Purpose): void {
  saveFiles(self, true, true);
  const files = filesOf(self);
  const { input, plan } = self.state;
  if (files.sendCount === 0 && plan?.workload.program !== undefined) {
    // It may have read what an earlier container had not synced.
    const mounts = Object.entries(input.config.volumes ?? {});
    files.unsynced = new Set(
      mounts.flatMap(([path, volume]) => (isOnNodeDisk(input.config, path, volume) ? volume : [])),
    );
    files.unconfirmed = new Set();
  }
  for (const volume of files.unsynced ?? []) {
    files.unconfirmed?.add(++files.sendCount);
    const body = { volume, path: '', isSynced: true, isOnlySync: true } as const;
    self.request<VolumeWrite>(input.pause, 'volume.write', body, { ...systemCall, note: files.sendCount });
  }
  files.unsynced?.clear();
  files.syncs ??= [];
  files.syncs.push({ sendCount: files.sendCount, purpose });
  continueSyncs(self, files);
}

/** Handles that a volume has a write of a user's program. Returns who has waited for a batch, and goes on now. */
export function confirmWrite(
  self: AppContainerSelf,
  { body, note = 0 }: WithNote<VolumeWritten, number | undefined>,
): Purpose[] {
  const files = filesOf(self);
  files.unconfirmed?.delete(note);
  const failed = body.hasFailed ? files.syncs?.find(({ sendCount }) => sendCount >= note) : undefined;
  if (failed?.onFailure !== undefined) failed.purpose = failed.onFailure;
  return continueSyncs(self, files);
}

function continueSyncs(self: AppContainerSelf, files: ScriptFiles): Purpose[] {
  const { syncs = [] } = files;
  const ended: Purpose[] = [];
  for (let sync = syncs[0]; sync !== undefined && sync.sendCount <= confirmedCount(files); sync = syncs[0]) {
    syncs.shift();
    if (sync.onFailure === undefined) requestVolumes(self, sync.purpose, systemCall);
    else ended.push(sync.purpose);
  }
  return ended;
}

/** Asks for the contents of the container's volumes, for a program. */
export function requestVolumes(self: AppContainerSelf, purpose: Purpose, options: RequestOptions): void {
  const { input, scriptFiles } = self.state;
  const note: VolumesNote = { volumes: purpose, sendCount: scriptFiles && confirmedCount(scriptFiles) };
  self.request<VolumesRead>(input.pause, 'volumes.read', foldersOf(input.config), { ...options, note });
}

/** Returns whether a script that polls a volume may ask for its contents again. */
export function mayRefreshVolumes(self: AppContainerSelf): boolean {
  return self.monotonic() >= filesOf(self).listsAtMs;
}

/** The least time between two such requests. */
const refreshMs = 100;

/** Stores the contents of the volumes. They take the place of what the container had sent before it asked. */
export function storeVolumes(self: AppContainerSelf, { body, note }: VolumesListed): void {
  const { state } = self;
  const files = filesOf(self);
  const { sendCount = 0 } = (note ?? {}) as Partial<VolumesNote>;
  // A reply that another has overtaken lacks writes that the container no longer has.
  if (sendCount < (files.listedCount ?? 0)) return;
  files.listedCount = sendCount;
  state.volumes = body;
  for (const [path, { number }] of files.sent) {
    if (number > sendCount || files.changed.has(path)) continue;
    files.sent.delete(path);
    state.written?.delete(path);
    state.written?.delete(attributesKey(path));
  }
  let bytes = 0;
  for (const volume of Object.values(body))
    for (const [key, text] of Object.entries(volume)) if (!key.endsWith('\0')) bytes += storedBytesOf(text) + smallText;
  files.listsAtMs = self.monotonic() + Math.max(refreshMs, pauseAfter(bytes));
}
