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
  /** How many bytes of a stream a reader waits for. */
  lowWater?: number;
  bindsFreely?: number;
  /** Whether a socket without a peer also hears that a port is closed. */
  receivesErrors?: number;
  /** Which control messages a reader gets. */
  passesCredentials?: number;
  receivesDestination?: number;
  receivesDestination6?: number;
  receivesHops?: number;
  receivesClass?: number;
  /** These concern what never happens here: urgent data, multicast, and data in a handshake. */
  urgentInline?: number;
  multicastHops?: number;
  multicastLoop?: number;
  multicastAll?: number;
  fastOpen?: number;
  /** These change only how fast packets travel, which is the network's matter. */
  cork?: number;
  priority?: number;
  hops?: number;
  mtuDiscovery?: number;
  sendsFlowLabel?: number;
  picksPortLate?: number;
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
  /** While it connects to its own container: the other end, which its listener gets only when this one is ready too. */
  otherEnd?: { readonly listener: TcpSocket; readonly socket: TcpSocket } | undefined;
  /** The connections that wait for `accept`, and how many of them the program has allowed. */
  readonly queue: TcpSocket[];
  backlog: number;
}

/** The fields of IPv6 that a sender may set for one datagram. */
export interface DatagramHeader {
  readonly hops?: number | undefined;
  readonly trafficClass?: number | undefined;
}

export interface Datagram<Address> {
  readonly from: Address;
  readonly content: string | Uint8Array;
  readonly header?: DatagramHeader | undefined;
}

export interface UdpSocket extends InternetSocket {
  readonly kind: 'udp';
  readonly received: Datagram<SocketAddress>[];
  /** Whether it has asked the host for its port, so that anybody can send to it. */
  isOpen: boolean;
}

export interface PeerCredentials {
  readonly pid: number;
  readonly uid: number;
  readonly gid: number;
}

/** What goes with a write to a Unix socket. Each file has a reference for as long as it is on its way. */
export interface Enclosures {
  readonly credentials: PeerCredentials;
  readonly files?: readonly Description[] | undefined;
}

export interface UnixSocket extends SocketBase {
  readonly kind: 'unix';
  readonly type: 'stream' | 'datagram' | 'packet';
  /** Its address, which is empty until it is bound, and the key under which it is found by that. */
  name: string;
  key: string | undefined;
  peer: UnixSocket | undefined;
  isClosed: boolean;
  /** Those of the process at the other end when it connected. A listener has its own. */
  credentials: PeerCredentials | undefined;
  /** What each write has brought, with the socket whose send buffer it takes up. */
  readonly received: { readonly sender: UnixSocket; bytes: Uint8Array; enclosures: Enclosures }[];
  unreadByPeerBytes: number;
  /** The connections that wait for `accept`, if it listens. */
  queue: UnixSocket[] | undefined;
  backlog: number;
}

/** A socket on which a program asks the kernel for its interfaces. */
export interface NetlinkSocket extends SocketBase {
  readonly kind: 'netlink';
  readonly type: 'raw' | 'datagram';
  /** Its address, which is 0 until it has one, and the groups that it has joined. Nothing ever happens in those. */
  port: number;
  groups: number;
  readonly received: Uint8Array[];
}

export type AnySocket = TcpSocket | UdpSocket | UnixSocket | NetlinkSocket;

/** The address of a socket: of the Internet, the name of a Unix socket, or a port of netlink. */
export type AnyAddress = SocketAddress | string | number;

/** What a read has got. */
export interface Received {
  readonly count: number;
  /** The size of a whole datagram, which may be more than was copied. */
  readonly size?: number;
  readonly from?: AnyAddress;
  readonly header?: DatagramHeader | undefined;
  readonly credentials?: PeerCredentials | undefined;
  /** The reader has a reference to each of them. */
  readonly files?: readonly Description[] | undefined;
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
  readonly listeners: Map<number, TcpSocket[]>;
  /** The address at which the host has each port open. */
  readonly openPorts: { readonly tcp: Map<number, string>; readonly udp: Map<number, string> };
  /** The sockets that are connecting to the pod itself, by their ports. */
  readonly ownClients: Map<number, TcpSocket>;
  /** By the port and the peer's address. */
  readonly udpPeers: Map<string, UdpPeer>;
  readonly unixNames: Map<string, UnixSocket>;
  /** The files in messages that nobody will read. The kernel releases them. */
  readonly undelivered: Description[];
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
    openPorts: { tcp: new Map(), udp: new Map() },
    ownClients: new Map(),
    undelivered: [],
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

export function isListening(socket: AnySocket): boolean {
  return socket.kind === 'tcp' ? socket.stage === 'listening' : socket.kind === 'unix' && socket.queue !== undefined;
}

/** Returns the error of a socket. As on Linux, only one call gets it. */
export function takeError(socket: SocketBase): CallError | undefined {
  const { error } = socket;
  socket.error = undefined;
  return error;
}
