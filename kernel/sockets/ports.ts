/** The addresses and ports of a pod: which ones a socket may have, and from which it sends. It has only IPv4. */

import type { SocketAddress } from '../../protocol/messages/network.ts';
import { fail, refuse } from '../calls/errors.ts';
import type { InternetSocket, Network, TcpSocket, UdpSocket } from './sockets.ts';

type PortOwner = TcpSocket | UdpSocket;

export const anyIp = '0.0.0.0';
export const anyIpv6 = '::';
const loopbackIp = '127.0.0.1';
/** net.ipv4.ip_local_port_range */
export const firstFreePort = 32_768;
const freePortCount = 28_232;

function isIpv6(ip: string): boolean {
  return ip.includes(':');
}

export function isAny(ip: string): boolean {
  return ip === anyIp || ip === anyIpv6;
}

export function isMulticast(ip: string): boolean {
  return !isIpv6(ip) && Number.parseInt(ip, 10) >= 224;
}

/** Returns the address of a socket that has none yet. */
export function unboundAddress({ family }: InternetSocket): SocketAddress {
  return { ip: family === 'ipv6' ? anyIpv6 : anyIp, port: 0 };
}

/** Returns the address of IPv4 at which a bound socket receives, which may be any. Undefined if it has only IPv6. */
export function ipv4Of({ options }: InternetSocket, ip: string): string | undefined {
  if (ip === anyIpv6) return options.v6Only ? undefined : anyIp;
  return isIpv6(ip) ? undefined : ip;
}

/** Returns where packets to an address go. @throws CallFailure if there is no route */
export function routeTo({ options }: InternetSocket, { ip, port }: SocketAddress): SocketAddress {
  if (isIpv6(ip) || options.v6Only) fail('Network is unreachable');
  return { ip: ip === anyIp ? loopbackIp : ip, port };
}

/** Returns the address from which the pod sends to another. */
export function sourceIpFor({ host }: Network, peerIp: string): string {
  return peerIp.startsWith('127.') ? loopbackIp : host.ip;
}

/** Gives a socket an address, and a free port if that has none. @throws CallFailure */
export function bindPort(network: Network, socket: PortOwner, { ip, port }: SocketAddress): void {
  const { host } = network;
  if (isMulticast(ip)) refuse(host, 'multicast or broadcast', 'Cannot assign requested address');
  if (!isAny(ip) && ip !== '::1' && ip !== host.ip && !ip.startsWith('127.')) fail('Cannot assign requested address');
  if (socket.local !== undefined && socket.local.port !== 0) fail('Invalid argument');
  if (port !== 0) checkPort(network, socket, { ip, port });
  socket.bound = { ip, port };
  holdPort(network, socket, { ip, port: port || freePort(network, socket) });
}

/** @throws CallFailure if another socket keeps one from an address */
export function checkPort(network: Network, socket: PortOwner, { ip, port }: SocketAddress): void {
  for (const other of ownersOf(network, socket).get(port) ?? []) {
    if (other === socket || !overlap(socket, ip, other)) continue;
    const isListener = other.kind === 'tcp' && other.stage === 'listening';
    const reuses = socket.options.reuseAddress && other.options.reuseAddress && !isListener;
    if (!reuses && !(socket.options.reusePort && other.options.reusePort)) fail('Address already in use');
  }
}

function overlap(socket: PortOwner, ip: string, other: PortOwner): boolean {
  const otherIp = other.local?.ip ?? anyIp;
  if (isIpv6(ip) && isIpv6(otherIp)) return ip === otherIp || isAny(ip) || isAny(otherIp);
  const own = ipv4Of(socket, ip);
  const others = ipv4Of(other, otherIp);
  return own !== undefined && others !== undefined && (own === others || own === anyIp || others === anyIp);
}

function freePort(network: Network, socket: PortOwner): number {
  const owners = ownersOf(network, socket);
  const first = Math.floor(network.host.random() * freePortCount);
  for (let i = 0; i < freePortCount; i++) {
    const port = firstFreePort + ((first + i) % freePortCount);
    if (!owners.has(port)) return port;
  }
  return fail('Address already in use');
}

export function holdPort(network: Network, socket: PortOwner, address: SocketAddress): void {
  const owners = ownersOf(network, socket);
  socket.local = address;
  owners.set(address.port, (owners.get(address.port) ?? new Set()).add(socket));
}

export function releasePort(network: Network, socket: PortOwner): void {
  const owners = ownersOf(network, socket);
  const port = socket.local?.port ?? 0;
  owners.get(port)?.delete(socket);
  if (owners.get(port)?.size === 0) owners.delete(port);
}

/** Opens the port of a bound socket in the pod, and returns whether packets can reach it. The pod gives a port to one socket. */
export function openPort({ host }: Network, socket: PortOwner, rival: PortOwner | undefined): boolean {
  const local = socket.local as SocketAddress;
  const ip = ipv4Of(socket, local.ip);
  if (ip === undefined) {
    host.notSimulated('a port for IPv6');
    return false;
  }
  if (rival !== undefined) {
    const what = overlap(socket, local.ip, rival) ? 'a port that several sockets share' : 'one port at two addresses';
    refuse(host, what, 'Address already in use');
  }
  host.openPort(socket.kind, { ip, port: local.port });
  return true;
}

function ownersOf({ state }: Network, { kind }: PortOwner): Map<number, Set<PortOwner>> {
  return state.ports[kind];
}
