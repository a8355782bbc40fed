/** The names and inodes of a container's files during one step of a process, and the changes that it makes to them. */

import {
  attributesKey,
  type ContentEdit,
  type FileChange,
  movedPaths,
  withEdit,
} from '../../protocol/files/changes.ts';
import { isSizeOnly } from '../../protocol/files/file-content.ts';
import { bytesWithBlocks, emptyFile, pagesOf, readPages, withSize } from '../../protocol/files/pages.ts';
import { check, fail } from '../calls/errors.ts';
import { withAuthority } from './authority.ts';
import type { FileHost } from './file-host.ts';
import type { FileCaller, FileState, KnownInode } from './file-state.ts';
import { type FileSystem, missing } from './file-system.ts';
import { copyFromImage, type MountedImage } from './image-files.ts';
import { formatAttributes, type Inode, inodeAt } from './inodes.ts';
import { isKernelFile, mountAt, parentOf } from './mounts.ts';

/** The largest file of ext4. */
const fileBytesMax = 2 ** 44;

/** Paths are absolute. All methods throw a `CallFailure`. */
export class FileTree {
  readonly host: FileHost;
  readonly state: FileState;
  readonly changes: FileChange[] = [];
  #system: FileSystem | undefined;
  readonly #callerOf: () => FileCaller;

  constructor(host: FileHost, state: FileState, callerOf: () => FileCaller) {
    this.#callerOf = callerOf;
    this.host = host;
    this.state = state;
  }

  get system(): FileSystem {
    this.#system ??= Object.assign(this.host.fileSystem(), { userOf: () => this.#callerOf().user });
    return this.#system;
  }

  /** Ends the step. What others write to a volume arrives after a program has looked at it. */
  finish(syncing: readonly number[]): void {
    const { host, changes } = this;
    if (changes.length > 0) host.sendChanges(changes, syncing);
    for (const what of this.#system?.assumed.splice(0) ?? []) host.notSimulated(what);
    if (this.#system?.hasReadVolumes) host.refreshVolumes();
  }

  /** Notes that the process reads a file of a volume. */
  noteRead(path: string): void {
    const nowMs = this.host.ageMs();
    this.system.hasReadVolumes = true;
    this.state.reads.getOrInsertComputed(path, () => ({ firstMs: nowMs, lastMs: nowMs })).lastMs = nowMs;
  }

  mountOf(path: string) {
    return mountAt(this.host.config, path);
  }

  /** Returns what is at a path. With `isLink`, a link at its end is not followed. */
  find(given: string, isLink = false): KnownInode {
    const found = this.system.find(given, isLink);
    const status = found.inode;
    const { path, error = missing } = found;
    if (status === undefined) {
      if (isKernelFile(given)) this.host.notSimulated(`the file ${given}`, true);
      fail(error);
    }
    if (given.endsWith('/') && status.type !== 'directory') fail('Not a directory');
    const { state } = this;
    const make = () => ({ number: ++state.inodeCount, path, isLinked: true, status, content: emptyFile });
    const inode = state.inodes.getOrInsertComputed(path, make);
    const { volume, isReadOnly, type } = this.mountOf(path);
    if (status.type !== 'file' || (volume ?? status.source) !== undefined || !(isReadOnly || type === 'proc'))
      return this.#load(inode, status);
    // The kubelet replaces its files, and the kernel makes its own anew. Who has one open keeps what it had.
    const content = pagesOf(withAuthority(given, this.system.read(given)) ?? '');
    return { ...inode, isLinked: false, status: { ...status, size: content.size }, content };
  }

  /** Returns an inode with what other programs have done to it. */
  refresh(inode: KnownInode): KnownInode {
    if (!inode.isLinked) return inode;
    const { store } = this.system;
    const attributes = store.read(attributesKey(inode.path));
    const isSame = attributes !== undefined && attributes === inode.attributes;
    if (isSame && store.read(inode.path) === inode.content) return inode;
    inode.attributes = attributes;
    const status = inodeAt(store, inode.path);
    if (status?.type === inode.status.type) return this.#load(inode, status);
    this.host.notSimulated(`following the open file ${inode.path} after another program has moved or removed it`);
    this.#unlink(inode.path);
    return inode;
  }

  /** Fills a buffer from a place in a file. */
  readContent({ status: { source }, content }: KnownInode, at: number, into: Buffer): void {
    if (source === undefined) readPages(content, at, into);
    else this.system.store.realImage?.read(source, at, into);
  }

  /** Makes an empty file, a directory, the name of a socket, or a link to `target`. */
  make(given: string, type: Inode['type'], mode: number, target?: string): void {
    const { system } = this;
    const { path } = this.#findPlace(given, type !== 'file');
    const masked = mode & 0o7777 & ~this.#callerOf().umask;
    if (type === 'file') check(system.write(path, '', masked));
    else if (type === 'socket') check(system.makeSocket(path, masked));
    else check(system.make(path, type === 'link' ? 0o777 : masked, target));
    this.#unlink(path);
    this.changes.push({
      do: 'put',
      path,
      ...(type === 'file' && { content: '' }),
      attributes: this.#attributesAt(path),
    });
  }

  remove(given: string, isDirectory: boolean): void {
    const { path, status } = this.find(given, true);
    if (isDirectory !== (status.type === 'directory')) fail(isDirectory ? 'Not a directory' : 'Is a directory');
    check(this.system.remove(path));
    this.#unlink(path);
    this.changes.push({ do: 'put', path });
  }

  rename(from: string, given: string, mayReplace = true): void {
    this.find(`${parentOf(from.replace(/\/$/, ''))}/`);
    const place = this.#findPlace(given, true);
    const to = place.path;
    const old = place.inode;
    const inode = this.find(from, true);
    const { path, status } = inode;
    if (this.mountOf(parentOf(path)) !== this.mountOf(parentOf(to))) fail('Invalid cross-device link');
    if (old !== undefined && !mayReplace) fail('File exists');
    if (path === to) return;
    if (to.startsWith(`${path}/`)) fail('Invalid argument');
    if (path.startsWith(`${to}/`)) fail('Directory not empty');
    if (old !== undefined && (old.type === 'directory') !== (status.type === 'directory'))
      fail(old.type === 'directory' ? 'Is a directory' : 'Not a directory');
    check(this.system.rename(path, to));
    this.#unlink(to);
    const { inodes } = this.state;
    for (const [before, after] of movedPaths(inodes.keys(), path, to)) {
      inodes.set(after, Object.assign(inodes.get(before) as KnownInode, { path: after }));
      inodes.delete(before);
    }
    if (old !== undefined) this.flush(inode, path);
    this.changes.push({ do: 'rename', path, to });
  }

  /** As `auto_da_alloc` of ext4: a file that replaces another has its data saved first, if that still needs blocks. */
  flush({ isAllocated }: KnownInode, path: string): void {
    if (!isAllocated) this.changes.push({ do: 'flush', path });
  }

  /** Changes the mode, the owner or the time of an inode. */
  change(inode: KnownInode, change: Parameters<FileSystem['change']>[1]): void {
    const { path } = inode;
    if (this.mountOf(path).isReadOnly) fail('Read-only file system');
    if (inode.isLinked) {
      check(this.system.change(path, change, true));
      this.changes.push({ do: 'attributes', path, attributes: this.#attributesAt(path) });
    }
    inode.status = { ...inode.status, ...change };
  }

  /** Writes to a file, sets its size, or gives it blocks. */
  edit(inode: KnownInode, edit: ContentEdit): void {
    const { source, size } = inode.status;
    const isCopied = source !== undefined && !(edit.do === 'resize' && edit.size === 0);
    const before = isCopied ? copyFromImage(this.system.store.realImage as MountedImage, source, size) : inode.content;
    const content = withEdit(before, edit);
    if (content.size > fileBytesMax) fail('File too large');
    const { path } = inode;
    const modifiedMs = Math.floor(this.system.store.now());
    const status = { ...inode.status, size: content.size, modifiedMs, source: undefined };
    if (inode.isLinked) {
      check(this.system.update(path, status, content));
      const attributes = formatAttributes(status);
      inode.attributes = attributes;
      this.changes.push({ path, attributes, ...edit });
    }
    if (edit.do !== 'write') inode.isAllocated ||= inode.content.storedBytes === 0 || content.size === 0;
    else if (inode.isAllocated) {
      const { at, bytes } = edit;
      inode.isAllocated = bytesWithBlocks(inode.content, { start: at, end: at + bytes.length }) === bytes.length;
    }
    inode.status = status;
    inode.content = content;
    inode.text = undefined;
  }

  #load(inode: KnownInode, status: Inode): KnownInode {
    inode.status = status;
    if (status.type !== 'file') return inode;
    if (status.source !== undefined) {
      // Its bytes stay in the real file.
      if (inode.content.size !== status.size) inode.content = withSize(emptyFile, status.size);
      return inode;
    }
    const stored = this.system.store.read(inode.path) ?? this.mountOf(inode.path).file ?? '';
    if (stored === inode.text) return inode;
    const content = pagesOf(stored);
    // Another program may have added data.
    if (content.storedBytes !== inode.content.storedBytes) inode.isAllocated = false;
    inode.content = content;
    inode.text = typeof stored === 'string' ? stored : undefined;
    if (isSizeOnly(inode.text ?? '')) this.host.notSimulated(`the content of the large file ${inode.path}`);
    return inode;
  }

  /** Returns where a new name goes. The image may have directories that are not known, but a volume has none. */
  #findPlace(given: string, isLink: boolean) {
    const found = this.system.find(given.replace(/(.)\/$/, '$1'), isLink);
    if (found.parent === undefined) check(found.error);
    const { volume, kind } = this.mountOf(found.path);
    if ((found.parent?.names.length ?? 0) > 1 && volume !== undefined && kind !== 'shared') fail(missing);
    return found;
  }

  #attributesAt(path: string): string | undefined {
    const status = inodeAt(this.system.store, path);
    return status && formatAttributes(status);
  }

  #unlink(path: string): void {
    const inode = this.state.inodes.get(path);
    if (inode !== undefined) inode.isLinked = false;
    this.state.inodes.delete(path);
  }
}
