/** Reads and writes of any open file, and what a thread does when its file is not ready for them. */

import type { SocketAddress } from '../protocol/messages/network.ts';
import { type CallFailure, fail, wouldBlock } from './calls/errors.ts';
import type { CallOutcome, ReadinessWait, Wait, Waitable } from './calls/waits.ts';
import { readCounter, writeCounter } from './event-counters.ts';
import { openFlags } from './files/open-flags.ts';
import type { Kernel } from './kernel.ts';
import { isSocket, type OpenFile } from './open-files.ts';
import { readPipe, writePipe } from './pipes.ts';
import { readSignals } from './signal-queues.ts';
import type { Received, UnixSocket } from './sockets/sockets.ts';
import { readTcp, writeTcp } from './sockets/tcp.ts';
import { readUdp, writeUdp } from './sockets/udp.ts';
import { readUnix, writeUnix } from './sockets/unix.ts';

/** Where a datagram goes, if not to the peer of its socket. */
export type Destination = SocketAddress | UnixSocket;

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
    case 'pipe':
      return counted(readPipe(network.waits, file, into));
    case 'counter':
      return counted(readCounter(network.waits, file, into));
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
function writeNow(kernel: Kernel, file: OpenFile, bytes: Buffer, to?: Destination): number | Wait | undefined {
  const { network } = kernel;
  switch (file.kind) {
    case 'tcp':
      return writeTcp(network, file, bytes);
    case 'udp':
      return writeUdp(network, file, bytes, to as SocketAddress | undefined);
    case 'unix':
      return writeUnix(network, file, bytes, to as UnixSocket | undefined);
    case 'pipe':
      return writePipe(network.waits, file, bytes);
    case 'counter':
      return writeCounter(network.waits, file, bytes);
    case 'disk':
      return kernel.disk.write(file, bytes);
    case 'signals':
    case 'epoll':
      return fail('Invalid argument');
  }
}

/** Writes bytes. Unless the file or the call does not block, the thread waits until all of them are written. */
export function write(kernel: Kernel, file: OpenFile, bytes: Buffer, dontWait = false, to?: Destination): CallOutcome {
  const before = doneBytesOf(kernel);
  // An error after some bytes is left for the next call.
  if (before > 0 && isShutForWrites(file)) return before;
  const count = writeNow(kernel, file, before === 0 ? bytes : bytes.subarray(before), to);
  if (typeof count === 'object' || file.kind === 'disk') return count as number | Wait;
  const doneBytes = before + (count ?? 0);
  if (count !== undefined && doneBytes === bytes.length) return doneBytes;
  return block(kernel, file, 'send', dontWait, doneBytes);
}

function isShutForWrites(file: OpenFile): boolean {
  return isSocket(file) ? file.isWriteShut : file.kind === 'pipe' && file.pipe.reader === undefined;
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
