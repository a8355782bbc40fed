/** Reads what a cluster needs to go on from the data folder of a machine that has survived. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { compareLogs, readMemberFiles, snapshotOfLog } from '../../actors/control-plane/etcd/reset.ts';
import type { RecoveredLog } from '../../actors/control-plane/etcd/wal.ts';
import { defaultClusterName } from '../../cluster/cluster-spec.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import type { ClusterDocument } from '../hosts/cluster-document.ts';
import { documentFile, type HostName } from '../hosts/host-folder.ts';
import { ServerFolder } from '../join/server-folder.ts';
import { DataError, DataFolder, descriptionFile } from '../live/data-folder.ts';
import { entryPath } from '../live/folder-swap.ts';
import type { InitialRunState } from '../live/run-file.ts';
import { type ClusterOutline, readKeysOf, type SavedCluster } from './saved-cluster.ts';

const otherFix = 'use the data folder of another control machine, or a backup';

/** Returns what the lock of a folder says while it is restored. */
export function lockState(path: string): InitialRunState {
  return { since: Date.now(), server: '', control: '', dataDir: path };
}

/** Runs a task while no cluster can start in a folder. @throws DataError, InUseError */
export function whileLocked<Result>(path: string, task: (folder: DataFolder<object>) => Result): Result {
  const folder = new DataFolder<object>(path, lockState(path));
  try {
    return task(folder);
  } finally {
    folder.lock.release();
  }
}

/** Reads a folder. With `acceptsLoss`, it takes what is left where data are missing. @throws DataError, FolderError, InUseError */
export function readSurvivor(path: string, acceptsLoss: boolean): SavedCluster {
  if (!existsSync(entryPath(path, descriptionFile)))
    throw new DataError(path, 'is not the data folder of a cluster', 'a host names its folder when it starts');
  return whileLocked(path, (folder) => {
    const { shape, cluster, indexes } = readShape(folder);
    // Opening a disk touches its files.
    const savedAt = lastWriteMs(path, indexes);
    const [etcd] = indexes.map((index) => readMember(folder, index, acceptsLoss)).sort((a, b) => compareLogs(b, a));
    if (etcd === undefined || (etcd.applied === 0 && etcd.log.entries.length === 0))
      throw new DataError(path, 'has no data of etcd', otherFix);
    const members = indexes.map((index) => ({ index, address: controlPlaneAddress(cluster, 'etcd', index) }));
    const servers = new ServerFolder(join(path, 'nats')).readServers();
    const outline = { shape, members, keys: readKeysOf(folder), savedAt, servers };
    return { outline, snapshot: snapshotOfLog(etcd), volumes: [], folder: path, close: () => {} };
  });
}

function readShape(folder: DataFolder<object>): { shape: ClusterOutline['shape']; cluster: string; indexes: number[] } {
  const { format, ...description } = folder.readDescription() as NonNullable<ReturnType<typeof folder.readDescription>>;
  const etcd = join(folder.path, 'etcd');
  const present = (existsSync(etcd) ? readdirSync(etcd) : []).filter((name) => /^\d+$/.test(name)).map(Number);
  if (!('host' in description.cluster)) {
    const { name = defaultClusterName } = description.cluster as { name?: string };
    return { shape: { description, clockMs: folder.readClock() }, cluster: name, indexes: present };
  }
  const { cluster, host } = description.cluster as HostName;
  const document = folder.readJson(documentFile) as ClusterDocument | undefined;
  const own = document?.hosts[host]?.roles.etcd ?? [];
  if (document === undefined) {
    const fix = 'start that host once with this release, which stores them, or use a backup';
    throw new DataError(folder.path, "has no copy of the cluster's settings, as in release 0.1.0", fix);
  }
  return { shape: { document, host }, cluster, indexes: own.filter((index) => present.includes(index)) };
}

function readMember(folder: DataFolder<object>, index: number, acceptsLoss: boolean): RecoveredLog {
  const disk = folder.etcd(index, { acceptsLoss });
  const recovered = readMemberFiles(disk.contents());
  if ('corrupt' in recovered) throw new DataError(disk.path, `is damaged: ${recovered.corrupt}`, otherFix);
  return recovered;
}

function lastWriteMs(path: string, indexes: readonly number[]): number {
  const folders = indexes.map((index) => join(path, 'etcd', String(index)));
  const journals = folders.flatMap((one) => readdirSync(one).map((name) => join(one, name)));
  return Math.max(0, ...journals.map((file) => statSync(file).mtimeMs));
}
