/** A program's own connection to the API server. It speaks HTTP/1.1 over TLS on that, and its requests leave whole. */

import { type HttpReader, makeReader, readBytes } from '../../../actors/network/http/http-reader.ts';
import { chunkOf, lastChunk, statusLine, writeHead } from '../../../actors/network/http/http-text.ts';
import type { LinkError, SocketLink } from '../../../kernel/sockets/network-host.ts';
import { decodeBytes, encodeBytes, joinBytes } from '../../../protocol/byte-text.ts';
import { alertOf, makeTlsServer, seal, type TlsServer, unseal } from '../../api/tls-server.ts';
import { alerts } from '../../clients/tls-handshake.ts';
import type { KernelProcess } from '../process-state.ts';
import { type Frame, formatHead, parseHead } from './frames.ts';
import { carryOut } from './network.ts';

/** A connection whose other end is played in the program's container. */
export interface RelayBase {
  readonly link: SocketLink;
  /** What the program has still to get, and how the connection ends after that. */
  readonly output: Uint8Array[];
  ending: LinkError | 'end' | undefined;
  isOver?: boolean;
}

export interface ApiRelay extends RelayBase {
  readonly kind: 'api';
  /** The ID of its frames. It has one request at a time. */
  readonly id: number;
  readonly tls: TlsServer;
  readonly reader: HttpReader;
  /** The options of the socket, which apply to each request. */
  readonly options: Map<string, number>;
  /** The request in progress. The body of the last one is the rest of the connection, and after an upgrade bytes pass both ways. */
  exchange: { readonly isLast: boolean; body: 'chunks' | 'rest' | 'none' | 'bytes' } | undefined;
}

export function makeApiRelay(process: KernelProcess, link: SocketLink, id: number): ApiRelay {
  return {
    kind: 'api',
    link,
    output: [],
    ending: undefined,
    id,
    tls: makeTlsServer(link.peerIp, `${process.random()}`),
    reader: makeReader('request'),
    options: new Map(),
    exchange: undefined,
  };
}

/** Takes what the program writes. */
export function writeToApi(process: KernelProcess, relay: ApiRelay, bytes: Uint8Array): void {
  const { data, reply, hasEnded, omission } = unseal(relay.tls, bytes);
  const body = joinBytes(data);
  relay.output.push(...reply);
  if (omission !== undefined) process.notSimulated(omission);
  if (hasEnded) leaveApi(process, relay);
  else if (relay.exchange?.body === 'bytes') carryOut(process, { kind: 'data', id: relay.id, body });
  else {
    readBytes(relay.reader, body);
    passRequest(process, relay);
  }
}

export function setApiOption(process: KernelProcess, relay: ApiRelay, name: string, value: number): void {
  relay.options.set(name, value);
  carryOut(process, { kind: 'option', id: relay.id, head: `${name} ${value}` });
}

/** Ends the connection. As in Go's server, the request in progress ends with it. */
export function leaveApi(process: KernelProcess, relay: ApiRelay): void {
  if (relay.exchange !== undefined) carryOut(process, { kind: 'close', id: relay.id });
  relay.exchange = undefined;
  relay.ending ??= 'end';
}

function passRequest(process: KernelProcess, relay: ApiRelay): void {
  const { id, link, reader } = relay;
  if (relay.exchange !== undefined) return;
  const request = reader.messages.shift();
  if (request === undefined) {
    if (!reader.isInvalid) return;
    respond(relay, writeHead(statusLine(400), { Connection: 'close' }));
    hangUp(relay);
    return;
  }
  const { method, path, headers, isLast, body } = request;
  relay.exchange = { isLast, body: method === 'HEAD' ? 'none' : isLast ? 'rest' : 'chunks' };
  const head = formatHead(`${method} ${path} ${link.peerIp} ${link.peerPort}`, headers);
  carryOut(process, { kind: 'request', id, head, body: joinBytes(body) });
  for (const [name, value] of relay.options) setApiOption(process, relay, name, value);
}

function respond(relay: ApiRelay, text: string): void {
  relay.output.push(seal(relay.tls, encodeBytes(text)));
}

function hangUp(relay: ApiRelay): void {
  relay.output.push(alertOf(relay.tls, alerts.closeNotify));
  relay.ending = 'end';
}

/** Takes a part of the response to the request in progress. */
export function takeApiFrame(process: KernelProcess, relay: ApiRelay, { kind, head, body = '' }: Frame): void {
  const { exchange } = relay;
  if (exchange === undefined) return;
  if (kind === 'response') {
    const { first, headers } = parseHead(head ?? '');
    const { 'content-length': _, ...others } = headers;
    const status = Number(first[0]);
    if (status === 101) exchange.body = 'bytes';
    else if (status === 204 || status === 304) exchange.body = 'none';
    const encoding = exchange.body === 'chunks' && { 'Transfer-Encoding': 'chunked' };
    respond(
      relay,
      writeHead(statusLine(status), {
        ...others,
        ...encoding,
        ...(exchange.isLast && status !== 101 && { Connection: 'close' }),
      }),
    );
  } else if (kind === 'data') {
    const text = typeof body === 'string' ? body : decodeBytes(body);
    respond(relay, exchange.body === 'chunks' ? chunkOf(text) : text);
  } else {
    relay.exchange = undefined;
    if (head === undefined && exchange.body === 'chunks') respond(relay, lastChunk);
    if (head !== undefined) relay.ending = head === 'timeout' ? 'timeout' : 'reset';
    else if (exchange.isLast || exchange.body === 'bytes') hangUp(relay);
    else passRequest(process, relay);
  }
}
