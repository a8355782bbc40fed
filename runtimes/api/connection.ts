/**
 * The connection to an API server. A socket through the pod's network decides whether there is one, and to which server.
 * Its health is checked as client-go checks that of HTTP/2.
 */

import { pingTimeoutMs, readIdleTimeoutMs } from '../../actors/client-go/connection.ts';
import { apiserverOf } from '../../actors/programs/pod-access.ts';
import type { SocketError } from '../../actors/programs/program.ts';
import type { PathCheck } from '../../protocol/messages/api.ts';
import { type ApiConnection, type ClientStep, type Exchange, end, resendMs } from './exchange.ts';

/** The note of the socket and the timer of a connection, with its key. */
export interface ConnectionNote {
  readonly api: string;
}

/** client-go's timeout for dialing, in ms. */
const dialTimeoutMs = 30_000;

/** Returns the connection for a new request. It may not be open yet. */
export function connectionTo({ process, state }: ClientStep, host: string, port: number): ApiConnection {
  const key = `${host}:${port}`;
  const known = state.connections.get(key);
  if (known !== undefined) return known;
  const socket = process.connect({ host, port, timeoutMs: dialTimeoutMs }, { api: key } satisfies ConnectionNote);
  const connection = { key, socket, server: '', lastReadMs: 0, timer: undefined, users: new Map(), kinds: new Map() };
  state.connections.set(key, connection);
  return connection;
}

/** Handles a socket that is connected. Returns the exchanges that have waited for it. */
export function establish(step: ClientStep, connection: ApiConnection): Exchange[] {
  const { process } = step;
  const server = process.serverOf(connection.socket);
  if (server?.startsWith(`${apiserverOf(process)}.`)) {
    connection.server = server;
    connection.lastReadMs = process.monotonic();
    checkHealth(step, connection);
  } else lose(step, connection, 'reset');
  return exchangesOn(step, connection);
}

function exchangesOn({ state }: ClientStep, connection: ApiConnection): Exchange[] {
  return [...state.exchanges.values()].filter((exchange) => exchange.connection === connection);
}

/** Pings a server that has been silent for too long, or else waits until it has. */
export function checkHealth({ process }: ClientStep, connection: ApiConnection): void {
  const { key, server, socket, lastReadMs } = connection;
  const leftMs = lastReadMs + readIdleTimeoutMs - process.monotonic();
  connection.timer = leftMs >= 1 ? process.setTimer(leftMs, { api: key } satisfies ConnectionNote) : undefined;
  if (connection.timer !== undefined) return;
  const retries = Math.floor(pingTimeoutMs / resendMs);
  const options = { note: { ping: socket.id }, deadlineMs: pingTimeoutMs, retries, retryMs: resendMs };
  process.actor.request<PathCheck>(server, 'path.check', { verb: 'get', path: '/livez/ping' }, options);
}

/** Keeps new requests off a connection, as GOAWAY does. Those in progress go on. */
export function retire({ process, state }: ClientStep, connection: ApiConnection): void {
  if (state.connections.get(connection.key) !== connection) return;
  state.connections.delete(connection.key);
  process.close(connection.socket);
  if (connection.timer !== undefined) process.clearTimer(connection.timer);
}

/** Ends a connection with its requests. Without HTTP/2, an open watch has a connection of its own, and so goes on. */
export function lose(step: ClientStep, connection: ApiConnection, error: SocketError | 'lost'): void {
  retire(step, connection);
  for (const exchange of exchangesOn(step, connection))
    if (!(step.state.lacksPings && isOpenWatch(exchange))) end(step, exchange, error);
}

function isOpenWatch({ stage }: Exchange): boolean {
  return stage.is === 'silent' || (stage.is === 'watching' && stage.sent !== 'nothing');
}
