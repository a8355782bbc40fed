/** Writes the cluster of a backup, or of a surviving folder, into the data folder from which it starts. */

import { cpSync, existsSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beginGroup } from '../../actors/control-plane/etcd/reset.ts';
import type { SnapshotHeader } from '../../actors/control-plane/etcd/store/snapshot.ts';
import { snapshotFile } from '../../actors/control-plane/etcd/wal.ts';
import { makeFolder } from '../../engine/disk/durable-files.ts';
import { encodeBlob } from '../../engine/disk/journal.ts';
import { type NamedBlob, storeBlobs } from '../../engine/disk/named-blobs.ts';
import { addressOfFile } from '../../engine/disk/shared-folder.ts';
import { version } from '../../engine/process/version.ts';
import type { ClusterDocument } from '../hosts/cluster-document.ts';
import { HostFolder } from '../hosts/host-folder.ts';
import { ownerOf } from '../hosts/volume-owners.ts';
import { writeBelow } from '../live/data-error.ts';
import { childrenFolderName, DataFolder } from '../live/data-folder.ts';
import { swapCluster } from '../live/folder-swap.ts';
import { HeldVolumes, heldFolderName, movedTo } from './held-volumes.ts';
import { documentAfterRestore } from './restored-document.ts';
import type { SavedCluster, SavedHosts, SavedProcess } from './saved-cluster.ts';
import { lockState, whileLocked } from './surviving-folder.ts';

/** What the further hosts of `--hosts` must not keep of the old cluster. */
const ofOldCluster = /^(placement\.json|up\.json|etcd|flight-recorder)$/;

/**
 * Restores a cluster. With `servesNats` the folder shows that from the start, so that a plain start finds it. Returns
 * where the cluster is now that the folder had before, if any.
 *
 * @throws DataError, InUseError
 */
export function restoreFolder(saved: SavedCluster, path: string, servesNats: boolean): string | undefined {
  const { lock } = new DataFolder(path, lockState(path), { isRestoring: true });
  const write = (staging: string) => {
    const { shape } = saved.outline;
    if ('document' in shape) writeHost(staging, saved, shape);
    else writeProcess(staging, saved, shape);
    if (servesNats) makeFolder(join(staging, 'nats'));
  };
  const swap = () => writeBelow(path, () => swapCluster(path, write));
  try {
    const { folder = path } = saved;
    return realpathSync(folder) === realpathSync(path) ? swap() : whileLocked(folder, swap);
  } finally {
    lock.release();
  }
}

function writeHost(path: string, saved: SavedCluster, hosts: SavedHosts): void {
  const { host } = hosts;
  const folder = new HostFolder(path, { cluster: hosts.document.frame.name, host }, version(), lockState(path));
  try {
    writeContent(path, saved, folder.keys);
    const data = Object.fromEntries(saved.outline.members.map(({ index }) => [index, folder.idOf(index)]));
    const document = documentAfterRestore(saved, data, Date.now());
    divideVolumes(path, saved.volumes, document, host);
    const entry = { ...document.hosts[host], heldVolumes: new HeldVolumes(path).addresses() };
    folder.storeDocument({ ...document, hosts: { ...document.hosts, [host]: entry } } as ClusterDocument);
  } finally {
    folder.lock.release();
  }
}

function writeProcess(path: string, saved: SavedCluster, { description, clockMs }: SavedProcess): void {
  whileLocked(path, (folder) => {
    folder.storeDescription({ ...description, cluster: Object(description.cluster) });
    writeContent(path, saved, folder);
    if (saved.volumes.length > 0) storeBlobs(join(path, 'volumes'), saved.volumes);
    folder.storeClock(clockMs);
  });
}

function writeContent(path: string, { outline, snapshot, folder }: SavedCluster, keys: HostFolder['keys']): void {
  const voters = outline.members.map(({ address }) => address);
  function* records() {
    let isHeader = true;
    for (const record of snapshot) {
      yield isHeader ? beginGroup(record as SnapshotHeader, voters) : record;
      isHeader = false;
    }
  }
  const pieces = () => encodeBlob({ length: snapshot.length, [Symbol.iterator]: records });
  for (const { index } of outline.members)
    storeBlobs(join(path, 'etcd', String(index)), [{ name: snapshotFile, pieces }]);
  for (const [name, pem] of Object.entries(outline.keys)) keys.storeKey(name, pem);
  if (folder !== undefined) copyVolumes(folder, path);
}

/** Stores the files of the restoring host among its volumes, and holds the others for their hosts. */
function divideVolumes(path: string, blobs: readonly NamedBlob[], document: ClusterDocument, host: string): void {
  const byAddress = new Map<string, NamedBlob[]>();
  for (const blob of blobs) byAddress.getOrInsert(addressOfFile(blob.name), []).push(blob);
  const own: NamedBlob[] = [];
  for (const [savedAs, ofActor] of byAddress) {
    const owner = ownerOf(document, savedAs);
    if (owner?.host === host) own.push(...ofActor.map((blob) => movedTo(owner.address, blob)));
    else new HeldVolumes(path).store(savedAs, ofActor);
  }
  if (own.length > 0) storeBlobs(join(path, 'volumes'), own);
}

function copyVolumes(from: string, to: string): void {
  for (const name of ['volumes', heldFolderName, childrenFolderName].filter((one) => existsSync(join(from, one))))
    cpSync(join(from, name), join(to, name), {
      recursive: true,
      dereference: true,
      filter: (path) => !ofOldCluster.test(basename(path)),
    });
}
