/** The file that a call means with a descriptor, a path and flags. */

import { fail, refuse } from '../calls/errors.ts';
import type { KnownInode } from '../files/file-state.ts';
import { workingDirectory } from '../kernel.ts';
import type { OpenFile } from '../open-files.ts';
import type { LinuxKernel } from './linux-kernel.ts';

/** `AT_SYMLINK_NOFOLLOW`, `AT_SYMLINK_FOLLOW` and `AT_EMPTY_PATH`. */
export const pathFlags = { noFollow: 0x100, follow: 0x400, empty: 0x1000 } as const;

export function pathAt(k: LinuxKernel, fd: number, at: number): string {
  return k.resolve(fd, k.memory.readText(at));
}

/** Returns the inode of a file, or the open file itself if the file system does not have it. */
export function subjectOf(file: OpenFile): KnownInode | OpenFile {
  return ('inode' in file && file.inode) || file;
}

export function subjectAt(k: LinuxKernel, fd: number, at: number, flags = 0): KnownInode | OpenFile {
  const mayBeEmpty = (flags & pathFlags.empty) !== 0;
  const name = mayBeEmpty && at === 0 ? '' : k.memory.readText(at);
  const isOwn = mayBeEmpty && name === '';
  if (isOwn && (fd | 0) !== workingDirectory) return subjectOf(k.placeAt(fd));
  const path = k.resolve(fd, isOwn ? '.' : name);
  const inode = k.tree.find(path, (flags & pathFlags.noFollow) !== 0);
  const file = inode.status.type === 'device' ? k.openFileAt(inode.path) : undefined;
  return file === undefined ? inode : subjectOf(file);
}

export function isInode(subject: KnownInode | OpenFile): subject is KnownInode {
  return !('kind' in subject);
}

export function inodeOf({ host }: LinuxKernel, subject: KnownInode | OpenFile): KnownInode {
  return isInode(subject) ? subject : refuse(host, 'the inode of a pipe or a socket', 'Invalid argument');
}

export function inodeAt(k: LinuxKernel, fd: number, at: number, flags = 0): KnownInode {
  return inodeOf(k, subjectAt(k, fd, at, flags));
}

/** @throws CallFailure if a call has other flags than those that it knows */
export function checkFlags(flags: number, known: number): void {
  if (flags & ~known) fail('Invalid argument');
}
