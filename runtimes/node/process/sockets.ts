/**
 * Between the frames of Node's bindings and the kernel's sockets. Each socket has a descriptor, and is in one epoll, whose
 * events become frames. The bindings buffer what they get, and say when the program has read it.
 */

import { type CallError, CallFailure } from '../../../kernel/calls/errors.ts';
import { type Epoll, pollEvents } from '../../../kernel/calls/readiness.ts';
import { addDescriptor, freeDescriptor } from '../../../kernel/descriptors.ts';
import { addInterest, makeEpoll, takeEvents } from '../../../kernel/epoll.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { KernelState } from '../../../kernel/kernel-state.ts';
import { type OptionName, setOption } from '../../../kernel/sockets/options.ts';
import { anyIp } from '../../../kernel/sockets/ports.ts';
import { type TcpSocket, takeError, type UdpSocket } from '../../../kernel/sockets/sockets.ts';
import * as tcp from '../../../kernel/sockets/tcp.ts';
import * as udp from '../../../kernel/sockets/udp.ts';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import type { SocketAddress } from '../../../protocol/messages/network.ts';
import type { KernelProcess } from '../../process/process-state.ts';
import type { TextFrame } from '../channel.ts';

/** A socket, with what the bindings have heard of it. */
interface KnownSocket<Socket> {
  readonly fd: number;
  readonly socket: Socket;
  stage?: 'connecting' | 'open' | 'ended';
  /** Whether a write waits for room. */
  isWaiting?: boolean;
}

export interface SocketTable {
  readonly epoll: Epoll;
  /** By the numbers of their streams, which are even for those that were accepted. */
  readonly connections: Map<number, KnownSocket<TcpSocket>>;
  /** By their ports. */
  readonly listeners: Map<number, KnownSocket<TcpSocket>>;
  readonly udpPorts: Map<number, KnownSocket<UdpSocket>>;
  acceptedCount: number;
}

/** The bindings do not pass on what the program asks for. */
const backlog = 4096;
/** The bindings' names for errors. Any other is a reset. */
const errorNames: Partial<Record<CallError, string>> = {
  'Connection refused': 'refused',
  'No route to host': 'unreachable',
  'Connection timed out': 'timeout',
};

/** Gives a new process its epoll. */
export function initialSockets({ process: { descriptors } }: KernelState): SocketTable {
  const epoll = makeEpoll();
  addDescriptor(descriptors, epoll, true);
  return { epoll, connections: new Map(), listeners: new Map(), udpPorts: new Map(), acceptedCount: 0 };
}

/** The sockets of a process during one step. */
export class NodeSockets {
  readonly #process: KernelProcess;
  readonly #kernel: Kernel;
  readonly #table: SocketTable;

  constructor(process: KernelProcess, kernel: Kernel, table: SocketTable) {
    this.#process = process;
    this.#kernel = kernel;
    this.#table = table;
  }

  /** Returns the frames for all that has happened to the sockets. */
  collect(): TextFrame[] {
    const frames: TextFrame[] = [];
    takeEvents(this.#table.epoll, Number.POSITIVE_INFINITY, ({ file, tag: [id] }) => {
      const socket = file as TcpSocket | UdpSocket;
      if (socket.kind === 'udp') collectDatagrams(id, socket, frames);
      else if (socket.stage === 'listening') this.#acceptAll(socket, frames);
      else this.#collectStream(id, frames);
    });
    return frames;
  }

  #acceptAll(listener: TcpSocket, frames: TextFrame[]): void {
    this.#kernel.call(0, () => {
      while (listener.queue.length > 0) {
        freeDescriptor(this.#kernel.process.descriptors);
        const socket = tcp.acceptTcp(this.#kernel.network, listener) as TcpSocket;
        const id = 2 * ++this.#table.acceptedCount;
        this.#add(this.#table.connections, id, socket).stage = 'open';
        frames.push({ kind: 'accept', id, head: `${format(socket.local)} ${format(socket.remote)}` });
      }
    });
  }

  #collectStream(id: number, frames: TextFrame[]): void {
    const known = this.#table.connections.get(id) as KnownSocket<TcpSocket>;
    const { socket } = known;
    if (known.stage === 'connecting' && socket.wasConnected) {
      const isPlain = socket.link !== undefined && this.#process.carriesHttp(socket.link);
      frames.push({ kind: 'open', id, head: `${format(socket.local)} ${isPlain ? 'http' : 'bytes'}` });
      known.stage = 'open';
    }
    for (const chunk of socket.received.splice(0)) frames.push({ kind: 'data', id, body: textOf(chunk) });
    if (known.isWaiting && !socket.isFull) {
      frames.push({ kind: 'writable', id });
      known.isWaiting = false;
    }
    if (known.stage === 'open' && socket.hasPeerEnded) {
      frames.push({ kind: 'end', id });
      known.stage = 'ended';
    }
    const error = takeError(socket);
    if (error !== undefined) frames.push({ kind: 'end', id, head: errorNames[error] ?? 'reset' });
  }

  /** Takes room in the send buffer for a frame of data. A request to the API has no socket, and no limit. */
  reserve(id: number, bytes: number): number {
    const known = this.#table.connections.get(id);
    if (known === undefined) return bytes;
    const room = tcp.reserveTcp(this.#kernel.network, known.socket, bytes);
    known.isWaiting = room === 0;
    return room;
  }

  consume(id: number, bytes: number): void {
    const link = this.#table.connections.get(id)?.socket.link;
    if (link !== undefined) this.#kernel.host.consume(link, bytes);
  }

  /** Does what a frame asks for. Returns false if it is not about a socket. */
  carryOut(frame: TextFrame): boolean {
    const outcome = this.#kernel.call(0, () => this.#carryOutOnConnection(frame) || this.#carryOutOnPort(frame));
    if (!(outcome instanceof CallFailure)) return outcome === true;
    // The bindings have told the program that it has worked. They expect an end to fail if the connection is over.
    if (frame.kind !== 'end') this.#kernel.host.notSimulated(`the error "${outcome.error}" of a socket`);
    return true;
  }

  #carryOutOnConnection({ kind, id, head = '', body = '', bytes = 0 }: TextFrame): boolean {
    const { network } = this.#kernel;
    const { connections } = this.#table;
    if (kind === 'connect') {
      const [ip = '', port, localPort] = head.split(' ');
      const socket = tcp.makeTcpSocket(network.state, 'ipv4');
      // The bindings keep the ports apart.
      if (localPort !== undefined) socket.local = { ip: anyIp, port: Number(localPort) };
      tcp.connectTcp(network, socket, { ip, port: Number(port) });
      this.#add(connections, id, socket).stage = 'connecting';
      return true;
    }
    const socket = connections.get(id)?.socket;
    if (socket === undefined) return false;
    if (kind === 'data') {
      if (socket.link !== undefined) network.host.write(socket.link, body, bytes);
    } else if (kind === 'option' && head === 'endedTls') {
      if (socket.link !== undefined) this.#process.noteEndedTls(socket.link);
    } else if (kind === 'option') {
      const [name, value] = head.split(' ');
      setOption(network, socket, name as OptionName, Number(value));
    } else if (kind === 'end') tcp.shutDownTcp(network, socket, false, true);
    else if (kind === 'close') this.#close(connections, id);
    else return false;
    return true;
  }

  #carryOutOnPort({ kind, id: port, head = '', body = '' }: TextFrame): boolean {
    const { network } = this.#kernel;
    const { listeners, udpPorts } = this.#table;
    const udpSocket = udpPorts.get(port)?.socket;
    if (kind === 'serve') {
      const socket = tcp.makeTcpSocket(network.state, 'ipv4');
      // As libuv does.
      setOption(network, socket, 'reuseAddress', 1);
      tcp.bindTcp(network, socket, { ip: head, port });
      tcp.listenTcp(network, socket, backlog);
      this.#add(listeners, port, socket);
    } else if (kind === 'bind') {
      const socket = udp.makeUdpSocket(network.state, 'ipv4');
      udp.bindUdp(network, socket, { ip: head, port });
      this.#add(udpPorts, port, socket);
    } else if (kind === 'unlisten') this.#close(listeners, port);
    else if (kind === 'unbind') this.#close(udpPorts, port);
    else if (kind === 'associate' && udpSocket)
      udp.connectUdp(network, udpSocket, head === '' ? undefined : parse(head));
    else if (kind === 'datagram' && udpSocket) udp.sendDatagram(network, udpSocket, parse(head), body);
    else return false;
    return true;
  }

  #add<Socket extends TcpSocket | UdpSocket>(sockets: Map<number, KnownSocket<Socket>>, id: number, socket: Socket) {
    const known: KnownSocket<Socket> = { fd: this.#kernel.add(socket, true), socket };
    const watch = { events: pollEvents.in | pollEvents.out, isEdge: true, isOnce: false, tag: [id, 0] } as const;
    addInterest(this.#kernel.state.waits, this.#table.epoll, known.fd, socket, watch);
    sockets.set(id, known);
    return known;
  }

  /** The program may have closed its descriptor by the number, and got that again for a file. */
  #close(sockets: Map<number, KnownSocket<unknown>>, id: number): void {
    const known = sockets.get(id);
    sockets.delete(id);
    if (known !== undefined && known.socket === this.#kernel.process.descriptors.open.get(known.fd)?.file)
      this.#kernel.close(known.fd);
  }
}

/** A frame without a body says that the peer's port is closed. */
function collectDatagrams(port: number, socket: UdpSocket, frames: TextFrame[]): void {
  for (const { from, content } of socket.received.splice(0))
    frames.push({ kind: 'datagram', id: port, head: format(from), body: textOf(content) });
  if (takeError(socket) !== undefined) frames.push({ kind: 'datagram', id: port, head: format(socket.remote) });
}

function textOf(chunk: string | Uint8Array): string {
  return typeof chunk === 'string' ? chunk : decodeBytes(chunk);
}

function format(address: SocketAddress | undefined): string {
  return `${address?.ip}:${address?.port}`;
}

function parse(address: string): SocketAddress {
  const [ip = '', port] = address.split(':');
  return { ip, port: Number(port) };
}
