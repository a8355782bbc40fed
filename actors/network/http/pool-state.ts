/** The state of a client's connections, with its timer and the requests that wait for a connection. */

import type { Self } from '../../../protocol/actor.ts';
import type { Payload, SocketAddress } from '../../../protocol/messages/network.ts';
import type { BalancedWay, ClientConnection } from './balanced-way.ts';
import type { HttpClient } from './http-client.ts';
import type { LocalPorts } from './local-ports.ts';
import type { PausingClient } from './reconnect.ts';

/** The connections to one host. */
export interface HostConnections {
  /** Those without a request. The last used one is the last. */
  readonly idle: ClientConnection[];
  /** The one that all requests share (HTTP/2). */
  shared: ClientConnection | undefined;
  /** All that are open or being opened. */
  count: number;
}

/** The addresses of a name that a client uses in turn. */
export interface Channel {
  addresses: readonly string[];
  /** Those that it has connected to. */
  readonly dialed: Set<string>;
  turn: number;
  /** Whether it wants to resolve the name again, from when on it may, and whether it is doing so. */
  isStale: boolean;
  resolvesAtMs: number;
  isResolving: boolean;
}

/** All connections of a client. */
export interface ConnectionPool extends PausingClient {
  /** The number of connections so far. */
  opened: number;
  readonly hosts: Map<string, HostConnections>;
  /** The connections that are being opened, by flow. */
  readonly opening: Map<string, ClientConnection>;
  readonly ports: LocalPorts;
  /** When `runPool` has something to do, in ms on the monotonic clock. */
  dueMs?: number | undefined;
  /** The numbers of the requests that wait for a connection, by host, and the hosts that may have one now. */
  queues?: Map<string, Set<number>>;
  freed?: Set<string>;
  /** The connections with a connect timeout or with pings, by flow. */
  watched?: Map<string, ClientConnection>;
  /** The intervals of pings that servers have found too short, doubled, by host. */
  pingIntervals?: Map<string, number>;
  channels?: Map<string, Channel>;
}

/** A request that a pool sends, with the number of its present try. */
export interface PooledRequest {
  number: number;
  readonly client: HttpClient;
  payload: Extract<Payload, { kind: 'request' }>;
  /** The connection that carries it. */
  connection: ClientConnection | undefined;
  /** The host in whose queue it has been, and whether it still is. */
  queue?: string;
  isQueued?: boolean;
  /** For its notes: the number of its first try, once that has failed, and of its last DNS request. */
  first?: number;
  lastLookup?: number;
}

/** Where a new connection goes. */
export interface ConnectionRoute {
  /** The client's address. */
  readonly source: string;
  readonly dst: SocketAddress;
  /** The first hop, and the first network on the way. */
  readonly to: string;
  readonly network: string;
  readonly balanced?: BalancedWay | undefined;
}

/** Returns an empty pool. */
export function emptyPool(): ConnectionPool {
  return { opened: 0, hosts: new Map(), opening: new Map(), ports: new Map() };
}

/** Tells a pool's actor that `dueMs` has become earlier. */
export type PoolHastened = { type: 'pool.hastened' };

/** Makes sure that the actor calls `runPool` at a time. */
export function wakeAt(self: Self, pool: ConnectionPool, atMs: number): void {
  if (atMs >= (pool.dueMs ?? Number.POSITIVE_INFINITY)) return;
  pool.dueMs = atMs;
  self.raise({ type: 'pool.hastened' } satisfies PoolHastened);
}

/** Returns when an idle connection is closed. Only a program notices that, so any other waits for the next request. */
export function idleUntilMs(connection: ClientConnection): number {
  const { client, idleSinceMs, active } = connection;
  return isToProgram(connection) && active === 0 ? idleSinceMs + client.idleTimeoutMs : Number.POSITIVE_INFINITY;
}

/** Returns whether a program that reads bytes has accepted a connection. */
export function isToProgram({ accepted }: ClientConnection): boolean {
  return accepted?.payload.kind === 'accepted' && accepted.payload.connection.isRaw === true;
}

export function wakeWhenIdle(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  wakeAt(self, pool, idleUntilMs(connection));
}

/** Lets a request wait until its host has a connection for it. */
export function queueRequest(pool: ConnectionPool, host: string, request: PooledRequest): void {
  pool.queues ??= new Map();
  pool.queues.set(host, (pool.queues.get(host) ?? new Set<number>()).add(request.number));
  request.queue = host;
  request.isQueued = true;
}

/** Lets the requests that wait for a host try again. */
export function wakeQueue(self: Self, pool: ConnectionPool, host: string): void {
  if (!pool.queues?.has(host)) return;
  pool.freed ??= new Set();
  pool.freed.add(host);
  wakeAt(self, pool, self.monotonic());
}
