/** What the kernel knows of a process's files between its steps: inodes, open files and locks. */

import type { PagedFile } from '../../protocol/files/file-content.ts';
import type { FileLock } from '../../protocol/files/locks.ts';
import type { Description } from '../calls/readiness.ts';
import type { Waitable, WaitState } from '../calls/waits.ts';
import type { Inode } from './inodes.ts';
import type { ProcessUser } from './users.ts';

/** A file, whatever its name is by now. */
export interface KnownInode {
  readonly number: number;
  path: string;
  /** Whether the path leads to it. Otherwise it lives on only here, for those who have it open. */
  isLinked: boolean;
  /** The other paths that lead to it, and the `linkage` for which they were collected. */
  otherPaths?: readonly string[] | undefined;
  linkage?: string | undefined;
  /** Whether it is what a file of the kubelet or the kernel had when it was opened. That still has its name. */
  readonly isCopy?: boolean;
  /** Whether it was made without a name, and may get one. */
  isLinkable?: boolean;
  status: Inode;
  content: PagedFile;
  /** The text that `content` was made from, if the file is stored as one. */
  text?: string | undefined;
  /** The stored attributes that `status` was last made from, or into. */
  attributes?: unknown;
  /** Whether all its data is known to have blocks. ext4 allocates those of new data only when it writes them back. */
  isAllocated?: boolean;
}

/** Something of the file system that is open: a file, a directory or a device. */
export interface DiskFile extends Description {
  readonly kind: 'disk';
  readonly inode: KnownInode;
  position: number;
  /** The names of a directory, as they were when it was first read. */
  names?: readonly string[];
  /** Whether it has emptied its file. ext4 then writes the new data when it is closed. */
  hasEmptied?: boolean;
}

export interface HeldLock extends FileLock {
  readonly inode: KnownInode;
  /** An open file, or the number of a process. */
  readonly owner: DiskFile | number;
}

export interface QueuedEvent {
  readonly watch: number;
  readonly mask: number;
  readonly cookie: number;
  readonly name: string;
}

export interface Inotify extends Description {
  readonly kind: 'inotify';
  readonly watches: Map<number, FileWatch>;
  watchCount: number;
  readonly queue: QueuedEvent[];
}

export interface FileWatch {
  readonly inotify: Inotify;
  readonly number: number;
  /** The number of its inode, and where that was when the watch began. */
  readonly inode: number;
  readonly path: string;
  mask: number;
  isOnce: boolean;
}

/** A part of a process's memory from `mmap`. */
export interface FileMapping {
  /** What the program has got. */
  readonly pointer: number;
  readonly length: number;
  readonly offset: number;
  /** Undefined unless it follows a file. */
  readonly inode: KnownInode | undefined;
}

/** What the file system knows of the process that calls it. */
export interface FileCaller {
  directory: string;
  umask: number;
  /** Undefined while it is the container's user. */
  user: ProcessUser | undefined;
}

/** The process that makes the present call, and all of the container. */
export interface FileCallers {
  readonly process: FileCaller;
  processes(): Iterable<FileCaller>;
}

export interface FileState {
  /** Those of the kernel. */
  readonly waits: WaitState;
  /** The inodes that the process has met, by their paths. */
  readonly inodes: Map<string, KnownInode>;
  inodeCount: number;
  locks: HeldLock[];
  /** On this, threads wait for the locks of other owners in the container. `blocked` has what each has last waited for. */
  readonly lockQueue: Waitable;
  readonly blocked: Map<number, HeldLock>;
  /** Whether they have changed since the node was told. */
  hasOtherLocks: boolean;
  /** The locks that threads have asked the node for. */
  readonly wanted: Map<number, { readonly lock: HeldLock; readonly waits: boolean }>;
  /** The watches of inotify, by the numbers of their inodes, and how many renames they have reported. */
  readonly watches: Map<number, Set<FileWatch>>;
  renameCount: number;
  /** Those in volumes, with what they cover as it was last seen. */
  readonly volumeWatches: Map<FileWatch, { readonly inode: KnownInode; seen: Map<string, Inode> }>;
  /** The threads that have asked the node what is in the way of a lock, each with the answer once it has come. */
  readonly obstacles: Map<number, FileLock | undefined>;
  /** The numbers of the errors with which the disk has failed its calls. */
  readonly diskErrors: Set<number>;
  /** The files of volumes that it has read, by their paths, with how long it had run at the time. */
  readonly reads: Map<string, { readonly firstMs: number; lastMs: number }>;
}

export function initialFiles(waits: WaitState): FileState {
  return {
    waits,
    inodes: new Map(),
    inodeCount: 0,
    locks: [],
    lockQueue: { waiters: new Set() },
    blocked: new Map(),
    watches: new Map(),
    renameCount: 0,
    volumeWatches: new Map(),
    hasOtherLocks: false,
    wanted: new Map(),
    obstacles: new Map(),
    diskErrors: new Set(),
    reads: new Map(),
  };
}
