/**
 * How a gRPC client finds out that a connection is dead: its connect timeout, its keepalive pings (`keepalive` in
 * `http2_client.go` of gRPC-Go), and TCP_USER_TIMEOUT, which gRPC-Go sets to the timeout of its pings.
 *
 * TCP's acknowledgements are not simulated as messages. So a client whose request has had no answer for a second sends a
 * probe, which the server's kernel answers in their place.
 */

import type { Self } from '../../../protocol/actor.ts';
import type { Packet, PacketForward } from '../../../protocol/messages/network.ts';
import type { ClientConnection, ConnectionHealth } from './balanced-way.ts';
import { type ConnectionPool, type PooledRequest, wakeAt, wakeQueue } from './pool-state.ts';

const never = Number.POSITIVE_INFINITY;
/** gRPC-Go: minConnectTimeout, and maxPingStrikes of its server. */
const connectTimeoutMs = 20_000;
const maxStrikes = 2;
const probeAfterMs = 1000;

// The numbers of probes and pings. Those of requests begin at 1.
const probeNumber = 0;
const pingNumber = -1;
const probe = { kind: 'request', method: 'CONNECT', path: '', host: '', bytes: 0 } as const;

/** Sends something on an open connection: straight to the program, with the addresses that this sees. */
export function sendOnConnection(
  self: Self,
  { accepted }: ClientConnection,
  exchange: number,
  payload: PooledRequest['payload'],
): void {
  if (accepted?.payload.kind !== 'accepted') return;
  const { connection } = accepted.payload;
  const { flow, protocol, src, dst, origin, originalDst } = accepted;
  const packet: Packet = {
    flow,
    protocol,
    src: dst,
    dst: src,
    origin,
    originalDst,
    hops: 0,
    connection,
    exchange,
    payload,
  };
  const options = { via: connection.way, resends: 'data' } as const;
  // A server that counts connections must not hear of their end before their last request.
  self.send<PacketForward>(
    connection.server,
    'packet.forward',
    packet,
    connection.isTracked ? { via: connection.way, resends: 'data', connection: flow } : options,
  );
}

/** Starts the connect timeout of a new connection. */
export function watch(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  const { flow, client, host, channel = host, openedMs } = connection;
  connection.health = {
    connectByMs: openedMs + connectTimeoutMs,
    pingMs: pool.pingIntervals?.get(channel) ?? client.pings?.everyMs ?? never,
    heardMs: openedMs,
    unconfirmedMs: never,
    isProbed: false,
    pingedMs: never,
    lastPingMs: undefined,
    strikes: 0,
  };
  pool.watched ??= new Map();
  pool.watched.set(flow, connection);
  wakeAt(self, pool, connection.health.connectByMs);
}

/** Stops the timeouts of a connection. */
export function unwatch(pool: ConnectionPool, connection: ClientConnection): void {
  connection.health = undefined;
  pool.watched?.delete(connection.flow);
  if (pool.watched?.size === 0 && pool.queues === undefined) pool.dueMs = undefined;
}

/** Handles the end of TCP's handshake. A channel uses a connection only when the server's program has answered too. */
export function noteAccepted(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  if (connection.channel === undefined) completeHandshake(self, pool, connection);
  else sendOnConnection(self, connection, pingNumber, { ...probe, ping: { hasCalls: false } });
}

function completeHandshake(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  const { health, client, channel } = connection;
  if (health === undefined) return;
  health.connectByMs = never;
  health.heardMs = self.monotonic();
  if (channel !== undefined) wakeQueue(self, pool, channel);
  if (client.pings === undefined) unwatch(pool, connection);
  else wakeAt(self, pool, nextCheckMs(connection));
}

/** Returns whether a connection has completed its handshake. */
export function isReady({ accepted, health }: ClientConnection): boolean {
  return accepted !== undefined && (health?.connectByMs ?? never) === never;
}

/** Notes that a request was sent. */
export function noteSent(self: Self, pool: ConnectionPool, connection: ClientConnection): void {
  const { health } = connection;
  if (health === undefined) return;
  health.unconfirmedMs = Math.min(health.unconfirmedMs, self.monotonic());
  wakeAt(self, pool, nextCheckMs(connection));
}

/** Notes a response. A server that has sent one forgives the pings before it. */
export function noteResponse(self: Self, health: ConnectionHealth): void {
  noteHeard(self, health);
  health.lastPingMs = undefined;
  health.strikes = 0;
}

function noteHeard(self: Self, health: ConnectionHealth): void {
  health.heardMs = self.monotonic();
  health.pingedMs = never;
  health.unconfirmedMs = never;
  health.isProbed = false;
}

/**
 * Handles the answer to a probe, to a ping, or to a request that was given up. Returns false if the server has closed the
 * connection because of too many pings; later connections then ping half as often.
 */
export function noteAnswer(self: Self, pool: ConnectionPool, connection: ClientConnection, packet: Packet): boolean {
  const { health, host, channel = host } = connection;
  const { exchange, payload } = packet;
  if (health === undefined) return true;
  if (exchange === probeNumber) {
    health.unconfirmedMs = never;
    health.isProbed = false;
  } else if (exchange !== pingNumber) noteResponse(self, health);
  else {
    noteHeard(self, health);
    if (payload.kind === 'response' && payload.status === 429) health.strikes += 1;
  }
  if (!isReady(connection)) completeHandshake(self, pool, connection);
  else wakeAt(self, pool, nextCheckMs(connection));
  if (health.strikes <= maxStrikes) return true;
  pool.pingIntervals ??= new Map();
  pool.pingIntervals.set(channel, 2 * health.pingMs);
  return false;
}

/** Returns when a connection times out, and when it sends its next probe and its next ping. */
function timesOf({ health, client: { pings }, active }: ClientConnection): [number, number, number] {
  const { connectByMs = never } = health ?? {};
  if (health === undefined || pings === undefined || connectByMs !== never) return [connectByMs, never, never];
  const { unconfirmedMs, pingedMs, isProbed, heardMs, pingMs } = health;
  return [
    Math.min(unconfirmedMs, pingedMs) + pings.timeoutMs,
    isProbed ? never : unconfirmedMs + Math.min(probeAfterMs, pings.timeoutMs / 2),
    pingedMs === never && (active > 0 || pings.isWithoutCalls) ? heardMs + pingMs : never,
  ];
}

function nextCheckMs(connection: ClientConnection): number {
  return Math.min(...timesOf(connection));
}

/** Sends the probe and the ping of a connection if they are due. Returns false if it has timed out. */
export function checkHealth(self: Self, pool: ConnectionPool, connection: ClientConnection, now: number): boolean {
  const { health, active } = connection;
  const [timeoutAt, probeAt, pingAt] = timesOf(connection);
  if (health === undefined) return true;
  if (timeoutAt <= now) return false;
  if (probeAt <= now) {
    health.isProbed = true;
    sendOnConnection(self, connection, probeNumber, probe);
  }
  if (pingAt <= now) {
    const { lastPingMs } = health;
    const ping = { hasCalls: active > 0, ...(lastPingMs !== undefined && { sinceMs: now - lastPingMs }) };
    health.pingedMs = now;
    health.lastPingMs = now;
    sendOnConnection(self, connection, pingNumber, { ...probe, ping });
  }
  wakeAt(self, pool, nextCheckMs(connection));
  return true;
}
