/** What a process does with the open files of its file system during one step. All methods throw a `CallFailure`. */

import type { FileChange } from '../../protocol/files/changes.ts';
import type { ByteRange } from '../../protocol/files/file-content.ts';
import { bytesWithBlocks, emptyFile, nextPlaceOf } from '../../protocol/files/pages.ts';
import { check, fail } from '../calls/errors.ts';
import { newDescription } from '../calls/readiness.ts';
import type { Wait } from '../calls/waits.ts';
import { releaseLocks } from './file-locks.ts';
import type { DiskFile, FileState, KnownInode } from './file-state.ts';
import { missing, noSpace } from './file-system.ts';
import type { FileTree } from './file-tree.ts';
import { fileEvents, reportEvent } from './file-watches.ts';
import { namingOf } from './hard-links.ts';
import { openFlags, readOnly, readWrite, writeOnly } from './open-flags.ts';

/** These only say how to open a file, and it does not keep them. */
const openingFlags =
  openFlags.create | openFlags.exclusive | openFlags.truncate | openFlags.noTerminal | openFlags.closeOnExec;
/** The only ones that count beside `O_PATH`. */
const pathFlags = openFlags.path | openFlags.directory | openFlags.noFollow;

/** Who hears of writes. */
export interface WriteListener {
  print(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  onEdited?(inode: KnownInode): void;
  /** Takes what is written to a file that the kernel has made. Returns whether that is a setting. @throws CallFailure */
  takeSetting?(path: string, bytes: Uint8Array): boolean;
}

export interface DirectoryEntry {
  readonly name: string;
  readonly inode: KnownInode;
}

export function openInode(inode: KnownInode, flags: number): DiskFile {
  return { kind: 'disk', ...newDescription(flags), inode, position: 0 };
}

function keptOf(flags: number): number {
  return (flags & ~openingFlags) | openFlags.large;
}

/** Returns standard input, output and error. */
export function standardStreams(state: FileState): DiskFile[] {
  const status = { type: 'device', mode: 0o600, uid: 0, gid: 0, size: 0, modifiedMs: 0 } as const;
  return ['/dev/null', '/dev/stdout', '/dev/stderr'].map((path) =>
    openInode({ number: ++state.inodeCount, path, isLinked: false, status, content: emptyFile }, readWrite),
  );
}

/** Returns where the next data or hole begins. The files of an image have no holes. */
function placeOf({ status, content }: KnownInode, what: 'data' | 'hole', from: number): number {
  if (from < 0 || from >= content.size) fail('No such device or address');
  if (status.source !== undefined) return what === 'data' ? from : content.size;
  const place = nextPlaceOf(content, what, from);
  return what === 'data' && place === content.size ? fail('No such device or address') : place;
}

export class DiskFiles {
  readonly #tree: FileTree;
  readonly #listener: WriteListener;

  constructor(tree: FileTree, listener: WriteListener) {
    this.#tree = tree;
    this.#listener = listener;
  }

  open(path: string, given: number, mode: number): DiskFile {
    const tree = this.#tree;
    const flags = given & openFlags.path ? given & pathFlags : given;
    const has = (flag: keyof typeof openFlags) => (flags & openFlags[flag]) !== 0;
    if (has('directory') ? has('create') : has('temporary')) fail('Invalid argument');
    if (has('temporary'))
      return has('access')
        ? openInode(tree.makeUnnamed(path, mode, !has('exclusive')), keptOf(flags))
        : fail('Invalid argument');
    const isExclusive = has('create') && has('exclusive');
    const isNew = has('create') && tree.system.find(path, isExclusive || has('noFollow')).inode === undefined;
    if (isNew) tree.make(path, 'file', mode);
    else if (isExclusive) fail('File exists');
    return this.reopen(tree.find(path, has('noFollow')), flags, isNew);
  }

  /** Opens an inode, which need not have a name. A new one is opened without checking its mode. */
  reopen(inode: KnownInode, flags: number, isNew = false): DiskFile {
    const tree = this.#tree;
    const has = (flag: keyof typeof openFlags) => (flags & openFlags[flag]) !== 0;
    const { type } = inode.status;
    const writes = has('access') || has('truncate');
    if (type !== 'directory' && has('directory')) fail('Not a directory');
    if (has('path')) return openInode(inode, flags);
    if (type === 'link') fail('Too many levels of symbolic links');
    if (type === 'socket') fail('No such device or address');
    if (type === 'directory' && (writes || has('create'))) fail('Is a directory');
    if (!isNew && writes) check(tree.system.denialOf({ path: inode.path, inode: inode.status }, 'w'));
    if (!isNew && (flags & openFlags.access) !== writeOnly)
      check(tree.system.denialOf({ path: inode.path, inode: inode.status }, 'r'));
    if (has('noAccessTime') && !tree.system.owns(inode.status) && !tree.system.can('FOWNER'))
      fail('Operation not permitted');
    const file = openInode(inode, keptOf(flags));
    reportEvent(tree.state, inode, fileEvents.opened);
    file.hasEmptied = !isNew && type === 'file' && has('truncate');
    if (file.hasEmptied) this.resize(inode, 0);
    return file;
  }

  /** Handles that the last descriptor of a file is closed. */
  release(file: DiskFile): void {
    if (file.hasEmptied && file.inode.isLinked) this.#tree.flush(file.inode, file.inode.path);
    releaseLocks(this.#tree.state, file, file);
    if (file.flags & openFlags.path) return;
    const event = file.flags & openFlags.access ? fileEvents.closedAfterWrite : fileEvents.closed;
    reportEvent(this.#tree.state, file.inode, event);
  }

  /** Reads at a place, or else at the file's position. Returns the number of bytes. */
  read(file: DiskFile, into: Buffer, at?: number): number {
    const { path, status, content } = file.inode;
    const { host } = this.#tree;
    if ((file.flags & openFlags.access) === writeOnly) fail('Bad file descriptor');
    if (status.type === 'directory') fail('Is a directory');
    if (status.type === 'device') {
      if (!/(zero|full|random)$/.test(path)) return 0;
      if (path.endsWith('random')) for (let i = 0; i < into.length; i++) into[i] = host.random() * 256;
      else into.fill(0);
      return into.length;
    }
    if (this.#tree.mountOf(path).volume !== undefined) this.#tree.noteRead(path);
    const count = Math.max(0, Math.min(into.length, content.size - (at ?? file.position)));
    if (count > 0) this.#tree.readContent(file.inode, at ?? file.position, into.subarray(0, count));
    if (at === undefined) file.position += count;
    if (count > 0) reportEvent(this.#tree.state, file.inode, fileEvents.read);
    return count;
  }

  /** Writes at a place, or else at the file's position. Returns the number of bytes, which may wait for a sync. */
  write(file: DiskFile, bytes: Buffer, at?: number, addedFlags = 0): number | Wait {
    const { inode } = file;
    const flags = file.flags | addedFlags;
    if ((flags & openFlags.access) === readOnly) fail('Bad file descriptor');
    if (inode.path === '/dev/full') fail(noSpace);
    if (inode.path === '/dev/stdout') this.#listener.print('stdout', bytes);
    else if (inode.path === '/dev/stderr') this.#listener.print('stderr', bytes);
    if (inode.status.type === 'device' || bytes.length === 0) return bytes.length;
    if (inode.isCopy && this.#listener.takeSetting?.(inode.path, bytes)) return bytes.length;
    const start = flags & openFlags.append ? inode.content.size : (at ?? file.position);
    const count = this.#roomIn(inode, { start, end: start + bytes.length }) || fail(noSpace);
    this.#tree.edit(inode, { do: 'write', at: start, bytes: bytes.toString('latin1', 0, count) });
    this.#listener.onEdited?.(inode);
    if (at === undefined) file.position = start + count;
    return flags & openFlags.sync ? this.sync(inode, { start, end: start + count }, count) : count;
  }

  /** Returns how many bytes at the start of a range can be written. On a full volume, only those that have blocks. */
  #roomIn({ path, content }: KnownInode, range: ByteRange): number {
    return this.#tree.system.isFull(path) ? bytesWithBlocks(content, range) : range.end - range.start;
  }

  truncate(file: DiskFile, size: number): void {
    if ((file.flags & openFlags.access) === readOnly) fail('Invalid argument');
    this.resize(file.inode, size);
    file.hasEmptied ||= size === 0;
  }

  resize(inode: KnownInode, size: number): void {
    if (size < 0 || inode.status.type !== 'file') fail('Invalid argument');
    this.#tree.edit(inode, { do: 'resize', size });
    this.#listener.onEdited?.(inode);
  }

  /** Gives blocks to a part of a file, takes them away, or both. It makes the file that long unless `keepsSize`. */
  allocate({ inode, flags }: DiskFile, range: ByteRange, how: 'allocate' | 'punch' | 'zero', keepsSize: boolean): void {
    if (range.start < 0 || range.end <= range.start) fail('Invalid argument');
    if ((flags & openFlags.access) === readOnly) fail('Bad file descriptor');
    if (inode.status.type !== 'file') fail('No such device');
    if (how !== 'allocate') {
      this.#tree.edit(inode, { do: 'punch', range });
      this.#listener.onEdited?.(inode);
    }
    if (how === 'punch') return;
    if (this.#roomIn(inode, range) < range.end - range.start) fail(noSpace);
    this.#tree.edit(inode, { do: 'allocate', range });
    if (!keepsSize && range.end > inode.content.size) this.resize(inode, range.end);
  }

  seek(file: DiskFile, offset: number, whence: number): number {
    const { path, status } = file.inode;
    if (status.type === 'device') return /^\/dev\/std(out|err)$/.test(path) ? fail('Illegal seek') : 0;
    // SEEK_DATA and SEEK_HOLE
    if (whence === 3 || whence === 4)
      return this.seek(file, placeOf(file.inode, whence === 3 ? 'data' : 'hole', offset), 0);
    const base = [0, file.position, file.inode.content.size][whence];
    if (base === undefined || base + offset < 0) fail('Invalid argument');
    file.position = base + offset;
    return file.position;
  }

  /** Begins a sync of a file, or of a part of it. Returns `result`, or the wait for it. */
  sync(inode: KnownInode, range?: ByteRange, result = 0): number | Wait {
    if (inode.status.type === 'device') fail('Invalid argument');
    // A file without a name has no data to save, but the sync saves its removal.
    const naming = inode.isLinked ? namingOf(inode) : { path: this.#tree.mountOf(inode.path).path };
    inode.isAllocated ||= range === undefined;
    return this.#beginSyncs(
      [range === undefined ? { do: 'sync', ...naming } : { do: 'sync', ...naming, range }],
      result,
    );
  }

  /** Begins a sync of the file systems that have some paths. */
  syncAll(paths: readonly string[]): number | Wait {
    const changes = paths.map((path) => ({ do: 'syncAll', path }) as const);
    return this.#beginSyncs(changes, 0);
  }

  /** Outside of volumes nothing outlives the container, so a sync takes no time there. */
  #beginSyncs(all: readonly FileChange[], result: number): number | Wait {
    const changes = all.filter(({ path }) => this.#tree.mountOf(path).volume !== undefined);
    this.#tree.changes.push(...changes);
    return changes.length > 0 ? { for: 'sync', result } : result;
  }

  /** Hands the entries of a directory to `take`, from its position on, until that returns false. */
  list(file: DiskFile, take: (entry: DirectoryEntry) => boolean): void {
    const tree = this.#tree;
    const { path, status, isLinked } = file.inode;
    if (status.type !== 'directory') fail('Not a directory');
    if (!isLinked) fail(missing);
    if (file.position === 0 || file.names === undefined) file.names = ['.', '..', ...tree.system.names(path)];
    for (; file.position < file.names.length; file.position++) {
      const name = file.names[file.position] as string;
      const exists = tree.system.find(`${path}/${name}`, true).inode !== undefined;
      if (exists && !take({ name, inode: tree.find(`${path}/${name}`, true) })) return;
    }
  }
}
