/** What `stat`, `statfs` and `access` say. */

import { pageBytes } from '../../protocol/files/pages.ts';
import { check } from '../calls/errors.ts';
import type { KnownInode } from './file-state.ts';
import type { FileTree } from './file-tree.ts';
import { mountPointsOf } from './mounts.ts';

export interface InodeStatus {
  readonly device: number;
  readonly number: number;
  /** With the type above its twelve bits. */
  readonly mode: number;
  readonly links: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** Of 512 bytes. */
  readonly blocks: number;
  readonly modifiedMs: number;
  readonly accessedMs?: number;
  /** Which device it is, if it is one. */
  readonly deviceNumber?: number;
}

/** The types of directory entries. */
export const fileTypes = { pipe: 1, device: 2, directory: 4, file: 8, link: 10, socket: 12 } as const;
const magicNumbers: Readonly<Record<string, number>> = {
  ext4: 0xef53,
  tmpfs: 0x0102_1994,
  proc: 0x9fa0,
  sysfs: 0x6265_6572,
  cgroup2: 0x6367_7270,
  overlay: 0x794c_7630,
};

/** The major number of a device is above the eight bits of its minor one. */
const deviceNumbers: Readonly<Record<string, number>> = {
  '/dev/null': 0x103,
  '/dev/zero': 0x105,
  '/dev/full': 0x107,
  '/dev/random': 0x108,
  '/dev/urandom': 0x109,
  '/dev/tty': 0x500,
  '/dev/ptmx': 0x502,
};

/** As on overlayfs, a directory has one link, which tells programs not to count on it. */
export function statusOf(tree: FileTree, inode: KnownInode): InodeStatus {
  const { number, path, isLinked, isCopy, otherPaths = [], status, content } = inode;
  const { uid, gid, modifiedMs, accessedMs = modifiedMs } = status;
  const mount = tree.mountOf(path);
  // Loggers take a device for a terminal.
  const type = status.type === 'device' && /^\/dev\/std(out|err)$/.test(path) ? 'pipe' : status.type;
  return {
    device: 1 + mountPointsOf(tree.host.config).indexOf(mount),
    number,
    mode: (fileTypes[type] << 12) | status.mode,
    links: Number(isLinked || isCopy || status.type === 'device') + otherPaths.length || 0,
    uid,
    gid,
    size: type === 'file' ? content.size : status.size,
    blocks: 8 * Math.ceil((status.source === undefined ? content.storedBytes : content.size) / pageBytes),
    modifiedMs,
    accessedMs,
    deviceNumber: path.startsWith('/dev/pts/')
      ? 0x8800 + Number(path.slice('/dev/pts/'.length))
      : (deviceNumbers[path] ?? 0),
  };
}

/** Returns the type of the file system that has an inode, and its pages: all, and the free ones. */
export function spaceOf(tree: FileTree, { path }: KnownInode): readonly [type: number, pages: number, free: number] {
  const mount = tree.mountOf(path);
  const isFull = tree.system.isFull(path);
  if (!isFull && !/proc|sysfs|cgroup/.test(mount.type)) tree.host.notSimulated(`the free space of ${mount.path}`, true);
  const pages = Math.floor(Math.min(mount.sizeBytes ?? Number.POSITIVE_INFINITY, 100 * 2 ** 30) / pageBytes);
  return [magicNumbers[mount.type] ?? 0, pages, isFull ? 0 : pages];
}

/** @throws CallFailure unless the user has the permissions of a mode */
export function checkAccess(tree: FileTree, { path, status }: KnownInode, mode: number): void {
  for (const [i, access] of (['x', 'w', 'r'] as const).entries())
    if (mode & (1 << i)) check(tree.system.denialOf({ path, inode: status }, access));
}
