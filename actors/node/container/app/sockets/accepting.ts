/** Makes the sockets of the connections that a program's ports accept. */

import { makeStream, type TcpStream } from '../../../../../kernel/sockets/stream-state.ts';
import type { Packet } from '../../../../../protocol/messages/network.ts';
import { podOf } from '../../../../../protocol/subjects.ts';
import { isLoopback } from '../../../network/packet.ts';
import type { AppContainerSelf } from '../state.ts';
import { notify, serverId } from './socket-events.ts';
import type { Listener, OpenSocket } from './socket-state.ts';

/** Returns the socket for the first packet of a TCP connection. A stream waits until its program accepts it. */
export function acceptSocket(
  self: AppContainerSelf,
  packet: Packet,
  { owner, backlog }: Listener,
  id = serverId(packet.flow),
): OpenSocket {
  const { src, dst, payload, origin } = packet;
  const socket: OpenSocket = { id, protocol: 'tcp', isServer: true, port: dst.port, peer: src, owner, packet };
  self.state.sockets ??= new Map();
  self.state.sockets.set(id, socket);
  const isRaw = payload.kind === 'open' && payload.isRaw === true;
  if (!isRaw) socket.simulated = { early: '', hasAsked: false };
  if (backlog !== undefined) {
    beginStream(self, socket, origin, !isRaw ? 'other' : payload.streamOf === undefined ? 'socket' : 'stream');
    socket.backlog = backlog;
    backlog.count++;
  }
  notify(self, socket, { is: 'open' });
  return socket;
}

/** Makes a socket a stream. Only containers acknowledge data and answer probes. */
export function beginStream(
  self: AppContainerSelf,
  socket: OpenSocket,
  peerAddress: string,
  peer: TcpStream['peer'],
): void {
  const isContainer = podOf(peerAddress) !== undefined && !peerAddress.endsWith('.pause');
  const isLocal = isLoopback(socket.peer.ip) || socket.peer.ip === self.state.input.ip;
  socket.stream = makeStream(isContainer ? peer : 'other', isLocal, self.monotonic());
}
