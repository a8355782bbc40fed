/** The files of containers on the node's disk: who wrote them, how they grow, and when they are deleted. */

import type { FileGrowth, FilesGrew, WrittenFiles } from '../../../../protocol/messages/container.ts';
import type { LogRotation } from '../../../../protocol/messages/cri.ts';
import { fileBytesAt } from '../../container/app/growth.ts';
import type { RuntimeContainer, RuntimeSelf, StoredFiles } from '../state.ts';

const filePrefix = 'files/';

/** The kubelet looks at all logs in this period. */
const rotationPeriodSeconds = 10;
/** gzip makes a log about this many times smaller. */
const compression = 10;

/** Returns how large a log gets with all its files. Of the rotated ones only the latest is not compressed. */
export function rotatedLogBytes({ maxBytes, maxFiles }: LogRotation, bytesPerSecond: number): number {
  const bytesPerPeriod = bytesPerSecond * rotationPeriodSeconds;
  const fileBytes = bytesPerPeriod > 0 ? Math.ceil(maxBytes / bytesPerPeriod) * bytesPerPeriod : maxBytes;
  return fileBytes * (2 + Math.max(0, maxFiles - 2) / compression);
}

/** Reads the files that were there before a restart. Containers that run report theirs again. */
export function readStoredFiles(self: RuntimeSelf): void {
  const { state, disk } = self;
  for (const name of disk.files()) {
    if (!name.startsWith(filePrefix)) continue;
    const files = disk.read(name)[0] as StoredFiles;
    state.storage.files.set(name.slice(filePrefix.length), { ...files, sinceMs: self.monotonic() });
  }
}

/** Handles a change of how a container's files grow. */
export function handleFileGrowth(self: RuntimeSelf, { body }: FilesGrew): void {
  recordFiles(self, body.containerId, body.files);
}

/** Records how a container's files grow from now on. */
export function recordFiles(self: RuntimeSelf, containerId: string, files: readonly WrittenFiles[]): void {
  const container = self.state.containers.get(containerId);
  if (container === undefined || container.isEnding || container.record.status.state === 'exited') return;
  for (const [index, written] of files.entries()) recordPlace(self, container, written, index);
  self.raise({ type: 'disk.reckoned' });
}

function recordPlace(self: RuntimeSelf, { record }: RuntimeContainer, written: WrittenFiles, index: number): void {
  const { files, log } = self.state.storage;
  const { podUid, name, containerId } = record.status;
  const { place, bytes, bytesPerSecond, sinceMs } = written;
  const key = `${ownerOf(place, podUid, containerId)} ${name} ${place} ${index}`;
  const before = files.get(key);
  // A container that starts anew writes its first files again, and then adds to what is there.
  const left = before === undefined ? 0 : fileBytesAt(before, self.monotonic());
  const earlierBytes = before?.containerId === containerId ? before.earlierBytes : Math.max(0, left - bytes);
  const maxBytes = place === 'log' ? rotatedLogBytes(log, bytesPerSecond) : written.maxBytes;
  const growth: FileGrowth = { bytes: bytes + earlierBytes, bytesPerSecond, sinceMs };
  if (maxBytes !== undefined) growth.maxBytes = maxBytes;
  storeFiles(self, key, { place, podUid, container: name, containerId, earlierBytes, ...growth });
}

/** A container's own file system and its log end with it, a volume with its pod, and a folder of the node never. */
function ownerOf(place: string, podUid: string, containerId: string): string {
  if (place === 'layer' || place === 'log') return containerId;
  return place.startsWith('volume/') ? podUid : '';
}

function storeFiles({ state, disk }: RuntimeSelf, key: string, files: StoredFiles): void {
  state.storage.files.set(key, files);
  disk.replace(filePrefix + key, [files]);
}

/** Stops the growth of a container's files when it ends. */
export function closeFiles(self: RuntimeSelf, containerId: string): void {
  const { files } = self.state.storage;
  if (files.size === 0) return;
  const now = self.monotonic();
  for (const [key, one] of files) {
    if (one.containerId !== containerId) continue;
    storeFiles(self, key, { ...one, bytes: fileBytesAt(one, now), bytesPerSecond: 0, sinceMs: now });
    self.raise({ type: 'disk.reckoned' });
  }
}

/** Deletes the files of an owner: a container that is removed, or a pod that is over. */
export function deleteFiles(self: RuntimeSelf, owner: string): void {
  const { files } = self.state.storage;
  if (files.size === 0) return;
  for (const key of [...files.keys()]) {
    if (!key.startsWith(`${owner} `)) continue;
    files.delete(key);
    self.disk.remove(filePrefix + key);
    self.raise({ type: 'disk.reckoned' });
  }
}
