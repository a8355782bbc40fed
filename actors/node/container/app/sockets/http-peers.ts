/**
 * Where bytes meet HTTP, which travels as whole requests and responses. The end that has a socket translates: a client's
 * bytes become requests, and a server's bytes become responses. So HTTP's clients and servers need not know of sockets.
 */

import type { ConnectionsEnded, Packet, PacketForward, Payload } from '../../../../../protocol/messages/network.ts';
import { readHttp, writeRequest, writeResponse } from '../../../../network/http/http-text.ts';
import { answerTo, replyTo } from '../../../network/packet.ts';
import { sendPacket } from '../outgoing-calls.ts';
import type { AppContainerSelf } from '../state.ts';
import { notify, notifyData, notifyEnd, stopTimer } from './socket-events.ts';
import type { OpenSocket } from './socket-state.ts';

/** Sends something on the connection of a socket, in order. Returns the packet. */
export function sendOnSocket(self: AppContainerSelf, socket: OpenSocket, payload: Payload, to = socket.packet): Packet {
  const packet = to as Packet;
  const { connection, flow, origin } = packet;
  const body = socket.isServer ? answerTo(packet, payload) : { ...packet, payload };
  if (connection === undefined) sendPacket(self, replyTo(packet, payload));
  else {
    const [address, via] = socket.isServer ? [origin, connection.wayBack] : [connection.server, connection.way];
    self.send<PacketForward>(address, 'packet.forward', body, { via, resends: 'data', connection: flow });
  }
  return body;
}

/** Sends the next request that a client has written, when the last one has its response. */
export function passRequests(self: AppContainerSelf, socket: OpenSocket): void {
  const { http, hasEnded = false } = socket;
  if (http === undefined || http.request !== undefined || socket.hasPeerEnded) return;
  const read = readHttp(http.text, 'request');
  if (read === undefined && !hasEnded) return;
  if (http.text !== '') http.hasSent = true;
  if (typeof read === 'object') {
    const { first, headers, content, rest } = read;
    const [method = '', path = ''] = first;
    const host = headers.host ?? '';
    const bytes = http.text.length - rest.length;
    http.request = sendOnSocket(self, socket, { kind: 'request', method, path, host, bytes, headers, content });
    http.isLast = read.isLast;
    http.text = rest;
  } else if (http.text.trim() === '') notifyEnd(self, socket);
  else {
    const content = http.text;
    const other = { kind: 'request', method: 'CONNECT', path: '', host: '', bytes: content.length, ping: {} } as const;
    http.request = sendOnSocket(self, socket, { ...other, content });
    http.text = '';
  }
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
  if (isLast) notifyEnd(self, socket);
  else passRequests(self, socket);
}

/** How long a request without a connection waits. Its client does not say when it gives up. */
const patienceMs = 30_000;

/** Hands a request to a server as bytes. A `CONNECT` only tests the port. */
export function takeRequest(self: AppContainerSelf, socket: OpenSocket, packet: Packet): void {
  const { payload, connection } = packet;
  if (socket.http === undefined || payload.kind !== 'request') return;
  if (payload.method === 'CONNECT') {
    sendOnSocket(self, socket, { kind: 'response', status: 200, bytes: 0 }, packet);
    if (connection === undefined) losePeer(self, socket);
    return;
  }
  socket.http.request = packet;
  if (connection === undefined) socket.timer = notify(self, socket, { is: 'timeout' }, patienceMs);
  notify(self, socket, { is: 'data', text: writeRequest(payload) });
  passResponse(self, socket);
}

/** Sends the response that a server has written, when it is complete and its request has come. */
export function passResponse(self: AppContainerSelf, socket: OpenSocket): void {
  const { http, hasEnded = false } = socket;
  const { flow, origin, connection } = socket.packet as Packet;
  const request = http?.request;
  if (http === undefined) return;
  if (request?.payload.kind !== 'request') {
    if (!hasEnded || http.text !== '' || connection === undefined) return;
    const body = { process: connection.process, isIdleOnly: true, flow };
    const options = { via: connection.wayBack, resends: 'data', connection: flow } as const;
    self.send<ConnectionsEnded>(origin, 'connections.ended', body, options);
    return;
  }
  const read = readHttp(http.text, request.payload.method === 'HEAD' ? 'head' : 'response', hasEnded);
  if (read === undefined && !hasEnded) return;
  http.request = undefined;
  if (typeof read === 'object') {
    const { first, headers, content, rest } = read;
    const status = Number(first[0]);
    const closes = hasEnded || read.isLast;
    http.text = rest;
    sendOnSocket(self, socket, { kind: 'response', status, bytes: content.length, headers, content, closes }, request);
  } else {
    const line = JSON.stringify(http.text.split(/\r?\n/, 1)[0]?.slice(0, 100));
    const message = read === undefined ? 'EOF' : `malformed HTTP response ${line}`;
    sendOnSocket(self, socket, { kind: 'reset', reason: 'refused', message }, request);
  }
  if (connection === undefined) losePeer(self, socket);
}

/** Handles a client that has closed its end. */
export function losePeer(self: AppContainerSelf, socket: OpenSocket): void {
  stopTimer(self, socket);
  socket.isPeerGone = true;
  notifyEnd(self, socket);
  if (socket.owner === undefined) self.state.sockets?.delete(socket.id);
}
