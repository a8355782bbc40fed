/** The calls for UDP sockets, and the datagrams that reach them. */

import { decodeBytes } from '../../protocol/byte-text.ts';
import type { SocketAddress } from '../../protocol/messages/network.ts';
import { check, fail } from '../calls/errors.ts';
import { announce, anyEvent, pollEvents } from '../calls/readiness.ts';
import { bytesOf } from './byte-queue.ts';
import { dnsPort, parseDnsQuery } from './dns.ts';
import {
  bindPort,
  isAny,
  isIpv6,
  isMulticast,
  isOwnIp,
  receiversFrom,
  releasePort,
  routeTo,
  sourceIpFor,
  unboundAddress,
  updatePort,
} from './ports.ts';
import {
  type Datagram,
  type DatagramHeader,
  type Network,
  type NetworkState,
  newInternetSocket,
  type Received,
  takeError,
  type UdpSocket,
} from './sockets.ts';
import { forgetPeers, sendToPeer } from './udp-peers.ts';

const datagramBytesMax = 65_507;
/** It stands for the receive buffer. Further datagrams are dropped. */
const unreadMax = 4096;

export function makeUdpSocket(state: NetworkState, family: UdpSocket['family']): UdpSocket {
  return { kind: 'udp', ...newInternetSocket(state, family), received: [], isOpen: false };
}

export function udpReadiness({ received, error, isReadShut, isWriteShut }: UdpSocket): number {
  let events = pollEvents.out | (error === undefined ? 0 : pollEvents.error);
  if (received.length > 0) events |= pollEvents.in;
  if (isReadShut) events |= pollEvents.in | pollEvents.peerEnded;
  return isReadShut && isWriteShut ? events | pollEvents.hangUp : events;
}

export function bindUdp(network: Network, socket: UdpSocket, address: SocketAddress): void {
  bindPort(network, socket, address);
  socket.isOpen = true;
  updateUdpPort(network, socket.local?.port ?? 0);
}

function updateUdpPort(network: Network, port: number): void {
  const open = [...(network.state.ports.udp.get(port) ?? [])].filter(({ isOpen }) => isOpen);
  updatePort(network, 'udp', port, open);
}

/** Sets the only peer of a socket, or takes it away. One that was not bound gets only the replies of that peer. */
export function connectUdp(network: Network, socket: UdpSocket, address: SocketAddress | undefined): void {
  const remote = address && routeTo(socket, address);
  if (socket.local === undefined && remote !== undefined) bindPort(network, socket, unboundAddress(socket));
  socket.remote = remote;
  const { bound, local } = socket;
  if (bound !== undefined && local !== undefined && isAny(bound.ip))
    socket.local = { ip: remote === undefined ? bound.ip : sourceIpFor(network, remote.ip), port: local.port };
}

/** Returns the next datagram, or undefined if the reader has to wait. */
export function readUdp(socket: UdpSocket, into: Uint8Array, peeks: boolean): Received | undefined {
  check(takeError(socket));
  const datagram = peeks ? socket.received[0] : socket.received.shift();
  if (datagram === undefined) return undefined;
  const bytes = bytesOf(datagram.content);
  into.set(bytes.subarray(0, into.length));
  return {
    count: Math.min(bytes.length, into.length),
    size: bytes.length,
    from: datagram.from,
    header: datagram.header,
  };
}

/** Sends a datagram to an address, or else to the peer. */
export function writeUdp(
  network: Network,
  socket: UdpSocket,
  bytes: Uint8Array,
  address?: SocketAddress,
  header?: DatagramHeader,
): number {
  if (socket.local === undefined) bindUdp(network, socket, unboundAddress(socket));
  if (bytes.length > 0xffff) fail('Message too long');
  if (address?.port === 0) fail('Invalid argument');
  const to = routeTo(socket, address ?? socket.remote ?? fail('Destination address required'));
  if (bytes.length > datagramBytesMax) fail('Message too long');
  check(takeError(socket));
  if (socket.isWriteShut) fail('Broken pipe');
  const localPort = socket.local?.port ?? 0;
  const query = to.port === dnsPort && !isOwnIp(network, to.ip) ? parseDnsQuery(bytes, localPort, to) : undefined;
  if (query !== undefined) network.host.askDns(query);
  else if (isIpv6(to.ip)) {
    const { hops = socket.options.hops, trafficClass = socket.options.typeOfService } = header ?? {};
    const datagram = {
      from: { ip: to.ip, port: localPort },
      content: new Uint8Array(bytes),
      header: { hops, trafficClass },
    };
    if (!receiveDatagram(network, to.port, datagram)) refuseDatagram(network, localPort, to);
  } else sendDatagram(network, socket, to, decodeBytes(bytes));
  // Its room in the send buffer is free again at once.
  announce(network.waits, socket, pollEvents.out);
  return bytes.length;
}

/** Sends a datagram from a socket that has a port. */
export function sendDatagram(network: Network, socket: UdpSocket, to: SocketAddress, text: string): void {
  const port = socket.local?.port ?? 0;
  if (isMulticast(to.ip)) network.host.notSimulated('multicast or broadcast');
  else if (text !== '') sendToPeer(network, port, to, text);
  else {
    // The host carries no empty packet.
    const datagram = { from: { ip: sourceIpFor(network, to.ip), port }, content: text };
    if (!isOwnIp(network, to.ip) || !receiveDatagram(network, to.port, datagram))
      network.host.notSimulated('an empty datagram');
  }
}

/** Hands a datagram to the socket of a port. Returns false if there is none. */
export function receiveDatagram(network: Network, port: number, datagram: Datagram<SocketAddress>): boolean {
  const socket = receiverAt(network, port, datagram.from);
  if (socket === undefined) return false;
  if (socket.received.length >= unreadMax) return true;
  socket.received.push(datagram);
  announce(network.waits, socket, pollEvents.in);
  return true;
}

/** Handles that the port of a peer is closed. Only a socket that is connected to it hears of that, or one that has asked. */
export function refuseDatagram(network: Network, port: number, from: SocketAddress): void {
  const socket = receiverAt(network, port, from);
  if (socket === undefined || (socket.remote === undefined && !socket.options.receivesErrors)) return;
  socket.error = 'Connection refused';
  announce(network.waits, socket, pollEvents.error);
}

/** Of sockets that share a port, a hash of the sender picks one with `SO_REUSEPORT`. Otherwise the newest gets all. */
function receiverAt(network: Network, port: number, from: SocketAddress): UdpSocket | undefined {
  const all = [...(network.state.ports.udp.get(port) ?? [])];
  const connected = all.find(({ remote }) => remote?.ip === from.ip && remote.port === from.port);
  if (connected !== undefined) return connected;
  const open = receiversFrom(
    network,
    all.filter(({ remote }) => remote === undefined),
    from.ip,
  );
  return open.at(open[0]?.options.reusePort ? from.port % open.length : -1);
}

export function shutDownUdp({ waits }: Network, socket: UdpSocket, endsReads: boolean, endsWrites: boolean): void {
  socket.isReadShut ||= endsReads;
  socket.isWriteShut ||= endsWrites;
  announce(waits, socket, anyEvent);
  if (socket.remote === undefined) fail('Transport endpoint is not connected');
}

export function closeUdp(network: Network, socket: UdpSocket): void {
  const { local } = socket;
  if (local === undefined) return;
  releasePort(network, socket);
  updateUdpPort(network, local.port);
  if (!network.state.ports.udp.has(local.port)) forgetPeers(network, local.port);
}
