/** What a process does with open files during one step. All methods throw a `CallFailure`. */

import { missing, noSpace } from '../../../kernel/files/file-system.ts';
import type { FileChange } from '../../../protocol/files/changes.ts';
import type { ByteRange } from '../../../protocol/files/file-content.ts';
import { bytesWithBlocks, readPages } from '../../../protocol/files/pages.ts';
import { check, fail } from './call-errors.ts';
import { releaseLocks } from './file-locks.ts';
import type { KnownInode, OpenFile } from './file-state.ts';
import type { FileTree } from './file-tree.ts';
import { openFlags, readOnly, writeOnly } from './open-flags.ts';

export const descriptorsMax = 65_536;
/** The descriptors from this one on stand for sockets. */
export const socketDescriptor = 2 ** 30;
/** `AT_FDCWD`. */
export const workingDirectory = -100;
/** The descriptors below it are the three standard streams, and one that a runtime keeps for itself. */
const firstDescriptor = 4;

/** Who hears of writes. */
export interface WriteListener {
  print(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  onEdited?(inode: KnownInode): void;
}

export class Descriptors {
  /** Whether the present call has begun a sync, so that its caller has to wait. */
  isSyncing = false;
  readonly #tree: FileTree;
  readonly #listener: WriteListener;

  constructor(tree: FileTree, listener: WriteListener) {
    this.#tree = tree;
    this.#listener = listener;
  }

  get(fd: number): OpenFile {
    if (fd >= socketDescriptor)
      this.#tree.refuse('using the descriptor of a socket', 'Resource temporarily unavailable');
    const file = this.#tree.state.descriptors.get(fd) ?? fail('Bad file descriptor');
    this.#tree.refresh(file.inode);
    return file;
  }

  /** Returns the absolute path of a name, which may be relative to an open directory. */
  resolve(fd: number, name: string): string {
    if (name === '') fail(missing);
    const inode = name.startsWith('/') || fd === workingDirectory ? undefined : this.get(fd).inode;
    if (inode?.isLinked === false) fail(missing);
    const path = name.startsWith('/') ? name : `${inode?.path ?? this.#tree.state.directory}/${name}`;
    return path.replace(/\/(\.?\/)+/g, '/');
  }

  open(path: string, flags: number, mode: number): number {
    const tree = this.#tree;
    const has = (flag: keyof typeof openFlags) => (flags & openFlags[flag]) !== 0;
    if (has('temporary')) tree.refuse('O_TMPFILE', 'Operation not supported');
    const isExclusive = has('create') && has('exclusive');
    const isNew = has('create') && tree.system.find(path, isExclusive || has('noFollow')).inode === undefined;
    if (isNew) tree.make(path, 'file', mode);
    else if (isExclusive) fail('File exists');
    const inode = tree.find(path, has('noFollow'));
    const { type } = inode.status;
    const writes = has('access') || has('truncate');
    if (type === 'link') fail('Too many levels of symbolic links');
    if (type !== 'directory' && has('directory')) fail('Not a directory');
    if (type === 'directory' && (writes || has('create'))) fail('Is a directory');
    if (!isNew && writes) check(tree.system.accessError(path, 'w'));
    if (!isNew && (flags & openFlags.access) !== writeOnly) check(tree.system.accessError(path, 'r'));
    const hasEmptied = !isNew && type === 'file' && has('truncate');
    if (hasEmptied) this.resize(inode, 0);
    return this.add({ inode, flags, position: 0, hasEmptied });
  }

  /** Gives an open file the lowest free descriptor from `least` on. */
  add(file: OpenFile, least = 0): number {
    const { descriptors } = this.#tree.state;
    let fd = Math.max(least, firstDescriptor);
    while (descriptors.has(fd)) fd++;
    if (fd >= descriptorsMax) fail('Too many open files');
    descriptors.set(fd, file);
    return fd;
  }

  close(fd: number): void {
    const { state, process } = this.#tree;
    const file = state.descriptors.get(fd) ?? fail('Bad file descriptor');
    state.descriptors.delete(fd);
    if (file.hasEmptied && file.inode.isLinked) this.#tree.flush(file.inode, file.inode.path);
    releaseLocks(process, file);
  }

  /** Reads at a place, or else at the file's position. Returns the number of bytes. */
  read(fd: number, into: Buffer, at?: number): number {
    const file = this.get(fd);
    const { path, status, content } = file.inode;
    const { process } = this.#tree;
    if ((at ?? 0) < 0) fail('Invalid argument');
    if ((file.flags & openFlags.access) === writeOnly) fail('Bad file descriptor');
    if (status.type === 'directory') fail('Is a directory');
    if (status.type === 'device') {
      if (!/(zero|full|random)$/.test(path)) return 0;
      into.set(into.map(() => (path.endsWith('random') ? process.random() * 256 : 0)));
      return into.length;
    }
    if (this.#tree.mountOf(path).volume !== undefined) this.#tree.noteRead(path);
    const count = Math.max(0, Math.min(into.length, content.size - (at ?? file.position)));
    readPages(content, at ?? file.position, into.subarray(0, count));
    if (at === undefined) file.position += count;
    return count;
  }

  /** Writes at a place, or else at the file's position. Returns the number of bytes. */
  write(fd: number, bytes: Buffer, at?: number): number {
    const file = this.get(fd);
    const { inode, flags } = file;
    if ((at ?? 0) < 0) fail('Invalid argument');
    if ((flags & openFlags.access) === readOnly) fail('Bad file descriptor');
    if (inode.path === '/dev/full') fail(noSpace);
    if (inode.path === '/dev/stdout') this.#listener.print('stdout', bytes);
    else if (inode.path === '/dev/stderr') this.#listener.print('stderr', bytes);
    if (inode.status.type === 'device' || bytes.length === 0) return bytes.length;
    const start = flags & openFlags.append ? inode.content.size : (at ?? file.position);
    const count = this.#roomIn(inode, { start, end: start + bytes.length }) || fail(noSpace);
    this.#tree.edit(inode, { do: 'write', at: start, bytes: bytes.toString('latin1', 0, count) });
    this.#listener.onEdited?.(inode);
    if (at === undefined) file.position = start + count;
    if (flags & openFlags.sync) this.sync(inode, { start, end: start + count });
    return count;
  }

  /** Returns how many bytes at the start of a range can be written. On a full volume, only those that have blocks. */
  #roomIn({ path, content }: KnownInode, range: ByteRange): number {
    return this.#tree.system.isFull(path) ? bytesWithBlocks(content, range) : range.end - range.start;
  }

  truncate(fd: number, size: number): void {
    const file = this.get(fd);
    if ((file.flags & openFlags.access) === readOnly) fail('Invalid argument');
    this.resize(file.inode, size);
    file.hasEmptied ||= size === 0;
  }

  resize(inode: KnownInode, size: number): void {
    if (size < 0 || inode.status.type !== 'file') fail('Invalid argument');
    this.#tree.edit(inode, { do: 'resize', size });
    this.#listener.onEdited?.(inode);
  }

  /** Gives blocks to a part of a file, and makes the file that long unless `keepsSize`. */
  allocate(fd: number, range: ByteRange, keepsSize: boolean): void {
    const { inode, flags } = this.get(fd);
    if (range.start < 0 || range.end <= range.start) fail('Invalid argument');
    if ((flags & openFlags.access) === readOnly) fail('Bad file descriptor');
    if (inode.status.type !== 'file') fail('No such device');
    if (this.#roomIn(inode, range) < range.end - range.start) fail(noSpace);
    this.#tree.edit(inode, { do: 'allocate', range });
    if (!keepsSize && range.end > inode.content.size) this.resize(inode, range.end);
  }

  seek(fd: number, offset: number, whence: number): number {
    const file = this.get(fd);
    const base = [0, file.position, file.inode.content.size][whence];
    if (base === undefined) return this.#tree.refuse('seeking data or holes', 'Invalid argument');
    if (base + offset < 0) fail('Invalid argument');
    file.position = base + offset;
    return file.position;
  }

  /** Begins a sync of a file, or of a part of it. */
  sync(inode: KnownInode, range?: ByteRange): void {
    // A file without a name has no data to save, but the sync saves its removal.
    const path = inode.isLinked ? inode.path : this.#tree.mountOf(inode.path).path;
    inode.isAllocated ||= range === undefined;
    this.#beginSync(range === undefined ? { do: 'sync', path } : { do: 'sync', path, range });
  }

  /** Begins a sync of the file system that has a path. */
  syncAll(path: string): void {
    this.#beginSync({ do: 'syncAll', path });
  }

  /** Outside of volumes nothing outlives the container, so a sync takes no time there. */
  #beginSync(change: FileChange): void {
    if (this.#tree.mountOf(change.path).volume === undefined) return;
    this.#tree.changes.push(change);
    this.isSyncing = true;
  }

  /** Yields the entries of an open directory from an index on. `next` is the index after each. */
  *entries(file: OpenFile, from: number): Generator<{ name: string; inode: KnownInode; next: number }> {
    const tree = this.#tree;
    const { path, status, isLinked } = file.inode;
    if (status.type !== 'directory') fail('Not a directory');
    if (!isLinked) fail(missing);
    if (from === 0 || file.names === undefined) file.names = tree.system.names(path);
    for (const [i, name] of file.names.slice(from).entries())
      if (tree.system.find(`${path}/${name}`, true).inode !== undefined)
        yield { name, inode: tree.find(`${path}/${name}`, true), next: from + i + 1 };
  }
}
