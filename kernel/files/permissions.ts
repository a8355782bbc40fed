/** What a user may do with the inodes of a container: modes, capabilities and read-only mounts. */

import type { FileError, FileStore, Inode } from './inodes.ts';
import { mountAt } from './mounts.ts';
import { type ContainerUser, containerUser, type ProcessUser } from './users.ts';

/** Where a path leads. */
export interface FoundPath {
  /** The path without links. */
  readonly path: string;
  readonly inode?: Inode | undefined;
  readonly error?: FileError;
  /** If nothing is there: the last directory that exists on the way, and the names after it. */
  readonly parent?: { readonly path: string; readonly inode: Inode; readonly names: readonly string[] };
}

const accessBits = { r: 4, w: 2, x: 1 } as const;
export type FileAccess = keyof typeof accessBits;

/** The part of a `FileSystem` that knows its user. */
export class FilePermissions {
  readonly store: FileStore;
  /** What the calls have assumed since somebody emptied this list. */
  readonly assumed: string[] = [];
  /** Returns the user of the present call, if that is not the container's. */
  userOf: (() => ProcessUser | undefined) | undefined;

  constructor(store: FileStore) {
    this.store = store;
  }

  get user(): ProcessUser & Partial<ContainerUser> {
    return this.userOf?.() ?? containerUser(this.store.config, this.store.image);
  }

  can(capability: string): boolean {
    return this.user.isAssumed || this.user.capabilities.includes(capability);
  }

  owns({ uid }: Inode): boolean {
    return uid === this.user.uid;
  }

  /** Returns why the user cannot read, write or execute what was found. */
  denialOf({ path, inode, error }: FoundPath, access: FileAccess): FileError | undefined {
    if (inode === undefined) return error;
    const isStored = inode.type !== 'device' && inode.type !== 'pipe' && inode.type !== 'socket';
    if (access === 'w' && isStored && mountAt(this.store.config, path).isReadOnly) return 'Read-only file system';
    return this.permits(path, inode, access) ? undefined : 'Permission denied';
  }

  /** Returns whether a denial is waived, because the real permissions are not known. */
  protected assumes(path: string, { isAssumed = false }: Inode): boolean {
    if (isAssumed) this.assumed.push(`the mode of ${path}`);
    return isAssumed;
  }

  protected permits(path: string, inode: Inode, access: FileAccess): boolean {
    const { mode, gid, type } = inode;
    const shift = this.owns(inode) ? 6 : this.user.groups.includes(gid) ? 3 : 0;
    if ((mode >> shift) & accessBits[access]) return true;
    const isRun = access === 'x' && type !== 'directory';
    if (this.can('DAC_OVERRIDE') && (!isRun || mode & 0o111)) return true;
    return (access !== 'w' && !isRun && this.can('DAC_READ_SEARCH')) || this.assumes(path, inode);
  }
}
