/** The older calls of x86-64, each as the newer one that does the same. */

import { openFlags, writeOnly } from '../files/open-flags.ts';
import { workingDirectory as here } from '../kernel.ts';

type Rewrite = (a: number, b: number, c: number) => readonly [name: string, ...args: number[]];

/** AT_SYMLINK_NOFOLLOW and AT_REMOVEDIR */
const noFollow = 0x100;
const directory = 0x200;

export const olderCalls: Readonly<Record<string, Rewrite>> = {
  open: (path, flags, mode) => ['openat', here, path, flags, mode],
  creat: (path, mode) => ['openat', here, path, openFlags.create | openFlags.truncate | writeOnly, mode],
  stat: (path, into) => ['newfstatat', here, path, into, 0],
  lstat: (path, into) => ['newfstatat', here, path, into, noFollow],
  access: (path, mode) => ['faccessat', here, path, mode, 0],
  rename: (from, to) => ['renameat2', here, from, here, to, 0],
  mkdir: (path, mode) => ['mkdirat', here, path, mode],
  mknod: (path, mode, device) => ['mknodat', here, path, mode, device],
  rmdir: (path) => ['unlinkat', here, path, directory],
  link: (from, to) => ['linkat', here, from, here, to, 0],
  unlink: (path) => ['unlinkat', here, path, 0],
  symlink: (target, path) => ['symlinkat', target, here, path],
  readlink: (path, into, size) => ['readlinkat', here, path, into, size],
  chmod: (path, mode) => ['fchmodat', here, path, mode],
  chown: (path, uid, gid) => ['fchownat', here, path, uid, gid, 0],
  lchown: (path, uid, gid) => ['fchownat', here, path, uid, gid, noFollow],
  eventfd: (count) => ['eventfd2', count, 0],
  signalfd: (fd, mask, size) => ['signalfd4', fd, mask, size, 0],
  inotify_init: () => ['inotify_init1', 0],
};
