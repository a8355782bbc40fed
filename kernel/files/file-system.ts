/** The system calls for files: they follow links, and check permissions and read-only mounts as Linux does. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import {
  appendContent,
  type FileContent,
  isSizeOnly,
  pieceBytes,
  sizeOfContent,
  storedBytesOf,
  zeros,
} from '../../protocol/files/file-content.ts';
import { pageBytes, textOf } from '../../protocol/files/pages.ts';
import { copyFromImage, type MountedImage, stepFrom } from './image-files.ts';
import { isSystemImage } from './image-users.ts';
import {
  type FileError,
  formatAttributes,
  type Inode,
  inodeAt,
  namesAt,
  removed,
  setgidBit,
  stickyBit,
} from './inodes.ts';
import { isInMemory, joinPath, type MountPoint, mountAt, parentOf } from './mounts.ts';
import { type FileAccess, FilePermissions, type FoundPath } from './permissions.ts';

const linksMax = 40;
/** NAME_MAX */
const nameBytesMax = 255;
export const missing = 'No such file or directory';
const denied = 'Permission denied';
const notPermitted = 'Operation not permitted';
const readOnly = 'Read-only file system';
export const noSpace = 'No space left on device';
/** The directories in which an image of an operating system has more than is simulated. */
const systemDirectory = /^\/(s?bin|boot|dev|etc|home|lib|lib64|media|mnt|opt|proc|run|srv|sys|usr|var)(\/|$)/;

/** The files of a container as its user sees them. It has no state that outlasts a step. Paths are absolute. */
export class FileSystem extends FilePermissions {
  /** Whether a file has had no room, so that only its size is kept. */
  hasLostContent = false;
  /** Whether a result has depended on a volume, which other containers may change. */
  hasReadVolumes = false;
  /** Counts the files that calls have gone through to list directories. */
  listedCount = 0;
  /** By how much the calls have made the large files in memory grow. */
  addedMemoryBytes = 0;
  /** The directories that paths have led through, if the store is exclusive. */
  #directories: Map<string, Inode> | undefined;

  /** Follows a path. Only a link at its end is not followed, if `isLink`. */
  find(path: string, isLink = false): FoundPath {
    const found = this.#walk(path, isLink);
    this.hasReadVolumes ||= mountAt(this.store.config, found.path).volume !== undefined;
    return found;
  }

  mountOf(path: string): MountPoint {
    return mountAt(this.store.config, this.#walk(path).path);
  }

  /** Returns whether a path without links is in a volume that has no free block. An empty file needs none. */
  isFull(path: string): boolean {
    return this.store.isFull?.(path) === true;
  }

  /** Returns why the user cannot read, write or execute what is at a path. */
  accessError(path: string, access: FileAccess): FileError | undefined {
    return this.denialOf(this.find(path), access);
  }

  /** Returns the content of a file, or undefined if there is none that the user may read. */
  read(path: string | FoundPath): string | undefined {
    const found = typeof path === 'string' ? this.find(path) : path;
    if (found.inode?.type !== 'file' || this.denialOf(found, 'r')) return undefined;
    return this.store.readToken?.(found.inode.key ?? found.path) ?? this.#textOf(found);
  }

  /** Returns the names in a directory. */
  names(path: string): string[] {
    const found = this.find(path);
    return found.inode?.type === 'directory' && !this.denialOf(found, 'r') ? this.#names(found.path) : [];
  }

  /** Returns the paths of all files, without the kubelet's links. */
  paths(): string[] {
    this.hasReadVolumes ||= this.store.config.volumes !== undefined;
    return this.store.keys().filter((key) => !key.endsWith('\0'));
  }

  /** Writes a file, or adds to its end. A new one gets `mode`. */
  write(path: string, text: string, mode: number, isAdded = false): FileError | undefined {
    const found = this.#walk(path);
    const { inode } = found;
    const error = inode?.type === 'directory' ? 'Is a directory' : inode && this.denialOf(found, 'w');
    if (error !== undefined || inode?.type === 'device') return error;
    this.#noteOneName(found);
    const whole = isAdded && inode ? appendContent(this.#textOf(found) ?? '', text) : text;
    const bytes = sizeOfContent(whole);
    const ownBytes = Math.ceil((inode?.size ?? 0) / pageBytes) * pageBytes;
    if (bytes > ownBytes && this.isFull(found.path)) {
      if (inode === undefined) return found.parent === undefined ? found.error : noSpace;
      // What is added fills the last block first.
      if (isAdded && inode.size < ownBytes) this.write(path, text.slice(0, ownBytes - inode.size), mode, true);
      return noSpace;
    }
    const isCounted = bytes > pieceBytes && isInMemory(this.store.config, found.path);
    const room = isCounted ? this.#roomFor(found.path) : bytes;
    const content = bytes > room ? zeros(room) : whole;
    const refusal = inode
      ? this.#store(found.path, { ...inode, modifiedMs: Math.floor(this.store.now()) }, content)
      : this.#create(found, { type: 'file', mode }, content);
    if (isCounted && refusal === undefined) this.addedMemoryBytes += Math.min(bytes, room) - (inode?.size ?? 0);
    return refusal ?? (bytes > room ? noSpace : undefined);
  }

  /** Stores the content of an open file, whose permissions were checked when it was opened. */
  update(path: string, inode: Inode, content: FileContent): FileError | undefined {
    const isFull = storedBytesOf(content) > pieceBytes && storedBytesOf(content) > this.#roomFor(path);
    return isFull ? noSpace : this.#store(path, inode, content);
  }

  /** Writes a file with the directories that it needs, or removes it, as a program's `writeFile` does. */
  put(path: string, text: string | undefined): FileError | undefined {
    const { parent, inode } = this.#walk(path, true);
    if (text === undefined) return inode && this.remove(path);
    let at = parent?.path;
    for (const name of parent?.names.slice(0, -1) ?? []) {
      at = joinPath(at, name);
      const error = this.mayExist(at) ? undefined : this.make(at, 0o755);
      if (error !== undefined) return error;
    }
    return this.write(path, text, 0o644);
  }

  /** Makes a directory, or a link to `target`. */
  make(path: string, mode: number, target?: string): FileError | undefined {
    const found = this.#walk(path, true);
    if (found.inode !== undefined) return 'File exists';
    if (target === undefined && found.parent !== undefined && this.isFull(found.path)) return noSpace;
    return this.#create(found, target === undefined ? { type: 'directory', mode } : { type: 'link', mode, target });
  }

  /** Makes the name of a pipe or a Unix socket, or an empty file. */
  makeNode(path: string, type: Inode['type'], mode: number): FileError | undefined {
    const found = this.#walk(path, true);
    if (found.inode !== undefined) return 'File exists';
    if (type === 'file') return this.#create(found, { type, mode }, '');
    return this.#create(found, { type, mode, maker: this.store.config.name });
  }

  /** Stores an inode under a name, with the content that it has under another. */
  copy(from: string, to: string, inode: Inode): void {
    this.#store(to, inode, this.#contentOf({ path: from, inode }));
  }

  /** Removes a file, a link or an empty directory. */
  remove(path: string): FileError | undefined {
    const found = this.find(path, true);
    const error = this.#removalError(found);
    if (error !== undefined) return error;
    if (found.inode?.type === 'directory' && this.#names(found.path).length > 0) return 'Directory not empty';
    this.#erase(found.path);
    return undefined;
  }

  /** Moves anything within its mount. */
  rename(from: string, to: string): FileError | undefined {
    const source = this.find(from, true);
    const target = this.#walk(to, true);
    if (source.inode !== undefined && source.path === target.path) return undefined;
    if (target.path.startsWith(`${source.path}/`)) return 'Invalid argument';
    const error =
      this.#removalError(source) ??
      (target.inode === undefined ? this.#create(target, { type: 'file', mode: 0 }, '') : this.remove(to));
    if (error === undefined) this.#move(source.path, target.path);
    return error;
  }

  /** Swaps two names in one mount, of which neither is below the other. */
  exchange(one: string, other: string): FileError | undefined {
    const error = this.#removalError(this.find(one, true)) ?? this.#removalError(this.find(other, true));
    if (error !== undefined) return error;
    const aside = `${one}\0\0`;
    this.#move(one, aside);
    this.#move(other, one);
    this.#move(aside, other);
    return undefined;
  }

  /** Changes a mode, an owner or a time. With `isTouch`, the permission to write is enough. */
  change(
    path: string,
    change: Partial<Pick<Inode, 'mode' | 'uid' | 'gid' | 'isAssumed' | 'modifiedMs' | 'accessedMs'>>,
    isLink = false,
    isTouch = false,
  ): FileError | undefined {
    const found = this.find(path, isLink);
    const { inode } = found;
    if (inode === undefined) return found.error;
    if (mountAt(this.store.config, found.path).isReadOnly) return readOnly;
    const { uid = inode.uid, gid = inode.gid } = change;
    const keepsOwner = uid === inode.uid && (gid === inode.gid || this.user.groups.includes(gid));
    const capability = (change.uid ?? change.gid) === undefined ? 'FOWNER' : 'CHOWN';
    const isAllowed = (keepsOwner && this.owns(inode)) || this.can(capability);
    if (!isAllowed && !(isTouch ? this.permits(found.path, inode, 'w') : this.assumes(found.path, inode)))
      return isTouch ? denied : notPermitted;
    this.#noteOneName(found);
    const { isAssumed = inode.isAssumed === true && change.uid === undefined } = change;
    return this.#store(found.path, { ...inode, ...change, isAssumed }, this.#contentOf(found));
  }

  /** Returns whether a real container may have something at a path where this one has nothing. */
  mayExist(given: string): boolean {
    const { config, realImage } = this.store;
    if (realImage !== undefined) return false;
    const { path, parent } = this.#walk(given);
    const { kind, volume } = mountAt(config, path);
    if (parent === undefined || kind === 'config' || kind === 'secret' || path.startsWith('/dev/shm/')) return false;
    if (kind === 'shared' || !this.isSystemImage) return true;
    return volume === undefined && systemDirectory.test(path);
  }

  /** Whether the image is a plain operating system, in which root owns everything. */
  get isSystemImage(): boolean {
    const { config, image } = this.store;
    return image.user !== undefined && config.workload === undefined && isSystemImage(config.image);
  }

  #walk(path: string, isLink = false): FoundPath {
    const names = path.split('/');
    let at = '/';
    let inode = this.#inodeAt(at) as Inode;
    for (let links = 0; names.length > 0;) {
      const name = names.shift() ?? '';
      if (name === '' || name === '.') continue;
      const next = stepFrom(this.store.realImage, at, name);
      if (inode.type !== 'directory') return { path: next, error: 'Not a directory' };
      if (!this.permits(at, inode, 'x')) return { path: next, error: denied };
      if (3 * name.length > nameBytesMax && encodeBytes(name).length > nameBytesMax)
        return { path: next, error: 'File name too long' };
      const found = this.#inodeAt(next);
      if (found === undefined) {
        const whole = [next, ...names].join('/');
        return { path: whole, error: missing, parent: { path: at, inode, names: [name, ...names] } };
      }
      if (found.target === undefined || (isLink && names.length === 0)) {
        at = next;
        inode = found;
      } else if (++links > linksMax) return { path: next, error: 'Too many levels of symbolic links' };
      else {
        names.unshift(...found.target.split('/'));
        if (found.target.startsWith('/')) {
          at = '/';
          inode = inodeAt(this.store, '/') as Inode;
        }
      }
    }
    return { path: at, inode };
  }

  #inodeAt(path: string): Inode | undefined {
    const known = this.#directories?.get(path);
    if (known !== undefined) return known;
    const inode = inodeAt(this.store, path);
    if (inode?.type === 'directory' && this.store.isExclusive) {
      this.#directories ??= new Map();
      this.#directories.set(path, inode);
    }
    return inode;
  }

  #names(directory: string): string[] {
    const keys = this.store.keys(directory);
    this.listedCount += keys.length;
    return namesAt(this.store, keys, directory);
  }

  #textOf(found: FoundPath): string | undefined {
    const content = this.#contentOf(found);
    const text = textOf(content);
    if (text !== content && isSizeOnly(text ?? '')) this.assumed.push(`the content of the large file ${found.path}`);
    return text;
  }

  #contentOf({ path, inode }: FoundPath): FileContent | undefined {
    if (inode?.type !== 'file') return undefined;
    if (inode.source !== undefined)
      return copyFromImage(this.store.realImage as MountedImage, inode.source, inode.size);
    return this.store.read(inode.key ?? path) ?? mountAt(this.store.config, path).file;
  }

  /** Only the kernel of an unchanged program keeps the names of a file alike. */
  #noteOneName({ path, inode }: FoundPath): void {
    if (inode?.linkage !== undefined && !this.store.isExclusive) this.assumed.push(`the hard links of ${path}`);
  }

  #removalError({ path, inode, error }: FoundPath): FileError | undefined {
    if (inode === undefined) return error;
    const parent = this.#walk(parentOf(path));
    const refusal = this.denialOf(parent, 'w');
    if (refusal !== undefined || parent.inode === undefined) return refusal;
    if (mountAt(this.store.config, path).path === path) return 'Device or resource busy';
    const isOthers = !this.owns(inode) && !this.owns(parent.inode) && !this.can('FOWNER');
    return parent.inode.mode & stickyBit && isOthers && !this.assumes(path, inode) ? notPermitted : undefined;
  }

  /** Makes what is not there yet. Directories on the way that a real container may have are taken to exist. */
  #create(
    { path, error, parent }: FoundPath,
    made: Pick<Inode, 'type' | 'mode' | 'target' | 'maker'>,
    content?: string,
  ) {
    if (parent === undefined) return error;
    const { uid, gid, isAssumed = false } = this.user;
    const directories = parent.names.slice(0, -1);
    const first = joinPath(parent.path, directories[0]);
    if (directories.length > 0 && !this.mayExist(first)) {
      this.hasReadVolumes ||= mountAt(this.store.config, path).volume !== undefined;
      return error;
    }
    const isKnown = directories.length === 0 || this.isSystemImage;
    const above = isKnown ? parent.inode : { ...parent.inode, isAssumed: true };
    const refusal = this.denialOf({ path: parent.path, inode: above }, 'w');
    if (refusal !== undefined) return refusal;
    if (!this.user.isAssumed && directories.length > 0) this.assumed.push(`the directory ${parentOf(path)}`);
    const inherited = parent.inode.mode & setgidBit;
    const owner = { uid, gid: inherited ? parent.inode.gid : gid, size: 0, modifiedMs: Math.floor(this.store.now()) };
    let at = parent.path;
    for (const name of directories) {
      at = joinPath(at, name);
      this.#store(at, { ...owner, type: 'directory', mode: 0o755 | inherited, isAssumed: true });
    }
    const mode = made.mode | (made.type === 'directory' ? inherited : 0);
    return this.#store(path, { ...owner, ...made, mode, isAssumed }, content);
  }

  #store(path: string, inode: Inode, content?: FileContent): undefined {
    if (inode.type === 'directory') this.#directories = undefined;
    if (this.store.write(path, content, formatAttributes(inode))) return;
    this.hasLostContent = true;
    this.assumed.push(`the content of the large file ${path}`);
  }

  /** Returns the size to which a file may grow. Only file systems in memory are known to have a limit. */
  #roomFor(path: string): number {
    const mount = mountAt(this.store.config, path);
    if (mount.sizeBytes === undefined) return Number.POSITIVE_INFINITY;
    this.hasReadVolumes ||= this.store.config.volumes !== undefined;
    const sizeAt = (one: string): number => {
      if (one === path || mountAt(this.store.config, one) !== mount) return 0;
      const content = this.store.read(one);
      if (content !== undefined) return sizeOfContent(content);
      return namesAt(this.store, this.store.keys(one), one).reduce((sum, name) => sum + sizeAt(joinPath(one, name)), 0);
    };
    return Math.max(0, mount.sizeBytes - sizeAt(mount.path));
  }

  #erase(path: string): void {
    this.#directories = undefined;
    this.store.write(path, undefined, undefined);
    if (inodeAt(this.store, path) !== undefined) this.store.write(path, undefined, removed);
  }

  #move(from: string, to: string): void {
    const inode = inodeAt(this.store, from) as Inode;
    const names = inode.type === 'directory' ? this.#names(from) : [];
    this.copy(from, to, inode);
    for (const name of names) this.#move(joinPath(from, name), joinPath(to, name));
    this.#erase(from);
  }
}
