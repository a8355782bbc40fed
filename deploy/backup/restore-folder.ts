/**
 * Writes the data folder from which a restored cluster starts. It is built beside its place and then renamed, and a
 * folder that was there is kept under another name.
 */

import { cpSync, existsSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { resetGroup } from '../../actors/control-plane/etcd/reset.ts';
import { renameDurably, syncTree } from '../../engine/disk/durable-files.ts';
import { storeFiles } from '../../engine/disk/store-files.ts';
import { version } from '../../engine/process/version.ts';
import { documentFile, HostFolder } from '../hosts/host-folder.ts';
import { writeBelow } from '../live/data-error.ts';
import { childrenFolderName, descriptionFile } from '../live/data-folder.ts';
import type { Backup } from './backup-file.ts';
import { documentAfterRestore } from './restored-document.ts';
import type { SavedHosts, SavedProcess } from './saved-cluster.ts';
import { lockState, whileLocked } from './surviving-folder.ts';

/** What the further hosts of `--hosts` must not keep of the old cluster. */
const ofOldCluster = [documentFile, 'up.json', 'etcd'];

/**
 * Writes the folder. `volumesFrom` is a data folder whose volumes are copied. Returns where the folder is now that was at
 * `path` before, if any.
 *
 * @throws DataError, InUseError
 */
export function restoreFolder(backup: Backup, path: string, volumesFrom: string | undefined): string | undefined {
  const unfinished = `${path}.restoring`;
  const aside = `${path}.before-${new Date().toISOString().replace(/\D/g, '').slice(0, 14)}`;
  // This also refuses a folder that is in use, or that has something else than a cluster.
  const hasCluster = whileLocked(path, () => existsSync(join(path, descriptionFile)));
  return writeBelow(path, () => {
    rmSync(unfinished, { recursive: true, force: true });
    try {
      const { shape } = backup;
      if ('document' in shape) writeHost(unfinished, backup, shape);
      else writeProcess(unfinished, backup, shape);
      if (volumesFrom !== undefined) copyVolumes(volumesFrom, unfinished);
      if (hasCluster) renameDurably(path, aside);
      renameDurably(unfinished, path);
    } finally {
      rmSync(unfinished, { recursive: true, force: true });
    }
    return hasCluster ? aside : undefined;
  });
}

function writeHost(path: string, backup: Backup, saved: SavedHosts): void {
  const folder = new HostFolder(
    path,
    { cluster: saved.document.frame.name, host: saved.host },
    version(),
    lockState(path),
  );
  try {
    writeContent(backup, (index) => folder.disk(index), folder.keys);
    const data = Object.fromEntries(backup.members.map(({ index }) => [index, folder.idOf(index)]));
    folder.storeDocument(documentAfterRestore(saved, data, Date.now()));
  } finally {
    folder.lock.release();
  }
}

function writeProcess(path: string, backup: Backup, { description, clockMs }: SavedProcess): void {
  whileLocked(path, (folder) => {
    folder.storeDescription({ ...description, cluster: Object(description.cluster) });
    writeContent(backup, (index) => folder.etcd(index), folder);
    folder.storeClock(clockMs);
  });
}

function writeContent({ etcd, members, keys }: Backup, diskOf: HostFolder['disk'], store: HostFolder['keys']): void {
  const files = resetGroup(
    etcd,
    members.map(({ address }) => address),
  );
  for (const { index } of members) storeFiles(diskOf(index), files);
  for (const [name, pem] of Object.entries(keys)) store.storeKey(name, pem);
}

function copyVolumes(from: string, to: string): void {
  for (const name of ['volumes', childrenFolderName].filter((one) => existsSync(join(from, one))))
    cpSync(join(from, name), join(to, name), {
      recursive: true,
      filter: (path) => !ofOldCluster.includes(basename(path)),
    });
  syncTree(to);
}
