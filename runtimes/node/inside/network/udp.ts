/** The handle below `node:dgram`. */

import { decodeBytes, encodeBytes } from '../../../../protocol/byte-text.ts';
import type { TextFrame } from '../../channel.ts';
import { Handle } from '../handle.ts';
import { errnoOf, type Internal } from '../internals.ts';
import { send } from '../kernel.ts';
import { inContext } from '../loop.ts';
import { refusing } from '../refusals.ts';
import { type Address, addressOf, freePort, isOwnAddress, withoutMapping } from './addresses.ts';

const ports = new Map<number, UDP>();
const datagramBytesMax = 65_507;
const bufferBytes = 212_992;

class UDP extends Handle {
  readonly resourceName = 'UDPWrap';
  readonly fd = -1;
  declare onmessage: (size: number, handle: UDP, bytes?: Buffer, from?: Address) => void;
  #local: Address | undefined;
  #peer: Address | undefined;
  #onDatagram: ((frame: TextFrame) => void) | undefined;

  override isActive(): boolean {
    return this.isReferenced && this.#onDatagram !== undefined;
  }

  bind(ip: string, given: number): number {
    if (!isOwnAddress(ip)) return errnoOf('EADDRNOTAVAIL');
    if (ports.has(given)) return errnoOf('EADDRINUSE');
    const port = Number(given) || freePort((one) => ports.has(one));
    this.#local = addressOf(ip, port);
    ports.set(port, this);
    send({ kind: 'bind', id: port, head: ip.includes(':') ? '0.0.0.0' : ip });
    this.hold();
    return 0;
  }

  bind6(ip: string, port: number): number {
    return this.bind(ip, port);
  }

  connect(ip: string, port: number): number {
    this.#peer = addressOf(ip, port);
    if (!withoutMapping(ip).includes(':'))
      send({ kind: 'associate', id: this.#local?.port ?? 0, head: `${withoutMapping(ip)}:${port}` });
    return 0;
  }

  connect6(ip: string, port: number): number {
    return this.connect(ip, port);
  }

  disconnect(): number {
    this.#peer = undefined;
    send({ kind: 'associate', id: this.#local?.port ?? 0 });
    return 0;
  }

  /** Returns one more than the size, by which Node knows that the datagram has left at once. */
  send(_: Internal, parts: Uint8Array[], _count: number, ...to: Internal[]): number {
    const [port, ip] = this.#peer === undefined ? to : [this.#peer.port, this.#peer.address];
    const bytes = Buffer.concat(parts);
    if (bytes.length > datagramBytesMax) return errnoOf('EMSGSIZE');
    if (withoutMapping(ip).includes(':')) return errnoOf('ENETUNREACH');
    send({
      kind: 'datagram',
      id: this.#local?.port ?? 0,
      head: `${withoutMapping(ip)}:${port}`,
      body: decodeBytes(bytes),
    });
    return bytes.length + 1;
  }

  send6(...args: Parameters<UDP['send']>): number {
    return this.send(...args);
  }

  recvStart(): number {
    this.#onDatagram = inContext(({ head = '', body }) => {
      const [ip = '', port] = head.split(':');
      if (this.#peer !== undefined && head !== `${withoutMapping(this.#peer.address)}:${this.#peer.port}`) return;
      const from = addressOf(this.#local?.family === 'IPv6' ? `::ffff:${ip}` : ip, Number(port));
      const bytes = body === undefined ? undefined : Buffer.from(encodeBytes(body));
      // Only a connected socket hears that the peer's port is closed.
      if (bytes !== undefined) this.onmessage(bytes.length, this, bytes, from);
      else if (this.#peer !== undefined) this.onmessage(errnoOf('ECONNREFUSED'), this);
    });
    return 0;
  }

  recvStop(): number {
    this.#onDatagram = undefined;
    return 0;
  }

  receive(frame: TextFrame): void {
    this.#onDatagram?.(frame);
  }

  getsockname(into: object): number {
    Object.assign(into, this.#local);
    return this.#local === undefined ? errnoOf('EBADF') : 0;
  }

  getpeername(into: object): number {
    Object.assign(into, this.#peer);
    return this.#peer === undefined ? errnoOf('ENOTCONN') : 0;
  }

  override close(done?: () => void): void {
    if (this.#local !== undefined && ports.delete(this.#local.port)) send({ kind: 'unbind', id: this.#local.port });
    super.close(done);
  }
}

export function receiveDatagram(frame: TextFrame): void {
  ports.get(frame.id)?.receive(frame);
}

/** Replaces the binding `udp_wrap`. */
export function udpCalls(native: Internal): object {
  const methods: Internal = UDP.prototype;
  const zero = () => 0;
  Object.assign(methods, {
    bufferSize: () => bufferBytes,
    getSendQueueSize: zero,
    getSendQueueCount: zero,
    setTTL: zero,
  });
  for (const name of Object.getOwnPropertyNames(native.UDP.prototype))
    if (!(name in methods))
      methods[name] = refusing(/member|cast/i.test(name) ? 'multicast or broadcast' : `${name} for UDP`);
  return { UDP };
}
