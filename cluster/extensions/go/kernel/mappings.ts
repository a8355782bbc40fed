/** Mapped files. WebAssembly has no page faults, so a mapping is a copy above the heap that each write keeps up to date. */

import { changedPages, emptyFile, pageAt, pageBytes, readPages } from '../../../../protocol/files/pages.ts';
import { type GoInstance, mappedFrom, mappedUntil, Stop } from '../wasm/instance.ts';
import { fail } from './call-errors.ts';
import { type FileMapping, type KnownInode, type OpenFile, openFlags, readWrite, writeOnly } from './file-state.ts';
import type { FileTree } from './file-tree.ts';

const mebibyte = 1024 * 1024;
/** Databases map gigabytes of a small file. Only so much gets addresses. */
const windowBytesMax = 256 * mebibyte;
/** What a program writes to a shared mapping is found by comparing all of it, after each step. */
const writtenBytesMax = mebibyte;
const mayWrite = 2;
const shared = 1;
const fixed = 0x10;

export class Mappings {
  readonly #tree: FileTree;
  readonly #instance: GoInstance;

  constructor(tree: FileTree, instance: GoInstance) {
    this.#tree = tree;
    this.#instance = instance;
  }

  /** Maps a file, or else zeros. Returns the address. */
  map(length: number, protection: number, flags: number, file: OpenFile | undefined, offset: number): number {
    const tree: FileTree = this.#tree;
    const isWritable = (protection & mayWrite) !== 0;
    const isWritten = isWritable && (flags & shared) !== 0 && file !== undefined;
    const access = (file?.flags ?? readWrite) & openFlags.access;
    if (length <= 0 || offset < 0 || offset % pageBytes !== 0) fail('Invalid argument');
    if (access === writeOnly || (isWritten && access !== readWrite)) fail('Permission denied');
    if (file !== undefined && file.inode.status.type !== 'file') fail('No such device');
    if (flags & fixed) tree.refuse('a mapping at a fixed address', 'Invalid argument');
    const usedBytes = Math.min(length, file === undefined ? length : file.inode.content.size - offset);
    const excess = describeExcess(usedBytes, isWritten);
    if (excess !== undefined) tree.refuse(excess, 'Cannot allocate memory');
    const windowBytes = Math.ceil(Math.min(length, windowBytesMax) / pageBytes) * pageBytes;
    let address = mappedFrom;
    for (const one of tree.state.mappings)
      if (one.address < address + windowBytes) address = one.address + one.windowBytes;
    if (address + windowBytes > mappedUntil) tree.refuse('mapping more than 1.9 GiB in all', 'Cannot allocate memory');
    const inode = isWritable && !isWritten ? undefined : file?.inode;
    const mapping = { address, length, windowBytes, offset, inode, isWritten, shown: emptyFile };
    tree.state.mappings = [...tree.state.mappings, mapping].sort((one, other) => one.address - other.address);
    this.#instance.map(address, inode === undefined ? windowBytes : 0, windowBytes);
    if (file !== undefined) this.#fill(mapping, file.inode);
    return address;
  }

  unmap(address: number, length: number): void {
    const mapping = this.at(address);
    if (address !== mapping.address || length < mapping.length) this.#tree.refuse('unmapping a part of a mapping');
    this.#tree.state.mappings = this.#tree.state.mappings.filter((one) => one !== mapping);
    this.#instance.unmap(address);
  }

  at(address: number): FileMapping {
    const has = (one: FileMapping) => one.address <= address && address < one.address + one.windowBytes;
    return this.#tree.state.mappings.find(has) ?? fail('Cannot allocate memory');
  }

  /** Copies the changes of a file into its mappings. @throws Stop if it has outgrown one */
  show(inode: KnownInode): void {
    for (const mapping of this.#tree.state.mappings) if (mapping.inode === inode) this.#fill(mapping, inode);
  }

  /** Writes what the program has changed in the mappings. */
  collect(): void {
    const changed = new Set<KnownInode>();
    for (const { inode, isWritten, address, offset, windowBytes, shown } of this.#tree.state.mappings) {
      if (!isWritten || inode === undefined) continue;
      const memory = this.#instance.bytes.subarray(address, address + Math.min(windowBytes, shown.size - offset));
      for (let at = 0; at < memory.length; at += pageBytes) {
        const bytes = memory.toString('latin1', at, at + pageBytes);
        if (bytes === pageAt(shown, (offset + at) / pageBytes).padEnd(bytes.length, '\0')) continue;
        this.#tree.edit(inode, { do: 'write', at: offset + at, bytes });
        changed.add(inode);
      }
    }
    for (const inode of changed) this.show(inode);
  }

  #fill(mapping: FileMapping, { content }: KnownInode): void {
    const { address, length, windowBytes, offset, shown, isWritten } = mapping;
    if (content === shown) return;
    const usedBytes = Math.min(length, content.size - offset);
    const excess = describeExcess(usedBytes, isWritten);
    if (excess !== undefined) throw new Stop(`${excess} is not simulated`);
    if (isWritten) this.#instance.map(address, Math.ceil(usedBytes / pageBytes) * pageBytes, windowBytes);
    for (const page of changedPages(shown, content)) {
      const at = page * pageBytes - offset;
      if (at < 0 || at >= windowBytes) continue;
      this.#instance.map(address, at + pageBytes, windowBytes);
      readPages(content, offset + at, this.#instance.bytes.subarray(address + at, address + at + pageBytes));
    }
    mapping.shown = content;
  }
}

function describeExcess(bytes: number, isWritten: boolean): string | undefined {
  const most = isWritten ? writtenBytesMax : windowBytesMax;
  return bytes > most
    ? `mapping more than ${most / mebibyte} MiB${isWritten ? ' of a file for writing' : ''}`
    : undefined;
}
