/** The calls that move bytes between a program's memory and a descriptor. */

import { CallFailure, fail, refuse } from '../calls/errors.ts';
import type { CallOutcome } from '../calls/waits.ts';
import type { DiskFile } from '../files/file-state.ts';
import { isSocket, type OpenFile } from '../open-files.ts';
import type { AnySocket, Received } from '../sockets/sockets.ts';
import { block, type Destination, doneBytesOf, mayBlock, readNow, write } from '../transfers.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import { addressAt, findUnixSocket, parseInternetAddress, writeAddress } from './socket-addresses.ts';
import { socketAt } from './socket-calls.ts';

/** The flags of send(2) and recv(2). The last three change nothing here. */
const messageFlags = {
  peek: 0x2,
  truncated: 0x20,
  dontWait: 0x40,
  waitAll: 0x100,
  noSignal: 0x4000,
  endOfRecord: 0x80,
  more: 0x8000,
  closeOnExec: 0x4000_0000,
} as const;
const knownFlags = Object.values(messageFlags).reduce((all: number, flag) => all | flag, 0);
const sigpipe = 13;
const vectorsMax = 1024;
/** Where `struct msghdr` has the length of its address, that of its control messages, and its flags. */
const headerFields = { nameSize: 8, controlSize: 40, flags: 48 } as const;

/** The parts of a program's memory that a call reads or fills, in their order. */
type Vectors = readonly (readonly [at: number, size: number])[];

export const transferCalls: CallTable = {
  read: (k, fd, at, size) => read(k, k.fileAt(fd), [[at, size]]),
  readv: (k, fd, at, count) => read(k, k.fileAt(fd), vectorsAt(k, at, count)),
  write: (k, fd, at, size) => send(k, k.fileAt(fd), k.memory.read(at, size)),
  writev(k, fd, at, count) {
    const file = k.fileAt(fd);
    const bytes = gather(k, vectorsAt(k, at, count));
    return bytes.length === 0 && isSocket(file) ? 0 : send(k, file, bytes);
  },
  pread64: (k, fd, at, size, offset) => readAt(k, placedFile(k, fd, offset), [[at, size]], offset),
  preadv: (k, fd, at, count, offset) => readAt(k, placedFile(k, fd, offset), vectorsAt(k, at, count), offset),
  pwrite64: (k, fd, at, size, offset) => k.disk.write(placedFile(k, fd, offset), k.memory.read(at, size), offset),
  pwritev: (k, fd, at, count, offset) =>
    k.disk.write(placedFile(k, fd, offset), gather(k, vectorsAt(k, at, count)), offset),
  sendto(k, fd, at, size, flags, toAt, toSize) {
    const socket = socketAt(k, fd);
    return send(k, socket, k.memory.read(at, size), flags, destinationAt(k, socket, toAt, toSize));
  },
  sendmsg(k, fd, headerAt, flags) {
    const socket = socketAt(k, fd);
    const [toAt = 0, , at = 0, count = 0, , controlSize = 0] = k.numbers(headerAt, 6);
    if (controlSize > 0) refuse(k.host, 'a control message on a socket', 'Invalid argument');
    const to = destinationAt(k, socket, toAt, k.int(headerAt + headerFields.nameSize));
    return send(k, socket, gather(k, vectorsAt(k, at, count)), flags, to);
  },
  recvfrom(k, fd, at, size, flags, fromAt, fromSizeAt) {
    const socket = socketAt(k, fd);
    return receive(k, socket, [[at, size]], flags, ({ from }) => {
      if (fromAt !== 0) writeAddress(k, socket, from || undefined, fromAt, fromSizeAt);
    });
  },
  recvmsg(k, fd, headerAt, flags) {
    const socket = socketAt(k, fd);
    const [fromAt = 0, , at = 0, vectorCount = 0] = k.numbers(headerAt, 4);
    return receive(k, socket, vectorsAt(k, at, vectorCount), flags, ({ count, size = count, from }) => {
      if (fromAt !== 0) writeAddress(k, socket, from || undefined, fromAt, headerAt + headerFields.nameSize);
      k.setNumbers(headerAt + headerFields.controlSize, [0]);
      k.setInts(headerAt + headerFields.flags, [size > count ? messageFlags.truncated : 0]);
    });
  },
};

function vectorsAt(k: LinuxKernel, at: number, count: number): Vectors {
  if (count < 0 || count > vectorsMax) fail('Invalid argument');
  return Array.from({ length: count }, (_, i) => k.numbers(at + 16 * i, 2) as [number, number]);
}

function sizeOf(vectors: Vectors): number {
  return vectors.reduce((sum, [, size]) => sum + size, 0);
}

function gather({ memory }: LinuxKernel, vectors: Vectors): Buffer {
  return Buffer.concat(vectors.map(([at, size]) => memory.read(at, size)));
}

/** Lets `produce` fill up to `size` bytes of the vectors, after the first `skipped`. Returns how many it has filled. */
function scatter(
  k: LinuxKernel,
  vectors: Vectors,
  skipped: number,
  size: number,
  produce: (into: Buffer) => number,
): number {
  const [first] = vectors;
  if (first !== undefined && vectors.length === 1) return k.memory.fill(first[0] + skipped, size, produce);
  const bytes = Buffer.alloc(size);
  const count = produce(bytes);
  let start = -skipped;
  for (const [at, length] of vectors) {
    const part = bytes.subarray(Math.max(0, start), Math.max(0, Math.min(count, start + length)));
    k.setBytes(at - Math.min(0, start), part);
    start += length;
  }
  return count;
}

function placedFile(k: LinuxKernel, fd: number, offset: number): DiskFile {
  return offset < 0 ? fail('Invalid argument') : k.diskFileAt(fd, 'Illegal seek');
}

/** The buffer may be a mapping of gigabytes, of which the call uses no more than the file has. */
function readAt(k: LinuxKernel, file: DiskFile, vectors: Vectors, offset?: number): number {
  const { status, content } = file.inode;
  const size = status.type === 'file' ? Math.min(sizeOf(vectors), content.size) : sizeOf(vectors);
  return scatter(k, vectors, 0, size, (into) => k.disk.read(file, into, offset));
}

function read(k: LinuxKernel, file: OpenFile, vectors: Vectors): CallOutcome {
  if (file.kind === 'disk') return readAt(k, file, vectors);
  return isSocket(file) && sizeOf(vectors) === 0 ? 0 : receive(k, file, vectors, 0);
}

function isStream(file: OpenFile): boolean {
  return file.kind === 'tcp' || (file.kind === 'unix' && file.type === 'stream');
}

function checkFlags({ host }: LinuxKernel, flags: number): void {
  const unknown = flags & ~knownFlags;
  if (unknown !== 0) refuse(host, `the flag 0x${unknown.toString(16)} of send or recv`, 'Operation not supported');
}

/** Reads from anything but a file on a disk. `describe` hears what the call has got. */
function receive(
  k: LinuxKernel,
  file: OpenFile,
  vectors: Vectors,
  flags: number,
  describe?: (received: Received) => void,
): CallOutcome {
  checkFlags(k, flags);
  const peeks = (flags & messageFlags.peek) !== 0;
  const dontWait = (flags & messageFlags.dontWait) !== 0;
  const wantsAll = (flags & messageFlags.waitAll) !== 0 && isStream(file);
  if (isStream(file) && flags & messageFlags.truncated)
    refuse(k.host, 'MSG_TRUNC on a stream', 'Operation not supported');
  // A peek sees the same bytes again.
  const before = peeks ? 0 : doneBytesOf(k);
  const size = sizeOf(vectors);
  const isShut = isSocket(file) && file.isReadShut;
  // An error after some bytes is left for the next call.
  const isOver = before > 0 && isShut && file.received.length === 0;
  let received: Received | undefined;
  if (!isOver)
    scatter(k, vectors, before, size - before, (into) => {
      received = readNow(k, file, into, peeks);
      return received?.count ?? 0;
    });
  const count = before + (received?.count ?? 0);
  const hasEnough = received !== undefined && (!wantsAll || count === size);
  if (!hasEnough && !(isShut && (count > 0 || mayBlock(file, dontWait)))) {
    const outcome = block(k, file, 'receive', dontWait, count);
    if (typeof outcome !== 'number') return outcome;
  }
  describe?.({ ...received, count });
  return flags & messageFlags.truncated ? (received?.size ?? count) : count;
}

/** A stream ignores an address, or refuses it. */
function destinationAt(k: LinuxKernel, socket: AnySocket, at: number, size: number): Destination | undefined {
  if (at === 0 || size === 0 || socket.kind === 'tcp') return undefined;
  if (socket.kind === 'udp') return parseInternetAddress(socket, addressAt(k, at, size));
  if (socket.type === 'stream')
    fail(socket.peer ? 'Transport endpoint is already connected' : 'Operation not supported');
  return socket.type === 'datagram' ? findUnixSocket(k, socket, addressAt(k, at, size)) : undefined;
}

function send(k: LinuxKernel, file: OpenFile, bytes: Buffer, flags = 0, to?: Destination): CallOutcome {
  checkFlags(k, flags);
  if (flags & messageFlags.more && !isStream(file)) refuse(k.host, 'MSG_MORE for datagrams', 'Operation not supported');
  try {
    return write(k, file, bytes, (flags & messageFlags.dontWait) !== 0, to);
  } catch (error) {
    const isBroken = error instanceof CallFailure && error.error === 'Broken pipe';
    if (isBroken && (file.kind === 'pipe' || isStream(file)) && !(flags & messageFlags.noSignal)) k.raise(sigpipe);
    throw error;
  }
}
