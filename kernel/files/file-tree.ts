/** The names and inodes of a container's files during one step of a process, and the changes that it makes to them. */

import {
  attributesKey,
  type ContentEdit,
  type FileChange,
  moveEntries,
  movesOf,
  withEdit,
} from '../../protocol/files/changes.ts';
import { isSizeOnly, type PagedFile } from '../../protocol/files/file-content.ts';
import {
  bytesWithBlocks,
  changedPages,
  emptyFile,
  pageAt,
  pageBytes,
  pagesOf,
  readPages,
  withSize,
} from '../../protocol/files/pages.ts';
import { check, fail } from '../calls/errors.ts';
import { withAuthority } from './authority.ts';
import type { FileHost } from './file-host.ts';
import type { FileCallers, FileState, KnownInode } from './file-state.ts';
import { type FileSystem, missing } from './file-system.ts';
import { fileEvents, reportEvent, reportName, reportSelf } from './file-watches.ts';
import { collectNames, findLinkedPaths, namingOf, pathsOf, setPaths, storeLinkage } from './hard-links.ts';
import { copyFromImage, type MountedImage } from './image-files.ts';
import { formatAttributes, type Inode, inodeAt, namesAt, setgidBit } from './inodes.ts';
import { isKernelFile, joinPath, mountAt, parentOf } from './mounts.ts';
import { noteWatchedFiles } from './volume-watches.ts';

/** The largest file of ext4. */
const fileBytesMax = 2 ** 44;

/** Paths are absolute. All methods throw a `CallFailure`. */
export class FileTree {
  readonly host: FileHost;
  readonly state: FileState;
  readonly changes: FileChange[] = [];
  #system: FileSystem | undefined;
  #linkedPaths: Map<string, string[]> | undefined;
  readonly #callers: FileCallers;

  constructor(host: FileHost, state: FileState, callers: FileCallers) {
    this.#callers = callers;
    this.host = host;
    this.state = state;
  }

  get system(): FileSystem {
    this.#system ??= Object.assign(this.host.fileSystem(), { userOf: () => this.#callers.process.user });
    return this.#system;
  }

  /** Ends the step. What others write to a volume arrives after a program has looked at it. */
  finish(syncing: readonly number[]): void {
    const { host, changes } = this;
    if (changes.length > 0) host.sendChanges(changes, syncing);
    if (changes.length > 0) noteWatchedFiles(this.state, this.system.store);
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

  /** Returns the paths of the files with hard links. It goes through all files, but only once until one is moved. */
  linkedPaths(): Map<string, string[]> {
    this.#linkedPaths ??= findLinkedPaths(this);
    return this.#linkedPaths;
  }

  /** Returns what is at a path. With `isLink`, a link at its end is not followed. */
  find(given: string, isLink = false): KnownInode {
    const found = this.system.find(given, isLink);
    const status = found.inode;
    const { path, error = missing } = found;
    if (status === undefined) {
      if (isKernelFile(given)) this.host.notSimulated(`the file ${given}`, true);
      if (error === missing) this.system.store.realImage?.noteMissing?.(path);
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
    const usesTls = this.system.store.realImage !== undefined;
    const content = pagesOf(withAuthority(path, this.system.read(found), usesTls) ?? '');
    return { ...inode, isLinked: false, isCopy: true, status: { ...status, size: content.size }, content };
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

  /** Makes an empty file, a directory, the name of a pipe or a socket, or a link to `target`. */
  make(given: string, type: Inode['type'], mode: number, target?: string): void {
    const { system } = this;
    const { path, inode: old } = this.#findPlace(given, type !== 'file');
    if (old === undefined && type !== 'directory' && given.endsWith('/'))
      fail(type === 'file' ? 'Is a directory' : missing);
    const masked = mode & 0o7777 & ~this.#callers.process.umask;
    if (type === 'file') check(system.write(path, '', masked));
    else if (type === 'socket' || type === 'pipe') check(system.makeNode(path, type, masked));
    else check(system.make(path, type === 'link' ? 0o777 : masked, target));
    this.#unlink(path);
    this.changes.push({
      do: 'put',
      path,
      ...(type === 'file' && { content: '' }),
      attributes: this.#attributesAt(path),
    });
    reportName(this.state, path, type === 'directory', fileEvents.created);
  }

  /** Returns a new file without a name, on the file system of a directory. */
  makeUnnamed(given: string, mode: number, isLinkable: boolean): KnownInode {
    const { path, status: directory } = this.find(`${given}/`);
    check(this.system.accessError(path, 'w'));
    const { uid, gid } = this.system.user;
    const number = ++this.state.inodeCount;
    const status: Inode = {
      type: 'file',
      mode: mode & 0o7777 & ~this.#callers.process.umask,
      uid,
      gid: directory.mode & setgidBit ? directory.gid : gid,
      size: 0,
      modifiedMs: Math.floor(this.system.store.now()),
    };
    return { number, path: joinPath(path, `#${number}`), isLinked: false, isLinkable, status, content: emptyFile };
  }

  /** Gives an inode one more name. */
  link(inode: KnownInode, given: string): void {
    const { system, state } = this;
    const { path: to, inode: old } = this.#findPlace(given, true);
    const { path, status, content } = inode;
    if (old !== undefined) fail('File exists');
    if (this.mountOf(to).isReadOnly) fail('Read-only file system');
    if (this.mountOf(path) !== this.mountOf(to)) fail('Invalid cross-device link');
    // fs.protected_hardlinks
    const isShared = status.type === 'file' && !(system.accessError(path, 'r') ?? system.accessError(path, 'w'));
    if (status.type === 'directory' || !(system.owns(status) || system.can('FOWNER') || isShared))
      fail('Operation not permitted');
    if (!(inode.isLinked || inode.isLinkable) || given.endsWith('/')) fail(missing);
    check(system.makeNode(to, 'file', 0));
    this.#unlink(to);
    const naming = namingOf(inode);
    setPaths(inode, [...pathsOf(inode), to]);
    state.inodes.set(to, inode);
    if (inode.isLinkable) this.#storeUnnamed(inode, content);
    else {
      storeLinkage(this, inode);
      this.changes.push({ do: 'link', ...naming, to, attributes: formatAttributes(inode.status) });
    }
    reportSelf(state, inode, fileEvents.attributes);
    reportName(state, to, false, fileEvents.created);
  }

  /** Data that was synced is on the disk before the first name is. */
  #storeUnnamed(inode: KnownInode, content: PagedFile): void {
    const { path, status, isAllocated } = inode;
    const attributes = formatAttributes(status);
    inode.isLinkable = false;
    check(this.system.update(path, status, content));
    this.changes.push({ do: 'put', path, content: isAllocated ? content : '', attributes });
    if (isAllocated) return;
    for (const page of changedPages(emptyFile, content))
      this.changes.push({ do: 'write', path, at: page * pageBytes, bytes: pageAt(content, page), attributes });
    this.changes.push({ do: 'resize', path, size: content.size, attributes });
  }

  remove(given: string, isDirectory: boolean): void {
    const inode = this.find(given, true);
    const path = this.#nameAt(given, inode);
    if (isDirectory !== (inode.status.type === 'directory')) fail(isDirectory ? 'Not a directory' : 'Is a directory');
    if (/\/\.\.?\/?$/.test(given)) fail(/\.\.\/?$/.test(given) ? 'Directory not empty' : 'Invalid argument');
    check(this.system.remove(path));
    this.changes.push({ do: 'put', path });
    this.#dropName(path);
    reportName(this.state, path, isDirectory, fileEvents.deleted);
  }

  rename(from: string, given: string, how: 'replace' | 'keep' | 'exchange' = 'replace'): void {
    this.find(`${parentOf(from.replace(/\/$/, ''))}/`);
    const place = this.#findPlace(given, true);
    const to = place.path;
    const inode = this.find(from, true);
    const path = this.#nameAt(from, inode);
    const old = place.inode && this.find(to, true);
    const isDirectory = inode.status.type === 'directory';
    if (this.mountOf(parentOf(path)) !== this.mountOf(parentOf(to))) fail('Invalid cross-device link');
    if (how === (old === undefined ? 'exchange' : 'keep')) fail(old === undefined ? missing : 'File exists');
    if (old?.number === inode.number) return;
    if (to.startsWith(`${path}/`)) fail('Invalid argument');
    if (path.startsWith(`${to}/`)) fail(how === 'exchange' ? 'Invalid argument' : 'Directory not empty');
    const isOldDirectory = old?.status.type === 'directory';
    if (old !== undefined && how === 'replace' && isOldDirectory !== isDirectory)
      fail(isOldDirectory ? 'Is a directory' : 'Not a directory');
    const moved = [...this.#pathsFrom(path), ...(how === 'exchange' ? this.#pathsFrom(to) : [])];
    check(how === 'exchange' ? this.system.exchange(path, to) : this.system.rename(path, to));
    if (old !== undefined && how === 'replace') this.flush(inode, path);
    const change = { do: how === 'exchange' ? 'exchange' : 'rename', path, to } as const;
    this.changes.push(change);
    this.#reportMove(inode, path, to, () => how !== 'exchange' && this.#dropName(to));
    if (old !== undefined && how === 'exchange') this.#reportMove(old, to, path);
    const { inodes } = this.state;
    const moves = movesOf(moved, change);
    const places = new Map(moves);
    for (const one of new Set(moves.map(([before]) => inodes.get(before) as KnownInode)))
      setPaths(
        one,
        pathsOf(one).map((name) => places.get(name) ?? name),
      );
    moveEntries(inodes, moves);
    for (const caller of isDirectory || isOldDirectory ? this.#callers.processes() : [])
      caller.directory = movesOf([caller.directory], change)[0]?.[1] ?? caller.directory;
    this.#linkedPaths = undefined;
  }

  /** Returns a path with all that are below it, as far as their inodes are known. */
  #pathsFrom(path: string): string[] {
    const { store } = this.system;
    const names = inodeAt(store, path)?.type === 'directory' ? namesAt(store, store.keys(path), path) : [];
    const below = names.flatMap((name) => this.#pathsFrom(joinPath(path, name)));
    return this.state.inodes.has(path) ? [path, ...below] : below;
  }

  #reportMove(inode: KnownInode, from: string, to: string, replace?: () => void): void {
    const { state } = this;
    const isDirectory = inode.status.type === 'directory';
    reportName(state, from, isDirectory, fileEvents.movedFrom, ++state.renameCount);
    reportName(state, to, isDirectory, fileEvents.movedTo, state.renameCount);
    replace?.();
    reportSelf(state, inode, fileEvents.selfMoved);
  }

  /** Returns by which of its names a path leads to an inode. */
  #nameAt(given: string, { path, otherPaths }: KnownInode): string {
    return otherPaths === undefined ? path : this.system.find(given, true).path;
  }

  /** Handles that a name has been removed or replaced. */
  #dropName(path: string): void {
    const inode = this.state.inodes.get(path);
    this.#unlink(path);
    if (inode === undefined) return;
    if (inode.status.type !== 'directory') reportSelf(this.state, inode, fileEvents.attributes);
    if (!inode.isLinked) reportSelf(this.state, inode, fileEvents.selfDeleted);
    else {
      storeLinkage(this, inode);
      this.changes.push({ do: 'attributes', ...namingOf(inode), attributes: formatAttributes(inode.status) });
    }
  }

  /** As `auto_da_alloc` of ext4: a file that replaces another has its data saved first, if that still needs blocks. */
  flush({ isAllocated }: KnownInode, path: string): void {
    if (!isAllocated) this.changes.push({ do: 'flush', path });
  }

  /** Changes the mode, the owner or the time of an inode. */
  change(inode: KnownInode, change: Parameters<FileSystem['change']>[1], isTouch = false): void {
    const { path } = inode;
    if (this.mountOf(path).isReadOnly) fail('Read-only file system');
    if (inode.isLinked) {
      for (const one of pathsOf(inode)) check(this.system.change(one, change, true, isTouch));
      this.changes.push({ do: 'attributes', ...namingOf(inode), attributes: this.#attributesAt(path) });
    }
    inode.status = { ...inode.status, ...change };
    reportEvent(this.state, inode, fileEvents.attributes);
  }

  /** Writes to a file, sets its size, or gives it blocks. */
  edit(inode: KnownInode, edit: ContentEdit): void {
    const { source, size } = inode.status;
    const isCopied = source !== undefined && !(edit.do === 'resize' && edit.size === 0);
    const before = isCopied ? copyFromImage(this.system.store.realImage as MountedImage, source, size) : inode.content;
    const content = withEdit(before, edit);
    if (content.size > fileBytesMax) fail('File too large');
    const modifiedMs = Math.floor(this.system.store.now());
    const status = { ...inode.status, size: content.size, modifiedMs, source: undefined };
    if (inode.isLinked) {
      for (const path of pathsOf(inode)) check(this.system.update(path, status, content));
      const attributes = formatAttributes(status);
      inode.attributes = attributes;
      this.changes.push({ ...namingOf(inode), attributes, ...edit });
    }
    if (edit.do !== 'write') inode.isAllocated ||= inode.content.storedBytes === 0 || content.size === 0;
    else if (inode.isAllocated) {
      const { at, bytes } = edit;
      inode.isAllocated = bytesWithBlocks(inode.content, { start: at, end: at + bytes.length }) === bytes.length;
    }
    inode.status = status;
    inode.content = content;
    inode.text = undefined;
    reportEvent(this.state, inode, fileEvents.modified);
  }

  #load(inode: KnownInode, status: Inode): KnownInode {
    inode.status = status;
    if (status.linkage !== inode.linkage) collectNames(this, inode);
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
    if (inode !== undefined)
      setPaths(
        inode,
        pathsOf(inode).filter((one) => one !== path),
      );
    this.state.inodes.delete(path);
  }
}
