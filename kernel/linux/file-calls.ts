/** The calls for the file system: names, attributes, sizes, syncs and mappings. */

import { pageBytes } from '../../protocol/files/pages.ts';
import { check, fail, refuse } from '../calls/errors.ts';
import { freeDescriptor } from '../descriptors.ts';
import type { KnownInode } from '../files/file-state.ts';
import { checkAccess, fileTypes, type InodeStatus, spaceOf, statusOf } from '../files/file-status.ts';
import { mountPointsOf } from '../files/mounts.ts';
import { openFlags } from '../files/open-flags.ts';
import { workingDirectory } from '../kernel.ts';
import { isSocket, type OpenFile } from '../open-files.ts';
import { type CallTable, hint, type LinuxKernel, writeNumber } from './linux-kernel.ts';

const noFollow = 0x100;
const removesDirectory = 0x200;
const emptyPath = 0x1000;

export const fileCalls: CallTable = {
  openat(k, fd, at, flags, mode) {
    // Without a free descriptor, no file is made.
    freeDescriptor(k.process.descriptors);
    return k.add(k.disk.open(pathAt(k, fd, at), flags, mode), (flags & openFlags.closeOnExec) !== 0);
  },
  lseek: (k, fd, offset, whence) => k.disk.seek(k.diskFileAt(fd, 'Illegal seek'), offset, whence),
  ftruncate: (k, fd, size) => (size < 0 ? fail('Invalid argument') : k.disk.truncate(k.diskFileAt(fd), size)),
  truncate(k, at, size) {
    const inode = inodeAt(k, workingDirectory, at);
    check(inode.status.type === 'directory' ? 'Is a directory' : k.tree.system.accessError(inode.path, 'w'));
    k.disk.resize(inode, size);
  },
  fallocate(k, fd, mode, offset, length) {
    // Mode 1 is FALLOC_FL_KEEP_SIZE.
    if (mode > 1) refuse(k.host, `fallocate with the mode ${mode}`, 'Operation not supported');
    k.disk.allocate(k.diskFileAt(fd, 'No such device'), { start: offset, end: offset + length }, mode === 1);
  },

  fsync: (k, fd) => k.disk.sync(k.diskFileAt(fd).inode),
  fdatasync: (k, fd) => k.disk.sync(k.diskFileAt(fd).inode),
  syncfs: (k, fd) => k.disk.syncAll([inodeOf(k, fd).path]),
  sync: (k) => k.disk.syncAll(mountPointsOf(k.host.config).map(({ path }) => path)),
  sync_file_range: hint,
  fadvise64: hint,
  readahead: hint,

  mmap(k, _, length, protection, flags, fd, offset) {
    // 0x20 is MAP_ANONYMOUS.
    const file = flags & 0x20 ? undefined : k.diskFileAt(fd, 'No such device');
    return k.memory.map({ length, protection, flags, file, offset });
  },
  mremap: (k, address, length, newLength, flags) => k.memory.remap(address, length, newLength, flags),
  munmap: (k, address, length) => k.memory.unmap(address, length),
  msync(k, address, length, flags) {
    const { inode, offset, pointer } = k.memory.mappingAt(address);
    const start = offset + address - pointer;
    // 4 is MS_SYNC.
    return inode !== undefined && flags & 4 ? k.disk.sync(inode, { start, end: start + length }) : 0;
  },
  madvise(k, address, _, advice) {
    if (advice === 4 && k.memory.mappingAt(address).inode === undefined)
      refuse(k.host, 'MADV_DONTNEED for private memory');
  },
  mlock: hint,
  munlock: hint,
  mlockall: hint,

  mkdirat: (k, fd, at, mode) => k.tree.make(pathAt(k, fd, at), 'directory', mode),
  symlinkat: (k, targetAt, fd, at) => k.tree.make(pathAt(k, fd, at), 'link', 0, k.memory.readText(targetAt)),
  unlinkat: (k, fd, at, flags) => k.tree.remove(pathAt(k, fd, at), (flags & removesDirectory) !== 0),
  renameat: (k, fd, at, toFd, toAt) => k.tree.rename(pathAt(k, fd, at), pathAt(k, toFd, toAt)),
  renameat2(k, fd, at, toFd, toAt, flags) {
    // 1 is RENAME_NOREPLACE.
    if (flags > 1) refuse(k.host, 'exchanging two files', 'Invalid argument');
    k.tree.rename(pathAt(k, fd, at), pathAt(k, toFd, toAt), flags === 0);
  },
  readlinkat(k, fd, at, into, size) {
    if (size <= 0) fail('Invalid argument');
    const own = k.memory.readText(at) === '/proc/self/exe' ? k.host.executable : undefined;
    const target = own ?? inodeAt(k, fd, at, noFollow).status.target;
    return k.setBytes(into, Buffer.from(target ?? fail('Invalid argument')).subarray(0, size));
  },
  getdents64: listDirectory,
  fstat: (k, fd, into) => describe(k, statusOfFile(k, k.fileAt(fd)), into),
  newfstatat(k, fd, at, into, flags) {
    const isOwn = namesDescriptor(k, fd, at, flags);
    describe(k, isOwn ? statusOfFile(k, k.fileAt(fd)) : statusOf(k.tree, inodeAt(k, fd, at, flags)), into);
  },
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
    if (ns !== omit) k.tree.change(inode, { modifiedMs: ns === now ? k.host.now() : seconds * 1000 + ns / 1e6 });
  },
  getcwd(k, into, size) {
    const path = Buffer.from(`${k.process.directory}\0`);
    return path.length > size ? fail('Numerical result out of range') : k.setBytes(into, path);
  },
  chdir: (k, at) => enter(k, inodeAt(k, workingDirectory, at)),
  fchdir: (k, fd) => enter(k, k.diskFileAt(fd, 'Not a directory').inode),
  umask({ process }, mask) {
    const { umask } = process;
    process.umask = mask & 0o777;
    return umask;
  },
};

function pathAt(k: LinuxKernel, fd: number, at: number): string {
  return k.resolve(fd, k.memory.readText(at));
}

function inodeOf(k: LinuxKernel, fd: number): KnownInode {
  const file = k.fileAt(fd);
  return file.kind === 'disk' ? file.inode : refuse(k.host, 'the inode of a pipe or a socket', 'Invalid argument');
}

/** Returns whether a call means the file of its descriptor, and no name in it. */
function namesDescriptor(k: LinuxKernel, fd: number, at: number, flags: number): boolean {
  return (fd | 0) !== workingDirectory && (at === 0 || ((flags & emptyPath) !== 0 && k.memory.readText(at) === ''));
}

function inodeAt(k: LinuxKernel, fd: number, at: number, flags = 0): KnownInode {
  return namesDescriptor(k, fd, at, flags) ? inodeOf(k, fd) : k.tree.find(pathAt(k, fd, at), (flags & noFollow) !== 0);
}

function listDirectory(k: LinuxKernel, fd: number, at: number, room: number): number {
  const file = k.diskFileAt(fd, 'Not a directory');
  return k.memory.fill(at, room, (into) => {
    let used = 0;
    k.disk.list(file, ({ name, inode }) => {
      const size = Math.ceil((20 + Buffer.byteLength(name)) / 8) * 8;
      if (used + size > room) return used > 0 ? false : fail('Invalid argument');
      const entry = into.subarray(used, used + size).fill(0);
      writeNumber(entry, 0, inode.number);
      writeNumber(entry, 8, file.position + 1);
      entry.writeUInt16LE(size, 16);
      entry.writeUInt8(fileTypes[inode.status.type], 18);
      entry.write(name, 19);
      used += size;
      return true;
    });
    return used;
  });
}

/** Pipes, sockets and the others are on devices of their own, which no mount has. */
function statusOfFile({ tree, user }: LinuxKernel, file: OpenFile): InodeStatus {
  if (file.kind === 'disk') return statusOf(tree, file.inode);
  const { uid, gid } = user;
  const empty = { links: 1, uid, gid, size: 0, blocks: 0, modifiedMs: 0 };
  if (file.kind === 'pipe')
    return { ...empty, device: 253, number: file.pipe.number, mode: (fileTypes.pipe << 12) | 0o600 };
  if (isSocket(file)) return { ...empty, device: 254, number: file.number, mode: (fileTypes.socket << 12) | 0o777 };
  return { ...empty, device: 255, number: 1, mode: 0o600 };
}

function describe(k: LinuxKernel, status: InodeStatus, into: number): void {
  const { device, number, size, blocks, modifiedMs } = status;
  const layout = k.abi.status;
  const time = [Math.floor(modifiedMs / 1000), Math.floor(modifiedMs % 1000) * 1e6];
  // These have the same places on all architectures.
  const numbers = [device, number, 0, 0, 0, 0, size, pageBytes, blocks, ...time, ...time, ...time];
  k.memory.fill(into, layout.bytes, (bytes) => {
    bytes.fill(0);
    for (const [i, value] of numbers.entries()) writeNumber(bytes, 8 * i, value);
    for (const field of ['mode', 'links', 'uid', 'gid'] as const)
      bytes.writeUInt32LE(status[field] >>> 0, layout[field]);
    return bytes.length;
  });
}

function describeMount(k: LinuxKernel, inode: KnownInode, into: number): void {
  const [type, pages, free] = spaceOf(k.tree, inode);
  const flags = Number(k.tree.mountOf(inode.path).isReadOnly);
  k.setNumbers(into, [type, pageBytes, pages, free, free, pages, pages, 0, 255, pageBytes, flags]);
}

function access(k: LinuxKernel, fd: number, at: number, mode: number): void {
  checkAccess(k.tree, inodeAt(k, fd, at), mode);
}

/** An id of -1 stays as it is. */
function ownerOf(uid: number, gid: number) {
  return { ...((uid | 0) !== -1 && { uid }), ...((gid | 0) !== -1 && { gid }) };
}

function enter(k: LinuxKernel, { path, status }: KnownInode): void {
  k.process.directory = status.type === 'directory' ? path : fail('Not a directory');
}
