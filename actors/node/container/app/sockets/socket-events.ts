/** The events that the programs of a process get from their sockets, and the packets that these send. */

import { decodeBytes, encodeBytes } from '../../../../../protocol/byte-text.ts';
import type { Packet, PacketForward, Payload } from '../../../../../protocol/messages/network.ts';
import type { Socket } from '../../../../programs/program.ts';
import { answerTo, passPacket, replyTo } from '../../../network/packet.ts';
import { type Kernel, ownerOf } from '../kernel.ts';
import { type AppContainerSelf, addTask, dropTask } from '../state.ts';
import { noteClosed, noteReceived } from './socket-notes.ts';
import type { OpenSocket, SocketEvent, SocketTask } from './socket-state.ts';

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
export function notify(self: AppContainerSelf, socket: OpenSocket, event: SocketEvent, ms = eventDelayMs): SocketTask {
  if (event.is === 'data') noteReceived(self, socket, event.text);
  else if (event.is === 'close') noteClosed(self, socket, event.error ?? 'end');
  const task = { at: self.monotonic() + ms, kind: 'socket', socket, event } as const;
  addTask(self, task);
  return task;
}

/** During the fault `splitReads`: how long data waits for more to join it, and how long after one piece the next comes. */
const joinMsMax = 5;
const pieceMsMax = 0.5;
/** Half of the cuts are within this many bytes, where messages have their length. */
const headerBytes = 8;

/** Hands data to a program. TCP joins what has arrived since the program last ran. */
export function notifyData(self: AppContainerSelf, socket: OpenSocket, text: string): void {
  if (socket.protocol === 'udp') {
    notify(self, socket, { is: 'data', text });
    return;
  }
  noteReceived(self, socket, text);
  const waitMs = self.state.splitsReads ? joinMsMax * self.random() * self.random() : 0;
  if (!socket.arrived) notify(self, socket, { is: 'arrival' }, eventDelayMs + waitMs);
  socket.arrived = (socket.arrived ?? '') + text;
}

/** Takes what has arrived. A fault may leave a part of it for later, unless `isWhole`. */
function takeArrived(self: AppContainerSelf, socket: OpenSocket, isWhole: boolean): string {
  const { arrived = '' } = socket;
  socket.arrived = '';
  if (isWhole || !self.state.splitsReads || self.random() < 0.5) return arrived;
  const bytes = encodeBytes(arrived);
  const at = 1 + Math.floor(self.random() * (self.random() < 0.5 ? headerBytes : bytes.length));
  if (at >= bytes.length) return arrived;
  socket.arrived = decodeBytes(bytes.subarray(at));
  notify(self, socket, { is: 'arrival' }, eventDelayMs + pieceMsMax * self.random());
  return decodeBytes(bytes.subarray(0, at));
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
  if (socket.arrived && (event.is === 'arrival' || event.is === 'close'))
    deliver(kernel, socket, { is: 'data', text: takeArrived(kernel.self, socket, event.is === 'close') });
  const { owner } = socket;
  if (owner === undefined || event.is === 'arrival') return;
  const program = ownerOf(kernel, owner);
  const process = kernel.processOf(program);
  const view = viewOf(socket);
  if (event.is === 'open') program.onConnection?.(process, view, owner.note);
  else if (event.is === 'writable') program.onWritable?.(process, view, owner.note);
  else if (event.is === 'data') program.onData?.(process, view, event.text, owner.note);
  else if (event.is === 'close') {
    if (event.error !== undefined) socket.owner = undefined;
    program.onClose?.(process, view, event.error, owner.note);
  }
}

/** Handles a peer that has closed its end. */
export function losePeer(self: AppContainerSelf, socket: OpenSocket): void {
  stopTimer(self, socket);
  socket.isPeerGone = true;
  notifyEnd(self, socket);
  if (socket.owner === undefined) self.state.sockets?.delete(socket.id);
}

/** Sends something on the connection of a socket, in order. Returns the packet. */
export function sendOnSocket(self: AppContainerSelf, socket: OpenSocket, payload: Payload, to = socket.packet): Packet {
  const packet = to as Packet;
  const { connection, flow, origin } = packet;
  const body = socket.isServer ? answerTo(packet, payload) : { ...packet, payload };
  if (connection === undefined) passPacket(self, self.state.input.pause, replyTo(packet, payload));
  else {
    const [address, via] = socket.isServer ? [origin, connection.wayBack] : [connection.server, connection.way];
    self.send<PacketForward>(address, 'packet.forward', body, { via, resends: 'data', connection: flow });
  }
  return body;
}
