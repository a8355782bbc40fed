/** The calls of inotify(7). */

import { fail } from '../calls/errors.ts';
import type { Inotify } from '../files/file-state.ts';
import { checkAccess } from '../files/file-status.ts';
import { addWatch, allFileEvents, findWatch, makeInotify, removeWatch } from '../files/file-watches.ts';
import { openFlags } from '../files/open-flags.ts';
import { watchInVolume } from '../files/volume-watches.ts';
import { workingDirectory } from '../kernel.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import { checkFlags, inodeAt, pathFlags } from './path-arguments.ts';

const watchFlags = {
  onlyDirectory: 0x100_0000,
  noFollow: 0x200_0000,
  mustBeNew: 0x1000_0000,
  adds: 0x2000_0000,
  once: 0x8000_0000,
} as const;

export const watchCalls: CallTable = {
  inotify_init1(k, flags) {
    checkFlags(flags, openFlags.nonBlocking | openFlags.closeOnExec);
    return k.add(makeInotify(flags & openFlags.nonBlocking), (flags & openFlags.closeOnExec) !== 0);
  },
  inotify_add_watch(k, fd, at, mask) {
    const has = (flag: keyof typeof watchFlags) => (mask & watchFlags[flag]) !== 0;
    const inotify = inotifyAt(k, fd);
    if ((mask | 0) === 0 || (has('adds') && has('mustBeNew'))) fail('Invalid argument');
    const inode = inodeAt(k, workingDirectory, at, has('noFollow') ? pathFlags.noFollow : 0);
    if (has('onlyDirectory') && inode.status.type !== 'directory') fail('Not a directory');
    checkAccess(k.tree, inode, 4);
    const known = findWatch(k.state.files, inotify, inode);
    if (known !== undefined && has('mustBeNew')) fail('File exists');
    const watch = known ?? addWatch(k.state.files, inotify, inode);
    if (k.tree.mountOf(inode.path).volume !== undefined) {
      k.host.notSimulated('the exact events of inotify for what other containers write', true);
      watchInVolume(k.state.files, k.tree.system.store, watch, inode);
    }
    watch.mask = (has('adds') ? watch.mask : 0) | (mask & allFileEvents);
    watch.isOnce = has('once') || (has('adds') && watch.isOnce);
    return watch.number;
  },
  inotify_rm_watch: (k, fd, number) =>
    removeWatch(k.state.files, inotifyAt(k, fd).watches.get(number) ?? fail('Invalid argument')),
};

function inotifyAt(k: LinuxKernel, fd: number): Inotify {
  const file = k.fileAt(fd);
  return file.kind === 'inotify' ? file : fail('Invalid argument');
}
