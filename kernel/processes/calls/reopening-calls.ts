/** Opening a link in `/proc/PID/fd`, as `/dev/stdout` is one, whose file has no path. */

import { fail } from '../../calls/errors.ts';
import { descriptorAt } from '../../descriptors.ts';
import { openInode } from '../../files/disk-files.ts';
import { fileCalls } from '../../linux/file-calls.ts';
import type { LinuxCall } from '../../linux/linux-kernel.ts';
import { unnamedFileAt } from '../proc-files.ts';
import type { ProcessCalls } from '../process-kernel.ts';

export const reopeningCalls: ProcessCalls = {
  openat(k, ...args) {
    const fd = (fileCalls.openat as LinuxCall)(k, ...args);
    if (typeof fd !== 'number') return fd;
    const { file: opened, closesOnExec } = descriptorAt(k.process.descriptors, fd);
    const file = opened.kind === 'disk' ? unnamedFileAt(k, opened.inode.path) : undefined;
    if (file === undefined) return fd;
    k.close(fd);
    if (file.kind !== 'disk' && file.kind !== 'pipe') fail('No such device or address');
    return k.add(file.kind === 'disk' ? openInode(file.inode, opened.flags) : file, closesOnExec);
  },
};
