/**
 * Mapped files. A mapping is a copy above the heap, which each write to the file keeps up to date. What the program writes
 * through it is found by the checks of `wasm/access-checks.ts`.
 */

import { fail, refuse } from '../../../kernel/calls/errors.ts';
import type { Wait } from '../../../kernel/calls/waits.ts';
import type { DiskFile, KnownInode } from '../../../kernel/files/file-state.ts';
import { openFlags, readWrite, writeOnly } from '../../../kernel/files/open-flags.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { bytesWithBlocks, changedPages, emptyFile, pageBytes, readPages } from '../../../protocol/files/pages.ts';
import { checkedFrom } from '../wasm/access-checks.ts';
import { chunkBytes, FatalSignal, type GoInstance, mappedFrom, mappedUntil, Stop } from '../wasm/instance.ts';
import type { CopiedMapping, GoState } from './state.ts';

/** The arguments of mmap(2). Without a file, it maps zeros. */
interface MappingRequest {
  readonly length: number;
  readonly protection: number;
  readonly flags: number;
  readonly file: DiskFile | undefined;
  readonly offset: number;
}

/** Databases map gigabytes, and use little of that. Only so much gets addresses. */
const windowBytesMax = 256 * 1024 * 1024;
const excess = 'mapping more than 256 MiB';
const addressCount = 2 ** 32;
const mayWrite = 2;
const shared = 1;
const fixed = 0x10;
const mayMove = 1;

export class Mappings {
  /** Whether a goroutine waits until the process has a binary with checks. */
  needsChecks = false;
  readonly #kernel: Kernel;
  readonly #state: Pick<GoState, 'mappings'>;
  readonly #instance: GoInstance;
  /** The pages that the program may have changed, counted from the start of each mapping. */
  readonly #dirty = new Map<CopiedMapping, Set<number>>();

  constructor(kernel: Kernel, state: Pick<GoState, 'mappings'>, instance: GoInstance) {
    this.#kernel = kernel;
    this.#state = state;
    this.#instance = instance;
  }

  get isDirty(): boolean {
    return this.#dirty.size > 0;
  }

  /** Maps a file, or else zeros, and returns the pointer. */
  map({ length, protection, flags, file, offset }: MappingRequest): number | Wait {
    const isWritable = (protection & mayWrite) !== 0;
    const isWritten = isWritable && (flags & shared) !== 0 && file !== undefined;
    const access = (file?.flags ?? readWrite) & openFlags.access;
    if (length <= 0 || offset < 0 || offset % pageBytes !== 0) fail('Invalid argument');
    if (access === writeOnly || (isWritten && access !== readWrite)) fail('Permission denied');
    if (file !== undefined && file.inode.status.type !== 'file') fail('No such device');
    if (flags & fixed) refuse(this.#kernel.host, 'a mapping at a fixed address', 'Invalid argument');
    if (isWritten && !this.#instance.hasChecks) {
      this.needsChecks = true;
      return { for: 'time', untilMs: this.#kernel.host.monotonic() };
    }
    const inode = isWritable && !isWritten ? undefined : file?.inode;
    return this.#add({ length, offset, inode, isWritten }, file?.inode);
  }

  /** Gives the mapping of a file another length. Returns its new pointer. */
  remap(pointer: number, length: number, newLength: number, flags: number): number {
    const old = this.#wholeAt(pointer, length);
    if (newLength <= 0) fail('Invalid argument');
    if (old.inode === undefined || flags !== mayMove)
      refuse(this.#kernel.host, 'mremap in place, or of private memory');
    const moved = this.#add({ ...old, length: newLength }, old.inode);
    this.unmap(pointer, length);
    return moved;
  }

  unmap(pointer: number, length: number): void {
    const mapping = this.#wholeAt(pointer, length);
    this.#state.mappings = this.#state.mappings.filter((one) => one !== mapping);
    this.#instance.clear(mapping.address, mapping.windowBytes);
  }

  at(pointer: number): CopiedMapping {
    return this.#find(pointer) ?? fail('Cannot allocate memory');
  }

  /** Handles a report of the checks, before the access. @throws Stop where Linux sends SIGBUS, or beyond the window */
  access(pointer: number, size: number, isWrite: boolean): void {
    const mapping = size === 0 ? undefined : this.#find(pointer);
    if (mapping?.inode === undefined) return;
    const start = pointer - mapping.pointer;
    this.#checkWindow(mapping, start + size);
    if (
      !isWrite ||
      ((start % pageBytes) + size <= pageBytes && this.#dirty.get(mapping)?.has(Math.floor(start / pageBytes)))
    )
      return;
    const { path, content } = mapping.inode;
    const range = { start: mapping.offset + start, end: mapping.offset + start + size };
    if (range.end > Math.ceil(content.size / pageBytes) * pageBytes)
      throw new FatalSignal(`SIGBUS for a write beyond the end of the mapped file ${path}`);
    if (this.#kernel.tree.system.isFull(path) && bytesWithBlocks(content, range) < size)
      throw new FatalSignal(`SIGBUS for a write to the mapped file ${path}: no space left on device`);
    this.#mark(mapping, start, size);
  }

  /** Returns the address of memory that the host is about to read or write. It takes a pointer or an address. */
  expose(at: number, size: number): number {
    const isAt = ({ address, windowBytes }: CopiedMapping) => address <= at && at < address + windowBytes;
    const mapping = at < addressCount ? this.#state.mappings.find(isAt) : this.#find(at);
    if (mapping?.isWritten !== true) return at;
    const start = at - (at < addressCount ? mapping.address : mapping.pointer);
    this.#checkWindow(mapping, start + size);
    this.#mark(mapping, start, size);
    return mapping.address + start;
  }

  /** Copies the changes of a file into its mappings. @throws Stop if it has outgrown one */
  show(inode: KnownInode): void {
    for (const mapping of this.#state.mappings) if (mapping.inode === inode) this.#fill(mapping, inode);
  }

  /** Writes what the program has changed in its mappings: one write for each run of pages. */
  collect(): void {
    const dirty = [...this.#dirty];
    this.#dirty.clear();
    for (const [mapping, pages] of dirty)
      for (const first of [...pages].filter((page) => !pages.has(page - 1)).sort((one, other) => one - other)) {
        let end = first + 1;
        while (pages.has(end)) end++;
        this.#write(mapping, first * pageBytes, end * pageBytes);
      }
    for (const [{ inode }] of dirty) this.show(inode as KnownInode);
  }

  /** Writes a part of a mapping, from the first to the last byte that has changed. */
  #write({ inode, address, offset, shown }: CopiedMapping, start: number, end: number): void {
    const memory = this.#instance.bytes.subarray(address + start, address + Math.min(end, shown.size - offset));
    const old = Buffer.allocUnsafe(memory.length);
    readPages(shown, offset + start, old);
    let from = 0;
    let to = memory.length;
    while (from < to && memory[from] === old[from]) from++;
    while (from < to && memory[to - 1] === old[to - 1]) to--;
    if (from === to) return;
    this.#kernel.tree.edit(inode as KnownInode, {
      do: 'write',
      at: offset + start + from,
      bytes: memory.toString('latin1', from, to),
    });
  }

  #mark(mapping: CopiedMapping, start: number, size: number): void {
    const pages = this.#dirty.getOrInsertComputed(mapping, () => new Set<number>());
    for (let page = Math.floor(start / pageBytes); page * pageBytes < start + size; page++) pages.add(page);
    this.#instance.use(mapping.address + start, size);
  }

  #checkWindow({ windowBytes }: CopiedMapping, end: number): void {
    if (end > windowBytes) throw new Stop('using more than the first 256 MiB of a mapping is not simulated');
  }

  /** Makes a mapping that begins with the content of a file, or with zeros. Returns its pointer. */
  #add(wanted: Pick<CopiedMapping, 'length' | 'offset' | 'inode' | 'isWritten'>, file: KnownInode | undefined): number {
    const { host } = this.#kernel;
    const { mappings } = this.#state;
    const { length, offset, inode, isWritten } = wanted;
    const usedBytes = Math.min(length, file === undefined ? length : file.content.size - offset);
    if (!isWritten && usedBytes > windowBytesMax) refuse(host, excess, 'Cannot allocate memory');
    const windowBytes = Math.ceil(Math.min(length, windowBytesMax) / chunkBytes) * chunkBytes;
    let address = mappedFrom;
    for (const one of mappings) if (one.address < address + windowBytes) address = one.address + one.windowBytes;
    if (address + windowBytes > mappedUntil) refuse(host, 'mapping more than 1.9 GiB in all', 'Cannot allocate memory');
    const pointer = address + (isWritten ? this.#markFor(length > windowBytes) : 0);
    const mapping = { pointer, address, length, windowBytes, offset, inode, isWritten, shown: emptyFile };
    this.#state.mappings = [...mappings, mapping].sort((one, other) => one.address - other.address);
    this.#instance.reserve(address + windowBytes);
    if (inode === undefined) this.#instance.use(address, windowBytes);
    if (file !== undefined) this.#fill(mapping, file);
    return pointer;
  }

  /** Returns the upper half of the pointers into a new mapping. Reads are checked only if it is longer than its window. */
  #markFor(isLong: boolean): number {
    if (!isLong) return checkedFrom.write;
    const end = Math.max(checkedFrom.read, ...this.#state.mappings.map(({ pointer, length }) => pointer + length));
    return Math.ceil(end / addressCount) * addressCount;
  }

  #find(at: number): CopiedMapping | undefined {
    const lengthOf = (one: CopiedMapping) => (one.isWritten ? Math.max(one.length, one.windowBytes) : one.windowBytes);
    return this.#state.mappings.find((one) => one.pointer <= at && at < one.pointer + lengthOf(one));
  }

  #wholeAt(pointer: number, length: number): CopiedMapping {
    const mapping = this.at(pointer);
    if (pointer !== mapping.pointer || length < mapping.length)
      refuse(this.#kernel.host, 'unmapping a part of a mapping');
    return mapping;
  }

  #fill(mapping: CopiedMapping, { content }: KnownInode): void {
    const { address, length, windowBytes, offset, shown, isWritten } = mapping;
    if (content === shown) return;
    if (!isWritten && Math.min(length, content.size - offset) > windowBytesMax)
      throw new Stop(`${excess} is not simulated`);
    for (const page of changedPages(shown, content)) {
      const at = page * pageBytes - offset;
      if (at < 0 || at >= windowBytes) continue;
      this.#instance.use(address + at, pageBytes);
      readPages(content, offset + at, this.#instance.bytes.subarray(address + at, address + at + pageBytes));
    }
    mapping.shown = content;
  }
}
