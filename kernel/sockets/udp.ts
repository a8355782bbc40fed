/** The calls for UDP sockets, and the datagrams that reach them. */

import { decodeBytes } from '../../protocol/byte-text.ts';
import type { SocketAddress } from '../../protocol/messages/network.ts';
import { check, fail } from '../calls/errors.ts';
import { announce, anyEvent, pollEvents } from '../calls/readiness.ts';
import { bytesOf } from './byte-queue.ts';
import {
  bindPort,
  ipv4Of,
  isAny,
  isMulticast,
  openPort,
  releasePort,
  routeTo,
  sourceIpFor,
  unboundAddress,
} from './ports.ts';
import {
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
const dnsPort = 53;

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
  try {
    const owners = network.state.ports.udp.get(socket.local?.port ?? 0);
    const rival = owners?.values().find(({ isOpen }) => isOpen);
    socket.isOpen = openPort(network, socket, rival);
  } catch (error) {
    releasePort(network, socket);
    socket.bound = undefined;
    socket.local = undefined;
    throw error;
  }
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
  return { count: Math.min(bytes.length, into.length), size: bytes.length, from: datagram.from };
}

/** Sends a datagram to an address, or else to the peer. */
export function writeUdp(network: Network, socket: UdpSocket, bytes: Uint8Array, address?: SocketAddress): number {
  if (socket.local === undefined) bindUdp(network, socket, unboundAddress(socket));
  if (bytes.length > 0xffff) fail('Message too long');
  if (address?.port === 0) fail('Invalid argument');
  const to = routeTo(socket, address ?? socket.remote ?? fail('Destination address required'));
  if (bytes.length > datagramBytesMax) fail('Message too long');
  check(takeError(socket));
  if (socket.isWriteShut) fail('Broken pipe');
  if (to.port !== dnsPort) sendDatagram(network, socket, to, decodeBytes(bytes));
  else {
    // The cluster's DNS takes questions as messages, and not in their wire format.
    network.host.notSimulated('a DNS query for anything but addresses');
    refuseDatagram(network, socket.local?.port ?? 0, to);
  }
  // Its room in the send buffer is free again at once.
  announce(network.waits, socket, pollEvents.out);
  return bytes.length;
}

/** Sends a datagram from a socket that has a port. */
export function sendDatagram(network: Network, socket: UdpSocket, to: SocketAddress, text: string): void {
  if (text === '') network.host.notSimulated('an empty datagram');
  else if (isMulticast(to.ip)) network.host.notSimulated('multicast or broadcast');
  else sendToPeer(network, socket.local?.port ?? 0, to, text);
}

/** Hands a datagram to the socket of a port. */
export function receiveDatagram(network: Network, port: number, from: SocketAddress, content: string): void {
  const socket = receiverAt(network, port, from);
  if (socket === undefined || socket.received.length >= unreadMax) return;
  socket.received.push({ from, content });
  announce(network.waits, socket, pollEvents.in);
}

/** Handles that the port of a peer is closed. Only a socket that is connected to it hears of that. */
export function refuseDatagram(network: Network, port: number, from: SocketAddress): void {
  const socket = receiverAt(network, port, from);
  if (socket?.remote === undefined) return;
  socket.error = 'Connection refused';
  announce(network.waits, socket, pollEvents.error);
}

function receiverAt({ state }: Network, port: number, from: SocketAddress): UdpSocket | undefined {
  for (const socket of state.ports.udp.get(port) ?? []) {
    const { local, remote } = socket;
    if (local === undefined || ipv4Of(socket, local.ip) === undefined) continue;
    if (remote === undefined || (remote.ip === from.ip && remote.port === from.port)) return socket;
  }
  return undefined;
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
  if (socket.isOpen) network.host.closePort('udp', local.port);
  if (ipv4Of(socket, local.ip) !== undefined) forgetPeers(network, local.port);
}
