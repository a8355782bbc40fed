/** Messages of a node's network: addresses and packets; also name resolution. */

import type { NetworkPolicyEgressRule } from '../api-types/networking-v1.ts';
import type { Message } from '../message.ts';
import type { Labels } from '../objects.ts';
import type { DnsQuestion, DnsResponse } from './dns-records.ts';
import type { TlsExpectation } from './egress.ts';

export interface SocketAddress {
  ip: string;
  port: number;
}

/**
 * An open TCP connection, as both of its ends know it. Its messages go from one end to the other: routes, Services and
 * policies were asked when it was opened. All connections of a client to a server by the same way share one object.
 */
export interface TcpConnection {
  /** The container that serves it, by its address and its ID. */
  readonly server: string;
  readonly process: string;
  /** The pause containers and networks between client and server, from the client, and from the server. */
  readonly way: readonly string[];
  readonly wayBack: readonly string[];
  /** The server keeps track of its connections, so the client sends it `connection.release` too. */
  readonly isTracked?: true;
  /** The server reads and writes bytes, and not whole requests and responses. */
  readonly isRaw?: true;
}

/** What a packet carries: the opening of a TCP connection, an HTTP-like exchange or bytes over it, or a datagram. */
export type Payload =
  /**
   * Opens a connection (SYN). It passes all hops, as every packet without an open connection does. With `lookup` it has
   * queries to a DNS server in a pod instead, over UDP. The server answers its client directly. With `isRaw` the
   * client can send bytes. `streamOf` has the ID of the client's container if its socket is a stream, with Linux's buffers.
   */
  | { kind: 'open'; bytes: number; lookup?: Lookup; isRaw?: true; streamOf?: string }
  /** Bytes on an open connection, as the text of `byte-text.ts`, or the reply to a datagram. `isLast` is TCP's FIN. */
  | {
      kind: 'data';
      bytes: number;
      text: string;
      isLast?: true;
      /** A stream has sent it, and expects a `packet.ack`. */
      isOfStream?: true;
      fillsWindow?: true;
      /** From a server's stream: the way for a reset. */
      connection?: TcpConnection;
    }
  /** A UDP datagram to a port on which somebody may listen. It passes all hops, and so does a reply. */
  | { kind: 'datagram'; bytes: number; text: string }
  /** The kernel of the server's pod has opened it (SYN-ACK), whatever its program is doing. */
  | { kind: 'accepted'; bytes: number; connection: TcpConnection; isOfStream?: true }
  /** A request on an open connection, or one that opens its own. */
  | {
      kind: 'request';
      method: string;
      path: string;
      host: string;
      bytes: number;
      /**
       * Headers of a request from outside, with names in lower case.
       * The response to it then has headers and content too.
       */
      headers?: Readonly<Record<string, string>>;
      content?: string;
      isBase64?: boolean;
      /** Whether the client can read the content of the response as a stream. Only real servers send one. */
      isStreamed?: boolean;
      /** Set for a request over TLS. Only real servers and users' programs can have a certificate. */
      tls?: TlsExpectation;
      /** The ms that are left of the client's deadline (`grpc-timeout`). */
      timeoutMs?: number;
      /** For a request without a connection: after how many ms its client gives up and closes. */
      patienceMs?: number;
      /** Its client is a socket, so the response may be one that `continues`. */
      takesBytes?: true;
      /** The calls that have led to this one, while a ring of calls is suspected. */
      callers?: readonly string[];
      /**
       * Makes a `CONNECT` an HTTP/2 ping, which the program answers and not its kernel: with 429 if it comes too early.
       * `sinceMs` is the time since the last ping, if the server has sent no response since. With `content` it
       * has bytes that are not HTTP: the answer is 400, or 200 with the bytes of the server.
       */
      ping?: { sinceMs?: number; hasCalls?: boolean };
      /** Makes a `CONNECT` open a connection if the server reads bytes. */
      isRaw?: true;
    }
  | {
      kind: 'response';
      status: number;
      bytes: number;
      /** The name of the pod that responded. */
      body?: string;
      headers?: Readonly<Record<string, string>>;
      content?: string;
      isBase64?: boolean;
      /** The server closes the connection after it (`Connection: close`). */
      closes?: boolean;
      /** It is only a head. From now on the connection carries `data`: any after an upgrade, and else the body in chunks. */
      continues?: true;
      /** Where the client reads the content, if it is streamed (`content.read`). */
      stream?: { server: string; stream: number };
    }
  /** A TCP reset: nothing listens there (`refused`), or an ICMP answer: no route, no endpoints (`unreachable`). */
  | {
      kind: 'reset';
      reason: 'refused' | 'unreachable';
      /** Why a server that was reached has not responded, as its client says it: a wrong certificate, a broken connection. */
      message?: string;
    };

/** A pod, as NetworkPolicies select it. */
export interface PodIdentity {
  readonly namespace: string;
  readonly labels: Labels;
}

/** The pod that opens a connection. Its node tells the node of the server, which cannot know all pods. */
export interface ConnectionClient extends PodIdentity {
  /** The rules that depend on the server's labels or port names: one of them must admit the server. */
  readonly egress?: readonly NetworkPolicyEgressRule[];
}

export interface Packet {
  /** The ID of the connection: unique in the cluster, made by its client from its address and a count. */
  flow: string;
  protocol: 'TCP' | 'UDP';
  src: SocketAddress;
  dst: SocketAddress;
  /** The address of the client. Replies to an address outside the cluster go here. */
  origin: string;
  /** The original destination, if it was translated (DNAT). Replies have it as their source. */
  originalDst?: SocketAddress | undefined;
  /**
   * The node network that replies must pass through, if it has translated the source (SNAT), and the original source.
   */
  via?: string | undefined;
  originalSrc?: SocketAddress | undefined;
  /** The client of a new connection between nodes, if it is a pod and the cluster has NetworkPolicies. */
  client?: ConnectionClient | undefined;
  /** The number of routers passed. A packet is dropped after 16. */
  hops: number;
  /** The addresses that the opening of a connection has passed so far. */
  way?: readonly string[] | undefined;
  /** The open connection that the packet belongs to. Without one it goes from hop to hop. */
  connection?: TcpConnection | undefined;
  /** On an open connection: the client's number for the request, also in the answer. */
  exchange?: number;
  payload: Payload;
  /**
   * A probe's request on a new connection. If it reaches the pause container, as it does while a fault is in force, it
   * gets only the handshake, and is sent again.
   */
  needsHandshake?: true;
}

/** A packet on its way: from the sender to its network, from network to network, and to the receiver. */
export type PacketForward = Message<'packet.forward', Packet>;

/**
 * Tells each client once that a container has closed its connections. With `isIdleOnly`, requests in flight are still
 * answered, as after SIGTERM. Otherwise the process has exited. With `flow`, it is about that connection only.
 */
export type ConnectionsEnded = Message<
  'connections.ended',
  {
    process: string;
    isIdleOnly: boolean;
    flow?: string;
    /** The flows that end with a reset, since the process was killed before it had read their data. */
    resets?: readonly string[];
    /** Set for the end of streams, which faults treat like a packet. */
    direction?: PacketDirection;
  }
>;
/** The address of a connection's client, and which way a message goes. */
export interface PacketDirection {
  origin: string;
  isToServer: boolean;
}
/**
 * A packet without data between the kernels of two containers, of which one has a stream: a TCP socket with Linux's
 * buffers. It says what has arrived, and up to which byte the stream may send. Faults treat it like any other packet.
 */
export type PacketAck = Message<
  'packet.ack',
  PacketDirection & {
    flow: string;
    number?: number;
    receivedBytes?: number;
    windowEnd?: number;
    /** Asks for a reset if the receiver no longer has this connection. Without `number`, it asks for an acknowledgement too. */
    probe?: TcpConnection;
    /** Set while the sender has a linger of 0. */
    resetsAtEnd?: true;
    /** The answer to a probe of a connection that is gone. */
    isReset?: true;
  }
>;
/** Tells a pause container of a server to which a container has a stream. If the container is killed, the server is told. */
export type ConnectionTrack = Message<'connection.track', { process: string; connection: TcpConnection }>;
/**
 * A client has closed a connection. The networks on its path, and its server, stop tracking it. With `isOpening` its
 * SYN had no answer, and each network tells the next. With `isReset` the server gets a reset, and not the end of the data.
 */
export type ConnectionRelease = Message<'connection.release', { flow: string; isOpening?: true; isReset?: true }>;

/**
 * Allocates an address for a pod from the node's pod CIDR. Packets to it go to `pause`. Reply: `address.allocated` or
 * `address.refused`.
 */
export type AddressAllocate = Message<
  'address.allocate',
  { podUid: string; sandboxId: string; pause: string; hostNetwork: boolean }
>;
/** The allocated address. The pod's programs send DNS lookups to `dns`: the node's network, which forwards them. */
export type AddressAllocated = Message<'address.allocated', { ip: string; dns: string }>;
export type AddressRefused = Message<'address.refused', { message: string }>;
/** Releases the address of a sandbox. Reply: `address.released`. */
export type AddressRelease = Message<'address.release', { sandboxId: string }>;
export type AddressReleased = Message<'address.released', { sandboxId: string }>;

/**
 * The pod's network namespace is gone, because the actor of its pause container has ended.
 * Its address is unreachable until it is released.
 */
export type LinkLost = Message<'link.lost', { sandboxId: string }>;

/**
 * Asks a node's network for its subnet: the node's pod CIDR, empty until the node has one. Reply: `subnet.described`.
 */
export type SubnetDescribe = Message<'subnet.describe', undefined>;
/**
 * The node's pod CIDR. The network also sends it to the runtime as a request, when the node gets its subnet. Reply:
 * `subnet.noted`.
 */
export type SubnetDescribed = Message<'subnet.described', { podCIDR: string }>;
export type SubnetNoted = Message<'subnet.noted', undefined>;

/**
 * A container asks its pause container to listen on a port of the pod's network namespace. Reply: `port.listening` or
 * `port.refused`.
 */
export type PortListen = Message<
  'port.listen',
  {
    port: number;
    container: string;
    containerId: string;
    hostPort?: HostPort;
    moreHostPorts?: readonly HostPort[];
    tracksConnections?: true;
    /** Set if the program reads bytes, and not HTTP. With `both`, it reads bytes only from clients that send them. */
    protocol?: 'tcp' | 'udp' | 'both';
    /** The only address at which it listens. */
    ip?: string;
  }
>;
/** A port of a node: a number for TCP on all its addresses, and else `ADDRESS:PORT/PROTOCOL`. */
export type HostPort = number | string;
export type PortListening = Message<'port.listening', { port: number }>;
/** Asks a pause container for the pod's open ports. Reply: `ports.listed`. */
export type PortsList = Message<'ports.list', undefined>;
/** Each entry has the form `tcp 0.0.0.0:80`. */
export type PortsListed = Message<'ports.listed', { ports: readonly string[] }>;
/** Another container of the pod already listens on the port, which is negative for UDP: EADDRINUSE. */
export type PortRefused = Message<'port.refused', { port: number; message: string }>;
/**
 * Closes the ports of a container, and all their connections unless `connections` is `idle` or `none`. The container
 * sends it, or the runtime if the container has died. With `port`, which is negative for UDP, it closes only that one.
 * `resets` has the flows with unread data.
 */
export type PortClose = Message<
  'port.close',
  { container: string; connections?: 'idle' | 'none'; port?: number; resets?: readonly string[] }
>;
/**
 * Forwards `hostPort` on the node's address to a pod (the role of the portmap plug-in; also for host-network pods).
 * Reply: `host-port.opened`.
 */
export type HostPortOpen = Message<'host-port.open', { sandboxId: string; hostPort: HostPort; port: number }>;
export type HostPortOpened = Message<'host-port.opened', { hostPort: HostPort }>;
/** Stops forwarding these host ports to a pod. */
export type HostPortClose = Message<'host-port.close', { sandboxId: string; hostPorts: readonly HostPort[] }>;

/** Sets the addresses that a pod on the host network adds to its node, as with `ip address add`. */
export type AddressesBind = Message<'addresses.bind', { pause: string; addresses: readonly string[] }>;

/** The queries of a look-up that the resolver of a pod sends, all in one message. */
export interface DnsQueries {
  /** The absolute names to try, in order. By default the server adds the search path of a pod in `namespace`. */
  names?: readonly string[];
  /** The types of records that are asked for each name: 2 for A and AAAA, which is the default for `A`. */
  types?: number;
  /** The address of the server, if it is not the cluster's DNS. */
  server?: string;
  /** Counts the tries from 1. The later ones repeat only what was lost. */
  tries?: number;
  /** The packets that the message stands for, each of which can be lost. */
  packets?: number;
  /** The local port of a program that keeps one socket for all look-ups. By default each try has a new one. */
  port?: number;
  /** The one type of records that a tool such as `dig` asks for. The reply then has the whole `response`. */
  question?: DnsQuestion;
}

/**
 * Resolves a name by the cluster's DNS. `namespace` is the client's, for its search path. Reply: `name.resolved` or
 * `name.refused`.
 */
export type NameResolve = Message<'name.resolve', { name: string; namespace: string; type: 'A' | 'SRV' } & DnsQueries>;
/** A request for a name, as far as its answer needs it. */
export type Lookup = Pick<NameResolve, 'from' | 'request' | 'body'>;
export interface ServiceRecord {
  target: string;
  port: number;
}
export type NameResolved = Message<
  'name.resolved',
  {
    name: string;
    addresses: readonly string[];
    services?: readonly ServiceRecord[];
    ttlSeconds: number;
    packets?: number;
    response?: DnsResponse;
  }
>;
/**
 * The lookup found no address. `UNREACHABLE` comes from a kernel, not from a DNS server: nothing listens there, or the
 * Service has no pods. The resolver then retries at once.
 */
export type NameRefused = Message<
  'name.refused',
  {
    name: string;
    code: 'NXDOMAIN' | 'SERVFAIL' | 'NOERROR' | 'REFUSED' | 'UNREACHABLE';
    packets?: number;
    response?: DnsResponse;
    /** The cluster has DNS servers of its own. Clients outside reach them by any node. */
    isInPods?: true;
  }
>;
