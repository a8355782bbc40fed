/** The descriptors of a process: one table for files, pipes, sockets and epolls. */

import { fail } from './calls/errors.ts';
import type { OpenFile } from './open-files.ts';

export const descriptorsMax = 65_536;

export interface Descriptor {
  readonly file: OpenFile;
  closesOnExec: boolean;
}

export interface DescriptorTable {
  readonly open: Map<number, Descriptor>;
  /** All descriptors below this one are in use. */
  firstFree: number;
  /** No new descriptor is as high as this: `RLIMIT_NOFILE`. */
  limit: number;
}

export function makeTable(files: readonly OpenFile[]): DescriptorTable {
  const table = { open: new Map(), firstFree: 0, limit: descriptorsMax };
  for (const file of files) addDescriptor(table, file);
  return table;
}

/** Only the low 32 bits of a descriptor count, as for every `int` that a call takes. @throws CallFailure */
export function descriptorAt({ open }: DescriptorTable, fd: number): Descriptor {
  return open.get(fd | 0) ?? fail('Bad file descriptor');
}

/** Returns the lowest free descriptor from `least` on. @throws CallFailure */
export function freeDescriptor({ open, firstFree, limit }: DescriptorTable, least = 0): number {
  let fd = Math.max(least, firstFree);
  while (open.has(fd)) fd++;
  return fd < limit ? fd : fail('Too many open files');
}

/** Gives a file the lowest free descriptor from `least` on. @throws CallFailure */
export function addDescriptor(table: DescriptorTable, file: OpenFile, closesOnExec = false, least = 0): number {
  const fd = freeDescriptor(table, least);
  if (least <= table.firstFree) table.firstFree = fd + 1;
  table.open.set(fd, { file, closesOnExec });
  file.references++;
  return fd;
}

/** Frees a descriptor, and returns its file. The caller gives up the reference to that. @throws CallFailure */
export function removeDescriptor(table: DescriptorTable, fd: number): OpenFile {
  const { file } = descriptorAt(table, fd);
  table.open.delete(fd | 0);
  table.firstFree = Math.min(table.firstFree, fd | 0);
  return file;
}
