/** Turns the two connections of a request that a proxy has passed on into sockets. */

import type { Packet, TcpConnection } from '../../../../../protocol/messages/network.ts';
import type { Socket } from '../../../../programs/program.ts';
import { replyTo } from '../../../network/packet.ts';
import type { Purpose } from '../purpose.ts';
import type { AppContainerSelf } from '../state.ts';
import { serverId, viewOf } from './socket-events.ts';
import type { OpenSocket } from './socket-state.ts';

/** Returns the sockets to the client that has sent `request`, and to the server that has sent `accepted`. */
export function takeOverConnections(
  self: AppContainerSelf,
  request: Packet,
  accepted: Packet,
  owner: Purpose,
): [client: Socket, server: Socket] {
  const { connection } = accepted.payload as { connection: TcpConnection };
  const toServer = { ...replyTo(accepted, accepted.payload), connection, exchange: 1 };
  const socketOf = (id: string, isServer: boolean, { dst, src }: Packet, packet: Packet) => {
    const socket: OpenSocket = { id, protocol: 'tcp', isServer, port: dst.port, peer: src, owner, packet };
    self.state.sockets ??= new Map();
    self.state.sockets.set(id, socket);
    return viewOf(socket);
  };
  return [socketOf(serverId(request.flow), true, request, request), socketOf(accepted.flow, false, accepted, toServer)];
}
