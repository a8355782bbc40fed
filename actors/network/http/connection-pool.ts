/** A client's TCP connections: which one takes a request, and when each is opened, kept and closed. */

import type { Self } from '../../../protocol/actor.ts';
import { type Omission, reportOmission } from '../../../protocol/assumptions.ts';
import type { ConnectionRelease, ConnectionsEnded, Packet, PacketForward } from '../../../protocol/messages/network.ts';
import { type ClientConnection, isForgotten } from './balanced-way.ts';
import { noteAccepted, noteResponse, noteSent, sendOnConnection, unwatch, watch } from './connection-health.ts';
import { drawRequestCount, type HttpClient } from './http-client.ts';
import { freePort, localPort, portsKey, takePort } from './local-ports.ts';
import {
  type ConnectionPool,
  type ConnectionRoute,
  type HostConnections,
  isToProgram,
  type PooledRequest,
  queueRequest,
  wakeQueue,
  wakeWhenIdle,
} from './pool-state.ts';
import { pauseReconnect } from './reconnect.ts';

/** A server that speaks only HTTP/1.1 would fail the real client, and one that speaks only HTTP/2 fails this one. */
const http2Omission: Omission = {
  name: 'protocols',
  subject: 'http2',
  text: 'a simulated client of HTTP/2 or gRPC speaks HTTP/1.1 to a program; choose another client, or call it from a program',
};

/**
 * Sends a request on one of `spread` open connections, drawn at random, or queues it if the pool is full. Returns false
 * if it needs a new connection.
 */
export function sendOnPool(
  self: Self,
  pool: ConnectionPool,
  host: string,
  request: PooledRequest,
  spread = 1,
): boolean {
  const known = pool.hosts.get(host);
  if (known === undefined) return false;
  const connection = request.client.isHttp2 ? takeShared(self, pool, known) : takeIdle(self, pool, known, spread);
  if (connection === undefined) {
    if (known.count < (request.client.maxConnections ?? Number.POSITIVE_INFINITY)) return false;
    queueRequest(pool, host, request);
    return true;
  }
  request.connection = connection;
  connection.active += 1;
  connection.left -= 1;
  if (connection.accepted === undefined) connection.waiting.push(request.number);
  else if (!isForgotten(connection, self.monotonic())) sendRequest(self, pool, connection, request);
  return true;
}

/** Returns the connection that all requests to a host share, unless it is too old or has been idle for too long. */
export function takeShared(self: Self, pool: ConnectionPool, known: HostConnections): ClientConnection | undefined {
  const { shared } = known;
  if (shared === undefined || isUsable(shared, self.monotonic())) return shared;
  endShared(self, pool, known, shared);
  return undefined;
}

function takeIdle(
  self: Self,
  pool: ConnectionPool,
  { idle, count }: HostConnections,
  spread: number,
): ClientConnection | undefined {
  if (count < spread) return undefined;
  const now = self.monotonic();
  while (idle.length > 0) {
    const at = spread === 1 ? idle.length - 1 : Math.floor(self.random() * idle.length);
    const connection = idle[at] as ClientConnection;
    idle[at] = idle.at(-1) as ClientConnection;
    idle.pop();
    if (isUsable(connection, now)) return connection;
    closeConnection(self, pool, connection);
  }
  return undefined;
}

function isUsable({ client, left, openedMs, active, idleSinceMs }: ClientConnection, now: number): boolean {
  if (left <= 0 || now - openedMs >= client.maxAgeMs) return false;
  return active > 0 || now - idleSinceMs < client.idleTimeoutMs;
}

/**
 * Opens a connection for a request, which follows when the server has accepted. Returns false if no local port is free.
 */
export function openConnection(
  self: Self,
  pool: ConnectionPool,
  host: string,
  request: PooledRequest,
  route: ConnectionRoute,
): boolean {
  // Other requests may have filled the pool while the name was resolved.
  const { maxConnections = Number.POSITIVE_INFINITY } = request.client;
  if ((pool.hosts.get(host)?.count ?? 0) >= maxConnections && sendOnPool(self, pool, host, request)) return true;
  const connection = dial(self, pool, host, request.client, route);
  if (connection === undefined) return false;
  request.connection = connection;
  connection.waiting.push(request.number);
  connection.active = 1;
  connection.left -= 1;
  return true;
}

/** Opens a connection without a request. Returns undefined if no local port is free. */
export function dial(
  self: Self,
  pool: ConnectionPool,
  host: string,
  client: HttpClient,
  { source, dst, to, network, balanced }: ConnectionRoute,
  channel?: string,
): ClientConnection | undefined {
  const ports = client.pauseMs === 0 ? portsKey(source, dst) : '';
  if (ports !== '' && !takePort(pool.ports, ports, self.monotonic())) return undefined;
  pool.opened += 1;
  const connection: ClientConnection = {
    flow: `${self.address}#${self.incarnation}.c${pool.opened}`,
    client,
    host,
    network,
    ports,
    openedMs: self.monotonic(),
    accepted: undefined,
    waiting: [],
    active: 0,
    left: drawRequestCount(self, client),
    answered: 0,
    idleSinceMs: channel === undefined ? 0 : self.monotonic(),
    isEnding: false,
    balanced,
    channel,
    health: undefined,
  };
  if (client.backsOff && client.isHttp2) watch(self, pool, connection);
  const known = hostOf(pool, host);
  known.count += 1;
  if (client.isHttp2) known.shared = connection;
  pool.opening.set(connection.flow, connection);
  const payload = { kind: 'open', bytes: 0 } as const;
  const src = { ip: source, port: localPort(pool.opened) };
  const packet: Packet = { flow: connection.flow, protocol: 'TCP', src, dst, origin: self.address, hops: 0, payload };
  self.send<PacketForward>(to, 'packet.forward', packet, { resends: 'opening' });
  return connection;
}

function hostOf({ hosts }: ConnectionPool, host: string): HostConnections {
  let known = hosts.get(host);
  if (known === undefined) {
    known = { idle: [], shared: undefined, count: 0 };
    hosts.set(host, known);
  }
  return known;
}

function sendRequest(self: Self, pool: ConnectionPool, connection: ClientConnection, request: PooledRequest): void {
  sendOnConnection(self, connection, request.number, request.payload);
  if (connection.client.pings !== undefined) noteSent(self, pool, connection);
}

/**
 * Handles the answer to an opening: the requests that have waited for it are sent. Returns those that are fulfilled,
 * because they only test whether somebody listens.
 */
export function handleAccepted<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  packet: Packet,
  requests: ReadonlyMap<number, Request> | undefined,
): readonly Request[] {
  const connection = pool.opening.get(packet.flow);
  if (connection === undefined) {
    releaseWay(self, packet);
    return [];
  }
  pool.opening.delete(packet.flow);
  pool.pauses?.delete(connection.host);
  connection.accepted = packet;
  if (connection.client.isHttp2 && isToProgram(connection)) reportOmission(self, http2Omission);
  if (connection.health !== undefined) noteAccepted(self, pool, connection);
  const waiting = connection.waiting.splice(0).flatMap((number) => requests?.get(number) ?? []);
  for (const request of waiting) if (!isTest(request)) sendRequest(self, pool, connection, request);
  return waiting.filter(isTest);
}

function isTest({ payload }: PooledRequest): boolean {
  return payload.method === 'CONNECT' && payload.content === undefined;
}

/** Returns the request that a packet answers; undefined if the client has given it up, or sent it before a restart. */
export function requestOf<Request extends PooledRequest>(
  requests: ReadonlyMap<number, Request> | undefined,
  { flow, exchange = 0 }: Packet,
): Request | undefined {
  const request = requests?.get(exchange);
  return request?.connection?.flow === flow ? request : undefined;
}

/** Handles an opening that has failed. Returns the numbers of the requests that have waited for it. */
export function handleRefused(self: Self, pool: ConnectionPool, flow: string): readonly number[] {
  const connection = pool.opening.get(flow);
  if (connection === undefined) return [];
  pool.opening.delete(flow);
  connection.isEnding = true;
  forgetConnection(self, pool, connection);
  if (connection.client.backsOff) pauseReconnect(self, pool, connection.host);
  return connection.waiting;
}

/**
 * Ends the use of a connection by a request that has its response. The connection is kept for others, or closed.
 *
 * @param isClosed the server closes it after the response (`Connection: close`), which HTTP/2 does not have
 */
export function releaseRequest(self: Self, pool: ConnectionPool, request: PooledRequest, isClosed = false): void {
  const { connection } = request;
  if (connection === undefined) return;
  request.connection = undefined;
  if (connection.health !== undefined) noteResponse(self, connection.health);
  if (pool.queues !== undefined) wakeQueue(self, pool, connection.host);
  if (isClosed && !connection.client.isHttp2) connection.isEnding = true;
  connection.active -= 1;
  connection.answered += 1;
  if (connection.active > 0) return;
  const { client, host, isEnding, left } = connection;
  connection.idleSinceMs = self.monotonic();
  const { idle } = hostOf(pool, host);
  wakeWhenIdle(self, pool, connection);
  if (isEnding || left <= 0) closeConnection(self, pool, connection);
  else if (client.isHttp2) return;
  else if (idle.length < client.idleConnections + (pool.queues?.get(host)?.size ?? 0)) idle.push(connection);
  else closeConnection(self, pool, connection);
}

/** Takes the connection of a request out of the pool, and leaves it open. Returns the packet that has accepted it. */
export function detachRequest(self: Self, pool: ConnectionPool, request: PooledRequest): Packet | undefined {
  const { connection } = request;
  request.connection = undefined;
  if (connection !== undefined) forgetConnection(self, pool, connection);
  return connection?.accepted;
}

/**
 * Ends the use of a connection by a request that its client gives up. With HTTP/1.1 no other request could use it, so it
 * is closed. With HTTP/2 it stays: the client learns of a dead server only from its pings, or when the kernel gives up.
 */
export function abandonRequest(self: Self, pool: ConnectionPool, request: PooledRequest): void {
  const { connection } = request;
  if (request.queue !== undefined) {
    request.isQueued = false;
    // It may have been about to open the connection that others wait for.
    wakeQueue(self, pool, request.queue);
  }
  if (connection === undefined) return;
  request.connection = undefined;
  connection.active -= 1;
  connection.idleSinceMs = self.monotonic();
  const at = connection.waiting.indexOf(request.number);
  if (at >= 0) connection.waiting.splice(at, 1);
  // gRPC goes on connecting until its connect timeout.
  const isOpen = connection.accepted !== undefined || connection.health !== undefined;
  const isKept = connection.client.isHttp2 && isOpen && !connection.isEnding;
  if (connection.active === 0 && !isKept) closeConnection(self, pool, connection);
}

/**
 * Handles the end of the connection under a request. Returns whether the client repeats the request by itself: if it is
 * safe, and the connection had served others before, so that the server may just have closed it. With HTTP/2 the server
 * says which requests it has not read, and these are repeated.
 */
export function breakRequest(self: Self, pool: ConnectionPool, request: PooledRequest, isUnread: boolean): boolean {
  const { connection, client, payload } = request;
  if (connection === undefined) return false;
  connection.isEnding = true;
  forgetShared(pool, connection);
  const isSafe = client.isHttp2 ? isUnread : client.repeatsBroken && safeMethods.has(payload.method);
  const isRepeated = isSafe && connection.answered > 0;
  abandonRequest(self, pool, request);
  return isRepeated;
}

const safeMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);

/** Handles the end of a process's connections. Returns the requests that break, of all requests of the client. */
export function handleEnded<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  { body: { process, isIdleOnly, flow } }: Pick<ConnectionsEnded, 'body'>,
  requests: Iterable<Request>,
): readonly Request[] {
  const isMeant = (one: ClientConnection) => (flow === undefined ? processOf(one) === process : one.flow === flow);
  const affected = endConnections(self, pool, isMeant, requests);
  return isIdleOnly ? [] : affected;
}

/** Gives some connections no further request. Returns those that they carry, of all requests of the client. */
export function endConnections<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  isMeant: (connection: ClientConnection) => boolean,
  requests: Iterable<Request>,
): readonly Request[] {
  const affected = [...requests].filter(({ connection }) => connection !== undefined && isMeant(connection));
  for (const { connection } of affected) if (connection !== undefined) connection.isEnding = true;
  closeIdle(self, pool, isMeant);
  return affected;
}

/** Closes all connections without a request. */
export function closeIdle(
  self: Self,
  pool: ConnectionPool,
  isSelected: (connection: ClientConnection) => boolean = () => true,
): void {
  for (const known of [...pool.hosts.values()]) {
    const { shared } = known;
    if (shared !== undefined && isSelected(shared)) endShared(self, pool, known, shared);
    const ended = known.idle.filter(isSelected);
    if (ended.length === 0) continue;
    known.idle.splice(0, known.idle.length, ...known.idle.filter((connection) => !ended.includes(connection)));
    for (const connection of ended) closeConnection(self, pool, connection);
  }
}

/** Gives a shared connection no further requests. It closes with its last one. */
export function endShared(self: Self, pool: ConnectionPool, known: HostConnections, shared: ClientConnection): void {
  known.shared = undefined;
  shared.isEnding = true;
  if (shared.channel !== undefined) wakeQueue(self, pool, shared.channel);
  if (shared.active === 0) closeConnection(self, pool, shared);
}

/** Returns the ID of the process that serves a connection; undefined if it is not open. */
function processOf(connection: ClientConnection | undefined): string | undefined {
  const payload = connection?.accepted?.payload;
  return payload?.kind === 'accepted' ? payload.connection.process : undefined;
}

/** Closes a connection. The networks on its way are told, since they keep track of it. */
function closeConnection(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  const { flow, network, accepted } = connection;
  pool.opening.delete(flow);
  forgetConnection(self, pool, connection);
  if (accepted === undefined) self.send<ConnectionRelease>(network, 'connection.release', { flow, isOpening: true });
  else releaseWay(self, accepted, true, connection.client.resets);
}

/** Tells those who keep track of a connection that its client has closed it. The packet is the one that accepted it. */
export function releaseWay(self: Self, { flow, payload }: Packet, tellsServer = true, isReset = false): void {
  if (payload.kind !== 'accepted') return;
  const { way, server, isTracked } = payload.connection;
  if (isTracked && tellsServer)
    self.send<ConnectionRelease>(
      server,
      'connection.release',
      { flow, ...(isReset && { isReset }) },
      { via: way, resends: 'data', connection: flow },
    );
  for (const hop of server.endsWith('.network') ? [...way, server] : way) {
    if (hop.endsWith('.network')) self.send<ConnectionRelease>(hop, 'connection.release', { flow });
  }
}

function forgetConnection(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  const { ports, isEnding } = connection;
  if (connection.health !== undefined) unwatch(pool, connection);
  if (pool.queues !== undefined) wakeQueue(self, pool, connection.channel ?? connection.host);
  if (ports !== '') freePort(pool.ports, ports, self.monotonic(), isEnding);
  const known = pool.hosts.get(connection.host);
  if (known === undefined) return;
  known.count -= 1;
  forgetShared(pool, connection);
  if (known.count === 0) pool.hosts.delete(connection.host);
}

function forgetShared({ hosts }: ConnectionPool, connection: ClientConnection): void {
  const known = hosts.get(connection.host);
  if (known?.shared === connection) known.shared = undefined;
}
