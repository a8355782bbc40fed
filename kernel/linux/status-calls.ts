/** The calls that read and change what is known about a file: its status, mode, owner and times. */

import { pageBytes } from '../../protocol/files/pages.ts';
import { fail } from '../calls/errors.ts';
import type { KnownInode } from '../files/file-state.ts';
import { checkAccess, fileTypes, type InodeStatus, spaceOf, statusOf } from '../files/file-status.ts';
import { workingDirectory as here } from '../kernel.ts';
import { isSocket, type OpenFile } from '../open-files.ts';
import { type CallTable, type LinuxCall, type LinuxKernel, writeNumber } from './linux-kernel.ts';
import { checkFlags, inodeAt, inodeOf, isInode, pathFlags, subjectAt, subjectOf } from './path-arguments.ts';

type Subject = KnownInode | OpenFile;

const { noFollow } = pathFlags;
const usualFlags = noFollow | pathFlags.empty;
/** With `AT_NO_AUTOMOUNT`, and the two that say how fresh the answer has to be. */
const statusFlags = usualFlags | 0x6800;
/** `AT_EACCESS` */
const effectiveFlag = 0x200;
/** `UTIME_NOW` and `UTIME_OMIT` */
const nowNs = 2 ** 30 - 1;
const omittedNs = 2 ** 30 - 2;

/** No file system here has extended attributes. */
const extendedAttributeCalls = ['set', 'get', 'list', 'remove'].flatMap((verb) => {
  const lookUps: Record<string, (k: LinuxKernel, file: number) => unknown> = {
    '': (k, at) => subjectAt(k, here, at),
    l: (k, at) => subjectAt(k, here, at, noFollow),
    f: (k, fd) => k.fileAt(fd),
  };
  return Object.entries(lookUps).map(([prefix, lookUp]): [string, LinuxCall] => [
    `${prefix}${verb}xattr`,
    (k, file) => {
      lookUp(k, file);
      fail('Operation not supported');
    },
  ]);
});

export const statusCalls: CallTable = {
  ...Object.fromEntries(extendedAttributeCalls),
  fstat: (k, fd, into) => writeStatus(k, statusOfSubject(k, subjectOf(k.placeAt(fd))), into),
  newfstatat(k, fd, at, into, flags) {
    checkFlags(flags, statusFlags);
    writeStatus(k, statusOfSubject(k, subjectAt(k, fd, at, flags)), into);
  },
  statx(k, fd, at, flags, _, into) {
    checkFlags(flags, statusFlags);
    writeExtendedStatus(k, statusOfSubject(k, subjectAt(k, fd, at, flags)), into);
  },
  fstatfs: (k, fd, into) => describeMount(k, subjectOf(k.placeAt(fd)), into),
  statfs: (k, at, into) => describeMount(k, subjectAt(k, here, at), into),
  faccessat: (k, fd, at, mode) => access(k, fd, at, mode, 0),
  faccessat2: access,

  fchmod: (k, fd, mode) => changeMode(k, subjectOf(k.fileAt(fd)), mode),
  fchmodat: (k, fd, at, mode) => changeMode(k, subjectAt(k, fd, at), mode),
  fchmodat2: (k, fd, at, mode, flags) => changeMode(k, subjectAt(k, fd, at, flags), mode),
  fchown: (k, fd, uid, gid) => changeOwner(k, subjectOf(k.fileAt(fd)), uid, gid),
  fchownat(k, fd, at, uid, gid, flags) {
    checkFlags(flags, usualFlags);
    changeOwner(k, subjectAt(k, fd, at, flags), uid, gid);
  },
  utimensat(k, fd, at, timesAt, flags) {
    checkFlags(flags, usualFlags);
    changeTimes(k, fd, at, flags, timesAt === 0 ? undefined : k.numbers(timesAt, 4));
  },
  futimesat: changeMicroseconds,
  utimes: (k, at, timesAt) => changeMicroseconds(k, here, at, timesAt),
  utime: (k, at, timesAt) =>
    changeTimes(k, here, at, 0, timesAt === 0 ? undefined : k.numbers(timesAt, 2).flatMap((seconds) => [seconds, 0])),
};

/** Returns what has the mode and the owner of a file outside of the file system. */
function holderOf(file: OpenFile) {
  return file.kind === 'pipe' ? file.pipe : file;
}

/** Pipes, sockets and the others are on devices of their own, which no mount has. */
export function statusOfSubject({ tree, user }: LinuxKernel, file: Subject): InodeStatus {
  if (isInode(file)) return statusOf(tree, tree.refresh(file));
  const { uid = user.uid, gid = user.gid, mode = isSocket(file) ? 0o777 : 0o600 } = holderOf(file).access ?? {};
  const empty = { links: 1, uid, gid, size: 0, blocks: 0, modifiedMs: 0 };
  if (file.kind === 'pipe')
    return { ...empty, device: 253, number: file.pipe.number, mode: (fileTypes.pipe << 12) | mode };
  if (isSocket(file)) return { ...empty, device: 254, number: file.number, mode: (fileTypes.socket << 12) | mode };
  return { ...empty, device: 255, number: 1, mode };
}

/** Returns seconds and ns. A time in ms has no more than whole µs. */
function splitTime(ms: number): [seconds: number, ns: number] {
  const seconds = Math.floor(ms / 1000);
  return [seconds, 1000 * Math.min(999_999, Math.round((ms - 1000 * seconds) * 1000))];
}

function writeStatus(k: LinuxKernel, status: InodeStatus, into: number): void {
  const { device, number, size, blocks, modifiedMs, accessedMs = modifiedMs, deviceNumber = 0 } = status;
  const layout = k.abi.status;
  const time = splitTime(modifiedMs);
  // These have the same places on all architectures.
  const numbers = [device, number, 0, 0, 0, 0, size, pageBytes, blocks, ...splitTime(accessedMs), ...time, ...time];
  k.memory.fill(into, layout.bytes, (bytes) => {
    bytes.fill(0);
    for (const [i, value] of numbers.entries()) writeNumber(bytes, 8 * i, value);
    for (const field of ['mode', 'links', 'uid', 'gid'] as const)
      bytes.writeUInt32LE(status[field] >>> 0, layout[field]);
    bytes.writeUInt32LE(deviceNumber, layout.deviceNumber);
    return bytes.length;
  });
}

/** Writes a `struct statx` with `STATX_BASIC_STATS`. */
function writeExtendedStatus(k: LinuxKernel, status: InodeStatus, into: number): void {
  const { device, number, mode, links, uid, gid, size, blocks, modifiedMs } = status;
  const { accessedMs = modifiedMs, deviceNumber = 0 } = status;
  const time = splitTime(modifiedMs);
  const bytes = Buffer.alloc(256);
  for (const [i, value] of [0x7ff, pageBytes, 0, 0, links, uid, gid, mode].entries())
    bytes.writeUInt32LE(value >>> 0, 4 * i);
  for (const [i, value] of [number, size, blocks, 0, ...splitTime(accessedMs), 0, 0, ...time, ...time].entries())
    writeNumber(bytes, 32 + 8 * i, value);
  for (const [i, value] of [deviceNumber >> 8, deviceNumber & 0xff, 0, device].entries())
    bytes.writeUInt32LE(value, 128 + 4 * i);
  k.setBytes(into, bytes);
}

/** The magic numbers of pipefs, sockfs and anon_inodefs. */
function fileSystemTypeOf(file: OpenFile): number {
  return file.kind === 'pipe' ? 0x5049_5045 : isSocket(file) ? 0x534f_434b : 0x0904_1934;
}

function describeMount(k: LinuxKernel, subject: Subject, into: number): void {
  const [type, pages, free] = isInode(subject) ? spaceOf(k.tree, subject) : [fileSystemTypeOf(subject), 0, 0];
  // Without ST_VALID, the C library looks for the flags in /proc/mounts.
  const flags = 0x20 | Number(isInode(subject) && k.tree.mountOf(subject.path).isReadOnly);
  k.setNumbers(into, [type, pageBytes, pages, free, free, pages, pages, 0, 255, pageBytes, flags]);
}

function access(k: LinuxKernel, fd: number, at: number, mode: number, flags: number): void {
  const { process } = k;
  const { user } = process;
  checkFlags(mode, 7);
  checkFlags(flags, usualFlags | effectiveFlag);
  if (!(flags & effectiveFlag)) process.user = k.realUser ?? user;
  try {
    const subject = subjectAt(k, fd, at, flags);
    if (isInode(subject)) checkAccess(k.tree, subject, mode);
    else if (mode & ~(statusOfSubject(k, subject).mode >> 6)) fail('Permission denied');
  } finally {
    process.user = user;
  }
}

function changeMode(k: LinuxKernel, subject: Subject, given: number): void {
  const mode = given & 0o7777;
  if (!isInode(subject)) holderOf(subject).access = { ...holderOf(subject).access, mode };
  else if (subject.status.type === 'link') fail('Operation not supported');
  else k.tree.change(subject, { mode });
}

/** An id of -1 stays as it is. A program loses its setuid and setgid bits. */
function changeOwner(k: LinuxKernel, subject: Subject, uid: number, gid: number): void {
  const owner = { ...((uid | 0) !== -1 && { uid: uid >>> 0 }), ...((gid | 0) !== -1 && { gid: gid >>> 0 }) };
  if (!isInode(subject)) {
    const givesAway = (owner.uid ?? k.user.uid) !== k.user.uid || !k.user.groups.includes(owner.gid ?? k.user.gid);
    if (givesAway && !k.tree.system.can('CHOWN')) fail('Operation not permitted');
    holderOf(subject).access = { ...holderOf(subject).access, ...owner };
    return;
  }
  const { type, mode } = subject.status;
  const lostBits = type === 'directory' ? 0 : mode & (mode & 0o010 ? 0o6000 : 0o4000);
  if (lostBits !== 0) k.tree.change(subject, { ...owner, mode: mode & ~lostBits });
  else if ((owner.uid ?? owner.gid) !== undefined) k.tree.change(subject, owner);
}

function changeMicroseconds(k: LinuxKernel, fd: number, at: number, timesAt: number): void {
  const times = timesAt === 0 ? undefined : k.numbers(timesAt, 4).map((one, i) => (i % 2 === 1 ? one * 1000 : one));
  changeTimes(k, fd, at, 0, times);
}

/** `times` are the seconds and ns of the last access, and those of the last write. */
function changeTimes(k: LinuxKernel, fd: number, at: number, flags: number, times = [0, nowNs, 0, nowNs]): void {
  const [accessedS = 0, accessedNs = 0, modifiedS = 0, modifiedNs = 0] = times;
  if (accessedNs === omittedNs && modifiedNs === omittedNs) return;
  const inode = at === 0 && (fd | 0) !== here ? inodeOf(k, subjectOf(k.fileAt(fd))) : inodeAt(k, fd, at, flags);
  const { modifiedMs, accessedMs = modifiedMs } = inode.status;
  const timeOf = (seconds: number, ns: number, oldMs: number) => {
    if (ns === nowNs || ns === omittedNs) return ns === nowNs ? Math.floor(k.host.now()) : oldMs;
    return ns < 0 || ns >= 1e9 ? fail('Invalid argument') : seconds * 1000 + Math.floor(ns / 1000) / 1000;
  };
  const change = {
    accessedMs: timeOf(accessedS, accessedNs, accessedMs),
    modifiedMs: timeOf(modifiedS, modifiedNs, modifiedMs),
  };
  k.tree.change(inode, change, accessedNs === nowNs && modifiedNs === nowNs);
}
