/**
 * Writes the requests of simulated clients to the sockets of a program: those of traffic, probes, proxies, webhook calls and
 * tools. Each connection of a client is one socket, which opens and closes when that does. `client-responses.ts` reads.
 */

import type { Packet } from '../../../../../protocol/messages/network.ts';
import { newestVersion } from '../../../../../protocol/versions.ts';
import { makeReader } from '../../../../network/http/http-reader.ts';
import { writeRequest } from '../../../../network/http/http-text.ts';
import type { ClientLayer, RequestPayload, ServedRequest } from '../../../../programs/built-in-program.ts';
import type { AppContainerSelf } from '../state.ts';
import { acceptSocket } from './accepting.ts';
import { answerClient, loseClient, readResponse, setClientTimer } from './client-responses.ts';
import { notifyData, serverId } from './socket-events.ts';
import type { AskedRequest, OpenSocket, SimulatedClient } from './socket-state.ts';

const refused = { kind: 'reset', reason: 'refused' } as const;
const kubeletHeaders = { 'user-agent': `kube-probe/${newestVersion}`, accept: '*/*', connection: 'close' };
/** How long a simulated program has for a request whose client does not say when it gives up. */
const patienceMs = 30_000;

/** Hands a request to the program as bytes. `makeLayer` is called if it needs a new connection. */
export function writeToProgram(
  self: AppContainerSelf,
  packet: Packet,
  served?: ServedRequest,
  makeLayer?: () => ClientLayer,
): void {
  const request = packet.payload as RequestPayload;
  const reader = makeReader(request.method === 'HEAD' ? 'head' : 'response');
  const asked: AskedRequest = { packet, served, reader };
  const socket = socketFor(self, asked);
  const client = socket?.simulated;
  if (socket === undefined || client === undefined || (socket.owner === undefined && client.early === '')) {
    answerClient(self, asked, refused);
    return;
  }
  if (!client.hasAsked) client.layer = makeLayer?.();
  client.hasAsked = true;
  client.asked = asked;
  const text = textOf(request, served);
  notifyData(self, socket, client.layer?.wrap(text) ?? text);
  setClientTimer(self, socket, request.patienceMs ?? (client.isApart && !served ? patienceMs : undefined));
  // The program may have written before it was asked, and the client may have given up while the request was queued.
  const { early } = client;
  client.early = '';
  if (early !== '' || socket.hasEnded) readResponse(self, socket, early);
  if (packet.connection?.isRaw && !self.state.sockets?.has(serverId(packet.flow))) loseClient(self, socket);
}

function textOf(request: RequestPayload, served: ServedRequest | undefined): string {
  if (request.ping !== undefined) return request.content ?? '';
  return writeRequest(served?.isProbe ? { ...request, headers: { ...kubeletHeaders, ...request.headers } } : request);
}

/**
 * Returns the socket for a request. One that shares its connection with another, as with HTTP/2, gets a socket of its own.
 * The API server and the gateway send requests without a connection, and theirs is kept here.
 */
function socketFor(self: AppContainerSelf, { packet, served }: AskedRequest): OpenSocket | undefined {
  const { sockets, listeners } = self.state;
  const { flow, connection, exchange = 0, origin, dst } = packet;
  const own = connection?.isRaw ? sockets?.get(serverId(flow)) : undefined;
  if (own !== undefined && own.simulated?.asked === undefined) return own;
  const isKept = connection === undefined && served?.isProbe === false;
  const keptFor = isKept ? JSON.stringify([origin, dst.port, (packet.payload as RequestPayload).tls]) : undefined;
  const kept = isKept ? sockets?.values().find(({ simulated }) => isFreeFor(simulated, keptFor)) : undefined;
  const listener = listeners?.get(dst.port);
  if (kept !== undefined || listener?.owner === undefined) return kept;
  const socket = acceptSocket(self, packet, listener, serverId(connection?.isRaw ? `${flow} ${exchange}` : flow));
  Object.assign(socket.simulated as SimulatedClient, { isApart: true, keptFor });
  if (own?.simulated !== undefined) own.simulated.others = [...openOthers(own.simulated), socket];
  return socket;
}

function isFreeFor(client: SimulatedClient | undefined, keptFor: string | undefined): boolean {
  return client !== undefined && client.keptFor === keptFor && client.asked === undefined;
}

function openOthers({ others = [] }: SimulatedClient): OpenSocket[] {
  return others.filter(({ isPeerGone }) => !isPeerGone);
}

/** Lets a program see a connection that its client closes at once, such as that of a TCP probe. */
export function knock(self: AppContainerSelf, packet: Packet): void {
  const listener = self.state.listeners?.get(packet.dst.port);
  if (listener?.owner !== undefined) loseClient(self, acceptSocket(self, packet, listener));
}
