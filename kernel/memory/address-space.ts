/** The mappings of a process. The kernel chooses every address itself, so they are the same in every run. */

import { pageBytes } from '../../protocol/files/pages.ts';
import type { SharedMemory } from './shared-memory.ts';

export const protections = { read: 1, write: 2, execute: 4 } as const;

export interface AddressRange {
  readonly start: number;
  readonly end: number;
}

/** Neighbours are never joined, so each lies within one mapping of the real process. */
export interface Mapping extends AddressRange {
  readonly protection: number;
  /** As in `/proc/PID/maps`: a path, `[heap]`, or nothing. */
  readonly name: string;
  /** Where it begins in its file or its shared memory. */
  readonly offset: number;
  readonly shared?: SharedMemory | undefined;
  /** Set if it shows that memory only until it writes to a page. */
  readonly isPrivate?: boolean;
  /** Set if it shares a file that was not opened for writing. */
  readonly isNeverWritten?: boolean;
  /** What a child gets of it, if not a copy. */
  readonly inChild?: 'nothing' | 'zeros' | undefined;
}

export interface AddressSpace {
  readonly id: number;
  /** By address. */
  readonly mappings: Mapping[];
  /** How many processes have it: two, between `vfork` and `execve`. */
  references: number;
  /** The heap of brk(2). */
  heapStart: number;
  heapEnd: number;
  /** The stack pointer with which its program has begun. */
  stackStart: number;
  /** What it had touched when that was last measured. */
  usedBytes: number;
}

/** Where the parts of a program go. The runtime has the addresses from `end` on. */
export const layout = {
  start: 0x1_0000,
  program: 0x5555_5555_4000,
  mappingsEnd: 0x5ffd_0000_0000,
  stackEnd: 0x5ffe_0000_0000,
  end: 0x5fff_0000_0000,
} as const;

export function pageEnd(address: number): number {
  return Math.ceil(address / pageBytes) * pageBytes;
}

export function pageStart(address: number): number {
  return Math.floor(address / pageBytes) * pageBytes;
}

export function makeAddressSpace(id: number): AddressSpace {
  return { id, mappings: [], references: 1, heapStart: 0, heapEnd: 0, stackStart: 0, usedBytes: 0 };
}

/** Returns the place of the first mapping that ends after an address. */
function placeAfter({ mappings }: AddressSpace, address: number): number {
  let low = 0;
  for (let high = mappings.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((mappings[middle] as Mapping).end > address) high = middle;
    else low = middle + 1;
  }
  return low;
}

export function mappingAt(space: AddressSpace, address: number): Mapping | undefined {
  const mapping = space.mappings[placeAfter(space, address)];
  return mapping !== undefined && mapping.start <= address ? mapping : undefined;
}

/** Returns the mappings that have a part of a range. */
export function mappingsIn(space: AddressSpace, { start, end }: AddressRange): Mapping[] {
  const { mappings } = space;
  const first = placeAfter(space, start);
  let last = first;
  while ((mappings[last]?.start ?? end) < end) last++;
  return mappings.slice(first, last);
}

/** Returns whether all of a range is mapped. */
export function isMapped(space: AddressSpace, range: AddressRange): boolean {
  let at = range.start;
  for (const { start, end } of mappingsIn(space, range)) if (start <= at) at = end;
  return at >= range.end;
}

export function isFree(space: AddressSpace, { start, end }: AddressRange): boolean {
  return start >= layout.start && end <= layout.end && (space.mappings[placeAfter(space, start)]?.start ?? end) >= end;
}

/** Returns the start of the highest free range of a size below an address, or undefined if there is none. */
export function findRoom(space: AddressSpace, size: number, below: number = layout.mappingsEnd): number | undefined {
  const { mappings } = space;
  let end = below;
  for (let i = Math.min(placeAfter(space, below), mappings.length - 1); i >= 0; i--) {
    const mapping = mappings[i] as Mapping;
    if (mapping.end <= end - size) break;
    end = Math.min(end, mapping.start);
  }
  return end - size >= layout.start ? end - size : undefined;
}

/** Puts mappings in place of those in a range, which `replace` gets. The table counts the references to shared memory. */
export function replaceMappings(
  space: AddressSpace,
  range: AddressRange,
  replace: (old: readonly Mapping[]) => readonly Mapping[],
): readonly Mapping[] {
  const { mappings } = space;
  split(space, range.start);
  split(space, range.end);
  const old = mappingsIn(space, range);
  const added = replace(old);
  for (const { shared } of old) if (shared) shared.references--;
  for (const { shared } of added) if (shared) shared.references++;
  mappings.splice(placeAfter(space, range.start), old.length, ...added);
  return old;
}

function split(space: AddressSpace, address: number): void {
  const place = placeAfter(space, address);
  const mapping = space.mappings[place];
  if (mapping === undefined || mapping.start >= address) return;
  const second = { ...mapping, start: address, offset: mapping.offset + address - mapping.start };
  space.mappings.splice(place, 1, { ...mapping, end: address }, second);
  if (mapping.shared) mapping.shared.references++;
}

export function copyAddressSpace(space: AddressSpace, id: number): AddressSpace {
  for (const { shared } of space.mappings) if (shared) shared.references++;
  return { ...space, id, mappings: [...space.mappings], references: 1 };
}

export function mappedBytes({ mappings }: AddressSpace): number {
  return mappings.reduce((sum, { start, end }) => sum + end - start, 0);
}
