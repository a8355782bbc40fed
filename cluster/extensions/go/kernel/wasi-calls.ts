/** The calls of WASI for files. Binaries of Troupe 0.4.0 and earlier make these; later ones only print their panics so. */

import { fail } from './call-errors.ts';
import { rootDescriptor } from './descriptors.ts';
import { type KnownInode, openFlags, readOnly, readWrite, writeOnly } from './file-state.ts';
import type { StepKernel, SystemCall } from './step-kernel.ts';

const fileTypes = { device: 2, directory: 3, file: 4, link: 7 } as const;
const readRight = 2;
const writeRight = 64;

function pathAt(k: StepKernel, fd: number, at: number, size: number): string {
  return k.files.resolve(fd, `${fd === rootDescriptor ? '/' : ''}${k.bytes(at, size)}`);
}

/** Go hands over one buffer at a time. */
const bufferAt = (k: StepKernel, at: number) =>
  k.bytes(k.bytes(at, 4).readUInt32LE(), k.bytes(at + 4, 4).readUInt32LE());
const setWord = (k: StepKernel, at: number, value: number) => k.bytes(at, 4).writeUInt32LE(value);

const calls: Readonly<Record<string, SystemCall>> = {
  fd_prestat_get: (k, fd, into) =>
    fd === rootDescriptor ? k.setNumbers(into, [2 ** 32]) : fail('Bad file descriptor'),
  fd_prestat_dir_name: (k, _, into) => k.bytes(into, 1).write('/'),
  // No descriptor is non-blocking, so Go never polls one.
  fd_fdstat_get: (k, fd, into) => k.setNumbers(into, [fileTypes[k.files.get(fd).inode.status.type], 0, 0]),
  fd_fdstat_set_flags: () => fail('Function not implemented'),
  fd_close: (k, fd) => k.files.close(fd),
  fd_sync: (k, fd) => k.files.sync(k.files.get(fd).inode),
  path_open(k, fd, follows, at, size, how, rights, _, fdFlags, into) {
    const { create, directory, exclusive, truncate, append, sync, noFollow } = openFlags;
    const flagsOf = (bits: number, flags: number[]) =>
      flags.reduce((all, flag, i) => (bits & (1 << i) ? all | flag : all), 0);
    const access = rights & writeRight ? (rights & readRight ? readWrite : writeOnly) : readOnly;
    const flags = flagsOf(how, [create, directory, exclusive, truncate]) | flagsOf(fdFlags, [append, sync, 0, 0, sync]);
    setWord(k, into, k.files.open(pathAt(k, fd, at, size), access | flags | (follows ? 0 : noFollow), 0o644));
  },
  fd_read: (k, fd, at, _, into) => setWord(k, into, k.files.read(fd, bufferAt(k, at))),
  fd_pread: (k, fd, at, _, offset, into) => setWord(k, into, k.files.read(fd, bufferAt(k, at), offset)),
  fd_write: (k, fd, at, _, into) => setWord(k, into, k.files.write(fd, bufferAt(k, at))),
  fd_pwrite: (k, fd, at, _, offset, into) => setWord(k, into, k.files.write(fd, bufferAt(k, at), offset)),
  fd_filestat_set_size: (k, fd, size) => k.files.truncate(fd, size),
  fd_seek: (k, fd, offset, whence, into) => k.setNumbers(into, [k.files.seek(fd, offset, whence)]),
  fd_readdir(k, fd, at, room, cookie, into) {
    const entries = [...k.files.entries(k.files.get(fd), cookie)].map(({ name, inode, next }) => {
      const head = Uint32Array.of(next, 0, inode.number, 0, Buffer.byteLength(name), fileTypes[inode.status.type]);
      return Buffer.concat([Buffer.from(head.buffer), Buffer.from(name)]);
    });
    setWord(k, into, Buffer.concat(entries).copy(k.bytes(at, room)));
  },
  fd_filestat_get: (k, fd, into) => describe(k, k.files.get(fd).inode, into),
  path_filestat_get: (k, fd, follows, at, size, into) =>
    describe(k, k.tree.find(pathAt(k, fd, at, size), !follows), into),
  path_readlink(k, fd, at, size, targetAt, room, into) {
    const { target = fail('Invalid argument') } = k.tree.find(pathAt(k, fd, at, size), true).status;
    setWord(k, into, k.bytes(targetAt, room).write(target));
  },
  path_create_directory: (k, fd, at, size) => k.tree.make(pathAt(k, fd, at, size), 'directory', 0o755),
  path_symlink: (k, targetAt, targetSize, fd, at, size) =>
    k.tree.make(pathAt(k, fd, at, size), 'link', 0, `${k.bytes(targetAt, targetSize)}`),
  path_rename: (k, fd, at, size, toFd, toAt, toSize) =>
    k.tree.rename(pathAt(k, fd, at, size), pathAt(k, toFd, toAt, toSize)),
  path_unlink_file: (k, fd, at, size) => k.tree.remove(pathAt(k, fd, at, size), false),
  path_remove_directory: (k, fd, at, size) => k.tree.remove(pathAt(k, fd, at, size), true),
};

/** Makes a call, and returns its errno. */
export function callWasi(kernel: StepKernel, name: string, args: readonly (number | bigint)[]): number {
  const result = kernel.call(
    0,
    calls[name] ?? (({ tree }) => tree.refuse(`the system call ${name}`)),
    args.map(Number),
  );
  return typeof result === 'number' ? 0 : result.wasi;
}

function describe(k: StepKernel, { number, status, content }: KnownInode, into: number): void {
  const size = status.type === 'file' ? content.size : status.size;
  const time = BigInt(Math.floor(status.modifiedMs)) * 1_000_000n;
  k.setNumbers(into, [0, number, fileTypes[status.type], 1, size, time, time, time]);
}
