/** The calls that map, move, protect and give back memory. */

import { emptyFile, pageBytes } from '../../../protocol/files/pages.ts';
import { fail, refuse } from '../../calls/errors.ts';
import { type CallOutcome, isWait } from '../../calls/waits.ts';
import { openInode } from '../../files/disk-files.ts';
import type { DiskFile } from '../../files/file-state.ts';
import { openFlags, readWrite, writeOnly } from '../../files/open-flags.ts';
import { hint } from '../../linux/linux-kernel.ts';
import {
  type AddressRange,
  findRoom,
  isFree,
  isMapped,
  layout,
  type Mapping,
  mappedBytes,
  mappingsIn,
  pageEnd,
  protections,
  replaceMappings,
} from '../../memory/address-space.ts';
import { makeSharedMemory } from '../../memory/shared-memory.ts';
import { addMapping, mapFile, noteProtection, removeMappings, saveMappedFile } from '../mappings.ts';
import type { ProcessCalls, ProcessKernel } from '../process-kernel.ts';
import { resources } from '../process-table.ts';

const mapFlags = {
  shared: 1,
  kinds: 3,
  fixed: 0x10,
  anonymous: 0x20,
  low: 0x40,
  huge: 0x4_0000,
  sync: 0x8_0000,
  exactly: 0x10_0000,
} as const;
const remapFlags = { mayMove: 1, fixed: 2 } as const;
const allProtections = 7;
const noMemory = 'Cannot allocate memory';
/** MADV_DONTNEED */
const discards = 4;
/** MADV_FREE fails as on old kernels, and allocators then discard. Redis on arm64 would test it with `/proc/self/smaps`. */
const freesLazily = 8;
const removes = 9;
/** MADV_DONTFORK, MADV_DOFORK, MADV_WIPEONFORK and MADV_KEEPONFORK */
const forkAdvice: Readonly<Record<number, Mapping['inChild']>> = {
  10: 'nothing',
  11: undefined,
  18: 'zeros',
  19: undefined,
};
/** The last advice that Linux 6.1 knows. The others change nothing that a program can see. */
const lastAdvice = 25;

export const memoryCalls: ProcessCalls = {
  brk(k, end) {
    const { space } = k.process;
    const grown = { start: pageEnd(space.heapEnd), end: pageEnd(end) };
    if (end < space.heapStart || (grown.end > grown.start && !(isFree(space, grown) && fitsLimit(k, grown))))
      return space.heapEnd;
    if (grown.end > grown.start)
      addMapping(k, { ...grown, protection: protections.read | protections.write, name: '[heap]', offset: 0 });
    else if (grown.end < grown.start) removeMappings(k, { start: grown.end, end: grown.start });
    space.heapEnd = end;
    return end;
  },
  mmap(k, wish, length, given, flags, fd, offset) {
    const protection = given & allProtections;
    const isShared = (flags & mapFlags.shared) !== 0;
    const file = flags & mapFlags.anonymous ? undefined : mappedFile(k, fd);
    if (length <= 0 || offset % pageBytes !== 0 || (flags & mapFlags.kinds) === 0) fail('Invalid argument');
    // No disk is persistent memory, which a program need not sync.
    if (flags & mapFlags.sync && (flags & mapFlags.kinds) === mapFlags.kinds) fail('Operation not supported');
    // The node has no huge pages.
    if (flags & mapFlags.huge) fail(noMemory);
    const isNeverWritten = isShared && file !== undefined && (file.flags & openFlags.access) !== readWrite;
    if (isNeverWritten && protection & protections.write) fail('Permission denied');
    const range = placeMapping(k, wish, pageEnd(length), flags);
    const mapping = { ...range, protection, name: file?.inode.path ?? '', offset: file ? offset : 0, isNeverWritten };
    if (file !== undefined) mapFile(k, { ...mapping, isPrivate: !isShared }, file.inode);
    else if (!isShared) addMapping(k, mapping);
    else {
      const shared = makeSharedMemory(k.processor.shared, true);
      k.processor.shared.resize(shared.piece, pageEnd(length));
      addMapping(k, { ...mapping, shared, name: '/dev/zero (deleted)' });
    }
    return range.start;
  },
  munmap: (k, start, length) => (length === 0 ? fail('Invalid argument') : removeMappings(k, rangeAt(start, length))),
  mprotect(k, start, length, given) {
    const range = mappedRange(k, start, length);
    const protection = given & allProtections;
    const writes = (protection & protections.write) !== 0;
    const old = mappingsIn(k.process.space, range);
    if (writes && old.some(({ isNeverWritten }) => isNeverWritten)) fail('Permission denied');
    if (old.every((one) => one.protection === protection)) return;
    for (const mapping of old) noteProtection(mapping, protection);
    replaceMappings(k.process.space, range, (parts) => parts.map((one) => ({ ...one, protection })));
    k.processor.protect(k.thread, range, protection);
  },
  mremap: remap,
  madvise(k, start, length, advice) {
    const { space } = k.process;
    if (advice >>> 0 > lastAdvice || advice === freesLazily) fail('Invalid argument');
    const range = mappedRange(k, start, length);
    if (advice === discards) k.processor.discard(k.thread, range);
    else if (advice in forkAdvice)
      replaceMappings(space, range, (parts) => parts.map((one) => ({ ...one, inChild: forkAdvice[advice] })));
    else if (advice === removes)
      for (const { shared, offset, start, end } of replaceMappings(space, range, (parts) => parts)) {
        if (shared?.inode) refuse(k.host, 'MADV_REMOVE for a file', 'Operation not supported');
        k.processor.shared.erase(shared?.piece ?? fail('Invalid argument'), {
          start: offset,
          end: offset + end - start,
        });
      }
  },
  msync(k, start, length, flags) {
    let outcome: CallOutcome = 0;
    for (const mapping of mappingsIn(k.process.space, mappedRange(k, start, length))) {
      const inode = mapping.shared?.inode;
      // 4 is MS_SYNC.
      if (inode === undefined || mapping.isPrivate || !(flags & 4)) continue;
      saveMappedFile(k, k.tree.refresh(inode));
      const shift = mapping.offset - mapping.start;
      const synced = {
        start: shift + Math.max(start, mapping.start),
        end: shift + Math.min(start + length, mapping.end),
      };
      const sync = k.disk.sync(inode, synced);
      if (isWait(sync)) outcome = sync;
    }
    return outcome;
  },
  // Nothing is ever swapped out.
  mincore(k, start, length, into) {
    const { end } = mappedRange(k, start, length);
    k.setBytes(into, new Uint8Array((end - start) / pageBytes).fill(1));
  },
  mlock2: hint,
  munlockall: hint,
  // One thread runs at a time, so all see memory in one order. The command 0 asks which others there are.
  membarrier: (_, command) => (command === 0 ? 0x7f : 0),
  memfd_create(k, nameAt, flags) {
    // 1 is MFD_CLOEXEC, and 4 is MFD_HUGETLB.
    if (flags & 4) fail('Invalid argument');
    const { uid, gid } = k.user;
    const status = { type: 'file', mode: 0o777, uid, gid, size: 0, modifiedMs: k.host.now() } as const;
    const path = `/dev/shm/memfd:${k.memory.readText(nameAt)}`;
    const inode = { number: ++k.state.files.inodeCount, path, isLinked: false, status, content: emptyFile };
    return k.add(openInode(inode, readWrite | openFlags.large), (flags & 1) !== 0);
  },
};

function rangeAt(start: number, length: number): AddressRange {
  const end = start + pageEnd(length);
  return start % pageBytes !== 0 || start < 0 || length < 0 || end > layout.end
    ? fail('Invalid argument')
    : { start, end };
}

function mappedRange({ process }: ProcessKernel, start: number, length: number): AddressRange {
  const range = rangeAt(start, length);
  return isMapped(process.space, range) ? range : fail(noMemory);
}

/** Returns the file of a descriptor, or undefined for `/dev/zero`. */
function mappedFile(k: ProcessKernel, fd: number): DiskFile | undefined {
  const file = k.diskFileAt(fd, 'No such device');
  if ((file.flags & openFlags.access) === writeOnly) fail('Permission denied');
  if (file.inode.path === '/dev/zero') return undefined;
  return file.inode.status.type === 'file' ? file : fail('No such device');
}

function fitsLimit({ process: { limits, space } }: ProcessKernel, { start, end }: AddressRange): boolean {
  const [limit = Number.POSITIVE_INFINITY] = limits[resources.space] ?? [];
  return limit === Number.POSITIVE_INFINITY || mappedBytes(space) + end - start <= limit;
}

/** Returns where a mapping goes. */
export function placeMapping(k: ProcessKernel, wish: number, size: number, flags: number): AddressRange {
  const { space } = k.process;
  const isFixed = (flags & (mapFlags.fixed | mapFlags.exactly)) !== 0;
  if (isFixed && wish % pageBytes !== 0) fail('Invalid argument');
  const wished = { start: pageEnd(wish), end: pageEnd(wish) + size };
  if (isFixed && wished.start < layout.start) fail('Operation not permitted');
  if ((isFixed && wished.end > layout.end) || !fitsLimit(k, wished)) fail(noMemory);
  if (isFree(space, wished) || (isFixed && !(flags & mapFlags.exactly))) return wished;
  if (isFixed) fail('File exists');
  const start = findRoom(space, size, flags & mapFlags.low ? 2 ** 31 : undefined) ?? fail(noMemory);
  return { start, end: start + size };
}

function remap(k: ProcessKernel, start: number, length: number, newLength: number, flags: number, to: number): number {
  const { space } = k.process;
  const old = rangeAt(start, length);
  const size = pageEnd(newLength);
  const isFixed = (flags & remapFlags.fixed) !== 0;
  if (flags > 3 || length === 0) refuse(k.host, 'mremap that keeps the old mapping', 'Invalid argument');
  if (size <= 0 || flags === remapFlags.fixed || (isFixed && to < old.end && start < to + size))
    fail('Invalid argument');
  if (!isMapped(space, old)) fail('Bad address');
  const kept = { start, end: Math.min(old.end, start + size) };
  const added = { start: kept.end, end: start + size };
  const last = mappingsIn(space, kept).at(-1) as Mapping;
  const grows = added.end > added.start;
  if (grows && last.shared === undefined && last.name.startsWith('/'))
    refuse(k.host, 'a mapping of a file of the image that grows', noMemory);
  const moves = isFixed || (grows && !isFree(space, added));
  if ((moves && flags === 0) || !fitsLimit(k, added)) fail(noMemory);
  const shift = moves ? placeMapping(k, isFixed ? to : 0, size, isFixed ? mapFlags.fixed : 0).start - start : 0;
  const moved = <Range extends AddressRange>(range: Range) => ({
    ...range,
    start: range.start + shift,
    end: range.end + shift,
  });
  if (kept.end < old.end) removeMappings(k, { start: kept.end, end: old.end });
  if (moves) {
    removeMappings(k, moved(kept));
    const parts = replaceMappings(space, kept, () => []);
    for (const part of parts) k.processor.move(k.thread, part, part.start + shift);
    replaceMappings(space, moved(kept), () => parts.map(moved));
  }
  if (grows) addMapping(k, moved({ ...last, ...added, offset: last.offset + added.start - last.start }));
  return start + shift;
}
