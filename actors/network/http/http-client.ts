/** The clients that are known by name: how they keep connections, how long they wait, and what they repeat. */

import type { ClientChoice, ClientName, ClientSettings } from '../../../protocol/client-settings.ts';
import { parseDuration } from '../../../protocol/flags.ts';

/** The keepalive pings of a gRPC client. */
export interface KeepalivePings {
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly isWithoutCalls: boolean;
}

/** How a client behaves. */
export interface HttpClient {
  /** The timeout of each attempt. */
  readonly timeoutMs: number;
  readonly retries: number;
  /** The longest pause before the first retry. It doubles with each further one. */
  readonly backoffMs: number;
  /** The connections without a request that it keeps for each host, and for how long. */
  readonly idleConnections: number;
  readonly idleTimeoutMs: number;
  /** The mean number of requests on a connection before it closes it. */
  readonly requestsPerConnection: number;
  readonly maxAgeMs: number;
  /** All requests to a host share one connection. */
  readonly isHttp2: boolean;
  /** Whether it waits longer and longer before it connects again, and fails its requests meanwhile. */
  readonly backsOff: boolean;
  /** Whether it repeats a safe request at once if a connection breaks that had served others before. */
  readonly repeatsBroken: boolean;
  /** How often its kernel shows on a connection without traffic that it is there (SO_KEEPALIVE). */
  readonly keepaliveMs: number;
  /** The mean time between two requests on one connection, where a generator plays many such clients; 0 for one client. */
  readonly pauseMs: number;
  /** The time limit of all attempts together. */
  readonly deadlineMs?: number | undefined;
  /** The most connections to one host, without HTTP/2. */
  readonly maxConnections?: number | undefined;
  readonly pings?: KeepalivePings | undefined;
  /** It connects to all addresses of a name, and uses them in turn. */
  readonly isRoundRobin?: boolean;
  /** It closes connections with a reset (SO_LINGER of 0). */
  readonly resets?: boolean | undefined;
}

const never = Number.POSITIVE_INFINITY;

const plain: HttpClient = {
  timeoutMs: never,
  retries: 0,
  backoffMs: 100,
  idleConnections: never,
  idleTimeoutMs: never,
  requestsPerConnection: never,
  maxAgeMs: never,
  isHttp2: false,
  backsOff: false,
  repeatsBroken: false,
  keepaliveMs: never,
  pauseMs: 0,
  deadlineMs: undefined,
  maxConnections: undefined,
  pings: undefined,
  isRoundRobin: false,
  resets: undefined,
};

/** The known clients, with the defaults of their libraries. */
export const knownClients: Readonly<Record<ClientName, HttpClient>> = {
  // net/http: MaxIdleConnsPerHost, IdleConnTimeout, and shouldRetryRequest; net.Dialer: KeepAlive.
  go: { ...plain, idleConnections: 2, idleTimeoutMs: 90_000, repeatsBroken: true, keepaliveMs: 15_000 },
  // http.globalAgent since Node.js 19: keepAlive, and a timeout of 5 s.
  node: { ...plain, idleConnections: 256, idleTimeoutMs: 5_000, keepaliveMs: 1_000 },
  // requests.get makes a session for each request.
  'python-requests': { ...plain, idleConnections: 0 },
  // gRPC-Go: pick_first, an idle timeout of 30 minutes, resetTransportAndUnlock, and the keepalive of Linux.
  grpc: {
    ...plain,
    isHttp2: true,
    backsOff: true,
    idleConnections: 1,
    idleTimeoutMs: 1_800_000,
    keepaliveMs: 7_200_000,
  },
  // Many visitors: each makes some requests, a second apart, and leaves.
  browser: {
    ...plain,
    timeoutMs: 1_000,
    idleTimeoutMs: 60_000,
    requestsPerConnection: 10,
    pauseMs: 1_000,
    repeatsBroken: true,
    keepaliveMs: 45_000,
  },
};

/** A program that is started for a single request, such as curl. */
export const singleRequest: HttpClient = knownClients['python-requests'];

/** The clients with their own settings that were asked for. */
const clientsBySettings = new WeakMap<ClientSettings, HttpClient>();

/** Returns the client of a choice. Settings that are not given are those of the client that it is `like`, or of the default. */
export function clientOf(choice: ClientChoice | undefined, byDefault: ClientName): HttpClient {
  if (choice === undefined) return knownClients[byDefault];
  if (typeof choice === 'string') return knownClients[choice];
  const client = clientsBySettings.get(choice) ?? makeClient(choice, byDefault);
  clientsBySettings.set(choice, client);
  return client;
}

function makeClient(choice: ClientSettings, byDefault: ClientName): HttpClient {
  const isRoundRobin = choice.loadBalancing === 'round_robin';
  const like = knownClients[choice.like ?? byDefault];
  const time = (text: string | undefined, fallback: number) =>
    (text === undefined ? fallback : parseDuration(text)) ?? fallback;
  const isHttp2 = isRoundRobin || (choice.http2 ?? like.isHttp2);
  const backsOff = isRoundRobin || like.backsOff;
  const hasPings = backsOff && isHttp2 && choice.keepalive !== undefined;
  // gRPC-Go: KeepaliveMinPingTime and defaultClientKeepaliveTimeout.
  const pings = {
    everyMs: Math.max(10_000, time(choice.keepalive, 0)),
    timeoutMs: time(choice.keepaliveTimeout, 0) || 20_000,
    isWithoutCalls: choice.keepaliveWithoutCalls === true,
  };
  return {
    timeoutMs: time(choice.timeout, like.timeoutMs),
    retries: choice.retries ?? like.retries,
    backoffMs: time(choice.backoff, like.backoffMs),
    idleConnections: choice.idleConnections ?? like.idleConnections,
    idleTimeoutMs: time(choice.idleTimeout, like.idleTimeoutMs),
    requestsPerConnection: choice.requestsPerConnection ?? like.requestsPerConnection,
    maxAgeMs: time(choice.maxAge, like.maxAgeMs),
    isHttp2,
    backsOff,
    repeatsBroken: like.repeatsBroken,
    keepaliveMs: hasPings ? like.keepaliveMs : time(choice.keepalive, like.keepaliveMs),
    pauseMs: like.pauseMs,
    deadlineMs: choice.deadline === undefined ? undefined : time(choice.deadline, never),
    maxConnections: isHttp2 ? undefined : choice.maxConnections,
    pings: hasPings ? pings : undefined,
    isRoundRobin,
    resets: choice.resets,
  };
}

/** Draws the pause before a client repeats a request: up to `backoffMs`, and twice as much with each further try. */
export function pauseBefore(self: { random(): number }, { backoffMs }: HttpClient, tries: number): number {
  // 2 ** 1024 is Infinity, and zero times that is NaN.
  return self.random() * backoffMs * 2 ** Math.min(tries - 1, 100);
}

/** Draws how many requests a client makes on a connection. */
export function drawRequestCount(self: { random(): number }, client: HttpClient): number {
  const mean = client.requestsPerConnection;
  return Number.isFinite(mean) && mean > 1 ? 1 + Math.floor(self.random() * (2 * mean - 1)) : mean;
}
