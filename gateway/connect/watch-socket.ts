/** Watches over a WebSocket: each event is a message. Clients of the Fabric8 library for Java open theirs so. */

import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { isTokenProtocol } from '../../protocol/rest/authentication/bearer-token.ts';
import { isWebSocket } from '../../protocol/rest/connect/exec-protocols.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { requestInfo } from '../../protocol/rest/request-attributes.ts';
import { acceptWebSocket } from './channels.ts';
import { refuseUpgrade } from './refuse-upgrade.ts';

/** Returns whether a request opens a watch over a WebSocket. */
export function isSocketWatch(request: HttpRequest): boolean {
  if (!isWebSocket(request)) return false;
  const info = requestInfo(request.method, request.url);
  return info?.isResource === true && info.verb === 'watch';
}

/** Sends the events of a watch over a WebSocket, or the response that refuses it. `handle` opens the watch. */
export async function serveSocketWatch(
  handle: (request: HttpRequest) => Promise<HttpResponse>,
  request: HttpRequest,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  const response = await handle(request);
  const { headers, body } = response;
  if (typeof body === 'string' || body instanceof Uint8Array) return refuseUpgrade(socket, response);
  // As in kube-apiserver, which asks every client for its origin, and takes any.
  if (request.headers.origin === undefined) return refuseUpgrade(socket, { status: 403, headers: {}, body: '' });
  const isText = headers['content-type'] === 'application/json';
  const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((protocol) => protocol.trim());
  const protocols = offered.filter((protocol) => !isTokenProtocol(protocol));
  acceptWebSocket(request, socket, head, protocols, (webSocket) => {
    sendEvents(webSocket, eventsOf(body, isText), isText).catch(() => webSocket.terminate());
  });
}

async function sendEvents(webSocket: WebSocket, events: AsyncIterable<Uint8Array>, isText: boolean): Promise<void> {
  for await (const event of events) {
    const error = await new Promise((resolve) => webSocket.send(event, { binary: !isText }, resolve));
    if (error) break;
  }
  webSocket.close(1000);
}

/** Divides the body of a watch into its events: lines of JSON, or messages with their length before them. */
async function* eventsOf(body: AsyncIterable<string | Uint8Array>, isText: boolean): AsyncGenerator<Uint8Array> {
  let rest = Buffer.alloc(0);
  for await (const chunk of body) {
    rest = Buffer.concat([rest, Buffer.from(chunk as Uint8Array)]);
    for (let end = endOfEvent(rest, isText); end > 0; end = endOfEvent(rest, isText)) {
      yield rest.subarray(isText ? 0 : lengthBytes, end);
      rest = rest.subarray(end);
    }
  }
}

const lengthBytes = 4;

/** Returns where the first event ends; 0 if it is not complete. */
function endOfEvent(bytes: Buffer, isText: boolean): number {
  if (isText) return bytes.indexOf('\n') + 1;
  const end = bytes.length < lengthBytes ? Number.POSITIVE_INFINITY : lengthBytes + bytes.readUInt32BE(0);
  return end <= bytes.length ? end : 0;
}
