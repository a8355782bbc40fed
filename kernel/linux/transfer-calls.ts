/** The calls that move bytes between a program's memory and a descriptor. */

import { CallFailure, fail, refuse, wouldBlock } from '../calls/errors.ts';
import type { CallOutcome } from '../calls/waits.ts';
import type { DiskFile } from '../files/file-state.ts';
import { openFlags, writeOnly } from '../files/open-flags.ts';
import { isSocket, type OpenFile, unreadBytesOf } from '../open-files.ts';
import type { Received } from '../sockets/sockets.ts';
import type { TerminalEnd } from '../terminals/terminal-state.ts';
import {
  awaitReadiness,
  block,
  doneBytesOf,
  type Envelope,
  isStream,
  mayBlock,
  readNow,
  type WriteSource,
  write,
} from '../transfers.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import { checkForeground, patienceOf } from './terminal-calls.ts';

/** The flags of send(2) and recv(2). The last four change nothing here. */
export const messageFlags = {
  peek: 0x2,
  truncated: 0x20,
  dontWait: 0x40,
  waitAll: 0x100,
  errorQueue: 0x2000,
  noSignal: 0x4000,
  closeOnExec: 0x4000_0000,
  dontRoute: 0x4,
  endOfRecord: 0x80,
  confirm: 0x800,
  more: 0x8000,
} as const;
const knownFlags = Object.values(messageFlags).reduce((all: number, flag) => all | flag, 0);
/** The flags of `preadv2` and `pwritev2`. The first is a hint. */
const transferFlags = { highPriority: 1, sync: 6, dontWait: 8, append: 16 } as const;
const sigpipe = 13;
const vectorsMax = 1024;
/** The most that one read gets from a device, and from a file that cannot tell how much it has. */
const deviceBytesMax = 32 * 1024 * 1024;
const otherBytesMax = 65_536;

/** The parts of a program's memory that a call reads or fills, in their order. */
export type Vectors = readonly (readonly [at: number, size: number])[];

export const transferCalls: CallTable = {
  read: (k, fd, at, size) => read(k, k.fileAt(fd), [[at, size]]),
  readv: (k, fd, at, count) => read(k, k.fileAt(fd), vectorsAt(k, at, count)),
  write: (k, fd, at, size) => send(k, k.fileAt(fd), sourceOf(k, [[at, size]])),
  writev: (k, fd, at, count) => writeVectors(k, k.fileAt(fd), vectorsAt(k, at, count)),
  pread64: (k, fd, at, size, offset) => readAt(k, placedFile(k, fd, offset), [[at, size]], offset),
  preadv: (k, fd, at, count, offset) => readAt(k, placedFile(k, fd, offset), vectorsAt(k, at, count), offset),
  pwrite64: (k, fd, at, size, offset) => k.disk.write(placedFile(k, fd, offset), k.memory.read(at, size), offset),
  pwritev: (k, fd, at, count, offset) =>
    k.disk.write(placedFile(k, fd, offset), gather(k, vectorsAt(k, at, count)), offset),
  preadv2(k, fd, at, count, offset, _, flags) {
    const vectors = vectorsAt(k, at, count);
    const waitFlags = waitFlagsOf(flags);
    return offset === -1
      ? read(k, k.fileAt(fd), vectors, waitFlags)
      : readAt(k, placedFile(k, fd, offset), vectors, offset);
  },
  pwritev2(k, fd, at, count, offset, _, flags) {
    const vectors = vectorsAt(k, at, count);
    const waitFlags = waitFlagsOf(flags);
    const file = offset === -1 ? k.fileAt(fd) : placedFile(k, fd, offset);
    if (file.kind !== 'disk') return writeVectors(k, file, vectors, waitFlags);
    const added =
      (flags & transferFlags.sync ? openFlags.sync : 0) | (flags & transferFlags.append ? openFlags.append : 0);
    return k.disk.write(file, gather(k, vectors), offset === -1 ? undefined : offset, added);
  },
  vmsplice(k, fd, at, count, flags) {
    const file = k.fileAt(fd);
    if (file.kind !== 'pipe') fail('Bad file descriptor');
    // 2 is SPLICE_F_NONBLOCK.
    const transfer = (file.flags & openFlags.access) === writeOnly ? writeVectors : read;
    return transfer(k, file, vectorsAt(k, at, count), flags & 2 ? messageFlags.dontWait : 0);
  },
};

function waitFlagsOf(flags: number): number {
  if (flags >>> 0 >= 2 * transferFlags.append) fail('Operation not supported');
  return flags & transferFlags.dontWait ? messageFlags.dontWait : 0;
}

export function vectorsAt(k: LinuxKernel, at: number, count: number): Vectors {
  if (count < 0 || count > vectorsMax) fail('Invalid argument');
  const numbers = k.numbers(at, 2 * count);
  return Array.from({ length: count }, (_, i) => [numbers[2 * i] as number, numbers[2 * i + 1] as number]);
}

function sizeOf(vectors: Vectors): number {
  return vectors.reduce((sum, [, size]) => (size < 0 ? fail('Invalid argument') : sum + size), 0);
}

/** Returns the bytes of the vectors, or a part of them. */
function gather({ memory }: LinuxKernel, vectors: Vectors, start = 0, end = Number.POSITIVE_INFINITY): Buffer {
  const parts: Buffer[] = [];
  let before = 0;
  for (const [at, size] of vectors) {
    const skipped = Math.max(0, start - before);
    const count = Math.min(size, end - before) - skipped;
    if (count > 0) parts.push(memory.read(at + skipped, count));
    before += size;
  }
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
}

export function sourceOf(k: LinuxKernel, vectors: Vectors): WriteSource {
  return { length: sizeOf(vectors), subarray: (start, end) => gather(k, vectors, start, end) };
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
  if (first !== undefined && skipped + size <= first[1]) return k.memory.fill(first[0] + skipped, size, produce);
  const bytes = Buffer.alloc(size);
  const count = produce(bytes);
  let start = -skipped;
  for (const [at, length] of vectors) {
    const part = bytes.subarray(Math.max(0, start), Math.max(0, Math.min(count, start + length)));
    if (part.length > 0) k.setBytes(at - Math.min(0, start), part);
    start += length;
  }
  return count;
}

function placedFile(k: LinuxKernel, fd: number, offset: number): DiskFile {
  return offset < 0 ? fail('Invalid argument') : k.diskFileAt(fd, 'Illegal seek');
}

/** Returns how much a read can get now at most. Its buffer may have gigabytes, which so cost nothing. */
export function readableBytesMax(file: OpenFile, offset?: number): number {
  if (file.kind === 'disk') {
    const { status, content, path } = file.inode;
    if (status.type === 'file') return Math.max(0, content.size - (offset ?? file.position));
    return path === '/dev/null' ? 0 : deviceBytesMax;
  }
  // A character is at most three bytes. A read with room for nothing would not wait.
  if (file.kind === 'tcp') return file.received.reduce((sum, { length }) => sum + 3 * length, 1);
  return (unreadBytesOf(file) ?? otherBytesMax) + 1;
}

function readAt(k: LinuxKernel, file: DiskFile, vectors: Vectors, offset?: number): number {
  const size = Math.min(sizeOf(vectors), readableBytesMax(file, offset));
  return scatter(k, vectors, 0, size, (into) => k.disk.read(file, into, offset));
}

function read(k: LinuxKernel, file: OpenFile, vectors: Vectors, flags = 0): CallOutcome {
  if (file.kind === 'disk') return readAt(k, file, vectors);
  if (file.kind === 'terminal') return checkForeground(k, file) ?? readTyped(k, file, vectors, flags);
  return isSocket(file) && sizeOf(vectors) === 0
    ? 0
    : receive(k, file, vectors, flags, ({ files = [] }) => {
        for (const passed of files) k.release(passed as OpenFile);
      });
}

function readTyped(k: LinuxKernel, end: TerminalEnd, vectors: Vectors, flags: number): CallOutcome {
  const outcome = receive(k, end, vectors, flags, () => {});
  const patienceMs = patienceOf(end);
  if (patienceMs === undefined || typeof outcome === 'number' || (patienceMs > 0 && !mayBlock(end))) return outcome;
  const wait = awaitReadiness(k, [end], patienceMs);
  return wait === undefined ? 0 : { ...wait, held: end };
}

function writeVectors(k: LinuxKernel, file: OpenFile, vectors: Vectors, flags = 0): CallOutcome {
  const source = sourceOf(k, vectors);
  return source.length === 0 && isSocket(file) ? 0 : send(k, file, source, flags);
}

function checkFlags({ host }: LinuxKernel, flags: number): void {
  const unknown = flags & ~knownFlags;
  if (unknown !== 0) refuse(host, `the flag 0x${unknown.toString(16)} of send or recv`, 'Operation not supported');
}

/** Reads from anything but a file on a disk. `describe` hears what the call has got. */
export function receive(
  k: LinuxKernel,
  file: OpenFile,
  vectors: Vectors,
  flags: number,
  describe: (received: Received) => void,
): CallOutcome {
  checkFlags(k, flags);
  if (flags & messageFlags.errorQueue) {
    if (file.kind === 'udp' && file.options.receivesErrors) k.host.notSimulated('the error queue of a socket', true);
    return wouldBlock;
  }
  const peeks = (flags & messageFlags.peek) !== 0;
  const dontWait = (flags & messageFlags.dontWait) !== 0;
  const wantsAll = (flags & messageFlags.waitAll) !== 0 && isStream(file);
  const discards = file.kind === 'tcp' && (flags & messageFlags.truncated) !== 0;
  // A peek sees the same bytes again.
  const before = peeks ? 0 : doneBytesOf(k);
  const size = sizeOf(vectors);
  const isShut = isSocket(file) && file.isReadShut;
  // An error after some bytes is left for the next call.
  const isOver = before > 0 && isShut && file.received.length === 0;
  let received: Received | undefined;
  if (!isOver)
    scatter(k, vectors, before, Math.min(size - before, readableBytesMax(file)), (into) => {
      received = readNow(k, file, discards ? Buffer.alloc(into.length) : into, peeks);
      return discards ? 0 : (received?.count ?? 0);
    });
  const count = before + (received?.count ?? 0);
  const leastBytes = wantsAll
    ? size
    : isStream(file) && isSocket(file)
      ? Math.min(size, file.options.lowWater ?? 0)
      : 0;
  const hasEnough = received !== undefined && (count >= leastBytes || received.files !== undefined);
  if (!hasEnough && !(isShut && (count > 0 || mayBlock(file, dontWait)))) {
    const outcome = block(k, file, 'receive', dontWait, count);
    if (typeof outcome !== 'number') return outcome;
  }
  describe({ ...received, count });
  return flags & messageFlags.truncated ? (received?.size ?? count) : count;
}

export function send(k: LinuxKernel, file: OpenFile, bytes: WriteSource, flags = 0, envelope?: Envelope): CallOutcome {
  checkFlags(k, flags);
  if (flags & messageFlags.more && file.kind === 'udp')
    refuse(k.host, 'MSG_MORE for datagrams', 'Operation not supported');
  const work = () => write(k, file, bytes, (flags & messageFlags.dontWait) !== 0, envelope);
  return flags & messageFlags.noSignal ? work() : withSigpipe(k, file, work);
}

/** Makes a write, and raises SIGPIPE if nobody reads its stream. */
export function withSigpipe<Result>(k: LinuxKernel, file: OpenFile, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    const isBroken = error instanceof CallFailure && error.error === 'Broken pipe';
    if (isBroken && (file.kind === 'pipe' || isStream(file))) k.raise(sigpipe);
    throw error;
  }
}
