/** What the kernel knows of a process's files between its steps: descriptors, inodes, locks and mappings. */

import type { Inode } from '../../../kernel/files/inodes.ts';
import type { PagedFile } from '../../../protocol/files/file-content.ts';
import type { FileLock } from '../../../protocol/files/locks.ts';
import { emptyFile } from '../../../protocol/files/pages.ts';
import { readWrite } from './open-flags.ts';

/** A file, whatever its name is by now. */
export interface KnownInode {
  readonly number: number;
  path: string;
  /** Whether the path leads to it. Otherwise it lives on only here, for those who have it open. */
  isLinked: boolean;
  status: Inode;
  content: PagedFile;
  /** The text that `content` was made from, if the file is stored as one. */
  text?: string | undefined;
  /** The stored attributes that `status` was last made from, or into. */
  attributes?: unknown;
  /** Whether all its data is known to have blocks. ext4 allocates those of new data only when it writes them back. */
  isAllocated?: boolean;
}

/** An open file. Descriptors that are copies of each other share it. */
export interface OpenFile {
  readonly inode: KnownInode;
  flags: number;
  position: number;
  /** The names of a directory, as they were when it was first read. */
  names?: readonly string[];
  /** Whether it has emptied its file. ext4 then writes the new data when it is closed. */
  hasEmptied?: boolean;
}

export interface HeldLock extends FileLock {
  readonly inode: KnownInode;
  /** Undefined for a lock of the whole process. */
  readonly owner: OpenFile | undefined;
}

export interface FileMapping {
  /** What the program has got: its address, with a mark in the upper half if it is written. */
  readonly pointer: number;
  readonly address: number;
  /** The length that was asked for, and how much of it has addresses. */
  readonly length: number;
  readonly windowBytes: number;
  readonly offset: number;
  /** Undefined unless it follows a file. */
  readonly inode: KnownInode | undefined;
  readonly isWritten: boolean;
  /** What the memory has. */
  shown: PagedFile;
}

export interface FileState {
  readonly descriptors: Map<number, OpenFile>;
  /** The inodes that the process has met, by their paths. */
  readonly inodes: Map<string, KnownInode>;
  inodeCount: number;
  directory: string;
  umask: number;
  locks: HeldLock[];
  /** The locks that callers have asked the node for. */
  readonly wanted: Map<number, { readonly lock: HeldLock; readonly waits: boolean }>;
  /** By address. */
  mappings: FileMapping[];
  /** The numbers of the errors with which the disk has failed its calls. */
  readonly diskErrors: Set<number>;
  /** The files of volumes that it has read, by their paths, with how long it had run at the time. */
  readonly reads: Map<string, { readonly firstMs: number; lastMs: number }>;
}

export function initialFiles(directory = '/'): FileState {
  const status = { type: 'device', mode: 0o600, uid: 0, gid: 0, size: 0, modifiedMs: 0 } as const;
  const streams = ['/dev/null', '/dev/stdout', '/dev/stderr'].map((path, fd): [number, OpenFile] => {
    const inode = { number: fd + 1, path, isLinked: false, status, content: emptyFile };
    return [fd, { inode, flags: readWrite, position: 0 }];
  });
  const descriptors = new Map(streams);
  const inodeCount = streams.length;
  return {
    descriptors,
    inodes: new Map(),
    inodeCount,
    directory,
    umask: 0o022,
    locks: [],
    wanted: new Map(),
    mappings: [],
    diskErrors: new Set(),
    reads: new Map(),
  };
}
