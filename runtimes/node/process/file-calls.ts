/** The calls that a process makes for files. Paths are absolute, and a position of -1 is the descriptor's own. */

import { CallFailure, fail, refuse } from '../../../kernel/calls/errors.ts';
import { isWait } from '../../../kernel/calls/waits.ts';
import { openInode } from '../../../kernel/files/disk-files.ts';
import { checkAccess, spaceOf, statusOf } from '../../../kernel/files/file-status.ts';
import type { FileSystem } from '../../../kernel/files/file-system.ts';
import { type Kernel, workingDirectory } from '../../../kernel/kernel.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import type { FileReply } from '../channel.ts';

type Change = Parameters<FileSystem['change']>[1];

const pathOf = (k: Kernel, given: string) => k.resolve(workingDirectory, given);
const inodeAt = (k: Kernel, path: string, isLink = false) => k.tree.find(pathOf(k, path), isLink);
const placed = (position: number) => (position < 0 ? undefined : position);

const calls = {
  open(k, path: string, flags: number, mode: number) {
    const file = k.disk.open(pathOf(k, path), flags, mode);
    const { status, path: place } = file.inode;
    if (place === '/dev/tty') fail('No such device or address');
    if (status.type === 'pipe' || place === '/dev/ptmx')
      refuse(k.host, 'a named pipe or a terminal', 'No such device or address');
    return k.add(file, true);
  },
  close: (k, fd: number) => k.close(fd),
  read(k, fd: number, size: number, position: number) {
    const { status, content } = k.diskFileAt(fd).inode;
    const into = Buffer.alloc(status.type === 'file' ? Math.min(size, content.size) : size);
    return decodeBytes(into.subarray(0, k.disk.read(k.diskFileAt(fd), into, placed(position))));
  },
  write: (k, fd: number, text: string, position: number) =>
    k.disk.write(k.diskFileAt(fd), Buffer.from(encodeBytes(text)), placed(position)),
  truncate: (k, fd: number, size: number) => k.disk.truncate(k.diskFileAt(fd), size),
  sync: (k, fd: number) => k.disk.sync(k.diskFileAt(fd).inode),
  stat: (k, path: string, isLink: boolean) => statusOf(k.tree, inodeAt(k, path, isLink)),
  fstat: (k, fd: number) => statusOf(k.tree, k.diskFileAt(fd).inode),
  statfs: (k, path: string) => spaceOf(k.tree, inodeAt(k, path)),
  access: (k, path: string, mode: number) => checkAccess(k.tree, inodeAt(k, path), mode),
  readlink: (k, path: string) => inodeAt(k, path, true).status.target ?? fail('Invalid argument'),
  realpath: (k, path: string) => inodeAt(k, path).path,
  /** Returns where a path leads, even if nothing is there. */
  follow: (k, path: string, isLink: boolean) => k.tree.system.find(path, isLink).path,
  list(k, path: string) {
    const inode = inodeAt(k, path);
    if (inode.status.type === 'directory') checkAccess(k.tree, inode, 4);
    const entries: [name: string, mode: number][] = [];
    k.disk.list(openInode(inode, 0), (entry) => {
      if (entry.name !== '.' && entry.name !== '..') entries.push([entry.name, statusOf(k.tree, entry.inode).mode]);
      return true;
    });
    return entries;
  },
  mkdir: (k, path: string, mode: number) => k.tree.make(pathOf(k, path), 'directory', mode),
  symlink: (k, target: string, path: string) => k.tree.make(pathOf(k, path), 'link', 0, target),
  remove: (k, path: string, isDirectory: boolean) => k.tree.remove(pathOf(k, path), isDirectory),
  rename: (k, from: string, to: string) => k.tree.rename(pathOf(k, from), pathOf(k, to)),
  change: (k, file: string | number, change: Change, isLink: boolean) =>
    k.tree.change(typeof file === 'number' ? k.diskFileAt(file).inode : inodeAt(k, file, isLink), change),
  umask({ process }, mask: number | null) {
    const { umask } = process;
    process.umask = (mask ?? umask) & 0o777;
    return umask;
  },
} satisfies Record<string, (kernel: Kernel, ...args: never[]) => unknown>;

export function callFiles(kernel: Kernel, caller: number, name: string, args: readonly unknown[]): FileReply {
  const call = calls[name as keyof typeof calls] as (kernel: Kernel, ...args: readonly unknown[]) => unknown;
  const value = kernel.call(caller, () => call(kernel, ...args));
  if (value instanceof CallFailure) return { errno: -value.errno };
  return isWait(value) && value.for === 'sync' ? { value: value.result, waits: true } : { value };
}
