/** The handles of TCP, and of Unix sockets. Those, and IPv6 on loopback, work only within the process. */

import type { TextFrame } from '../../channel.ts';
import { errnoOf, type Internal } from '../internals.ts';
import { omit, send, setup } from '../kernel.ts';
import { defer, inContext } from '../loop.ts';
import { refuse } from '../refusals.ts';
import { type Address, addressOf, freePort, isOwnAddress, withoutMapping } from './addresses.ts';
import { ApiWire, isApiServer } from './api-wire.ts';
import { Stream } from './stream.ts';
import { KernelWire, localWires, type Wire } from './wires.ts';

/** The ports and paths at which the process listens. */
const listeners = new Map<number | string, Socket>();
const loopback6 = '::1';

/** A socket, which may listen. */
abstract class Socket extends Stream {
  declare onconnection: (status: number, client: Socket) => void;
  protected key: number | string | undefined;
  #onConnection: ((make: () => Socket) => void) | undefined;

  override isActive(): boolean {
    return (this.#onConnection !== undefined && this.isReferenced) || super.isActive();
  }

  open(): never {
    return refuse('a socket from a descriptor');
  }

  listen(): number {
    if (this.key === undefined) return errnoOf('EINVAL');
    if ((listeners.get(this.key) ?? this) !== this) return errnoOf('EADDRINUSE');
    listeners.set(this.key, this);
    this.#onConnection = inContext((make) => this.onconnection(0, make()));
    this.hold();
    return 0;
  }

  /** Hands the program a connection, whose handle is made in the context of the listener. */
  accept(make: () => Socket): void {
    this.#onConnection?.(make);
  }

  protected beginConnect(request: Internal, onOpen: (head: string) => void = () => {}): void {
    this.onOpen = inContext((status, head = '') => {
      this.onOpen = undefined;
      if (status === 0) onOpen(head);
      request.oncomplete(status, this, request, true, true);
    });
    this.hold();
  }

  /** Connects to a listener of this process, or fails with an error of the kernel. */
  protected connectLocally(listener: Socket | undefined, makeServer: () => Socket): void {
    defer(() => {
      if (this.isClosed) return;
      if (listener === undefined || listener.isClosed) return this.receive({ kind: 'end', head: 'refused' });
      const [near, far] = localWires(this, this);
      this.attach(near);
      listener.accept(() => attached(makeServer(), far));
      this.receive({ kind: 'open' });
    });
  }

  override close(done?: () => void): void {
    if (this.#onConnection !== undefined && !this.isClosed) listeners.delete(this.key as number);
    super.close(done);
  }
}

function attached<Kind extends Stream>(socket: Kind, wire: Wire): Kind {
  socket.attach(wire);
  return socket;
}

export class TCP extends Socket {
  local: Address | undefined;
  remote: Address | undefined;
  #isServed = false;
  /** What was set before it had a connection. */
  #options: string[] = [];

  get resourceName(): string {
    return this.#isServed ? 'TCPServerWrap' : 'TCPSocketWrap';
  }

  bind(ip: string, port: number): number {
    if (!isOwnAddress(ip)) return errnoOf('EADDRNOTAVAIL');
    this.key = port || freePort((one) => listeners.has(one));
    this.local = addressOf(ip, this.key);
    return 0;
  }

  bind6(ip: string, port: number): number {
    return this.bind(ip, port);
  }

  override listen(): number {
    if (this.local === undefined) this.bind('0.0.0.0', 0);
    const { address, port } = this.local as Address;
    const status = super.listen();
    if (status !== 0 || this.#isServed) return status;
    if (address === loopback6) omit('a port for IPv6');
    else send({ kind: 'serve', id: port, head: address === '::' ? '0.0.0.0' : withoutMapping(address) });
    this.#isServed = true;
    return 0;
  }

  connect(request: Internal, given: string, port: number): number {
    if (listeners.has(this.local?.port ?? 0)) return errnoOf('EADDRINUSE');
    const ip = given === '0.0.0.0' ? '127.0.0.1' : given;
    this.beginConnect(request, (head) => {
      const [localIp = '', localPort] = head.split(/[: ]/);
      this.local = addressOf(localIp, Number(localPort));
      this.remote = addressOf(ip, port);
      for (const option of this.#options.splice(0)) this.#setOption(option);
    });
    const to = [ip, port, ...(this.local === undefined ? [] : [this.local.port])].join(' ');
    this.attach(isApiServer(ip, port) ? new ApiWire(this, ip, port) : new KernelWire(this, to));
    return 0;
  }

  connect6(request: Internal, ip: string, port: number): number {
    if (withoutMapping(ip) !== ip) return this.connect(request, withoutMapping(ip), port);
    if (ip !== loopback6 && ip !== '::') return errnoOf('ENETUNREACH');
    const listener = listeners.get(port) as TCP | undefined;
    if (listener === undefined) omit('IPv6 between the containers of a pod');
    const local = addressOf(loopback6, this.local?.port ?? freePort());
    const remote = addressOf(loopback6, port);
    this.beginConnect(request, () => Object.assign(this, { local, remote }));
    const server = () => Object.assign(new TCP(), { local: remote, remote: local });
    this.connectLocally(listener?.local?.family === 'IPv6' ? listener : undefined, server);
    return 0;
  }

  getsockname(into: object): number {
    Object.assign(into, this.local ?? (this.onOpen && addressOf(setup.ip, 0)));
    return (this.local ?? this.onOpen) ? 0 : errnoOf('EBADF');
  }

  getpeername(into: object): number {
    Object.assign(into, this.remote);
    return this.remote === undefined ? errnoOf('ENOTCONN') : 0;
  }

  setNoDelay(): number {
    return 0;
  }

  /** With the interval and the count that libuv sets. */
  setKeepAlive(isOn: boolean, seconds: number, interval = 1, count = 10): number {
    this.#setOption(`keepAlive ${Number(isOn)}`);
    if (isOn && seconds > 0)
      for (const option of [`keepIdle ${seconds}`, `keepInterval ${interval}`, `keepCount ${count}`])
        this.#setOption(option);
    return 0;
  }

  #setOption(option: string): void {
    if (this.wire === undefined || this.onOpen !== undefined) this.#options.push(option);
    else this.wire.send('option', option);
  }

  reset(done: () => void): number {
    this.#setOption('linger 0');
    this.close(done);
    return 0;
  }

  override close(done?: () => void): void {
    if (this.#isServed && !this.isClosed) send({ kind: 'unlisten', id: this.key as number });
    super.close(done);
  }
}

/** Hands a connection to the listener of a port. Returns its handle, or undefined if nothing listens there. */
function acceptAt(local: string, remote: string, wire: Wire): TCP | undefined {
  const [localIp = '', port] = local.split(':');
  const [remoteIp = '', remotePort] = remote.split(':');
  const listener = listeners.get(Number(port)) as TCP | undefined;
  const mapped = (ip: string) => (listener?.local?.family === 'IPv6' ? `::ffff:${ip}` : ip);
  let socket: TCP | undefined;
  listener?.accept(() => {
    socket = attached(new TCP(), wire);
    socket.local = addressOf(mapped(localIp), Number(port));
    socket.remote = addressOf(mapped(remoteIp), Number(remotePort));
    return socket;
  });
  return socket;
}

export function acceptConnection({ id, head = '' }: TextFrame): void {
  const [local = '', remote = ''] = head.split(' ');
  const wire = new KernelWire({ receive() {} }, id);
  wire.consume(0);
  if (acceptAt(local, remote, wire) !== undefined) return;
  wire.send('option', 'linger 0');
  wire.send('close');
}

class Pipe extends Socket {
  readonly resourceName = 'PipeWrap';

  bind(path: string): number {
    omit('a Unix socket between processes');
    this.key = path;
    return listeners.has(path) ? errnoOf('EADDRINUSE') : 0;
  }

  fchmod(): number {
    return 0;
  }

  connect(request: Internal, path: string): number {
    const listener = listeners.get(path);
    this.beginConnect(request);
    if (listener !== undefined) this.connectLocally(listener, () => new Pipe());
    else {
      omit('a Unix socket between processes');
      defer(() => this.isClosed || this.onOpen?.(errnoOf('ENOENT')));
    }
    return 0;
  }
}

/** Replace the bindings `tcp_wrap` and `pipe_wrap`. */
export const tcpCalls = () => ({ TCP });
export const pipeCalls = () => ({ Pipe });
