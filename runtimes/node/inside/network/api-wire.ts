/** A connection to the API server. The program speaks HTTP/1.1 on it, and the kernel takes whole requests. */

import { contentOfMessage, makeReader, readBytes } from '../../../../actors/network/http/http-reader.ts';
import { chunkOf, lastChunk, statusLine, writeHead } from '../../../../actors/network/http/http-text.ts';
import { decodeBytes } from '../../../../protocol/byte-text.ts';
import { formatHead, parseHead } from '../../../process/network/frames.ts';
import { send, setup } from '../kernel.ts';
import { defer } from '../loop.ts';
import { refuse } from '../refusals.ts';
import { freePort } from './addresses.ts';
import { openStream, type Receiver, receivers, type Wire, type WireArrival } from './wires.ts';

const { KUBERNETES_SERVICE_HOST: serviceIp, KUBERNETES_SERVICE_PORT: servicePort } = setup.env;

/** Returns whether an address is that of the Service kubernetes, or the port of an API server. */
export function isApiServer(ip: string, port: number): boolean {
  return (ip === serviceIp && `${port}` === servicePort) || (port === 6443 && !ip.startsWith('127.'));
}

export class ApiWire implements Wire, Receiver {
  receiver: Receiver;
  readonly isPlain = true;
  readonly #server: string;
  readonly #reader = makeReader('request');
  /** The options of the socket, by their names. They apply to each request. */
  readonly #options = new Map<string | undefined, string>();
  /** The request in progress. After an upgrade, bytes pass as they are. */
  #exchange: { readonly id: number; readonly isLast: boolean; body: 'chunks' | 'none' | 'bytes' } | undefined;

  constructor(receiver: Receiver, ip: string, port: number) {
    this.receiver = receiver;
    this.#server = `${ip} ${port}`;
    defer(() => this.receiver.receive({ kind: 'open', head: `${setup.ip}:${freePort()}` }));
  }

  write(bytes: Uint8Array): number {
    if (this.#exchange?.body === 'bytes') send({ kind: 'data', id: this.#exchange.id, body: decodeBytes(bytes) });
    else {
      readBytes(this.#reader, bytes);
      this.#passRequest();
    }
    return bytes.length;
  }

  #passRequest(): void {
    if (this.#reader.isInvalid) refuse('HTTP/2 to the API server', 'let the client use HTTP/1.1');
    const request = this.#exchange === undefined ? this.#reader.messages.shift() : undefined;
    if (request === undefined) return;
    const { method, path, headers, isLast } = request;
    const head = formatHead(`${method} ${path} ${this.#server}`, headers);
    const id = openStream(this, { kind: 'request', head, body: contentOfMessage(request) });
    for (const option of this.#options.values()) send({ kind: 'option', id, head: option });
    this.#exchange = { id, isLast, body: method === 'HEAD' ? 'none' : 'chunks' };
  }

  receive({ kind, head = '', body = '' }: WireArrival): void {
    const exchange = this.#exchange;
    if (exchange === undefined) return;
    const pass = (text: string) => this.receiver.receive({ kind: 'data', body: text });
    if (kind === 'response') {
      const { first, headers } = parseHead(head);
      const { 'content-length': _, ...others } = headers;
      const status = Number(first[0]);
      if (status === 101) exchange.body = 'bytes';
      else if (status === 204 || status === 304) exchange.body = 'none';
      const encoding = exchange.body === 'chunks' && { 'Transfer-Encoding': 'chunked' };
      pass(writeHead(statusLine(status), { ...others, ...encoding }));
    } else if (kind === 'data') {
      if (body !== '') pass(exchange.body === 'bytes' ? `${body}` : chunkOf(`${body}`));
    } else {
      receivers.delete(exchange.id);
      this.#exchange = undefined;
      if (head === '' && exchange.body === 'chunks') pass(lastChunk);
      if (head !== '' || exchange.isLast || exchange.body === 'bytes') this.receiver.receive({ kind: 'end', head });
      else this.#passRequest();
    }
  }

  consume(): void {}

  send(kind: 'end' | 'close' | 'option', head = ''): void {
    if (kind === 'option') {
      this.#options.set(head.split(' ')[0], head);
      if (this.#exchange !== undefined) send({ kind, id: this.#exchange.id, head });
      return;
    }
    if (this.#exchange !== undefined) {
      receivers.delete(this.#exchange.id);
      send({ kind: 'close', id: this.#exchange.id });
      this.#exchange = undefined;
    }
    if (kind === 'end') defer(() => this.receiver.receive({ kind: 'end' }));
  }
}
