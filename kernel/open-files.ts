/** All that a descriptor can stand for, and the events that each is ready for. */

import { type Epoll, type Interest, pollEvents } from './calls/readiness.ts';
import { counterReadiness, type EventCounter } from './event-counters.ts';
import type { DiskFile } from './files/file-state.ts';
import { type PipeEnd, pipeReadiness } from './pipes.ts';
import { type SignalFile, signalReadiness } from './signal-queues.ts';
import type { AnySocket } from './sockets/sockets.ts';
import { tcpReadiness } from './sockets/tcp.ts';
import { udpReadiness } from './sockets/udp.ts';
import { unixReadiness } from './sockets/unix.ts';

export type OpenFile = DiskFile | PipeEnd | AnySocket | Epoll | EventCounter | SignalFile;

export function isSocket(file: OpenFile): file is AnySocket {
  return file.kind === 'tcp' || file.kind === 'udp' || file.kind === 'unix';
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
    case 'pipe':
      return pipeReadiness(file);
    case 'counter':
      return counterReadiness(file);
    case 'signals':
      return signalReadiness(file);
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
