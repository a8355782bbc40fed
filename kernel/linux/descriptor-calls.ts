/** The calls that make, copy, control and close descriptors of any kind, and those for locks. */

import { pageBytes } from '../../protocol/files/pages.ts';
import { fail, refuse, restartable } from '../calls/errors.ts';
import { type CallOutcome, isWait } from '../calls/waits.ts';
import { addDescriptor, descriptorAt, freeDescriptor } from '../descriptors.ts';
import { makeCounter } from '../event-counters.ts';
import { takeLock, testLock, unlock } from '../files/file-locks.ts';
import type { DiskFile, HeldLock } from '../files/file-state.ts';
import { openFlags, readOnly, writeOnly } from '../files/open-flags.ts';
import type { OpenFile } from '../open-files.ts';
import { makePipe, resizePipe } from '../pipes.ts';
import { setOwner, setSignalsInput } from './control-calls.ts';
import { type CallTable, type LinuxKernel, writeNumber } from './linux-kernel.ts';

const { closeOnExec, nonBlocking } = openFlags;
/** What `F_SETFL` changes. */
const statusFlags = openFlags.append | nonBlocking | openFlags.direct | openFlags.noAccessTime;

export const descriptorCalls: CallTable = {
  close: (k, fd) => k.close(fd),
  close_range(k, first, last, flags) {
    // 4 is CLOSE_RANGE_CLOEXEC. 2 asks for a table that no other process shares, as each has here.
    if (flags & ~6 || first >>> 0 > last >>> 0) fail('Invalid argument');
    for (const [fd, descriptor] of k.process.descriptors.open) {
      if (fd < first >>> 0 || fd > last >>> 0) continue;
      if (flags & 4) descriptor.closesOnExec = true;
      else k.close(fd);
    }
  },
  dup: (k, fd) => k.add(k.placeAt(fd)),
  dup2(k, fd, to) {
    k.placeAt(fd);
    return fd === to ? to : duplicate(k, fd, to, 0);
  },
  dup3: duplicate,
  pipe: (k, into) => openPipe(k, into, 0),
  pipe2: openPipe,
  eventfd2(k, count, flags) {
    // 1 is EFD_SEMAPHORE.
    if (flags & ~(closeOnExec | nonBlocking | 1)) fail('Invalid argument');
    return k.add(makeCounter(count >>> 0, flags & nonBlocking, (flags & 1) !== 0), (flags & closeOnExec) !== 0);
  },
  fcntl,
  flock(k, fd, how) {
    // LOCK_SH, LOCK_EX or LOCK_UN, with or without LOCK_NB.
    const type = { 1: 'shared', 2: 'exclusive', 8: 'none' }[how & ~4] ?? fail('Invalid argument');
    const owner = lockedFile(k, k.fileAt(fd));
    const lock = {
      kind: 'flock',
      inode: owner.inode,
      owner,
      isExclusive: type === 'exclusive',
      start: 0,
      end: 1,
    } as const;
    return type === 'none' ? unlock(k.state.files, lock) : acquire(k, lock, (how & 4) === 0);
  },
};

/** Gives two new files descriptors, and writes those to an address. */
export function addPair(k: LinuxKernel, into: number, files: readonly OpenFile[], flags: number): void {
  k.memory.read(into, 8);
  // It gets both descriptors, or none.
  freeDescriptor(k.process.descriptors, freeDescriptor(k.process.descriptors) + 1);
  const descriptors = files.map((file) => k.add(file, (flags & closeOnExec) !== 0));
  k.setInts(into, descriptors);
}

function openPipe(k: LinuxKernel, into: number, flags: number): void {
  if (k.abi.swapOpenFlags(flags) & openFlags.direct) refuse(k.host, 'a pipe of packets', 'Invalid argument');
  if (flags & ~(closeOnExec | nonBlocking)) fail('Invalid argument');
  addPair(k, into, makePipe(++k.state.files.inodeCount, flags & nonBlocking), flags);
}

function duplicate(k: LinuxKernel, fd: number, to: number, flags: number): number {
  const { descriptors } = k.process;
  if (fd === to || flags & ~closeOnExec) fail('Invalid argument');
  if (to >>> 0 >= descriptors.limit) fail('Bad file descriptor');
  const file = k.placeAt(fd);
  if (descriptors.open.has(to)) k.close(to);
  return addDescriptor(descriptors, file, flags !== 0, to);
}

const fcntlCommands: Readonly<Record<number, string>> = {
  ...['DUPFD', 'GETFD', 'SETFD', 'GETFL', 'SETFL', 'GETLK', 'SETLK', 'SETLKW', 'SETOWN', 'GETOWN'],
  15: 'SETOWN_EX',
  16: 'GETOWN_EX',
  36: 'OFD_GETLK',
  37: 'OFD_SETLK',
  38: 'OFD_SETLKW',
  1030: 'DUPFD_CLOEXEC',
  1031: 'SETPIPE_SZ',
  1032: 'GETPIPE_SZ',
  1033: 'ADD_SEALS',
  1034: 'GET_SEALS',
  1036: 'SET_RW_HINT',
};

function setStatusFlags(k: LinuxKernel, file: OpenFile, flags: number): void {
  if (flags & openFlags.direct && file.kind === 'pipe') refuse(k.host, 'a pipe of packets', 'Invalid argument');
  if (flags & openFlags.direct && file.kind !== 'disk') fail('Invalid argument');
  setSignalsInput(file, (flags & openFlags.signalsInput) !== 0);
  file.flags = (file.flags & ~statusFlags) | (flags & statusFlags);
}

function fcntl(k: LinuxKernel, fd: number, number: number, value: number): CallOutcome {
  const { descriptors } = k.process;
  const command = fcntlCommands[number] ?? refuse(k.host, `the command ${number} of fcntl`, 'Invalid argument');
  const file = number <= 3 || command === 'DUPFD_CLOEXEC' ? k.placeAt(fd) : k.fileAt(fd);
  switch (command) {
    case 'DUPFD':
    case 'DUPFD_CLOEXEC':
      if (value >>> 0 >= descriptors.limit) fail('Invalid argument');
      return addDescriptor(descriptors, file, command !== 'DUPFD', value);
    case 'GETFD':
      return Number(descriptorAt(descriptors, fd).closesOnExec);
    case 'SETFD':
      descriptorAt(descriptors, fd).closesOnExec = (value & 1) !== 0;
      return 0;
    case 'GETFL':
      return k.abi.swapOpenFlags(file.flags);
    case 'SETFL':
      setStatusFlags(k, file, k.abi.swapOpenFlags(value));
      return 0;
    case 'SETOWN':
      return setOwner(file, value | 0);
    case 'GETOWN':
      return file.owner?.pid ?? 0;
    // These have a type before the ID, which is 2 for a group.
    case 'SETOWN_EX':
      return setOwner(file, k.int(value) === 2 ? -k.int(value + 4) : k.int(value + 4));
    case 'GETOWN_EX': {
      const pid = file.owner?.pid ?? 0;
      k.setInts(value, [pid < 0 ? 2 : 1, Math.abs(pid)]);
      return 0;
    }
    case 'SETPIPE_SZ':
      return file.kind === 'pipe' ? resizePipe(k.state.waits, file, value >>> 0) : fail('Bad file descriptor');
    case 'GETPIPE_SZ':
      return file.kind === 'pipe' ? file.pipe.pagesMax * pageBytes : fail('Bad file descriptor');
    case 'ADD_SEALS':
    case 'GET_SEALS':
    case 'SET_RW_HINT':
      return fail('Invalid argument');
    default:
      return lockRange(k, lockedFile(k, file), command, value) ?? 0;
  }
}

/** A thread that waits for the lock of another container hears of a signal when it asks again. */
function acquire(k: LinuxKernel, lock: HeldLock, mayWait: boolean): CallOutcome {
  return k.resumed?.wait.for === 'lock' && k.isInterrupted() ? restartable : takeLock(k.tree, k.thread, lock, mayWait);
}

function lockedFile({ host }: LinuxKernel, file: OpenFile): DiskFile {
  return file.kind === 'disk' ? file : refuse(host, 'a lock on anything but a file', 'Invalid argument');
}

/** The types of `struct flock`. */
const lockTypes = ['read', 'write', 'none'] as const;

function lockRange(k: LinuxKernel, file: DiskFile, command: string, at: number): CallOutcome | undefined {
  const { inode, position, flags } = file;
  const { files } = k.state;
  const head = k.memory.read(at, 4);
  const type = lockTypes[head.readInt16LE()];
  const base = [0, position, inode.content.size][head.readInt16LE(2)] ?? fail('Invalid argument');
  const [offset = 0, length = 0] = k.numbers(at + 8, 2);
  const start = base + offset + Math.min(length, 0);
  const end = length === 0 ? Number.MAX_SAFE_INTEGER : base + offset + Math.max(length, 0);
  if (start < 0 || type === undefined) fail('Invalid argument');
  const owner = command.startsWith('OFD') ? file : k.process.pid;
  const lock = { kind: 'fcntl', inode, owner, isExclusive: type === 'write', start, end } as const;
  if (command.endsWith('GETLK')) {
    const other = testLock(k.tree, k.thread, lock);
    if (isWait(other)) return other;
    const answer = Buffer.alloc(other === undefined ? 2 : 28);
    answer.writeInt16LE(other === undefined ? lockTypes.indexOf('none') : Number(other.isExclusive));
    if (other !== undefined) {
      writeNumber(answer, 8, other.start);
      writeNumber(answer, 16, other.end === Number.MAX_SAFE_INTEGER ? 0 : other.end - other.start);
      answer.writeInt32LE(typeof other.owner === 'object' ? -1 : (other.owner ?? 0), 24);
    }
    k.setBytes(at, answer);
  } else if (type === 'none') unlock(files, lock);
  else if ((flags & openFlags.access) === (lock.isExclusive ? readOnly : writeOnly)) fail('Bad file descriptor');
  else return acquire(k, lock, command.endsWith('W'));
  return undefined;
}
