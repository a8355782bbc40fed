/** The HTTPS server: HTTP/1.1 and HTTP/2, request bodies up to a limit, and streamed responses. */

import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { type Duplex, pipeline, type Writable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { createGzip, gzip } from 'node:zlib';
import { failure } from '../protocol/kubernetes/status.ts';
import type { HttpRequest, HttpResponse } from '../protocol/rest/http.ts';
import { maxBodyBytes } from '../protocol/rest/request-body.ts';
import { encodeStatus } from '../protocol/rest/responses.ts';
import { isSocketWatch, serveSocketWatch } from './connect/watch-socket.ts';
import { Http1Exchange, Http2Exchange, type HttpExchange, requestOfHttp1 } from './http/http-exchange.ts';
import { OpenConnections } from './http/open-connections.ts';
import { peerOf } from './http/peer.ts';
import { nextTurn } from './json/next-turn.ts';

/** Options of a `GatewayServer`. Keys and certificates are in PEM. */
export interface GatewayServerOptions {
  readonly key: string;
  readonly certificate: string;
  /** The authority that client certificates must be signed by. */
  readonly authority: string;
  readonly handle: (request: HttpRequest) => Promise<HttpResponse>;
  /** Handles connection upgrades other than watches. Without it they are refused. */
  readonly upgrade?: (request: HttpRequest, socket: Duplex, head: Buffer) => void;
}

/** Smallest body that is compressed if the client accepts it, in bytes (apiserver's `defaultGzipThresholdBytes`). */
const gzipFromBytes = 128 * 1024;
const compress = promisify(gzip);
const gzipHeaders = { 'content-encoding': 'gzip', vary: 'Accept-Encoding' };
/** The most bytes of a body that are written at once. */
const bytesPerWrite = 1024 * 1024;
/** Largest size of all headers in bytes, as in Go's server. */
const maxHeaderBytes = 1024 * 1024;
/** How long requests may take at the end, in ms. */
const drainMs = 5_000;

/** Serves HTTPS from `listen` to `close`. */
export class GatewayServer {
  readonly #options: GatewayServerOptions;
  readonly #server: Http2SecureServer;
  readonly #connections = new OpenConnections();

  constructor(options: GatewayServerOptions) {
    this.#options = options;
    this.#server = createSecureServer({
      key: options.key,
      cert: options.certificate,
      ca: options.authority,
      requestCert: true,
      rejectUnauthorized: false,
      allowHTTP1: true,
      settings: { maxConcurrentStreams: 100 },
    });
    // Node takes no such option for HTTP/1.1 on this server, and reads the property. The command of an exec is in the URL.
    Object.assign(this.#server, { maxHeaderSize: maxHeaderBytes });
    this.#server.on('request', (request, response) => {
      void this.#serve(new Http1Exchange(request as unknown as IncomingMessage, response as unknown as ServerResponse));
    });
    // For a listener of requests, Node wraps each HTTP/2 stream as an HTTP/1.1 request. That costs as much again as the
    // stream itself, so the streams are handled directly.
    this.#server.removeAllListeners('stream');
    this.#server.on('stream', (stream, headers) => this.#serveStream(stream as ServerHttp2Stream, headers));
    this.#server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) =>
      this.#upgrade(request, socket, head),
    );
    this.#server.on('connection', (socket: Socket) => this.#connections.addSocket(socket));
    this.#server.on('secureConnection', (socket: TLSSocket) => {
      if (socket.alpnProtocol !== 'h2') socket.on('data', readInSteps);
    });
    this.#server.on('session', (session) => {
      // The peer is read now, while the session surely has its socket.
      peerOf(session);
      this.#connections.addSession(session);
    });
    // The streams of a broken session report the error too, so nothing is left to do here.
    this.#server.on('sessionError', () => {});
  }

  /** Makes a server with the same certificates whose requests have another handler. */
  withHandler(handle: GatewayServerOptions['handle']): GatewayServer {
    return new GatewayServer({ ...this.#options, handle });
  }

  /**
   * Listens, by default on loopback, and returns the port. Port 0 takes any free one.
   * @throws Error if the port is in use
   */
  async listen(port: number, host = '127.0.0.1'): Promise<number> {
    this.#server.listen(port, host);
    await once(this.#server, 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Stops listening, lets the requests end that have begun, and closes all connections. */
  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    await this.#connections.close(drainMs);
    await closed;
  }

  #serveStream(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const { session } = stream;
    if (session === undefined || stream.destroyed) return;
    const exchange = new Http2Exchange(stream, headers, peerOf(session));
    // As in Go's server, which says so when a handler begins to read the body.
    if (exchange.hasBody && expectsContinue(headers)) stream.additionalHeaders({ ':status': 100 });
    void this.#serve(exchange);
  }

  async #serve(exchange: HttpExchange): Promise<void> {
    const { request, outgoing } = exchange;
    this.#connections.addExchange(exchange);
    try {
      outgoing.once('close', () => request.abort());
      outgoing.on('error', () => request.abort());
      const body = exchange.hasBody ? await readBody(exchange) : request.body;
      if (body !== undefined) request.body = body;
      const response =
        body === undefined
          ? encodeStatus(failure.requestEntityTooLarge(`limit is ${maxBodyBytes}`))
          : await this.#options.handle(request);
      if (isStreamed(response.body) && !response.isFinite) this.#connections.release(exchange);
      await writeResponse(response, exchange);
    } catch (error) {
      // The connection broke while reading or writing, or what it forwards did. An HTTP/2 client sees `INTERNAL_ERROR`, as
      // from Go's server.
      outgoing.destroy(error as Error);
    }
  }

  #upgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.off('data', readInSteps);
    socket.on('error', () => socket.destroy());
    const request = requestOfHttp1(incoming);
    socket.once('close', () => request.abort());
    const { handle, upgrade } = this.#options;
    if (isSocketWatch(request)) {
      serveSocketWatch(handle, request, socket, head).catch(() => socket.destroy());
    } else if (upgrade === undefined) socket.end('HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n');
    else upgrade(request, socket, head);
  }
}

/** Returns whether a client waits for `100 Continue` before it sends the body. Other expectations are ignored. */
function expectsContinue({ expect = '' }: IncomingHttpHeaders): boolean {
  return expect.split(',').some((expectation) => expectation.trim().toLowerCase() === '100-continue');
}

/**
 * Does nothing with the data of an HTTP/1.1 connection, and so makes Node hand it to its parser piece by piece.
 *
 * Without a listener the TLS layer feeds the parser directly, and goes on when the parser has paused: as it does for the
 * body of a request that comes while the last large answer still drains. Node takes that for an error (`HPE_PAUSED`).
 */
function readInSteps(): void {}

/**
 * Reads a body; undefined as soon as it is too large. The rest is then discarded as it arrives, so that the client gets
 * the refusal, and can use its connection again.
 *
 * @throws Error if the request is aborted
 */
function readBody(exchange: HttpExchange): Promise<Uint8Array | undefined> {
  const { incoming } = exchange;
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let length = 0;
    incoming.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length <= maxBodyBytes) chunks.push(chunk);
      else {
        chunks.length = 0;
        resolve(undefined);
      }
    });
    // Creating an error is expensive, and every request is closed.
    const ended = () => {
      if (!exchange.isRequestComplete()) reject(new Error('the request was interrupted'));
      else resolve(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks));
    };
    incoming.on('end', ended);
    incoming.on('close', ended);
    incoming.on('error', reject);
  });
}

function isStreamed(body: HttpResponse['body']): body is AsyncIterable<string | Uint8Array> {
  return typeof body !== 'string' && !(body instanceof Uint8Array);
}

async function writeResponse(response: HttpResponse, exchange: HttpExchange): Promise<void> {
  const { status, headers, body } = response;
  const { request } = exchange;
  const acceptsGzip = /\bgzip\b/.test(request.headers['accept-encoding'] ?? '');
  if (response.isFinite && request.method === 'HEAD') {
    exchange.respond(status, headers, undefined);
    return;
  }
  if (isStreamed(body)) {
    const isZipped = response.isFinite && acceptsGzip;
    exchange.startResponse(status, isZipped ? { ...headers, ...gzipHeaders } : headers);
    // An error reaches the reader of the compressed stream.
    await streamBody(
      isZipped ? pipeline(body, createGzip({ level: 1, chunkSize: 64 * 1024 }), () => {}) : body,
      exchange,
    );
    return;
  }
  const length = typeof body === 'string' ? Buffer.byteLength(body) : body.length;
  const isLarge = length >= gzipFromBytes && headers['content-encoding'] === undefined;
  const isZipped = isLarge && acceptsGzip;
  const sent = isZipped ? await compress(body, { level: 1 }) : body;
  const head: Record<string, string | readonly string[]> = { ...headers, ...(isZipped && gzipHeaders) };
  head['content-length'] = String(isZipped ? sent.length : length);
  if (sent.length > bytesPerWrite && typeof sent !== 'string' && request.method !== 'HEAD') {
    exchange.startResponse(status, head);
    await streamBody(slicesOf(sent), exchange);
    return;
  }
  exchange.respond(status, head, request.method === 'HEAD' ? undefined : sent);
}

/** Divides a large body. Its encryption takes time, and others are served between two slices. */
async function* slicesOf(body: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < body.length; at += bytesPerWrite) {
    yield body.subarray(at, at + bytesPerWrite);
    await nextTurn();
  }
}

/** Sends a streamed body, no faster than the client reads it. An empty chunk only sends the head. */
async function streamBody(
  chunks: AsyncIterable<string | Uint8Array>,
  { request, outgoing }: HttpExchange,
): Promise<void> {
  for await (const chunk of chunks) {
    if (request.isGone) return;
    if (chunk.length > 0 && !outgoing.write(chunk)) await drained(outgoing, request.signal);
  }
  outgoing.end();
}

function drained(outgoing: Writable, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      outgoing.off('drain', finish);
      signal.removeEventListener('abort', finish);
      resolve();
    };
    outgoing.on('drain', finish);
    signal.addEventListener('abort', finish);
    if (signal.aborted) finish();
  });
}
