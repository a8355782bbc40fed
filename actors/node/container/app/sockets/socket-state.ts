/** The listeners and sockets of a process, and the events that its programs get from them. */

import type { Packet, SocketAddress } from '../../../../../protocol/messages/network.ts';
import type { PortProtocol, Socket, SocketError } from '../../../../programs/program.ts';
import { type Kernel, ownerOf } from '../kernel.ts';
import { type AppContainerSelf, addTask, dropTask, type Purpose, type ScheduledWork } from '../state.ts';

/** A port that a program has opened. Without an owner it is closed again. */
export interface Listener {
  owner: Purpose | undefined;
  readonly protocol: PortProtocol;
  /** The only address at which it listens. */
  readonly ip?: string;
}

/** One end of a TCP connection, or of the datagrams between two ports. */
export interface OpenSocket {
  /** The flow of its packets. That of a server has a prefix, since a process can have both ends. */
  readonly id: string;
  readonly protocol: Socket['protocol'];
  readonly isServer: boolean;
  readonly port: number;
  peer: SocketAddress;
  /** Undefined once its program has closed it. */
  owner: Purpose | undefined;
  /** A packet of its flow to the server, from which all others are made. A client has none until it is connected. */
  packet?: Packet;
  /** What a client has sent before it was connected. */
  unsent?: string[];
  timer?: ScheduledWork;
  /** Whether this end has finished sending, whether the other end has, and whether that no longer reads either. */
  hasEnded?: boolean;
  hasPeerEnded?: boolean;
  isPeerGone?: boolean;
  /** If the other end sends and gets HTTP as whole messages: the bytes that are no message yet, and the open request. */
  http?: { text: string; request?: Packet | undefined; isLast?: boolean };
}

/** What happens to a socket. `timeout` is for the kernel. */
export type SocketEvent =
  | { readonly is: 'open' | 'timeout' }
  | { readonly is: 'data'; readonly text: string }
  | { readonly is: 'close'; readonly error?: SocketError };

/** The time that a program needs to notice an event. So no exchange within one process stops the clock. */
export const eventDelayMs = 0.01;

/** Returns the ID of the server's socket of a flow. */
export function serverId(flow: string): string {
  return `<${flow}`;
}

/** Returns a socket as its program sees it. */
export function viewOf({ id, protocol, port, peer }: OpenSocket): Socket {
  return { id, protocol, port, peerIp: peer.ip, peerPort: peer.port };
}

/** Schedules an event. A handler is never called from within a system call. */
export function notify(
  self: AppContainerSelf,
  socket: OpenSocket,
  event: SocketEvent,
  ms = eventDelayMs,
): ScheduledWork {
  const task = { at: self.monotonic() + ms, kind: 'socket', socket, event } as const;
  addTask(self, task);
  return task;
}

/** Tells a program once that no more data will come. */
export function notifyEnd(self: AppContainerSelf, socket: OpenSocket): void {
  if (!socket.hasPeerEnded) notify(self, socket, { is: 'close' });
  socket.hasPeerEnded = true;
}

/** Cancels the timeout of a socket. */
export function stopTimer(self: AppContainerSelf, { timer }: OpenSocket): void {
  if (timer !== undefined) dropTask(self, timer);
}

/** Hands an event to the program of a socket, unless that has closed it since. */
export function deliver(kernel: Kernel, socket: OpenSocket, event: SocketEvent): void {
  const { owner } = socket;
  if (owner === undefined) return;
  const program = ownerOf(kernel, owner);
  const [process, view] = [kernel.processOf(program), viewOf(socket)];
  if (event.is === 'open') program.onConnection?.(process, view, owner.note);
  else if (event.is === 'data') program.onData?.(process, view, event.text, owner.note);
  else if (event.is === 'close') {
    if (event.error !== undefined) socket.owner = undefined;
    program.onClose?.(process, view, event.error, owner.note);
  }
}
