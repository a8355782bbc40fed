/** HTTP exchanges: a request from a socket and the way to send its response, the same for HTTP/1.1 and HTTP/2. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Readable, Writable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { type Peer, peerOf } from './peer.ts';

type Headers = HttpResponse['headers'];

/** One request and its response. */
export interface HttpExchange {
  readonly request: SocketRequest;
  /** The body of the request. */
  readonly incoming: Readable;
  /** The body of the response. It closes when the exchange is over, however it ends. */
  readonly outgoing: Writable;
  readonly hasBody: boolean;
  /** Returns whether the whole request has arrived. */
  isRequestComplete(): boolean;
  /** Sends a complete response. @throws Error if the client has gone */
  respond(status: number, headers: Headers, body: string | Uint8Array | undefined): void;
  /** Sends the head of a response with a streamed body. @throws Error if the client has gone */
  startResponse(status: number, headers: Headers): void;
}

const noBytes = new Uint8Array();

/** A request from a socket. Its abort signal is only made on first use, since few requests need one. */
export class SocketRequest implements HttpRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: HttpRequest['headers'];
  readonly certificate: HttpRequest['certificate'];
  readonly remoteAddress: string | undefined;
  body: Uint8Array = noBytes;
  #isGone = false;
  #gone: AbortController | undefined;

  constructor(method: string, url: string, headers: IncomingHttpHeaders, peer: Peer) {
    this.method = method;
    this.url = url;
    this.headers = joined(headers);
    this.certificate = peer.certificate;
    this.remoteAddress = peer.address;
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  get signal(): AbortSignal {
    this.#gone ??= new AbortController();
    if (this.#isGone) this.#gone.abort();
    return this.#gone.signal;
  }

  abort(): void {
    this.#isGone = true;
    this.#gone?.abort();
  }
}

/** Joins the values of repeated headers. Nearly always there are none. */
function joined(headers: IncomingHttpHeaders): HttpRequest['headers'] {
  for (const name in headers) {
    if (!Array.isArray(headers[name])) continue;
    return Object.fromEntries(Object.entries(headers).map(([key, value]) => [key, [value].flat().join(', ')]));
  }
  return headers as HttpRequest['headers'];
}

/** Reads the head of an HTTP/1.1 request. */
export function requestOfHttp1(incoming: IncomingMessage): SocketRequest {
  const { method = '', url = '', headers, socket } = incoming;
  return new SocketRequest(method, url, headers, peerOf(socket as TLSSocket));
}

/** An exchange over HTTP/1.1. A connection has one after the other. */
export class Http1Exchange implements HttpExchange {
  readonly request: SocketRequest;
  readonly incoming: IncomingMessage;
  readonly outgoing: ServerResponse;

  constructor(incoming: IncomingMessage, outgoing: ServerResponse) {
    this.request = requestOfHttp1(incoming);
    this.incoming = incoming;
    this.outgoing = outgoing;
  }

  get hasBody(): boolean {
    const { method, headers } = this.incoming;
    const isAnnounced = headers['content-length'] !== undefined || 'transfer-encoding' in headers;
    return isAnnounced || (method !== 'GET' && method !== 'HEAD');
  }

  isRequestComplete(): boolean {
    return this.incoming.complete;
  }

  respond(status: number, headers: Headers, body: string | Uint8Array | undefined): void {
    this.outgoing.writeHead(status, headers as Record<string, string>);
    // This sends text in one packet with the head.
    this.outgoing.end(body);
  }

  startResponse(status: number, headers: Headers): void {
    this.outgoing.writeHead(status, headers as Record<string, string>);
    this.outgoing.flushHeaders();
  }
}

/** An exchange over HTTP/2: one of the streams of a connection. */
export class Http2Exchange implements HttpExchange {
  readonly request: SocketRequest;
  readonly incoming: ServerHttp2Stream;

  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, peer: Peer) {
    this.request = new SocketRequest(headers[':method'] ?? '', headers[':path'] ?? '', headers, peer);
    this.incoming = stream;
  }

  get outgoing(): ServerHttp2Stream {
    return this.incoming;
  }

  get hasBody(): boolean {
    return !this.incoming.endAfterHeaders;
  }

  isRequestComplete(): boolean {
    // An aborted stream also ends.
    return this.incoming.readableEnded && !this.incoming.aborted;
  }

  respond(status: number, headers: Headers, body: string | Uint8Array | undefined): void {
    const isEmpty = body === undefined || body.length === 0;
    this.incoming.respond({ ':status': status, ...headers }, { endStream: isEmpty });
    if (!isEmpty) this.incoming.end(body);
  }

  startResponse(status: number, headers: Headers): void {
    this.incoming.respond({ ':status': status, ...headers });
  }
}
