/** What is behind a socket: a connection of the kernel, or another socket of the process. */

import { decodeBytes } from '../../../../protocol/byte-text.ts';
import type { TextFrame } from '../../channel.ts';
import { ask, send, tell } from '../kernel.ts';
import { defer } from '../loop.ts';

/** A frame whose data may be bytes already. */
export type WireArrival = Pick<TextFrame, 'kind' | 'head'> & { readonly body?: string | Uint8Array | undefined };

export interface Receiver {
  receive(arrival: WireArrival): void;
}

export interface Wire {
  receiver: Receiver;
  /** Whether the other end is simulated, and speaks HTTP without TLS. */
  isPlain?: boolean;
  /** Returns how many bytes have fitted into the send buffer. */
  write(bytes: Uint8Array): number;
  /** Says that the program has read so many bytes. */
  consume(count: number): void;
  send(kind: 'end' | 'close' | 'option', head?: string): void;
}

/** Who gets the frames of each stream. The numbers of those that the process opens are odd. */
export const receivers = new Map<number, Receiver>();
let lastId = -1;

/** Sends the first frame of a stream, and returns its number. */
export function openStream(receiver: Receiver, frame: Omit<TextFrame, 'id'>): number {
  lastId += 2;
  receivers.set(lastId, receiver);
  send({ ...frame, id: lastId });
  return lastId;
}

export class KernelWire implements Wire, Receiver {
  receiver: Receiver;
  isPlain = false;
  readonly #id: number;

  /** It connects to an address, or is the connection with a number that a port has accepted. */
  constructor(receiver: Receiver, to: string | number) {
    this.receiver = receiver;
    this.#id = typeof to === 'number' ? to : openStream(this, { kind: 'connect', head: to });
    receivers.set(this.#id, this);
  }

  receive(arrival: WireArrival): void {
    if (arrival.kind === 'open') this.isPlain = arrival.head?.endsWith(' http') === true;
    this.receiver.receive(arrival);
  }

  write(all: Uint8Array): number {
    let at = 0;
    while (at < all.length) {
      const bytes = ask('reserve', this.#id, all.length - at);
      if (bytes === 0) break;
      send({ kind: 'data', id: this.#id, body: decodeBytes(all.subarray(at, at + bytes)), bytes });
      at += bytes;
    }
    return at;
  }

  consume(count: number): void {
    tell('consume', this.#id, count);
  }

  send(kind: 'end' | 'close' | 'option', head?: string): void {
    if (kind === 'close') receivers.delete(this.#id);
    send({ kind, id: this.#id, head });
  }
}

/** One direction of a connection within the process. It takes any amount of data. */
class LocalWire implements Wire {
  receiver: Receiver;
  back: Wire = this;
  #isReset = false;

  constructor(receiver: Receiver) {
    this.receiver = receiver;
  }

  write(bytes: Uint8Array): number {
    const body = Buffer.from(bytes);
    defer(() => this.back.receiver.receive({ kind: 'data', body }));
    return bytes.length;
  }

  consume(): void {}

  send(kind: 'end' | 'close' | 'option', head?: string): void {
    this.#isReset ||= head === 'linger 0';
    if (kind !== 'option') defer(() => this.back.receiver.receive({ kind: 'end', head: this.#isReset ? 'reset' : '' }));
  }
}

/** Returns the wires of two sockets that are connected within the process. */
export function localWires(a: Receiver, b: Receiver): [Wire, Wire] {
  const near = new LocalWire(a);
  const far = new LocalWire(b);
  near.back = far;
  far.back = near;
  return [near, far];
}
