/** All that a descriptor can stand for, and the events that each is ready for. */

import { type Epoll, type Interest, pollEvents } from './calls/readiness.ts';
import { counterReadiness, type EventCounter } from './event-counters.ts';
import type { DiskFile, Inotify } from './files/file-state.ts';
import { unreadInInotify } from './files/file-watches.ts';
import { type PipeEnd, pipeReadiness, unreadInPipe } from './pipes.ts';
import { type SignalFile, signalReadiness } from './signal-queues.ts';
import { bytesOf, sizeOfQueue } from './sockets/byte-queue.ts';
import type { AnySocket } from './sockets/sockets.ts';
import { tcpReadiness } from './sockets/tcp.ts';
import { udpReadiness } from './sockets/udp.ts';
import { unixReadiness } from './sockets/unix.ts';
import { terminalReadiness, unreadInTerminal } from './terminals/line-discipline.ts';
import type { TerminalEnd } from './terminals/terminal-state.ts';

export type OpenFile = DiskFile | PipeEnd | AnySocket | Epoll | EventCounter | SignalFile | Inotify | TerminalEnd;

export function isSocket(file: OpenFile): file is AnySocket {
  return file.kind === 'tcp' || file.kind === 'udp' || file.kind === 'unix' || file.kind === 'netlink';
}

/** Returns whether a file is the container's log. For its program, that is a pipe that always has room. */
export function isLog(file: OpenFile): boolean {
  return file.kind === 'disk' && (file.inode.path === '/dev/stdout' || file.inode.path === '/dev/stderr');
}

/** Returns the events that poll(2) reports of a file now. */
export function readinessOf(file: OpenFile): number {
  switch (file.kind) {
    case 'tcp':
      return tcpReadiness(file);
    case 'udp':
      return udpReadiness(file);
    case 'unix':
      return unixReadiness(file);
    case 'netlink':
      return (file.received.length > 0 ? pollEvents.in : 0) | pollEvents.out;
    case 'pipe':
      return pipeReadiness(file);
    case 'counter':
      return counterReadiness(file);
    case 'inotify':
      return file.queue.length > 0 ? pollEvents.in : 0;
    case 'signals':
      return signalReadiness(file);
    case 'terminal':
      return terminalReadiness(file);
    case 'epoll':
      return file.pending.values().some((interest) => eventsOf(interest) !== 0) ? pollEvents.in : 0;
    case 'disk':
      return isLog(file) ? pollEvents.out : pollEvents.in | pollEvents.out;
  }
}

/** Returns the events of a file that an epoll has asked for. */
export function eventsOf({ file, events }: Interest): number {
  return readinessOf(file as OpenFile) & events;
}

/** Returns how many bytes a file has for a reader, if it can tell. Of datagrams, only the first counts. */
export function unreadBytesOf(file: OpenFile): number | undefined {
  switch (file.kind) {
    case 'disk':
      return file.inode.status.type === 'file' ? file.inode.content.size - file.position : undefined;
    case 'pipe':
      return unreadInPipe(file);
    case 'terminal':
      return unreadInTerminal(file);
    case 'inotify':
      return unreadInInotify(file);
    case 'tcp':
      return sizeOfQueue(file.received);
    case 'udp':
      return bytesOf(file.received[0]?.content ?? '').length;
    case 'unix': {
      const counted = file.type === 'datagram' ? file.received.slice(0, 1) : file.received;
      return counted.reduce((sum, { bytes }) => sum + bytes.length, 0);
    }
    default:
      return undefined;
  }
}
