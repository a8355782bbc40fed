/** What happens to a client's connections apart from its requests: timeouts, free connections, and stray packets. */

import type { Self } from '../../../protocol/actor.ts';
import type { ConnectionRelease, Packet } from '../../../protocol/messages/network.ts';
import type { ClientConnection } from './balanced-way.ts';
import { checkHealth, isReady, noteAnswer, unwatch } from './connection-health.ts';
import { closeIdle, endConnections, endShared, handleRefused } from './connection-pool.ts';
import { type ConnectionPool, idleUntilMs, type PooledRequest, wakeWhenIdle } from './pool-state.ts';
import { pauseReconnect } from './reconnect.ts';

/** The requests of a client, and what it does with them. */
export interface PoolUser<Request extends PooledRequest> {
  readonly requests: ReadonlyMap<number, Request>;
  /** Sends a request that has waited for a connection. It may be queued again. */
  resume(request: Request): void;
  /** Ends the try of a request whose connection has timed out. */
  fail(request: Request): void;
}

/** The ms by which a timer may come early because of rounding. */
const toleranceMs = 0.001;

/** Does what is due at `dueMs`. */
export function runPool<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  user: PoolUser<Request>,
): void {
  const now = self.monotonic() + toleranceMs;
  if (pool.dueMs === undefined || pool.dueMs > now) return;
  pool.dueMs = undefined;
  const hosts = [...(pool.freed ?? [])];
  pool.freed?.clear();
  for (const connection of [...(pool.watched?.values() ?? [])]) {
    if (checkHealth(self, pool, connection, now)) continue;
    for (const request of timeOut(self, pool, connection, user.requests)) user.fail(request);
  }
  for (const host of hosts) resumeQueue(pool, host, user);
  closeExpired(self, pool, now);
}

function closeExpired(self: Self, pool: ConnectionPool, nowMs: number): void {
  closeIdle(self, pool, (connection) => idleUntilMs(connection) <= nowMs);
  for (const { idle, shared } of pool.hosts.values())
    for (const connection of shared === undefined ? idle : [shared]) wakeWhenIdle(self, pool, connection);
}

function timeOut<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  connection: ClientConnection,
  requests: ReadonlyMap<number, Request>,
): readonly Request[] {
  const { flow, network, host, accepted } = connection;
  if (accepted === undefined) {
    self.send<ConnectionRelease>(network, 'connection.release', { flow, isOpening: true });
    return handleRefused(self, pool, flow).flatMap((number) => requests.get(number) ?? []);
  }
  if (!isReady(connection)) pauseReconnect(self, pool, host);
  unwatch(pool, connection);
  return endFlow(self, pool, flow, requests);
}

function resumeQueue<Request extends PooledRequest>(pool: ConnectionPool, host: string, user: PoolUser<Request>): void {
  const queue = pool.queues?.get(host) ?? new Set();
  // Requests that look up the name will each open a connection.
  let resolving = 0;
  for (const number of queue) {
    const request = user.requests.get(number);
    if (request?.isQueued) {
      const { maxConnections = Number.POSITIVE_INFINITY } = request.client;
      if (resolving > 0 && resolving + (pool.hosts.get(host)?.count ?? 0) >= maxConnections) return;
      request.isQueued = false;
      user.resume(request);
      if (request.isQueued) return;
      if (request.connection === undefined) resolving += 1;
    }
    queue.delete(number);
  }
  pool.queues?.delete(host);
}

/** Ends a connection. Returns the requests that break with it. */
export function endFlow<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  flow: string,
  requests: ReadonlyMap<number, Request> | undefined,
): readonly Request[] {
  return endConnections(self, pool, (connection) => connection.flow === flow, requests?.values() ?? []);
}

/** Handles a packet from a server that no request waits for. Returns the requests that break with its connection. */
export function handleStray<Request extends PooledRequest>(
  self: Self,
  pool: ConnectionPool,
  packet: Packet,
  requests: ReadonlyMap<number, Request> | undefined,
): readonly Request[] {
  const { flow, exchange, payload } = packet;
  if (exchange === undefined) return [];
  const connection = pool.watched?.get(flow);
  if (connection !== undefined && !noteAnswer(self, pool, connection, packet))
    return endFlow(self, pool, flow, requests);
  if (payload.kind !== 'reset') return [];
  const known = [...pool.hosts.values()].find(({ shared }) => shared?.flow === flow);
  if (known?.shared !== undefined) endShared(self, pool, known, known.shared);
  return [];
}
