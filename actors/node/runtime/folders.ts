/**
 * Volumes that pods mount and that outlive them. The runtime keeps the folders of its node. What belongs to the cloud is read
 * and written there.
 */

import { excludes } from '../../../protocol/files/locks.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type {
  FoldersRead,
  LocksChecked,
  LocksSet,
  VolumeDamage,
  VolumesListed,
  VolumeWrite,
} from '../../../protocol/messages/container.ts';
import { isInCloud, nodeFoldersFile, type VolumeFiles } from '../../../protocol/messages/volume-files.ts';
import {
  applyWrite,
  confirmWrite,
  damageVolume,
  endSync,
  readVolumes,
  syncVolumes,
} from '../../../protocol/messages/volume-log.ts';
import { cloudSubject, clusterOf } from '../../../protocol/subjects.ts';
import { systemCall } from '../container/system-call.ts';
import type { RuntimeSelf } from './state.ts';

/** Reads the folders when they are first needed, since most nodes have none. */
function foldersOf(self: RuntimeSelf): VolumeFiles {
  self.state.folders ??= readVolumes(self, nodeFoldersFile);
  return self.state.folders;
}

/** Replies with the contents of volumes, after those of the cloud have come. */
export function listFolders(self: RuntimeSelf, event: FoldersRead): void {
  const folders = event.body.folders.filter(isInCloud);
  if (folders.length === 0) replyFolders(self, event, {});
  else
    self.request<FoldersRead>(
      cloudSubject(clusterOf(self.address)),
      'folders.read',
      { folders, readsPages: true },
      { ...systemCall, note: event },
    );
}

/** Adds the contents of the cloud's volumes to the reply. */
export function addCloudVolumes(self: RuntimeSelf, { body, note }: WithNote<VolumesListed, FoldersRead>): void {
  replyFolders(self, note, body);
}

function replyFolders(self: RuntimeSelf, event: FoldersRead, others: VolumesListed['body']): void {
  const { volumes } = foldersOf(self);
  const own = event.body.folders.filter((folder) => !isInCloud(folder));
  const contents = own.map((folder) => [folder, { ...volumes[folder] }]);
  self.reply<VolumesListed>(event, 'volumes.listed', { ...Object.fromEntries(contents), ...others });
}

/** Writes a file. */
export function writeFolder(self: RuntimeSelf, event: VolumeWrite): void {
  if (isInCloud(event.body.volume)) {
    self.forward(event, cloudSubject(clusterOf(self.address)));
    return;
  }
  for (const written of applyWrite(foldersOf(self), self, nodeFoldersFile, event)) {
    if (written.body.isSynced) self.disk.sync({ written });
    else confirmWrite(self, written);
  }
}

/** Damages a file, for a fault. */
export function damageFolder(self: RuntimeSelf, event: VolumeDamage): void {
  damageVolume(foldersOf(self), self, nodeFoldersFile, event);
}

/** Handles the end of any sync of the runtime's disk. */
export function endFolderSync(self: RuntimeSelf, written: VolumeWrite | undefined, hasFailed: boolean): void {
  const { folders } = self.state;
  if (folders !== undefined) endSync(folders, self, nodeFoldersFile, written, hasFailed);
}

/** Saves all unsynced writes. */
export function syncFolders(self: RuntimeSelf): void {
  if (self.disk.read(nodeFoldersFile).length > 1) syncVolumes(self, nodeFoldersFile);
}

/** Notes a container's locks, and grants one more unless another container excludes it. Locks end with their container. */
export function setLocks(self: RuntimeSelf, event: LocksSet): void {
  const { containerId, held, wanted, tested } = event.body;
  const own = self.state.containers.get(containerId);
  const others = [...self.state.containers.values()].flatMap((one) =>
    one === own || one.isEnding || one.record.status.state === 'exited' ? [] : (one.locks?.held ?? []),
  );
  const asked = wanted ?? tested;
  const obstacle = asked && others.find((one) => one.file === asked.file && excludes(one, asked));
  const isGranted = wanted !== undefined && obstacle === undefined;
  if (own !== undefined && event.request >= (own.locks?.request ?? 0))
    own.locks = { request: event.request, held: isGranted ? [...held, wanted] : held };
  self.reply<LocksChecked>(event, 'locks.checked', { isGranted, ...(tested && obstacle && { obstacle }) });
}
