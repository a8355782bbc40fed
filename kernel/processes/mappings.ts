/** Changes the memory of the present process: in the kernel's table, and on the processor. */

import { pageBytes } from '../../protocol/files/pages.ts';
import { CallFailure } from '../calls/errors.ts';
import type { KnownInode } from '../files/file-state.ts';
import { isInMemory } from '../files/mounts.ts';
import {
  type AddressRange,
  type AddressSpace,
  layout,
  type Mapping,
  protections,
  replaceMappings,
} from '../memory/address-space.ts';
import { collectWrites, makeSharedMemory, type SharedMemory, showFile } from '../memory/shared-memory.ts';
import type { ProcessKernel } from './process-kernel.ts';

/** Adds a mapping of a file. No process can change a file of the image itself, so most of those need no shared memory. */
export function mapFile(k: ProcessKernel, mapping: Mapping, inode: KnownInode): void {
  const { source } = inode.status;
  if (source !== undefined && (mapping.isPrivate || mapping.isNeverWritten)) addMapping(k, mapping, source);
  else addMapping(k, { ...mapping, shared: sharedMemoryOf(k, inode) });
}

/** Adds a mapping in place of whatever is there. It has its shared memory, or a real file, or zeros. */
export function addMapping(k: ProcessKernel, mapping: Mapping, source?: string): void {
  const { shared, offset, protection, isPrivate } = mapping;
  const from = shared?.piece ?? source;
  noteProtection(mapping, protection);
  const backing = from === undefined ? undefined : { from, offset, isShared: shared !== undefined && !isPrivate };
  k.processor.map(k.thread, mapping, protection, backing);
  k.table.unmeasuredWork += protection & protections.write ? (mapping.end - mapping.start) / pageBytes : 0;
  releaseAll(
    k,
    replaceMappings(k.process.space, mapping, () => [mapping]),
  );
}

/** Notes that the program may write to shared memory from now on. */
export function noteProtection({ shared, isPrivate }: Mapping, protection: number): void {
  if (shared !== undefined && !isPrivate && protection & protections.write) shared.isWritten = true;
}

export function removeMappings(k: ProcessKernel, range: AddressRange): void {
  const removed = replaceMappings(k.process.space, range, () => []);
  if (removed.length > 0) k.processor.unmap(k.thread, range);
  releaseAll(k, removed);
}

/** Gives up a reference to the memory of a process, whose threads have ended. */
export function releaseSpace(k: ProcessKernel, space: AddressSpace): void {
  if (--space.references === 0)
    releaseAll(
      k,
      replaceMappings(space, layout, () => []),
    );
}

/** Returns the memory that all mappings of a file have. @throws CallFailure */
function sharedMemoryOf(k: ProcessKernel, inode: KnownInode): SharedMemory {
  return k.table.sharedFiles.getOrInsertComputed(inode, () => {
    // This makes a file of the image the container's own.
    if (inode.status.source !== undefined) k.tree.edit(inode, { do: 'resize', size: inode.status.size });
    const shared = makeSharedMemory(k.processor.shared, isInMemory(k.host.config, inode.path), inode);
    showFile(k.processor.shared, shared, inode.content);
    return shared;
  });
}

/** Brings a file up to date with its shared mappings, if it has any. */
export function saveMappedFile(k: ProcessKernel, inode: KnownInode): void {
  const shared = k.table.sharedFiles.get(inode);
  try {
    if (shared !== undefined) collectWrites(k.processor.shared, k.tree, shared);
  } catch (error) {
    if (!(error instanceof CallFailure)) throw error;
    k.host.notSimulated('SIGBUS for a mapping on a full disk');
  }
}

function releaseAll(k: ProcessKernel, mappings: readonly Mapping[]): void {
  for (const shared of new Set(mappings.map(({ shared }) => shared))) if (shared) releaseIfUnused(k, shared);
}

export function releaseIfUnused(k: ProcessKernel, { references, inode, piece }: SharedMemory): void {
  if (references > 0) return;
  if (inode !== undefined) {
    saveMappedFile(k, k.tree.refresh(inode));
    k.table.sharedFiles.delete(inode);
  }
  k.processor.shared.free(piece);
}
