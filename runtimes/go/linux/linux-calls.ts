/** The table of system calls, with the numbers and structures of Linux on riscv64. Any other call fails, and is named. */

import { kernelRelease, usualMachine } from '../../../actors/node/container/app/proc-files.ts';
import { mountPointsOf } from '../../../kernel/files/mounts.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { check, fail, waits } from '../../process/files/call-errors.ts';
import { descriptorsMax, socketDescriptor, workingDirectory } from '../../process/files/descriptors.ts';
import { findConflict, takeLock, unlock } from '../../process/files/file-locks.ts';
import type { KnownInode, OpenFile } from '../../process/files/file-state.ts';
import { checkAccess, fileTypes, spaceOf, statusOf } from '../../process/files/file-status.ts';
import { openFlags, readOnly, writeOnly } from '../../process/files/open-flags.ts';
import { Exit, mappedFrom } from '../wasm/instance.ts';
import { nameOfCall } from './call-names.ts';
import type { StepKernel, SystemCall } from './step-kernel.ts';

const noFollow = 0x100;
const removesDirectory = 0x200;
const emptyPath = 0x1000;
/** TCGETS and TIOCGWINSZ, with which programs look for a terminal. */
const terminalRequests = [0x5401, 0x5413];

const pathAt = (k: StepKernel, fd: number, at: number) => k.files.resolve(fd, k.text(at));
const inodeOf = (k: StepKernel, fd: number) => k.files.get(fd).inode;
const inodeAt = (k: StepKernel, fd: number, at: number, flags = 0) =>
  at === 0 || (flags & emptyPath && k.text(at) === '')
    ? inodeOf(k, fd)
    : k.tree.find(pathAt(k, fd, at), (flags & noFollow) !== 0);
/** Two numbers of 32 bits as one of 64. */
const pair = (low: number, high: number) => BigInt(low) + (BigInt(high) << 32n);
/** A hint that changes nothing that a program can rely on. */
const hint = () => 0;

const calls: Readonly<Record<string, SystemCall>> = {
  openat: (k, fd, at, flags, mode) => k.files.open(pathAt(k, fd, at), flags, mode),
  close: (k, fd) => k.files.close(fd),
  dup: (k, fd) => k.files.add(k.files.get(fd)),
  dup3(k, fd, to) {
    const file = k.files.get(fd);
    const { descriptors } = k.tree.state;
    if (fd === to) fail('Invalid argument');
    if (descriptors.has(to)) k.files.close(to);
    descriptors.set(to, file);
    return to;
  },
  read: (k, fd, at, size) => read(k, fd, at, size),
  pread64: read,
  write: (k, fd, at, size) => k.files.write(fd, k.bytes(at, size)),
  pwrite64: (k, fd, at, size, offset) => k.files.write(fd, k.bytes(at, size), offset),
  writev: (k, fd, at, count) => k.files.write(fd, gather(k, at, count)),
  pwritev: (k, fd, at, count, offset) => k.files.write(fd, gather(k, at, count), offset),
  lseek: (k, fd, offset, whence) => k.files.seek(fd, offset, whence),
  ftruncate: (k, fd, size) => k.files.truncate(fd, size),
  truncate(k, at, size) {
    const inode = inodeAt(k, workingDirectory, at);
    check(inode.status.type === 'directory' ? 'Is a directory' : k.tree.system.accessError(inode.path, 'w'));
    k.files.resize(inode, size);
  },
  fallocate(k, fd, mode, offset, length) {
    // Mode 1 is FALLOC_FL_KEEP_SIZE.
    if (mode > 1) k.tree.refuse(`fallocate with the mode ${mode}`, 'Operation not supported');
    k.files.allocate(fd, { start: offset, end: offset + length }, mode === 1);
  },
  fcntl,
  flock(k, fd, how) {
    const owner = k.files.get(fd);
    const isExclusive = (how & 2) !== 0;
    const mayWait = (how & 4) === 0;
    const unlocks = (how & 8) !== 0;
    const lock = { kind: 'flock', inode: owner.inode, owner, isExclusive, start: 0, end: 1 } as const;
    return unlocks ? unlock(k.process, lock) : takeLock(k.process, k.goroutine, lock, mayWait);
  },
  ioctl(k, _, request) {
    if (!terminalRequests.includes(request)) k.process.notSimulated(`the ioctl 0x${request.toString(16)}`);
    fail('Inappropriate ioctl for device');
  },

  fsync: sync,
  fdatasync: sync,
  syncfs: (k, fd) => k.files.syncAll(inodeOf(k, fd).path),
  sync(k) {
    for (const { path } of mountPointsOf(k.process.input.config)) k.files.syncAll(path);
  },
  sync_file_range: hint,
  fadvise64: hint,
  readahead: hint,

  // 0x20 is MAP_ANONYMOUS.
  mmap: (k, _, length, protection, flags, fd, offset) =>
    k.mappings.map(k.goroutine, length, protection, flags, flags & 0x20 ? undefined : k.files.get(fd), offset),
  mremap: (k, address, length, newLength, flags) => k.mappings.remap(address, length, newLength, flags),
  munmap: (k, address, length) => k.mappings.unmap(address, length),
  msync(k, address, length, flags) {
    const { inode, offset, pointer } = k.mappings.at(address);
    const start = offset + address - pointer;
    // 4 is MS_SYNC.
    if (inode !== undefined && flags & 4) k.files.sync(inode, { start, end: start + length });
  },
  madvise(k, address, _, advice) {
    if (advice === 4 && k.mappings.at(address).inode === undefined) k.tree.refuse('MADV_DONTNEED for private memory');
  },
  mlock: hint,
  munlock: hint,
  mlockall: hint,

  mkdirat: (k, fd, at, mode) => k.tree.make(pathAt(k, fd, at), 'directory', mode),
  symlinkat: (k, targetAt, fd, at) => k.tree.make(pathAt(k, fd, at), 'link', 0, k.text(targetAt)),
  unlinkat: (k, fd, at, flags) => k.tree.remove(pathAt(k, fd, at), (flags & removesDirectory) !== 0),
  renameat2(k, fd, at, toFd, toAt, flags) {
    // 1 is RENAME_NOREPLACE.
    if (flags > 1) k.tree.refuse('exchanging two files', 'Invalid argument');
    k.tree.rename(pathAt(k, fd, at), pathAt(k, toFd, toAt), flags === 0);
  },
  readlinkat(k, fd, at, into, size) {
    const isOwn = k.text(at) === '/proc/self/exe';
    const target = isOwn ? k.process.argv0.replace(/^\/?/, '/') : inodeAt(k, fd, at, noFollow).status.target;
    return k.bytes(into, size).write(target ?? fail('Invalid argument'));
  },
  getdents64: listDirectory,
  fstat: (k, fd, into) => describe(k, inodeOf(k, fd), into),
  newfstatat: (k, fd, at, into, flags) => describe(k, inodeAt(k, fd, at, flags), into),
  fstatfs: (k, fd, into) => describeMount(k, inodeOf(k, fd), into),
  statfs: (k, at, into) => describeMount(k, inodeAt(k, workingDirectory, at), into),
  faccessat: access,
  faccessat2: access,
  fchmod: (k, fd, mode) => k.tree.change(inodeOf(k, fd), { mode: mode & 0o7777 }),
  fchmodat: (k, fd, at, mode) => k.tree.change(inodeAt(k, fd, at), { mode: mode & 0o7777 }),
  fchmodat2: (k, fd, at, mode, flags) => k.tree.change(inodeAt(k, fd, at, flags), { mode: mode & 0o7777 }),
  fchown: (k, fd, uid, gid) => k.tree.change(inodeOf(k, fd), ownerOf(uid, gid)),
  fchownat: (k, fd, at, uid, gid, flags) => k.tree.change(inodeAt(k, fd, at, flags), ownerOf(uid, gid)),
  utimensat(k, fd, at, timesAt, flags) {
    const now = 2 ** 30 - 1;
    const omit = 2 ** 30 - 2;
    const inode = inodeAt(k, fd, at, flags);
    const [seconds = 0, ns = now] = timesAt === 0 ? [] : k.numbers(timesAt + 16, 2);
    if (ns !== omit) k.tree.change(inode, { modifiedMs: ns === now ? k.process.now() : seconds * 1000 + ns / 1e6 });
  },
  getcwd: (k, into, size) => k.bytes(into, size).write(`${k.tree.state.directory}\0`),
  chdir: (k, at) => enter(k, inodeAt(k, workingDirectory, at)),
  fchdir: (k, fd) => enter(k, inodeOf(k, fd)),
  umask({ tree: { state } }, mask) {
    const { umask } = state;
    state.umask = mask & 0o777;
    return umask;
  },

  // It succeeds, since a server that cannot set its options does not start.
  setsockopt(k, fd) {
    if (fd < socketDescriptor) fail('Socket operation on non-socket');
    k.process.notSimulated('an option that is set on the descriptor of a socket');
  },

  getpid: () => 1,
  gettid: () => 1,
  getppid: () => 0,
  getuid: (k) => k.process.user.uid,
  geteuid: (k) => k.process.user.uid,
  getgid: (k) => k.process.user.gid,
  getegid: (k) => k.process.user.gid,
  getgroups(k, room, into) {
    const { groups } = k.process.user;
    for (const [i, gid] of groups.slice(0, room).entries()) k.bytes(into + 4 * i, 4).writeUInt32LE(gid);
    return groups.length;
  },
  kill(k, pid, signal) {
    if (pid !== 0 && pid !== 1) fail('No such process');
    if (signal > 0 && signal < 65) k.process.state.inbox.push({ kind: 'signal', id: signal });
  },
  exit_group(_, code) {
    throw new Exit(code & 0xff);
  },
  uname(k, into) {
    const fields = ['Linux', k.process.input.hostname, kernelRelease, '#1 SMP', 'x86_64', '(none)'];
    k.bytes(into, 65 * fields.length).write(fields.map((field) => field.slice(0, 64).padEnd(65, '\0')).join(''));
  },
  sysinfo(k, into) {
    const { memoryBytes } = k.process.input.machine ?? usualMachine;
    const uptime = Math.floor(k.process.monotonic() / 1000);
    const free = memoryBytes - Math.ceil(k.process.usedMemoryBytes());
    k.setNumbers(into, [uptime, 0, 0, 0, memoryBytes, free, 0, 0, 0, 0, 1, 0, 0, 1]);
  },
  getrlimit: (k, resource, into) => limit(k, 0, resource, 0, into),
  setrlimit: (k, resource, from) => limit(k, 0, resource, from, 0),
  prlimit64: limit,
  getrandom(k, into, size) {
    const bytes = k.bytes(into, size);
    bytes.set(bytes.map(() => k.process.random() * 256));
    return size;
  },
  sched_yield: hint,
  // The simulated release of Linux does not have it either.
  riscv_hwprobe: () => fail('Function not implemented'),
};

/** Makes the call whose number and arguments are at an address. Returns its result, a negated error, or `waits`. */
export function callLinux(kernel: StepKernel, at: number, goroutine: number): number {
  const { results } = kernel.process.state;
  const awaited = results.get(goroutine);
  if (results.delete(goroutine)) return awaited as number;
  const [number = 0, ...args] = kernel.numbers(at, 7);
  const name = nameOfCall(number);
  const result = kernel.call(goroutine, calls[name] ?? (({ tree }) => tree.refuse(`the system call ${name}`)), args);
  if (typeof result !== 'number') return -result.errno;
  if (!kernel.files.isSyncing) return result;
  results.set(goroutine, result);
  return waits;
}

function sync(k: StepKernel, fd: number): void {
  const inode = inodeOf(k, fd);
  if (inode.status.type === 'device') fail('Invalid argument');
  k.files.sync(inode);
}

/** The buffer may be a mapping of gigabytes, of which the call uses no more than the file has. */
function read(k: StepKernel, fd: number, at: number, size: number, offset?: number): number {
  const isMapped = at >= mappedFrom && inodeOf(k, fd).status.type === 'file';
  return k.files.read(fd, k.bytes(at, isMapped ? Math.min(size, inodeOf(k, fd).content.size) : size), offset);
}

function gather(k: StepKernel, at: number, count: number): Buffer {
  if (count < 0 || count > 1024) fail('Invalid argument');
  return Buffer.concat(
    Array.from({ length: count }, (_, i) => k.bytes(...(k.numbers(at + 16 * i, 2) as [number, number]))),
  );
}

const fcntlCommands: Readonly<Record<number, string>> = {
  ...['DUPFD', 'GETFD', 'SETFD', 'GETFL', 'SETFL', 'GETLK', 'SETLK', 'SETLKW'],
  36: 'OFD_GETLK',
  37: 'OFD_SETLK',
  38: 'OFD_SETLKW',
  1030: 'DUPFD',
};

function fcntl(k: StepKernel, fd: number, number: number, value: number): unknown {
  const file = k.files.get(fd);
  const command = fcntlCommands[number] ?? k.tree.refuse(`the command ${number} of fcntl`, 'Invalid argument');
  if (command.includes('LK')) return lockRange(k, file, command, value);
  if (command === 'DUPFD') return k.files.add(file, value);
  if (command === 'SETFL') file.flags = (file.flags & ~openFlags.append) | (value & openFlags.append);
  return command === 'GETFL' ? file.flags : 0;
}

function lockRange(k: StepKernel, file: OpenFile, command: string, at: number): unknown {
  const { inode, position, flags } = file;
  const head = k.bytes(at, 4);
  const type = ['read', 'write', 'none'][head.readInt16LE()];
  const [offset = 0, length = 0] = k.numbers(at + 8, 2);
  const from = offset + ([0, position, inode.content.size][head.readInt16LE(2)] ?? fail('Invalid argument'));
  const [start, end] =
    length < 0 ? [from + length, from] : [from, length === 0 ? Number.MAX_SAFE_INTEGER : from + length];
  if (start < 0 || type === undefined) fail('Invalid argument');
  const owner = command.startsWith('OFD') ? file : undefined;
  const lock = { kind: 'fcntl', inode, owner, isExclusive: type === 'write', start, end } as const;
  if (command.endsWith('GETLK')) {
    if (k.tree.mountOf(inode.path).volume) k.process.notSimulated('F_GETLK for the locks of other containers');
    const other = findConflict(k.process, lock);
    if (other === undefined) return void head.writeInt16LE(2);
    const size = other.end === Number.MAX_SAFE_INTEGER ? 0 : other.end - other.start;
    return k.setNumbers(at, [Number(other.isExclusive), other.start, size, other.owner ? -1 : 1]);
  }
  if (type === 'none') return unlock(k.process, lock);
  if ((flags & openFlags.access) === (lock.isExclusive ? readOnly : writeOnly)) fail('Bad file descriptor');
  return takeLock(k.process, k.goroutine, lock, command.endsWith('W'));
}

function listDirectory(k: StepKernel, fd: number, into: number, room: number): number {
  const file = k.files.get(fd);
  let used = 0;
  for (const { name, inode, next } of k.files.entries(file, file.position)) {
    const size = Math.ceil((20 + Buffer.byteLength(name)) / 8) * 8;
    if (used + size > room) return used || fail('Invalid argument');
    const entry = k.bytes(into + used, size).fill(0);
    k.setNumbers(into + used, [inode.number, next, size + (fileTypes[inode.status.type] << 16)]);
    entry.write(name, 19);
    used += size;
    file.position = next;
  }
  return used;
}

function describe(k: StepKernel, inode: KnownInode, into: number): void {
  const { device, number, mode, links, uid, gid, size, blocks, modifiedMs } = statusOf(k.tree, inode);
  const time = [Math.floor(modifiedMs / 1000), Math.floor(modifiedMs % 1000) * 1e6];
  const identity = [device, number, pair(mode, links), pair(uid, gid), 0, 0];
  k.setNumbers(into, [...identity, size, pageBytes, blocks, ...time, ...time, ...time]);
}

function describeMount(k: StepKernel, inode: KnownInode, into: number): void {
  const [type, pages, free] = spaceOf(k.tree, inode);
  const flags = Number(k.tree.mountOf(inode.path).isReadOnly);
  k.setNumbers(into, [type, pageBytes, pages, free, free, pages, pages, 0, 255, pageBytes, flags]);
}

function access(k: StepKernel, fd: number, at: number, mode: number): void {
  checkAccess(k.tree, inodeAt(k, fd, at), mode);
}

/** An id of -1 stays as it is. */
function ownerOf(uid: number, gid: number) {
  return { ...((uid | 0) !== -1 && { uid }), ...((gid | 0) !== -1 && { gid }) };
}

function enter(k: StepKernel, { path, status }: KnownInode): void {
  k.tree.state.directory = status.type === 'directory' ? path : fail('Not a directory');
}

/** Only the number of open files, which is resource 7, has a limit. */
function limit(k: StepKernel, _: number, resource: number, from: number, into: number): void {
  const most = resource === 7 ? descriptorsMax : -1;
  if (from !== 0 && k.numbers(from, 1)[0] !== most) k.process.notSimulated('a limit that is set with setrlimit');
  if (into !== 0) k.setNumbers(into, [most, most]);
}
