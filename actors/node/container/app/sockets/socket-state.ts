/** The listeners and sockets of a process. */

import type { TcpStream } from '../../../../../kernel/sockets/stream-state.ts';
import type { Packet, SocketAddress } from '../../../../../protocol/messages/network.ts';
import type { HttpReader } from '../../../../network/http/http-reader.ts';
import type { ClientLayer, ListenProtocol, ServedRequest } from '../../../../programs/built-in-program.ts';
import type { Socket, SocketError } from '../../../../programs/program.ts';
import type { Purpose } from '../purpose.ts';

/** A port that a program has opened. Without an owner it is closed again. */
export interface Listener {
  owner: Purpose | undefined;
  readonly protocol: ListenProtocol;
  /** The only address at which it listens. */
  readonly ip?: string;
  /** Set if its sockets are streams. */
  backlog?: Backlog;
}

/** How many connections of a port wait for the program to accept them, and the handshakes that wait for room. */
export interface Backlog {
  count: number;
  readonly overflow: Packet[];
}

/** One end of a TCP connection, or of the datagrams between two ports. */
export interface OpenSocket {
  /** The flow of its packets. That of a server has a prefix, since a process can have both ends. */
  readonly id: string;
  readonly protocol: Socket['protocol'];
  readonly isServer: boolean;
  readonly port: number;
  peer: SocketAddress;
  /** Undefined once its program has closed it. */
  owner: Purpose | undefined;
  /** A packet of its flow to the server, from which all others are made. A client has none until it is connected. */
  packet?: Packet;
  /** What a client has sent before it was connected. */
  unsent?: string[];
  /** What has arrived over TCP since the program last ran. */
  arrived?: string;
  timer?: SocketTask | undefined;
  /** A client's socket becomes a stream when it is connected. */
  readonly wantsStream?: true;
  stream?: TcpStream;
  /** Where a stream waits until its program accepts it. */
  backlog?: Backlog | undefined;
  /** If either end is a stream: the bytes that have arrived, and the acknowledgements that were sent. */
  receivedBytes?: number;
  ackCount?: number;
  /** For the notes of a TCP client, until it has ended: the HTTP request without an answer, or '', and since when. */
  client?: { readonly host: string; line: string; sinceMs: number } | undefined;
  /** Whether this end has finished sending, whether the other end has, and whether that no longer reads either. */
  hasEnded?: boolean;
  hasPeerEnded?: boolean;
  isPeerGone?: boolean;
  /** Set if its server takes whole requests. */
  http?: WholeRequests | undefined;
  /** Set if its client sends whole requests. */
  simulated?: SimulatedClient;
}

/** The requests that a program writes to a described server. */
export interface WholeRequests {
  /** The bytes that are not read yet, and those of the next request while they may be another protocol. */
  text: string;
  opening?: string;
  reader?: HttpReader | undefined;
  /** The open request, and whether the connection ends after it. */
  request?: Packet | undefined;
  isLast?: boolean;
  hasSent?: true;
  usesTls?: true;
}

/** The request of a simulated client, while a program has not answered it. */
export interface AskedRequest {
  readonly packet: Packet;
  /** Set if it has passed the container's queue and its described workload. */
  readonly served: ServedRequest | undefined;
  readonly reader: HttpReader;
  /** That of the response, for an error. */
  firstLine?: string;
}

/** The other end of a program's socket, if that is a simulated client. */
export interface SimulatedClient {
  asked?: AskedRequest | undefined;
  hasAsked: boolean;
  /** What the program has written before the first request. */
  early: string;
  layer?: ClientLayer | undefined;
  /** Set if the client does not know this socket, so that it is closed here. */
  isApart?: true;
  /** Whose next request may use it then. */
  keptFor?: string | undefined;
  /** The sockets of further requests on the same connection. */
  others?: OpenSocket[];
  /** After a response that `continues`: its request, and the reader of its body unless it was an upgrade. */
  tunnel?: { readonly packet: Packet; readonly reader: HttpReader | undefined };
  timer?: SocketTask | undefined;
}

/** What happens to a socket. The timeouts and `silence` are for the kernel. With `arrival`, the data is in the socket. */
export type SocketEvent =
  | { readonly is: 'open' | 'timeout' | 'client-timeout' | 'silence' | 'writable' | 'arrival' }
  | { readonly is: 'data'; readonly text: string }
  | { readonly is: 'close'; readonly error?: SocketError };

/** An event that is due at a time of the monotonic clock. */
export interface SocketTask {
  readonly at: number;
  readonly kind: 'socket';
  readonly socket: OpenSocket;
  readonly event: SocketEvent;
}
