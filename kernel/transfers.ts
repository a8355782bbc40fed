/** Reads and writes of any open file, and what a thread does when its file is not ready for them. */

import { pageBytes } from '../protocol/files/pages.ts';
import type { SocketAddress } from '../protocol/messages/network.ts';
import { type CallFailure, fail, wouldBlock } from './calls/errors.ts';
import type { CallOutcome, ReadinessWait, Wait, Waitable } from './calls/waits.ts';
import { readCounter, writeCounter } from './event-counters.ts';
import { readInotify } from './files/file-watches.ts';
import { openFlags } from './files/open-flags.ts';
import type { Kernel } from './kernel.ts';
import { isSocket, type OpenFile } from './open-files.ts';
import { readPipe, writePipe } from './pipes.ts';
import { readSignals } from './signal-queues.ts';
import { readNetlink, writeNetlink } from './sockets/netlink.ts';
import type { DatagramHeader, Enclosures, Received, UnixSocket } from './sockets/sockets.ts';
import { readTcp, writeTcp } from './sockets/tcp.ts';
import { readUdp, writeUdp } from './sockets/udp.ts';
import { readUnix, writeUnix } from './sockets/unix.ts';
import { readTerminal, writeTerminal } from './terminals/line-discipline.ts';

/** What goes with the bytes of a write to a socket. */
export interface Envelope extends Partial<Enclosures> {
  /** Where a datagram goes, if not to the peer of its socket. */
  readonly to?: SocketAddress | UnixSocket | undefined;
  readonly header?: DatagramHeader;
}

/** The bytes of a write, which stay in their program's memory until there is room for them. */
export interface WriteSource {
  readonly length: number;
  subarray(start: number, end: number): Buffer;
}

/** The most that a stream is offered at once. So a large write that waits often does not copy all of its bytes each time. */
const offeredBytesMax = 256 * 1024;

export function isStream(file: OpenFile): boolean {
  return file.kind === 'tcp' || (file.kind === 'unix' && file.type === 'stream');
}

/** Reads what a file has now. Returns undefined if the reader has to wait. */
export function readNow(kernel: Kernel, file: OpenFile, into: Buffer, peeks = false): Received | undefined {
  const { network } = kernel;
  switch (file.kind) {
    case 'tcp':
      return counted(readTcp(network, file, into, peeks));
    case 'udp':
      return readUdp(file, into, peeks);
    case 'unix':
      return readUnix(network, file, into, peeks);
    case 'netlink':
      return readNetlink(file, into, peeks);
    case 'pipe':
      return counted(readPipe(network.waits, file, into, peeks));
    case 'counter':
      return counted(readCounter(network.waits, file, into));
    case 'terminal':
      return counted(readTerminal(network.waits, file, into));
    case 'inotify':
      return counted(readInotify(file, into));
    case 'signals':
      return counted(readSignals(file, into));
    case 'disk':
      return { count: kernel.disk.read(file, into) };
    case 'epoll':
      return fail('Invalid argument');
  }
}

function counted(count: number | undefined): Received | undefined {
  return count === undefined ? undefined : { count };
}

/** Writes what fits into a file now. Returns undefined if the writer has to wait for room. */
export function writeNow(
  kernel: Kernel,
  file: OpenFile,
  bytes: Buffer,
  envelope?: Envelope,
): number | Wait | undefined {
  const { network } = kernel;
  switch (file.kind) {
    case 'tcp':
      return writeTcp(network, file, bytes);
    case 'udp':
      return writeUdp(network, file, bytes, envelope?.to as SocketAddress | undefined, envelope?.header);
    case 'unix': {
      const enclosures = { credentials: envelope?.credentials ?? kernel.credentials, files: envelope?.files };
      return writeUnix(network, file, bytes, enclosures, envelope?.to as UnixSocket | undefined);
    }
    case 'netlink':
      return writeNetlink(network, file, bytes, kernel.process.pid, kernel.user.capabilities.includes('NET_ADMIN'));
    case 'pipe':
      return writePipe(network.waits, file, bytes);
    case 'counter':
      return writeCounter(network.waits, file, bytes);
    case 'disk':
      return kernel.disk.write(file, bytes);
    case 'terminal':
      return writeTerminal(network.waits, file, bytes);
    case 'inotify':
      return fail('Bad file descriptor');
    case 'signals':
    case 'epoll':
      return fail('Invalid argument');
  }
}

/** Writes bytes. Unless the file or the call does not block, the thread waits until all of them are written. */
export function write(
  kernel: Kernel,
  file: OpenFile,
  bytes: WriteSource,
  dontWait = false,
  envelope?: Envelope,
): CallOutcome {
  let doneBytes = doneBytesOf(kernel);
  // An error after some bytes is left for the next call.
  if (doneBytes > 0 && isShutForWrites(file)) return doneBytes;
  // A pipe gets more than it holds, since it treats the odd bytes of a write apart.
  const pipeBytes = file.kind === 'pipe' ? (file.pipe.pagesMax + 1) * pageBytes : Number.POSITIVE_INFINITY;
  const bytesMax = isStream(file) ? offeredBytesMax : pipeBytes;
  for (;;) {
    const rest = bytes.length - doneBytes;
    const offered = Math.min(rest, bytesMax + (rest % pageBytes));
    // Files go with the first byte.
    const around = doneBytes === 0 || envelope === undefined ? envelope : { ...envelope, files: undefined };
    const count = writeNow(kernel, file, bytes.subarray(doneBytes, doneBytes + offered), around);
    if (typeof count === 'object' || file.kind === 'disk') return count as number | Wait;
    doneBytes += count ?? 0;
    if (count !== offered) return block(kernel, file, 'send', dontWait, doneBytes);
    if (count === rest) return doneBytes;
  }
}

function isShutForWrites(file: OpenFile): boolean {
  return isSocket(file) ? file.isWriteShut : file.kind === 'pipe' && file.pipe.readers.size === 0;
}

/** Returns how many bytes the present call has transferred before it waited. */
export function doneBytesOf({ resumed }: Kernel): number {
  return resumed?.wait.for === 'readiness' ? (resumed.wait.doneBytes ?? 0) : 0;
}

export function mayBlock({ flags }: OpenFile, dontWait = false): boolean {
  return !dontWait && (flags & openFlags.nonBlocking) === 0;
}

/** Returns how a call ends whose file is not ready: it waits, or else returns what it has done, or fails. */
export function block(
  kernel: Kernel,
  file: OpenFile,
  way: 'send' | 'receive',
  dontWait = false,
  doneBytes = 0,
): number | CallFailure | ReadinessWait {
  if (way === 'send' && file.owner !== undefined) file.owner.awaitsRoom = true;
  if (!mayBlock(file, dontWait)) return doneBytes || wouldBlock;
  const timeoutMs = (isSocket(file) && file.options[`${way}TimeoutMs`]) || Number.POSITIVE_INFINITY;
  const wait = awaitReadiness(kernel, [file], timeoutMs);
  return wait === undefined ? doneBytes || wouldBlock : { ...wait, held: file, doneBytes };
}

/** Returns the wait for some files, or undefined if the time is over. That counts from the first attempt of the call. */
export function awaitReadiness(
  kernel: Kernel,
  files: readonly Waitable[],
  timeoutMs: number,
): ReadinessWait | undefined {
  const { resumed, host } = kernel;
  if (timeoutMs <= 0 || resumed?.isOverdue) return undefined;
  const untilMs = resumed?.wait.for === 'readiness' ? resumed.wait.untilMs : host.monotonic() + timeoutMs;
  return { for: 'readiness', files, untilMs };
}
