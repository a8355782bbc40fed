/** The calls that make sockets, give them addresses, and connect them. */

import { CallFailure, fail, refuse, wouldBlock } from '../calls/errors.ts';
import { type CallOutcome, isWait } from '../calls/waits.ts';
import { freeDescriptor } from '../descriptors.ts';
import { openFlags } from '../files/open-flags.ts';
import { isSocket } from '../open-files.ts';
import { makeNetlinkSocket } from '../sockets/netlink.ts';
import { unboundAddress } from '../sockets/ports.ts';
import type { AnyAddress, AnySocket, NetlinkSocket, TcpSocket, UnixSocket } from '../sockets/sockets.ts';
import { acceptTcp, bindTcp, connectTcp, listenTcp, makeTcpSocket, shutDownTcp } from '../sockets/tcp.ts';
import { bindUdp, connectUdp, makeUdpSocket, shutDownUdp } from '../sockets/udp.ts';
import { acceptUnix, connectUnix, listenUnix, makeUnixPair, makeUnixSocket, shutDownUnix } from '../sockets/unix.ts';
import { block } from '../transfers.ts';
import { addPair } from './descriptor-calls.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import {
  addressAt,
  bindUnixAddress,
  families,
  findUnixSocket,
  parseInternetAddress,
  writeAddress,
} from './socket-addresses.ts';

export const socketTypes = { stream: 1, datagram: 2, raw: 3, packet: 5 } as const;
export const protocols = { unix: 0, netlink: 0, tcp: 6, udp: 17 } as const;
/** SOCK_NONBLOCK and SOCK_CLOEXEC */
const typeFlags = openFlags.nonBlocking | openFlags.closeOnExec;
/** net.core.somaxconn */
const backlogMax = 4096;

export const socketCalls: CallTable = {
  socket: (k, family, type, protocol) => add(k, makeSocket(k, family, type & ~typeFlags, protocol), type),
  socketpair(k, family, type, protocol, into) {
    const model = makeSocket(k, family, type & ~typeFlags, protocol);
    if (model.kind !== 'unix') fail('Operation not supported');
    const pair = makeUnixPair(k.state.network, model.type, k.credentials);
    for (const socket of pair) socket.flags |= type & openFlags.nonBlocking;
    addPair(k, into, pair, type);
  },
  bind(k, fd, at, size) {
    const socket = socketAt(k, fd);
    const bytes = addressAt(k, at, size);
    if (socket.kind === 'unix') bindUnixAddress(k, socket, bytes);
    else if (socket.kind === 'netlink') bindNetlink(k, socket, bytes);
    else if (socket.kind === 'tcp') bindTcp(k.network, socket, parseInternetAddress(socket, bytes));
    else bindUdp(k.network, socket, parseInternetAddress(socket, bytes));
  },
  listen(k, fd, given) {
    const socket = socketAt(k, fd);
    const backlog = Math.min(given >>> 0, backlogMax);
    if (socket.kind === 'udp' || socket.kind === 'netlink') fail('Operation not supported');
    if (socket.kind === 'tcp') listenTcp(k.network, socket, backlog);
    else listenUnix(socket, backlog, k.credentials);
  },
  accept: (k, fd, into, sizeAt) => accept(k, fd, into, sizeAt, 0),
  accept4: accept,
  connect(k, fd, at, size) {
    const socket = socketAt(k, fd);
    const bytes = addressAt(k, at, size);
    // Only the kernel answers on netlink.
    if (socket.kind === 'netlink') return 0;
    const dissolves = bytes.readUInt16LE() === families.none;
    if (socket.kind === 'udp')
      return connectUdp(k.network, socket, dissolves ? undefined : parseInternetAddress(socket, bytes));
    if (dissolves) refuse(k.host, 'connect with AF_UNSPEC', 'Address family not supported by protocol');
    return socket.kind === 'tcp' ? dialTcp(k, socket, bytes) : dialUnix(k, socket, bytes);
  },
  shutdown(k, fd, how) {
    const socket = socketAt(k, fd);
    if (socket.kind === 'netlink') fail('Operation not supported');
    if (how < 0 || how > 2) fail('Invalid argument');
    // SHUT_RD is 0, and SHUT_WR is 1.
    const endsReads = how !== 1;
    const endsWrites = how !== 0;
    if (socket.kind === 'tcp') shutDownTcp(k.network, socket, endsReads, endsWrites);
    else if (socket.kind === 'udp') shutDownUdp(k.network, socket, endsReads, endsWrites);
    else shutDownUnix(k.network, socket, endsReads, endsWrites);
  },
  getsockname(k, fd, into, sizeAt) {
    const socket = socketAt(k, fd);
    writeAddress(k, socket, nameOf(socket), into, sizeAt);
  },
  getpeername(k, fd, into, sizeAt) {
    const socket = socketAt(k, fd);
    const address = socket.kind === 'tcp' && socket.stage !== 'connected' ? undefined : peerOf(socket);
    writeAddress(k, socket, address ?? fail('Transport endpoint is not connected'), into, sizeAt);
  },
};

export function socketAt(k: LinuxKernel, fd: number): AnySocket {
  const file = k.fileAt(fd);
  return isSocket(file) ? file : fail('Socket operation on non-socket');
}

function nameOf(socket: AnySocket): AnyAddress {
  if (socket.kind === 'netlink') return socket.port;
  return socket.kind === 'unix' ? socket.name : (socket.local ?? unboundAddress(socket));
}

function bindNetlink({ process }: LinuxKernel, socket: NetlinkSocket, bytes: Buffer): void {
  if (bytes.length < 12 || bytes.readUInt16LE() !== families.netlink) fail('Invalid argument');
  socket.port ||= bytes.readInt32LE(4) || process.pid;
  socket.groups = bytes.readInt32LE(8);
}

function peerOf(socket: AnySocket): AnyAddress | undefined {
  if (socket.kind === 'netlink') return 0;
  return socket.kind === 'unix' ? socket.peer?.name : socket.remote;
}

function add(k: LinuxKernel, socket: AnySocket, flags: number): number {
  socket.flags |= flags & openFlags.nonBlocking;
  return k.add(socket, (flags & openFlags.closeOnExec) !== 0);
}

function makeSocket({ host, state }: LinuxKernel, family: number, type: number, protocol: number): AnySocket {
  if (type < 1 || type > 10) fail('Invalid argument');
  if (family === families.unix) {
    const kind = (['stream', 'datagram', 'packet'] as const).find((name) => socketTypes[name] === type);
    if (kind === undefined || protocol > 1) fail('Protocol not supported');
    return makeUnixSocket(state.network, kind);
  }
  if (family === families.netlink) {
    // The others are for auditing and for devices, which a container does without.
    if (protocol !== 0) host.notSimulated(`a netlink socket of the protocol ${protocol}`, true);
    if (protocol !== 0 || (type !== socketTypes.raw && type !== socketTypes.datagram)) fail('Protocol not supported');
    return makeNetlinkSocket(state.network, type === socketTypes.raw ? 'raw' : 'datagram');
  }
  if (family !== families.ipv4 && family !== families.ipv6) {
    // Apart from that for packets, the other families are modules that a node may lack.
    host.notSimulated(`a socket of the family ${family}`, family !== families.packet);
    fail('Address family not supported by protocol');
  }
  const version = family === families.ipv4 ? 'ipv4' : 'ipv6';
  if (type === socketTypes.stream && [0, protocols.tcp].includes(protocol))
    return makeTcpSocket(state.network, version);
  if (type === socketTypes.datagram && [0, protocols.udp].includes(protocol))
    return makeUdpSocket(state.network, version);
  if (type === socketTypes.raw) refuse(host, 'a raw IP socket', 'Operation not permitted');
  // Nodes often lack SCTP, UDP-Lite and MPTCP, for which programs probe.
  if (![132, 136, 262].includes(protocol)) host.notSimulated(`a socket for the IP protocol ${protocol}`);
  return fail('Protocol not supported');
}

function accept(k: LinuxKernel, fd: number, into: number, sizeAt: number, flags: number): CallOutcome {
  const listener = socketAt(k, fd);
  if (flags & ~typeFlags) fail('Invalid argument');
  if (listener.kind === 'udp' || listener.kind === 'netlink') fail('Operation not supported');
  // Without a free descriptor, the connection stays in the queue.
  freeDescriptor(k.process.descriptors);
  const socket = listener.kind === 'tcp' ? acceptTcp(k.network, listener) : acceptUnix(k.network, listener);
  if (socket === undefined) {
    const outcome = block(k, listener, 'receive');
    return isWait(outcome) && listener.isReadShut ? fail('Invalid argument') : outcome;
  }
  const accepted = add(k, socket, flags);
  if (into !== 0) writeAddress(k, socket, peerOf(socket), into, sizeAt);
  return accepted;
}

function dialTcp(k: LinuxKernel, socket: TcpSocket, bytes: Buffer): CallOutcome {
  const isRepeated = socket.told === 'in progress' && k.resumed === undefined;
  if (connectTcp(k.network, socket, parseInternetAddress(socket, bytes))) return 0;
  const outcome = block(k, socket, 'send');
  if (outcome !== wouldBlock) return outcome;
  return new CallFailure(isRepeated ? 'Operation already in progress' : 'Operation now in progress');
}

function dialUnix(k: LinuxKernel, socket: UnixSocket, bytes: Buffer): CallOutcome {
  const server = findUnixSocket(k, socket, bytes);
  if (connectUnix(k.network, socket, server, k.credentials)) return 0;
  const outcome = block(k, socket, 'send');
  return isWait(outcome) ? { ...outcome, files: [server] } : outcome;
}
