/** Reads what a program writes to a simulated client, and answers that client's request with it. */

import { reportOmission } from '../../../../../protocol/assumptions.ts';
import { decodeBytes, encodeBytes, joinBytes } from '../../../../../protocol/byte-text.ts';
import type { ConnectionsEnded, Packet, Payload } from '../../../../../protocol/messages/network.ts';
import { contentOfMessage, type HttpMessage, readBytes } from '../../../../network/http/http-reader.ts';
import { chunkOf, lastChunk, withoutHopHeaders } from '../../../../network/http/http-text.ts';
import type { LayerInput, RequestPayload } from '../../../../programs/built-in-program.ts';
import { answer, answerRequest, forgetRequest } from '../serve-requests.ts';
import { type AppContainerSelf, addTask, dropTask } from '../state.ts';
import { eventDelayMs, losePeer, notify, notifyData, sendOnSocket } from './socket-events.ts';
import type { AskedRequest, OpenSocket, SimulatedClient } from './socket-state.ts';

/** Go's `IdleConnTimeout`, for the connections that are kept for the API server and the gateway. */
const keptMs = 90_000;
/** A response whose body takes longer than this passes a proxy in pieces. */
const wholeMs = 50;

/** Handles the bytes that a program has written, or its end. */
export function takeOutput(self: AppContainerSelf, socket: OpenSocket, written: string): void {
  const client = socket.simulated as SimulatedClient;
  const { text, reply = '', answer: result, omission }: LayerInput = client.layer?.unwrap(written) ?? { text: written };
  if (omission !== undefined)
    reportOmission(self, { name: 'protocols', subject: omission, text: `${omission} is not simulated` });
  if (reply !== '') notifyData(self, socket, reply);
  if (result !== undefined) finish(self, socket, result);
  else if (client.tunnel !== undefined) passOn(self, socket, text);
  else if (client.asked !== undefined) readResponse(self, socket, text);
  else if (!client.hasAsked && client.early + text !== '') client.early += text;
  else if (socket.hasEnded || text !== '') endIdle(self, socket);
}

/** Tells a client that its idle connection has ended. A request that is on its way meanwhile is lost. */
function endIdle(self: AppContainerSelf, socket: OpenSocket): void {
  const { flow, origin, connection } = socket.packet as Packet;
  if (socket.simulated?.isApart || connection === undefined) loseClient(self, socket);
  else {
    const options = { via: connection.wayBack, resends: 'data', connection: flow } as const;
    self.send<ConnectionsEnded>(
      origin,
      'connections.ended',
      { process: connection.process, isIdleOnly: true, flow },
      options,
    );
  }
}

/** Reads the next part of a response, and answers if that is complete. */
export function readResponse(self: AppContainerSelf, socket: OpenSocket, text: string): void {
  const client = socket.simulated as SimulatedClient;
  const asked = client.asked as AskedRequest;
  const { reader } = asked;
  const { ping, takesBytes } = asked.packet.payload as RequestPayload;
  if (ping !== undefined) {
    finish(self, socket, { kind: 'response', status: 200, bytes: text.length, content: text });
    return;
  }
  const hadHead = reader.partial !== undefined;
  asked.firstLine ||= text.slice(0, 100).split(/\r?\n/, 1)[0] ?? '';
  readBytes(reader, encodeBytes(text), socket.hasEnded);
  // The others only say that the response is still to come.
  const response = reader.messages.splice(0).find(({ status }) => status >= 200 || status === 101);
  if (response?.status === 101 && takesBytes) {
    openTunnel(self, socket, response, 'bytes');
    passOn(self, socket, decodeBytes(reader.rest ?? new Uint8Array()));
  } else if (response !== undefined) {
    const content = contentOfMessage(response);
    const closes = response.isLast || response.status === 101 || socket.hasEnded === true;
    finish(self, socket, { ...headOf(self, response), bytes: content.length, content, ...(closes && { closes }) });
  } else if (reader.isInvalid || socket.hasEnded) {
    const ending = reader.partial === undefined ? 'EOF' : 'unexpected EOF';
    const message = reader.isInvalid ? `malformed HTTP response ${JSON.stringify(asked.firstLine)}` : ending;
    finish(self, socket, { kind: 'reset', reason: 'refused', message });
  } else if (takesBytes && !hadHead && reader.partial !== undefined) setClientTimer(self, socket, wholeMs);
}

function headOf(self: AppContainerSelf, { status, headers }: HttpMessage): Payload & { kind: 'response' } {
  const passed = status === 101 ? headers : withoutHopHeaders(headers);
  return { kind: 'response', status, bytes: 0, body: self.state.input.pod, headers: passed };
}

/** Answers the open request. A client that has a connection of its own decides itself when that closes. */
function finish(self: AppContainerSelf, socket: OpenSocket, result: Payload): void {
  const client = socket.simulated as SimulatedClient;
  if (client.asked !== undefined) answerClient(self, client.asked, result);
  client.asked = undefined;
  const isKept = client.keptFor !== undefined && result.kind === 'response' && !result.closes;
  setClientTimer(self, socket, isKept ? keptMs : undefined);
  if (client.isApart && !isKept) loseClient(self, socket);
}

/** Sends the answer to a request, or with none only forgets it. */
export function answerClient(self: AppContainerSelf, { packet, served }: AskedRequest, result?: Payload): void {
  if (served === undefined) {
    if (result !== undefined) answer(self, packet, result);
    return;
  }
  forgetRequest(self, served);
  if (result !== undefined) answerRequest(self, served, result.kind === 'response' ? result.status : 0, result);
  const { queue, accepted, plan } = self.state;
  if (queue.length > 0 || accepted !== undefined || plan?.workload.memoryBytesPerRequest !== undefined)
    addTask(self, { at: self.monotonic() + eventDelayMs, kind: 'served', request: served });
}

/** Sends the head of a response, after which the connection carries bytes. */
function openTunnel(self: AppContainerSelf, socket: OpenSocket, head: HttpMessage, carries: 'bytes' | 'chunks'): void {
  const client = socket.simulated as SimulatedClient;
  const asked = client.asked as AskedRequest;
  answerClient(self, asked, { ...headOf(self, head), continues: true });
  client.asked = undefined;
  client.tunnel = { packet: asked.packet, reader: carries === 'chunks' ? asked.reader : undefined };
  setClientTimer(self, socket, undefined);
}

/** Sends bytes through a tunnel: as they are after an upgrade, and else the body of the response in chunks. */
function passOn(self: AppContainerSelf, socket: OpenSocket, written: string): void {
  const { packet, reader } = (socket.simulated as SimulatedClient).tunnel as NonNullable<SimulatedClient['tunnel']>;
  let text = written;
  let isLast = socket.hasEnded === true;
  if (reader !== undefined) {
    readBytes(reader, encodeBytes(written), isLast);
    const [whole] = reader.messages;
    const body = joinBytes((whole ?? reader.partial)?.body.splice(0) ?? []);
    text = chunkOf(decodeBytes(body)) + (whole === undefined ? '' : lastChunk);
    isLast ||= whole !== undefined || reader.isInvalid;
  }
  if (text !== '' || isLast)
    sendOnSocket(self, socket, { kind: 'data', bytes: text.length, text, ...(isLast && { isLast }) }, packet);
  if (isLast && reader !== undefined) loseClient(self, socket);
}

/** Sets the one timer of a client, or with undefined only stops it. */
export function setClientTimer(self: AppContainerSelf, socket: OpenSocket, ms: number | undefined): void {
  const client = socket.simulated as SimulatedClient;
  if (client.timer !== undefined) dropTask(self, client.timer);
  client.timer = ms === undefined ? undefined : notify(self, socket, { is: 'client-timeout' }, ms);
}

/** Handles that timer: a slow body begins to pass in pieces, or else the client closes its connection. */
export function handleClientTimer(self: AppContainerSelf, socket: OpenSocket): void {
  const { packet, reader } = socket.simulated?.asked ?? {};
  const request = packet?.payload as RequestPayload | undefined;
  if (reader?.partial === undefined || !request?.takesBytes) loseClient(self, socket);
  else {
    openTunnel(self, socket, reader.partial, 'chunks');
    passOn(self, socket, '');
  }
}

/** Forgets what a simulated client has waited for, when its connection ends. */
export function forgetClient(self: AppContainerSelf, socket: OpenSocket, result?: Payload): void {
  const client = socket.simulated;
  if (client === undefined) return;
  if (client.asked !== undefined) answerClient(self, client.asked, result);
  client.asked = undefined;
  client.keptFor = undefined;
  setClientTimer(self, socket, undefined);
  for (const other of client.others?.splice(0) ?? []) loseClient(self, other);
}

/** Handles a client that has closed its connection. */
export function loseClient(self: AppContainerSelf, socket: OpenSocket): void {
  forgetClient(self, socket);
  const farewell = socket.isPeerGone ? '' : (socket.simulated?.layer?.close() ?? '');
  if (farewell !== '') notifyData(self, socket, farewell);
  losePeer(self, socket);
}
