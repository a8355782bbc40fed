/**
 * Replaces the cluster in a data folder by another one. All of it happens inside the folder, which may be a link or a
 * mount point, and each step can be repeated after a crash.
 *
 *   restore.new/new/   the new cluster while it is written. After a crash it is removed, and the old cluster stays
 *   restore/           the same, renamed once it is whole. From then on, whoever opens the folder finishes the swap
 *   restore/old/       gets the entries of the old cluster, and then becomes before-TIME/
 *   restore/new/       after that, its entries take their places
 */

import { existsSync, lstatSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder, renameDurably, syncTree } from '../../engine/disk/durable-files.ts';
import { syncFolder } from '../../engine/disk/file-operations.ts';
import { DataError } from './data-error.ts';

/** The folder of a restore that is still being written. */
export const stagingFolderName = 'restore.new';
const swapFolderName = 'restore';

/**
 * What belongs to the cluster of a data folder; other files are the user's, and stay. Without the first, no release takes
 * the folder for a cluster, so that goes out first and comes in last.
 */
export const clusterEntries: readonly string[] = [
  'cluster.json',
  'clock.json',
  'placement.json',
  'restored-from',
  'pki',
  'etcd',
  'volumes',
  'restored-volumes',
  'nats',
  'hosts',
  'flight-recorder',
];

/** Returns where an entry of a folder's cluster is, also during a swap, for those who read it without the lock. */
export function entryPath(folder: string, name: string): string {
  const incoming = join(folder, swapFolderName, 'new', name);
  return existsSync(incoming) ? incoming : join(folder, name);
}

/** Returns whether a restore into a folder has begun and not ended. */
export function isBeingRestored(folder: string): boolean {
  return isSwapping(folder) || existsSync(join(folder, stagingFolderName));
}

function isSwapping(folder: string): boolean {
  return existsSync(join(folder, swapFolderName, 'new'));
}

/**
 * Lets `write` fill a folder, and swaps that in. The caller has the lock. Returns where the old cluster is now, if there
 * was one.
 *
 * @throws DataError; the system's error
 */
export function swapCluster(folder: string, write: (path: string) => void): string | undefined {
  const staging = join(folder, stagingFolderName);
  try {
    for (const name of entriesIn(folder)) checkIsMovable(folder, name);
    rmSync(join(staging, 'new'), { recursive: true, force: true });
    for (const name of ['old', 'new']) makeFolder(join(staging, name));
    write(join(staging, 'new'));
    syncTree(staging);
    renameDurably(staging, join(folder, swapFolderName));
  } finally {
    discardStaging(folder);
  }
  return finishSwap(folder)?.aside;
}

/** Removes a restore that was not written to its end. Returns whether there was one. @throws the system's error */
export function discardStaging(folder: string): boolean {
  const staging = join(folder, stagingFolderName);
  const exists = existsSync(staging);
  rmSync(staging, { recursive: true, force: true });
  return exists;
}

/** Does what is left of a swap; undefined if none has begun. The caller has the lock. @throws the system's error */
export function finishSwap(folder: string): { aside: string | undefined } | undefined {
  const swap = join(folder, swapFolderName);
  if (!isSwapping(folder)) {
    if (existsSync(swap) && readdirSync(swap).length === 0) rmdirSync(swap);
    return undefined;
  }
  // A process that was killed may have left its last rename unsynced.
  for (const path of [folder, swap]) syncFolder(path);
  const aside = existsSync(join(swap, 'old')) ? moveAside(folder, join(swap, 'old')) : undefined;
  const incoming = join(swap, 'new');
  moveEntries(entriesIn(incoming).reverse(), incoming, folder);
  rmSync(swap, { recursive: true });
  syncFolder(folder);
  return { aside };
}

function moveAside(folder: string, old: string): string | undefined {
  moveEntries(entriesIn(folder), folder, old);
  const aside = readdirSync(old).length === 0 ? undefined : freeAsidePath(folder);
  if (aside === undefined) rmdirSync(old);
  else renameDurably(old, aside);
  syncFolder(join(folder, swapFolderName));
  return aside;
}

function moveEntries(names: readonly string[], from: string, to: string): void {
  for (const name of names) {
    renameDurably(join(from, name), join(to, name));
    syncFolder(from);
  }
}

function entriesIn(folder: string): string[] {
  const names = readdirSync(folder);
  return clusterEntries.filter((name) => names.includes(name));
}

function freeAsidePath(folder: string, ms = Date.now()): string {
  const path = join(folder, `before-${new Date(ms).toISOString().replace(/\D/g, '').slice(0, 14)}`);
  return existsSync(path) ? freeAsidePath(folder, ms + 1_000) : path;
}

/** A part of the cluster on a disk of its own could not be moved aside, and its successor would not be on that disk. */
function checkIsMovable(folder: string, name: string): void {
  const path = join(folder, name);
  if (!lstatSync(path).isSymbolicLink() && !isMountPoint(folder, name)) return;
  const fix = 'restore into another folder with --data-dir, and move its parts to their disks afterwards';
  throw new DataError(path, 'is a link or a mount point, which a restore cannot replace', fix);
}

/** Linux refuses a rename across mounts before it looks for the file. That also finds a bind mount of the same disk. */
function isMountPoint(folder: string, name: string): boolean {
  try {
    renameSync(join(folder, name, 'no such file'), join(folder, 'no such file'));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EXDEV';
  }
}
