/** What the host brings to the sockets of a process: connections, data, room to write, ends and errors. */

import type { DnsResponse } from '../../protocol/messages/dns-records.ts';
import type { CallError } from '../calls/errors.ts';
import { announce, anyEvent, pollEvents } from '../calls/readiness.ts';
import { type DnsQuery, formatDnsResponse } from './dns.ts';
import type { LinkError, SocketLink } from './network-host.ts';
import { passOptions } from './options.ts';
import { holdPort, isAny, isOwnIp, loopbackIpv6, receiversFrom, sourceIpFor } from './ports.ts';
import type { Network, TcpSocket } from './sockets.ts';
import { endHandshake, finishConnection, makeTcpSocket, offerConnection, resetLink } from './tcp.ts';
import { receiveDatagram, refuseDatagram } from './udp.ts';
import { forgetLink, noteDatagram } from './udp-peers.ts';

const errors: Readonly<Record<LinkError, CallError>> = {
  refused: 'Connection refused',
  unreachable: 'No route to host',
  'unknown-name': 'No route to host',
  timeout: 'Connection timed out',
  reset: 'Connection reset by peer',
};

/** Handles a link that has connected, or that a port has accepted. */
export function handleOpened(network: Network, link: SocketLink): void {
  if (link.protocol === 'udp') return;
  const socket = network.state.connections.get(link.id);
  if (socket === undefined) {
    const { listeners, ownClients } = network.state;
    const client = isOwnIp(network, link.peerIp) ? ownClients.get(link.peerPort) : undefined;
    // The host carries a connection to `::1` as one of IPv4.
    const peerIp = client?.remote?.ip === loopbackIpv6 ? loopbackIpv6 : link.peerIp;
    // With SO_REUSEPORT, a hash of the client picks one.
    const all = receiversFrom(network, listeners.get(link.port) ?? [], peerIp);
    const listener = all[link.peerPort % all.length];
    if (listener === undefined) resetLink(network, link);
    else if (client === undefined) offerConnection(network, listener, acceptLink(network, listener, link, peerIp));
    else client.otherEnd = { listener, socket: acceptLink(network, listener, link, peerIp) };
    return;
  }
  socket.stage = 'connected';
  socket.wasConnected = true;
  passOptions(network, socket);
  endHandshake(network, socket);
  announce(network.waits, socket, anyEvent);
}

function acceptLink(network: Network, listener: TcpSocket, link: SocketLink, peerIp: string): TcpSocket {
  const { state } = network;
  const socket = makeTcpSocket(state, listener.family);
  const { ip = '' } = listener.local ?? {};
  Object.assign(socket.options, listener.options);
  socket.link = link;
  socket.stage = 'connected';
  socket.wasConnected = true;
  socket.told = 'connected';
  socket.remote = { ip: peerIp, port: link.peerPort };
  holdPort(network, socket, { ip: isAny(ip) ? sourceIpFor(network, peerIp) : ip, port: link.port });
  state.connections.set(link.id, socket);
  passOptions(network, socket);
  return socket;
}

/** Handles what a DNS server has answered to a datagram. Without a response, nothing listens there. */
export function handleDnsAnswer(network: Network, query: DnsQuery, response: DnsResponse | undefined): void {
  const { localPort, server } = query;
  if (response === undefined) refuseDatagram(network, localPort, server);
  else receiveDatagram(network, localPort, { from: server, content: formatDnsResponse(query, response) });
}

export function handleData(network: Network, link: SocketLink, text: string): void {
  if (link.protocol === 'udp') {
    noteDatagram(network, link);
    receiveDatagram(network, link.port, { from: { ip: link.peerIp, port: link.peerPort }, content: text });
    return;
  }
  const socket = network.state.connections.get(link.id);
  if (socket === undefined) return;
  if (socket.isReadShut && socket.isWriteShut) {
    // Nobody will read it, and Linux says so (RFC 1122, 4.2.2.13).
    resetLink(network, link);
    handleClosed(network, link, 'reset');
    return;
  }
  socket.received.push(text);
  announce(network.waits, socket, pollEvents.in);
}

/** Handles that the send buffer of a connection has room again. */
export function handleWritable({ state, waits }: Network, link: SocketLink): void {
  const socket = state.connections.get(link.id);
  if (socket === undefined) return;
  socket.isFull = false;
  announce(waits, socket, pollEvents.out);
}

/** Handles the end of the peer's data, or an error, after which the link is gone. */
export function handleClosed(network: Network, link: SocketLink, error: LinkError | undefined): void {
  if (link.protocol === 'udp') {
    forgetLink(network, link);
    if (error === 'refused' || error === 'reset')
      refuseDatagram(network, link.port, { ip: link.peerIp, port: link.peerPort });
    return;
  }
  const socket = network.state.connections.get(link.id);
  if (socket === undefined) return;
  if (error === undefined) {
    socket.hasPeerEnded = true;
    socket.isReadShut = true;
    if (socket.isWriteShut) finishConnection(network, socket);
  } else {
    // A reset after the peer's end only says that it no longer reads.
    if (socket.stage !== 'closed')
      socket.error = error === 'reset' && socket.hasPeerEnded ? 'Broken pipe' : errors[error];
    network.state.connections.delete(link.id);
    finishConnection(network, socket);
  }
  announce(network.waits, socket, anyEvent);
}
