/** The system calls of WASI for files, on the file system of the container. Each returns an errno. */

import { isSizeOnly } from '../../../../actors/programs/files/file-content.ts';
import type { FileSystem } from '../../../../actors/programs/files/file-system.ts';
import type { Inode } from '../../../../actors/programs/files/inodes.ts';
import type { FileError } from '../../../../actors/programs/program.ts';
import { ScriptLimitError } from '../../../../actors/programs/shell/script-limits.ts';
import { volumePathOf } from '../../../../actors/programs/volume-paths.ts';
import { decodeBytes, encodeBytes } from '../../../../protocol/byte-text.ts';
import { withAuthority } from '../api/authority.ts';
import { type GoProcess, type OpenFile, syncNote } from './state.ts';

export const errno = { badFile: 8, tooLarge: 22, invalid: 28, tooManyFiles: 33, noSystemCall: 52 } as const;
const errnoOf: Readonly<Record<FileError, number>> = {
  'Permission denied': 2,
  'Device or resource busy': 10,
  'File exists': 20,
  'Invalid argument': errno.invalid,
  'Is a directory': 31,
  'Too many levels of symbolic links': 32,
  'No such file or directory': 44,
  'No space left on device': 51,
  'Not a directory': 54,
  'Directory not empty': 55,
  'Operation not permitted': 63,
  'Read-only file system': 69,
};
const fileTypes = { device: 2, directory: 3, file: 4, link: 7 } as const;
const openFlags = { create: 1, directory: 2, exclusive: 4, truncate: 8 } as const;
const writeRight = 1n << 6n;
/** The descriptor of `/`, after the three standard streams. */
const root = 3;
const filesMax = 4096;
const fileBytesMax = 16 * 1024 * 1024;

const codeOf = (error: FileError | undefined) => (error === undefined ? 0 : errnoOf[error]);

/** The calls of one run. The names are those of WASI. */
export class FileCalls {
  /** Whether a call has changed a file. */
  hasWritten = false;
  /** Whether a call has synced a file or a directory of a volume. That syncs all writes of the run. */
  hasSynced = false;
  memory!: Buffer;
  readonly #process: GoProcess;
  readonly #print: (fd: number, bytes: Uint8Array) => void;
  #fileSystem: FileSystem | undefined;
  /** The bytes of the text that was read last. */
  #encoded: readonly [string, Uint8Array] | undefined;

  constructor(process: GoProcess, print: (fd: number, bytes: Uint8Array) => void) {
    this.#process = process;
    this.#print = print;
  }

  /** Ends the run. What others write to a volume arrives after a program has looked at it. */
  finish(): void {
    const process = this.#process;
    if (this.hasSynced) process.syncFiles(syncNote);
    else if (this.hasWritten) process.saveFiles();
    for (const what of this.#fileSystem?.assumed.splice(0) ?? []) process.notSimulated(what);
    if (this.#fileSystem?.hasReadVolumes && process.mayFetchVolumes()) process.fetchVolumes(undefined);
  }

  fd_prestat_get(fd: number, at: number) {
    if (fd !== root) return errno.badFile;
    this.memory.writeBigUInt64LE(1n << 32n, at);
    return 0;
  }
  fd_prestat_dir_name(_: number, at: number) {
    this.memory.write('/', at);
    return 0;
  }
  /** No descriptor is non-blocking, so Go never polls one. */
  fd_fdstat_get(fd: number, at: number) {
    this.memory.fill(0, at, at + 24);
    this.memory[at] = fileTypes[this.#inodeOf(fd)?.type ?? 'device'];
    return 0;
  }
  fd_fdstat_set_flags() {
    return errno.noSystemCall;
  }
  fd_close(fd: number) {
    return fd < root || this.#open.delete(fd) ? 0 : errno.badFile;
  }
  fd_sync(fd: number) {
    const path = this.#open.get(fd)?.path;
    // The root of a volume has no path in it, but a file there has.
    this.hasSynced ||= path !== undefined && volumePathOf(this.#process.input.config, `${path}/file`) !== undefined;
    return 0;
  }

  path_open(
    fd: number,
    follows: number,
    pathAt: number,
    size: number,
    flags: number,
    rights: bigint,
    _: bigint,
    fdFlags: number,
    at: number,
  ) {
    const files = this.#files;
    const given = this.#path(fd, pathAt, size);
    const { inode, error, path } = files.find(given, follows === 0);
    const mayWrite = (rights & writeRight) !== 0n;
    if (this.#open.size >= filesMax) return errno.tooManyFiles;
    if (inode === undefined && !(flags & openFlags.create)) return this.#missing(given, error);
    if (inode !== undefined && flags & openFlags.exclusive) return errnoOf['File exists'];
    if (inode?.type === 'link') return errnoOf['Too many levels of symbolic links'];
    if (inode?.type !== 'directory' && flags & openFlags.directory) return errnoOf['Not a directory'];
    if (inode?.type === 'directory' && mayWrite) return errnoOf['Is a directory'];
    const isEmptied = inode === undefined || (flags & openFlags.truncate) !== 0;
    const refusal = isEmptied ? this.#write(path, '') : codeOf(files.accessError(given, mayWrite ? 'w' : 'r'));
    if (refusal !== 0) return refusal;
    let opened = root + 1;
    while (this.#open.has(opened)) opened++;
    const isMounted = !mayWrite && files.mountOf(given).isReadOnly;
    const text = isMounted ? withAuthority(given, files.read(given)) : undefined;
    this.#open.set(opened, {
      path: given,
      mayWrite,
      appends: (fdFlags & 1) !== 0,
      isAtEnd: isEmptied,
      position: 0,
      text,
    });
    this.memory.writeUInt32LE(opened, at);
    return 0;
  }

  fd_read(fd: number, vectorAt: number, count: number, at: number) {
    const file = this.#open.get(fd);
    const code = this.fd_pread(fd, vectorAt, count, BigInt(file?.position ?? 0), at);
    if (file !== undefined && code === 0) file.position += this.memory.readUInt32LE(at);
    return code;
  }
  fd_pread(fd: number, vectorAt: number, _: number, position: bigint, at: number) {
    const file = this.#open.get(fd);
    const into = this.#vector(vectorAt);
    if (file === undefined && fd !== 0) return errno.badFile;
    const type = file?.text === undefined ? this.#inodeOf(fd)?.type : 'file';
    if (type === 'directory') return errnoOf['Is a directory'];
    let bytes: Uint8Array;
    if (file === undefined || file.path === '/dev/null') bytes = new Uint8Array();
    else if (type !== 'device') bytes = this.#bytesOf(file).subarray(Number(position), Number(position) + into.length);
    else bytes = into.map(() => (file.path.endsWith('random') ? this.#process.random() * 256 : 0));
    into.set(bytes);
    this.memory.writeUInt32LE(bytes.length, at);
    return 0;
  }
  fd_write(fd: number, vectorAt: number, count: number, at: number) {
    const file = this.#open.get(fd);
    const stream = file === undefined ? fd : ['', '/dev/stdout', '/dev/stderr'].indexOf(file.path);
    if (stream === 1 || stream === 2) {
      const bytes = this.#vector(vectorAt);
      this.#print(stream, bytes);
      this.memory.writeUInt32LE(bytes.length, at);
      return 0;
    }
    if (file === undefined) return errno.badFile;
    const code = this.fd_pwrite(fd, vectorAt, count, file.appends || file.isAtEnd ? -1n : BigInt(file.position), at);
    if (code === 0) file.position += this.memory.readUInt32LE(at);
    return code;
  }
  fd_pwrite(fd: number, vectorAt: number, _: number, position: bigint, at: number) {
    const file = this.#open.get(fd);
    const bytes = this.#vector(vectorAt);
    if (!file?.mayWrite) return errno.badFile;
    this.memory.writeUInt32LE(bytes.length, at);
    if (this.#inodeOf(fd) === undefined) return this.#refuse('writing to a file that was removed', errno.badFile);
    if (position < 0n) return this.#write(file.path, decodeBytes(bytes), true);
    return this.#rewrite(file, Math.max(this.#bytesOf(file).length, Number(position) + bytes.length), (all) =>
      all.set(bytes, Number(position)),
    );
  }
  fd_filestat_set_size(fd: number, size: bigint) {
    const file = this.#open.get(fd);
    return file?.mayWrite ? this.#rewrite(file, Number(size), () => {}) : errno.badFile;
  }
  fd_seek(fd: number, offset: bigint, whence: number, at: number) {
    const file = this.#open.get(fd);
    if (file === undefined) return errno.badFile;
    const position = Number(offset) + (whence === 0 ? 0 : whence === 1 ? file.position : this.#bytesOf(file).length);
    if (position < 0) return errno.invalid;
    file.position = position;
    file.isAtEnd = false;
    this.memory.writeBigUInt64LE(BigInt(position), at);
    return 0;
  }

  fd_readdir(fd: number, into: number, size: number, cookie: bigint, at: number) {
    const file = this.#open.get(fd);
    if (file === undefined) return errno.badFile;
    if (this.#inodeOf(fd)?.type !== 'directory') return errnoOf['Not a directory'];
    const entries = this.#files.names(file.path).map((name, i) => {
      const entry = Buffer.concat([Buffer.alloc(24), Buffer.from(name)]);
      entry.writeUInt32LE(i + 1, 0);
      entry.writeUInt32LE(i + 1, 8);
      entry.writeUInt32LE(entry.length - 24, 16);
      entry[20] = fileTypes[this.#files.find(`${file.path}/${name}`, true).inode?.type ?? 'file'];
      return entry;
    });
    this.memory.writeUInt32LE(Buffer.concat(entries.slice(Number(cookie))).copy(this.memory, into, 0, size), at);
    return 0;
  }
  fd_filestat_get(fd: number, at: number) {
    const file = this.#open.get(fd);
    if (file !== undefined) return this.#describe(file.path, false, at);
    this.memory.fill(0, at, at + 64);
    this.memory[at + 16] = fileTypes.device;
    return fd < root ? 0 : errno.badFile;
  }
  path_filestat_get(fd: number, follows: number, pathAt: number, size: number, at: number) {
    return this.#describe(this.#path(fd, pathAt, size), follows === 0, at);
  }
  path_readlink(fd: number, pathAt: number, size: number, into: number, room: number, at: number) {
    const { inode, error = 'Invalid argument' } = this.#files.find(this.#path(fd, pathAt, size), true);
    if (inode?.target === undefined) return errnoOf[error];
    this.memory.writeUInt32LE(this.memory.write(inode.target, into, room), at);
    return 0;
  }

  path_create_directory(fd: number, pathAt: number, size: number) {
    return this.#change((files) => files.make(this.#path(fd, pathAt, size), 0o755));
  }
  path_symlink(targetAt: number, targetSize: number, fd: number, pathAt: number, size: number) {
    const target = this.memory.toString('utf8', targetAt, targetAt + targetSize);
    return this.#change((files) => files.make(this.#path(fd, pathAt, size), 0o777, target));
  }
  path_rename(fd: number, fromAt: number, fromSize: number, toFd: number, toAt: number, toSize: number) {
    const [from, to] = [this.#path(fd, fromAt, fromSize), this.#path(toFd, toAt, toSize)];
    const code = this.#change((files) => files.rename(from, to));
    for (const file of this.#open.values()) if (code === 0 && file.path === from) file.path = to;
    return code;
  }
  path_unlink_file(fd: number, pathAt: number, size: number) {
    const path = this.#path(fd, pathAt, size);
    const isDirectory = this.#files.find(path, true).inode?.type === 'directory';
    return this.#change((files) => (isDirectory ? 'Is a directory' : files.remove(path)));
  }
  path_remove_directory(fd: number, pathAt: number, size: number) {
    const path = this.#path(fd, pathAt, size);
    const { type = 'directory' } = this.#files.find(path, true).inode ?? {};
    return this.#change((files) => (type === 'directory' ? files.remove(path) : 'Not a directory'));
  }

  get #files(): FileSystem {
    this.#fileSystem ??= this.#process.fileSystem();
    return this.#fileSystem;
  }
  get #open(): Map<number, OpenFile> {
    return this.#process.state.files;
  }

  #path(fd: number, at: number, size: number): string {
    const name = this.memory.toString('utf8', at, at + size);
    return `${this.#open.get(fd)?.path ?? ''}/${name === '.' ? '' : name}`;
  }

  /** Go hands over one buffer at a time. */
  #vector(at: number): Buffer {
    const start = this.memory.readUInt32LE(at);
    return this.memory.subarray(start, start + this.memory.readUInt32LE(at + 4));
  }

  #inodeOf(fd: number): Inode | undefined {
    const file = this.#open.get(fd);
    return file && this.#files.find(file.path).inode;
  }

  #bytesOf({ path, text = this.#files.read(path) ?? '' }: Pick<OpenFile, 'path' | 'text'>): Uint8Array {
    if (isSizeOnly(text)) this.#process.notSimulated(`the content of the large file ${path}`);
    if (text !== this.#encoded?.[0]) this.#encoded = [text, encodeBytes(isSizeOnly(text) ? '' : text)];
    return this.#encoded[1];
  }

  #missing(path: string, error: FileError | undefined): number {
    if (/^\/(proc|sys)\//.test(path)) this.#process.notSimulated(`the file ${path}`);
    return codeOf(error);
  }

  #describe(path: string, isLink: boolean, at: number): number {
    const found = this.#files.find(path, isLink);
    const { inode, error } = found;
    if (inode === undefined) return this.#missing(path, error);
    const { memory } = this;
    memory.fill(0, at, at + 64);
    // `os.SameFile` compares the numbers of inodes.
    memory.writeUInt32LE(
      [...found.path].reduce((hash, letter) => (Math.imul(hash, 31) + letter.charCodeAt(0)) >>> 0, 1),
      at + 8,
    );
    memory[at + 16] = fileTypes[inode.type];
    memory[at + 24] = 1;
    memory.writeBigUInt64LE(BigInt(inode.type === 'file' ? this.#bytesOf({ path }).length : inode.size), at + 32);
    for (const field of [40, 48, 56])
      memory.writeBigInt64LE(BigInt(Math.floor(inode.modifiedMs)) * 1_000_000n, at + field);
    return 0;
  }

  #rewrite(file: OpenFile, size: number, edit: (all: Uint8Array) => void): number {
    if (size > fileBytesMax) return this.#refuse(`a file of more than ${fileBytesMax / 1024 / 1024} MiB`);
    file.isAtEnd = false;
    const all = new Uint8Array(size);
    all.set(this.#bytesOf(file).subarray(0, size));
    edit(all);
    return this.#write(file.path, decodeBytes(all));
  }

  #write(path: string, text: string, isAdded = false): number {
    return this.#change((files) => files.write(path, text, 0o644, isAdded));
  }

  #change(change: (files: FileSystem) => FileError | undefined): number {
    this.hasWritten = true;
    try {
      return codeOf(change(this.#files));
    } catch (error) {
      if (error instanceof ScriptLimitError) return this.#refuse(error.message);
      throw error;
    }
  }

  #refuse(what: string, code: number = errno.tooLarge): number {
    this.#process.notSimulated(what);
    return code;
  }
}
