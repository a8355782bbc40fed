/**
 * A program's socket to a described server, which takes whole requests. The bytes that the program writes become requests,
 * and the responses become bytes.
 */

import { decodeBytes, encodeBytes } from '../../../../../protocol/byte-text.ts';
import type { Packet, Payload, TcpConnection } from '../../../../../protocol/messages/network.ts';
import { contentOfMessage, makeReader, readBytes } from '../../../../network/http/http-reader.ts';
import { writeResponse } from '../../../../network/http/http-text.ts';
import { trackServer } from '../outgoing-calls.ts';
import type { AppContainerSelf } from '../state.ts';
import { notifyData, notifyEnd, sendOnSocket } from './socket-events.ts';
import type { OpenSocket } from './socket-state.ts';

/** Sends the next request that a client has written, when the last one has its response. */
export function passRequests(self: AppContainerSelf, socket: OpenSocket): void {
  const { http, hasEnded = false } = socket;
  if (http === undefined || http.request !== undefined || socket.hasPeerEnded) return;
  http.reader ??= makeReader('request');
  const { reader } = http;
  readBytes(reader, encodeBytes(http.text));
  http.opening = reader.partial === undefined && reader.messages.length === 0 ? (http.opening ?? '') + http.text : '';
  http.text = reader.rest === undefined ? '' : decodeBytes(reader.rest);
  reader.rest = undefined;
  const request = reader.messages.shift();
  if (request !== undefined) {
    const { method, path, headers, isLast } = request;
    const content = contentOfMessage(request);
    const first = { kind: 'request', method, path, host: headers.host ?? '', bytes: 128 + content.length } as const;
    const tls = http.usesTls && { serverName: first.host.replace(/:\d+$/, ''), isUnchecked: true };
    http.request = sendOnSocket(self, socket, { ...first, headers, content, takesBytes: true, ...(tls && { tls }) });
    http.isLast = isLast;
  } else if (!reader.isInvalid && !hasEnded) return;
  else if (http.opening.trim() === '') notifyEnd(self, socket);
  else {
    const content = http.opening;
    const other = { kind: 'request', method: 'CONNECT', path: '', host: '', bytes: content.length, ping: {} } as const;
    http.request = sendOnSocket(self, socket, { ...other, content });
    http.reader = undefined;
    http.opening = '';
  }
  if (http.request !== undefined) http.hasSent = true;
}

/** Hands a response to a client as bytes. The server's answer to other bytes than HTTP comes as it is. */
export function takeResponse(
  self: AppContainerSelf,
  socket: OpenSocket,
  response: Payload & { kind: 'response' },
): void {
  const { http } = socket;
  const asked = http?.request?.payload;
  if (http === undefined || asked?.kind !== 'request') return;
  http.request = undefined;
  const isRaw = asked.ping !== undefined && response.status === 200;
  const isLast = !isRaw && (asked.ping !== undefined || http.isLast === true || response.closes === true);
  const text = isRaw ? response.content : writeResponse(response, asked.method, isLast, self.now());
  if (text) notifyData(self, socket, text);
  if (response.continues) beginTunnel(self, socket, http.text);
  else if (isLast) notifyEnd(self, socket);
  else passRequests(self, socket);
}

/** From now on bytes pass as they are, beginning with those that the program has written since its request. */
function beginTunnel(self: AppContainerSelf, socket: OpenSocket, text: string): void {
  const isLast = socket.hasEnded === true;
  socket.http = undefined;
  trackServer(self, (socket.packet as Packet).connection as TcpConnection);
  if (text !== '' || isLast)
    sendOnSocket(self, socket, { kind: 'data', bytes: text.length, text, ...(isLast && { isLast }) });
}
