/**
 * Serves the page of one run: its files over HTTP, and the run over a WebSocket.
 *
 * Only the page itself can open the WebSocket: it shows a token that stands after `#` in its address, which no browser
 * sends and no log has.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { textBefore } from '../../protocol/cut-text.ts';
import { tryParseJson } from '../../protocol/json-object.ts';
import { type OpenPage, RunSession, type RunSessionOptions } from '../session/run-session.ts';
import type { PageMessage, ServerMessage } from '../snapshot/page-messages.ts';
import { builtFolder, pageFile } from './page-files.ts';

/** What a page server needs of its run. */
export interface PageServerOptions extends RunSessionOptions {
  /** The folder of the built page; that beside this file by default. */
  readonly folder?: string;
}

/** A page that cannot follow gets no more than this many bytes ahead. */
const waitingBytesMax = 1_000_000;
const protocolPrefix = 'troupe.';
/** The longest message of a page, in bytes. */
const messageBytesMax = 100_000;

/** The page allows itself nothing from elsewhere. */
const headers = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'Cache-Control': 'no-store',
};

/** Serves one run from `listen` to `close`. */
export class PageServer {
  readonly session: RunSession;
  readonly #folder: string;
  readonly #token = randomBytes(18).toString('base64url');
  readonly #server: Server;
  readonly #sockets: WebSocketServer;

  constructor(options: PageServerOptions) {
    this.session = new RunSession(options);
    this.#folder = options.folder ?? builtFolder;
    this.#server = createServer((request, response) => this.#serveFile(request, response));
    this.#sockets = new WebSocketServer({
      noServer: true,
      maxPayload: messageBytesMax,
      perMessageDeflate: { threshold: 1024 },
    });
    this.#server.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head));
  }

  /** Starts to listen. Returns the address of the page. @throws Error of the system */
  async listen(port: number, host = '127.0.0.1'): Promise<string> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, resolve);
    });
    const address = this.#server.address() as AddressInfo;
    const shownHost = host.includes(':') ? `[${host}]` : host;
    return `http://${shownHost}:${address.port}/#${this.#token}`;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets.clients) socket.terminate();
    this.#sockets.close();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #serveFile({ method, url = '/', headers: { host } }: IncomingMessage, response: ServerResponse): void {
    const file = isOwnHost(host) && method === 'GET' ? pageFile(this.#folder, textBefore(url, '?')) : undefined;
    if (file === undefined) {
      response.writeHead(404, { ...headers, 'Content-Type': 'text/plain' }).end('Not found.\n');
      return;
    }
    response.writeHead(200, { ...headers, 'Content-Type': file.type }).end(file.content);
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { host, origin, 'sec-websocket-protocol': protocol = '' } = request.headers;
    const token = protocol.startsWith(protocolPrefix) ? protocol.slice(protocolPrefix.length) : '';
    if (!isOwnHost(host) || origin !== `http://${host}` || !isEqual(token, this.#token)) {
      socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n');
      return;
    }
    this.#sockets.handleUpgrade(request, socket, head, (page) => this.#greet(page));
  }

  #greet(socket: WebSocket): void {
    const page = new SocketPage(socket);
    socket.on('error', () => socket.terminate());
    socket.on('close', () => this.session.close(page));
    socket.on('message', (data) => {
      const message = tryParseJson(String(data)) as PageMessage | undefined;
      if (message === undefined) socket.close(1003, 'invalid JSON');
      else this.session.handle(page, message);
    });
    this.session.open(page);
  }
}

/** A page at the other end of a WebSocket. */
class SocketPage implements OpenPage {
  readonly #socket: WebSocket;

  constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  get isBehind(): boolean {
    return this.#socket.bufferedAmount > waitingBytesMax;
  }

  send(message: ServerMessage): void {
    this.#socket.send(textOf(message));
  }
}

/** The texts of messages: most go to all pages, and are written once. */
const texts = new WeakMap<ServerMessage, string>();

function textOf(message: ServerMessage): string {
  return texts.getOrInsertComputed(message, () => JSON.stringify(message));
}

/** Returns whether a request names the server by an address or as localhost: another name may be another site's. */
function isOwnHost(host: string | undefined): boolean {
  return host !== undefined && /^(localhost|[\d.]+|\[[\da-f:.]+\])(:\d+)?$/i.test(host);
}

function isEqual(a: string, b: string): boolean {
  return a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b));
}
