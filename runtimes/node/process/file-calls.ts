/** The calls that a process makes for files. Paths are absolute, and a position of -1 is the descriptor's own. */

import type { FileSystem } from '../../../kernel/files/file-system.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { CallFailure, fail } from '../../process/files/call-errors.ts';
import { workingDirectory } from '../../process/files/descriptors.ts';
import type { FileCalls } from '../../process/files/file-calls.ts';
import { checkAccess, spaceOf, statusOf } from '../../process/files/file-status.ts';
import type { FileReply } from '../channel.ts';

type Change = Parameters<FileSystem['change']>[1];

const pathOf = ({ files }: FileCalls, given: string) => files.resolve(workingDirectory, given);
const inodeAt = (k: FileCalls, path: string, isLink = false) => k.tree.find(pathOf(k, path), isLink);
const placed = (position: number) => (position < 0 ? undefined : position);

const calls = {
  open: (k, path: string, flags: number, mode: number) => k.files.open(pathOf(k, path), flags, mode),
  close: (k, fd: number) => k.files.close(fd),
  read(k, fd: number, size: number, position: number) {
    const { status, content } = k.files.get(fd).inode;
    const into = Buffer.alloc(status.type === 'file' ? Math.min(size, content.size) : size);
    return decodeBytes(into.subarray(0, k.files.read(fd, into, placed(position))));
  },
  write: (k, fd: number, text: string, position: number) =>
    k.files.write(fd, Buffer.from(encodeBytes(text)), placed(position)),
  truncate: (k, fd: number, size: number) => k.files.truncate(fd, size),
  sync(k, fd: number) {
    const { inode } = k.files.get(fd);
    k.files.sync(inode.status.type === 'device' ? fail('Invalid argument') : inode);
  },
  stat: (k, path: string, isLink: boolean) => statusOf(k.tree, inodeAt(k, path, isLink)),
  fstat: (k, fd: number) => statusOf(k.tree, k.files.get(fd).inode),
  statfs: (k, path: string) => spaceOf(k.tree, inodeAt(k, path)),
  access: (k, path: string, mode: number) => checkAccess(k.tree, inodeAt(k, path), mode),
  readlink: (k, path: string) => inodeAt(k, path, true).status.target ?? fail('Invalid argument'),
  realpath: (k, path: string) => inodeAt(k, path).path,
  /** Returns where a path leads, even if nothing is there. */
  follow: (k, path: string, isLink: boolean) => k.tree.system.find(path, isLink).path,
  list(k, path: string) {
    const inode = inodeAt(k, path);
    if (inode.status.type === 'directory') checkAccess(k.tree, inode, 4);
    const entries = [...k.files.entries({ inode, flags: 0, position: 0 }, 0)];
    return entries.map((entry) => [entry.name, statusOf(k.tree, entry.inode).mode]);
  },
  mkdir: (k, path: string, mode: number) => k.tree.make(pathOf(k, path), 'directory', mode),
  symlink: (k, target: string, path: string) => k.tree.make(pathOf(k, path), 'link', 0, target),
  remove: (k, path: string, isDirectory: boolean) => k.tree.remove(pathOf(k, path), isDirectory),
  rename: (k, from: string, to: string) => k.tree.rename(pathOf(k, from), pathOf(k, to)),
  change: (k, file: string | number, change: Change, isLink: boolean) =>
    k.tree.change(typeof file === 'number' ? k.files.get(file).inode : inodeAt(k, file, isLink), change),
  umask({ tree: { state } }, mask: number | null) {
    const { umask } = state;
    state.umask = (mask ?? umask) & 0o777;
    return umask;
  },
} satisfies Record<string, (kernel: FileCalls, ...args: never[]) => unknown>;

export function callFiles(kernel: FileCalls, caller: number, name: string, args: readonly unknown[]): FileReply {
  const call = calls[name as keyof typeof calls] as (kernel: FileCalls, ...args: readonly unknown[]) => unknown;
  const value = kernel.attempt(caller, () => call(kernel, ...args));
  if (value instanceof CallFailure) return { errno: -value.errno };
  return kernel.files.isSyncing ? { value, waits: true } : { value };
}
