/** The sockets of a process, as plain data, and the tables in which they are found. */

import type { SocketAddress } from '../../protocol/messages/network.ts';
import type { CallError } from '../calls/errors.ts';
import { type Description, newDescription } from '../calls/readiness.ts';
import type { WaitState } from '../calls/waits.ts';
import { readWrite } from '../files/open-flags.ts';
import type { ByteQueue } from './byte-queue.ts';
import type { NetworkHost, SocketLink } from './network-host.ts';
import type { StreamOptions } from './stream-state.ts';

/** The options that a program has set, in the units of setsockopt(2) unless their names say otherwise. */
export interface SocketOptions extends Partial<StreamOptions> {
  reuseAddress?: number;
  reusePort?: number;
  broadcast?: number;
  v6Only?: number;
  receiveTimeoutMs?: number;
  sendTimeoutMs?: number;
  /** These change only how fast packets travel, which is the network's matter. */
  noDelay?: number;
  quickAck?: number;
  typeOfService?: number;
}

export interface SocketBase extends Description {
  /** The number of its inode. */
  readonly number: number;
  readonly options: SocketOptions;
  /** What the next call fails with. */
  error: CallError | undefined;
  /** Whether reads no longer wait, and whether writes fail: after `shutdown`, or since the peer has ended. */
  isReadShut: boolean;
  isWriteShut: boolean;
}

/** Its addresses of IPv4 are in dotted form, also if the program sees them mapped to IPv6. */
export interface InternetSocket extends SocketBase {
  readonly family: 'ipv4' | 'ipv6';
  /** What the program has bound it to, and the address that it has now. */
  bound: SocketAddress | undefined;
  local: SocketAddress | undefined;
  remote: SocketAddress | undefined;
}

export interface TcpSocket extends InternetSocket {
  readonly kind: 'tcp';
  /** It is `closed` when it is new, and again when its connection is over. */
  stage: 'closed' | 'listening' | 'connecting' | 'connected';
  /** What `connect` has told the program so far. */
  told: 'nothing' | 'in progress' | 'connected';
  link: SocketLink | undefined;
  readonly received: ByteQueue;
  /** Whether its handshake has succeeded, and whether the peer has sent the end of its data since. */
  wasConnected: boolean;
  hasPeerEnded: boolean;
  /** Whether a write has found the send buffer full, and the host has not reported room since. */
  isFull: boolean;
  /** The connections that wait for `accept`, and how many of them the program has allowed. */
  readonly queue: TcpSocket[];
  backlog: number;
}

export interface Datagram<Address> {
  readonly from: Address;
  readonly content: string | Uint8Array;
}

export interface UdpSocket extends InternetSocket {
  readonly kind: 'udp';
  readonly received: Datagram<SocketAddress>[];
  /** Whether the host has its port open, so that anybody can send to it. */
  isOpen: boolean;
}

export interface UnixSocket extends SocketBase {
  readonly kind: 'unix';
  readonly type: 'stream' | 'datagram' | 'packet';
  /** Its address, which is empty until it is bound, and the key under which it is found by that. */
  name: string;
  key: string | undefined;
  peer: UnixSocket | undefined;
  isClosed: boolean;
  /** What each write has brought, with the socket whose send buffer it takes up. */
  readonly received: { readonly sender: UnixSocket; bytes: Uint8Array }[];
  unreadByPeerBytes: number;
  /** The connections that wait for `accept`, if it listens. */
  queue: UnixSocket[] | undefined;
  backlog: number;
}

export type AnySocket = TcpSocket | UdpSocket | UnixSocket;

/** What a read has got. */
export interface Received {
  readonly count: number;
  /** The size of a whole datagram, which may be more than was copied. */
  readonly size?: number;
  readonly from?: SocketAddress | string;
}

/** The links between a UDP port and one peer: the one that the peer has opened, and the program's own. */
export interface UdpPeer {
  incoming?: SocketLink | undefined;
  outgoing?: SocketLink | undefined;
  /** When the last datagram came on `incoming`, on the monotonic clock. */
  heardMs: number;
}

export interface NetworkState {
  /** How many sockets the process has had. */
  socketCount: number;
  /** By the IDs of their links. */
  readonly connections: Map<string, TcpSocket>;
  /** The sockets that have each port. */
  readonly ports: { readonly tcp: Map<number, Set<TcpSocket>>; readonly udp: Map<number, Set<UdpSocket>> };
  /** The TCP sockets to which the host hands the connections of each port. */
  readonly listeners: Map<number, TcpSocket>;
  /** By the port and the peer's address. */
  readonly udpPeers: Map<string, UdpPeer>;
  readonly unixNames: Map<string, UnixSocket>;
}

/** What the functions for sockets work with. */
export interface Network {
  readonly host: NetworkHost;
  readonly state: NetworkState;
  readonly waits: WaitState;
}

export function initialNetwork(): NetworkState {
  return {
    socketCount: 0,
    connections: new Map(),
    ports: { tcp: new Map(), udp: new Map() },
    listeners: new Map(),
    udpPeers: new Map(),
    unixNames: new Map(),
  };
}

export function newSocket(state: NetworkState): SocketBase {
  const number = ++state.socketCount;
  return { ...newDescription(readWrite), number, options: {}, error: undefined, isReadShut: false, isWriteShut: false };
}

export function newInternetSocket(state: NetworkState, family: InternetSocket['family']): InternetSocket {
  return { ...newSocket(state), family, bound: undefined, local: undefined, remote: undefined };
}

/** Returns the error of a socket. As on Linux, only one call gets it. */
export function takeError(socket: SocketBase): CallError | undefined {
  const { error } = socket;
  socket.error = undefined;
  return error;
}
