/** The files of disks and shared file systems. All nodes see the same ones. */

import type { FoldersRead, VolumeDamage, VolumesListed, VolumeWrite } from '../../../protocol/messages/container.ts';
import { cloudVolumesFile, type VolumeFiles } from '../../../protocol/messages/volume-files.ts';
import { applyWrite, confirmWrite, damageVolume, readVolumes } from '../../../protocol/messages/volume-log.ts';
import type { CloudSelf } from './state.ts';

function filesOf(self: CloudSelf): VolumeFiles {
  self.state.volumes ??= readVolumes(self, cloudVolumesFile);
  return self.state.volumes;
}

/** Replies with the contents of volumes. */
export function listVolumes(self: CloudSelf, event: FoldersRead): void {
  const { volumes } = filesOf(self);
  const contents = event.body.folders.map((name) => [name, { ...volumes[name] }]);
  self.reply<VolumesListed>(event, 'volumes.listed', Object.fromEntries(contents));
}

/** Damages a file, for a fault. */
export function damageFile(self: CloudSelf, event: VolumeDamage): void {
  damageVolume(filesOf(self), self, cloudVolumesFile, event);
}

/** Writes a file. */
export function writeVolume(self: CloudSelf, event: VolumeWrite): void {
  for (const write of applyWrite(filesOf(self), self, cloudVolumesFile, event)) confirmWrite(self, write);
  if (event.body.isSynced) self.disk.sync();
}
