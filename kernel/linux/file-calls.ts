/** The calls for the file system: names, sizes and syncs. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import { check, fail, refuse, restartable } from '../calls/errors.ts';
import type { CallOutcome } from '../calls/waits.ts';
import { freeDescriptor } from '../descriptors.ts';
import type { KnownInode } from '../files/file-state.ts';
import { checkAccess, fileTypes } from '../files/file-status.ts';
import { missing } from '../files/file-system.ts';
import { mountPointsOf } from '../files/mounts.ts';
import { openFlags } from '../files/open-flags.ts';
import { workingDirectory } from '../kernel.ts';
import type { OpenFile } from '../open-files.ts';
import { hasMetPartner, openNamedPipe, type PipeEnd, reopenPipe } from '../pipes.ts';
import { type CallTable, hint, type LinuxKernel, writeNumber } from './linux-kernel.ts';
import { checkFlags, inodeAt, inodeOf, isInode, pathAt, pathFlags, subjectAt, subjectOf } from './path-arguments.ts';
import { openTerminal } from './terminal-calls.ts';

const removesDirectory = 0x200;
/** By the flags of `renameat2`. */
const renameModes = ['replace', 'keep', 'exchange'] as const;
/** By the modes of `fallocate`, without `FALLOC_FL_KEEP_SIZE`, which is 1. */
const allocationModes: Readonly<Record<number, 'allocate' | 'punch' | 'zero'>> = {
  0: 'allocate',
  2: 'punch',
  16: 'zero',
};

export const fileCalls: CallTable = {
  openat(k, fd, at, given, mode) {
    const flags = k.abi.swapOpenFlags(given);
    // Without a free descriptor, no file is made.
    freeDescriptor(k.process.descriptors);
    const file = k.resumed?.wait.for === 'readiness' ? k.fileAt(fd) : open(k, pathAt(k, fd, at), flags, mode);
    const waits = file.kind === 'pipe' && !(flags & openFlags.nonBlocking) && !hasMetPartner(file);
    return waits ? awaitPartner(k, file) : k.add(file, (flags & openFlags.closeOnExec) !== 0);
  },
  // Programs try these first, and do well without them.
  openat2: () => fail('Function not implemented'),
  name_to_handle_at: () => fail('Operation not supported'),
  lseek: (k, fd, offset, whence) => k.disk.seek(k.diskFileAt(fd, 'Illegal seek'), offset, whence),
  ftruncate: (k, fd, size) => (size < 0 ? fail('Invalid argument') : k.disk.truncate(k.diskFileAt(fd), size)),
  truncate(k, at, size) {
    const inode = inodeAt(k, workingDirectory, at);
    check(inode.status.type === 'directory' ? 'Is a directory' : k.tree.system.accessError(inode.path, 'w'));
    k.disk.resize(inode, size);
  },
  fallocate(k, fd, mode, offset, length) {
    const how = allocationModes[mode & ~1];
    const keepsSize = (mode & 1) !== 0;
    const file = k.diskFileAt(fd, k.fileAt(fd).kind === 'pipe' ? 'Illegal seek' : 'No such device');
    if (how === undefined || (how === 'punch' && !keepsSize)) fail('Operation not supported');
    k.disk.allocate(file, { start: offset, end: offset + length }, how, keepsSize);
  },

  fsync: (k, fd) => k.disk.sync(k.diskFileAt(fd).inode),
  fdatasync: (k, fd) => k.disk.sync(k.diskFileAt(fd).inode),
  syncfs: (k, fd) => k.disk.syncAll([inodeOf(k, subjectOf(k.fileAt(fd))).path]),
  sync: (k) => k.disk.syncAll(mountPointsOf(k.host.config).map(({ path }) => path)),
  sync_file_range: hint,
  fadvise64(k, fd, _, length, advice) {
    if (k.fileAt(fd).kind === 'pipe') fail('Illegal seek');
    if (length < 0 || advice >>> 0 > 5) fail('Invalid argument');
  },
  readahead: hint,

  mlock: hint,
  munlock: hint,
  mlockall: hint,

  mkdirat: (k, fd, at, mode) => k.tree.make(pathAt(k, fd, at), 'directory', mode & 0o1777),
  symlinkat: (k, targetAt, fd, at) =>
    k.tree.make(pathAt(k, fd, at), 'link', 0, k.memory.readText(targetAt) || fail(missing)),
  mknodat(k, fd, at, mode) {
    const path = pathAt(k, fd, at);
    const bits = (mode >> 12) & 0xf || fileTypes.file;
    const type = (['file', 'pipe', 'socket'] as const).find((one) => fileTypes[one] === bits);
    if (k.tree.system.find(path, true).inode !== undefined) fail('File exists');
    if (type !== undefined) k.tree.make(path, type, mode);
    // 6 is a block device.
    else if (bits === fileTypes.device || bits === 6) refuse(k.host, 'making a device', 'Operation not permitted');
    else fail(bits === fileTypes.directory ? 'Operation not permitted' : 'Invalid argument');
  },
  linkat(k, fd, at, toFd, toAt, flags) {
    checkFlags(flags, pathFlags.follow | pathFlags.empty);
    const subject = subjectAt(k, fd, at, flags & pathFlags.follow ? flags : flags | pathFlags.noFollow);
    k.tree.link(isInode(subject) ? subject : fail('Invalid cross-device link'), pathAt(k, toFd, toAt));
  },
  unlinkat(k, fd, at, flags) {
    checkFlags(flags, removesDirectory);
    k.tree.remove(pathAt(k, fd, at), flags !== 0);
  },
  renameat: (k, fd, at, toFd, toAt) => k.tree.rename(pathAt(k, fd, at), pathAt(k, toFd, toAt)),
  renameat2: (k, fd, at, toFd, toAt, flags) =>
    k.tree.rename(pathAt(k, fd, at), pathAt(k, toFd, toAt), renameModes[flags] ?? fail('Invalid argument')),
  readlinkat(k, fd, at, into, size) {
    if (size <= 0) fail('Invalid argument');
    const name = k.memory.readText(at);
    const own = name === '/proc/self/exe' ? k.host.executable : undefined;
    const target = own ?? inodeAt(k, fd, at, pathFlags.noFollow | pathFlags.empty).status.target;
    return k.setBytes(into, encodeBytes(target ?? fail(name === '' ? missing : 'Invalid argument')).subarray(0, size));
  },
  getdents64: listDirectory,
  getcwd(k, into, size) {
    const { directory } = k.process;
    const path = encodeBytes(`${directory}\0`);
    if (k.tree.system.find(directory).error === missing && !k.tree.system.mayExist(directory)) fail(missing);
    return path.length > size ? fail('Numerical result out of range') : k.setBytes(into, path);
  },
  chdir: (k, at) => enter(k, subjectAt(k, workingDirectory, at)),
  fchdir: (k, fd) => enter(k, subjectOf(k.placeAt(fd))),
  umask({ process }, mask) {
    const { umask } = process;
    process.umask = mask & 0o777;
    return umask;
  },
};

function open(k: LinuxKernel, path: string, flags: number, mode: number): OpenFile {
  const file = k.disk.open(path, flags, mode);
  const { inode } = file;
  const other = inode.status.type === 'device' ? k.openFileAt(inode.path) : undefined;
  if (other?.kind === 'disk') return k.disk.reopen(other.inode, flags);
  if (flags & openFlags.path) return file;
  if (other !== undefined) return other.kind === 'pipe' ? reopenPipe(other, flags) : fail('No such device or address');
  if (inode.status.type === 'device') return openTerminal(k, file, !(flags & openFlags.noTerminal)) ?? file;
  if (inode.status.type !== 'pipe') return file;
  if (inode.status.maker !== k.host.config.name) k.host.notSimulated('a named pipe between containers');
  return openNamedPipe(k.state.waits, k.state.namedPipes, inode, file.flags);
}

/** The end is open while its opener waits, and closed again if that gives up. */
function awaitPartner(k: LinuxKernel, end: PipeEnd): CallOutcome {
  if (!k.isInterrupted()) return { for: 'readiness', files: [end], untilMs: Number.POSITIVE_INFINITY, held: end };
  end.references++;
  k.release(end);
  return restartable;
}

function listDirectory(k: LinuxKernel, fd: number, at: number, room: number): number {
  const file = k.diskFileAt(fd, 'Not a directory');
  return k.memory.fill(at, room, (into) => {
    let used = 0;
    k.disk.list(file, ({ name, inode }) => {
      const bytes = encodeBytes(name);
      const size = Math.ceil((20 + bytes.length) / 8) * 8;
      if (used + size > room) return used > 0 ? false : fail('Invalid argument');
      const entry = into.subarray(used, used + size).fill(0);
      writeNumber(entry, 0, inode.number);
      writeNumber(entry, 8, file.position + 1);
      entry.writeUInt16LE(size, 16);
      entry.writeUInt8(fileTypes[inode.status.type], 18);
      entry.set(bytes, 19);
      used += size;
      return true;
    });
    return used;
  });
}

function enter(k: LinuxKernel, subject: KnownInode | OpenFile): void {
  if (!isInode(subject) || subject.status.type !== 'directory') fail('Not a directory');
  checkAccess(k.tree, subject, 1);
  k.process.directory = subject.path;
}
