/**
 * The connection to NATS: made within a time limit, then kept alive by reconnecting, with every change reported in
 * words.
 */

import { connect, errors, type NatsConnection } from 'nats';
import { type Clock, every, sleep, systemClock } from '../event-loop/clock.ts';
import { NatsConnectionError } from './connection-error.ts';
import { type NatsCredentials, type NatsOptions, readCredentials } from './credentials.ts';
import { isAboutValidity, loneServerError, toNatsConnectionError, toRefusalError } from './explain-connection-error.ts';
import { Failover, failoverCheckMs, type MoveReason } from './failover.ts';
import { type Greeting, readGreeting } from './greeting.ts';
import { jetStreamConnectionOf, setJetStreamConnection, setJetStreamDomain } from './jetstream-domain.ts';
import { storeKnownServers } from './known-servers.ts';
import { type NatsEvent, toErrorEvent, toMoveEvent, toNatsEvent } from './nats-event.ts';
import { payloadLimitOf } from './payload-limit.ts';
import { RefusalSummary } from './refusal-summary.ts';
import { localServersAmong, reachServers } from './server-choice.ts';
import { addServers, discardAttempt, followAnnouncements, serverPoolOf } from './server-pool.ts';

export type { NatsOptions } from './credentials.ts';
export type { NatsEvent } from './nats-event.ts';

/** The options for making and keeping a connection. */
export interface ConnectOptions extends NatsOptions {
  /**
   * The prefix of the subjects that replies to this connection are sent to, so that permissions can tell hosts apart.
   */
  inboxPrefix?: string;
  /** Whether its own messages are not delivered to its own subscriptions. */
  noEcho?: boolean;
  /** ms until the first connection is given up; 30,000 by default. */
  connectTimeoutMs?: number;
  /** Called with every event, from the first attempt on. */
  onEvent?: (event: NatsEvent) => void;
  /** Returns the addresses of the server that this process runs, if any. By default any on this machine is preferred. */
  ownServer?: () => readonly string[] | undefined;
  /** Whether it uses only the given servers, and none that they announce. */
  isPinned?: boolean;
  /** Aborts the first connection. */
  signal?: AbortSignal;
  clock?: Clock;
}

const defaultConnectTimeoutMs = 30_000;
/** ms between two attempts, and the timeout of one. */
const retryMs = 500;
const attemptTimeoutMs = 5_000;
/** ms between two pings; after the third without an answer the connection counts as dead. */
const pingIntervalMs = 3_000;

/** A longer gap between two checks means that this process was suspended, in ms. */
const suspendedMsMin = 1_500;
/** ms for which a suspension can explain the loss of a connection. */
const suspensionRelevantMs = 5_000;

const failovers = new WeakMap<object, Failover>();

/** Moves a connection, with its second one, to another server of its cluster, if it reaches one. */
export function changeServer(nats: NatsConnection): void {
  for (const one of new Set([nats, jetStreamConnectionOf(nats)])) void failovers.get(one)?.leave();
}

/** A connection to NATS that reconnects by itself. */
export class NatsClient {
  readonly nats: NatsConnection;
  /** The time of everything that uses this connection. */
  readonly clock: Clock;
  readonly #stopHeartbeat: () => void;
  #lastHeartbeatAt: number;
  /** When this process was last suspended, and for how many ms. */
  #suspension = { at: Number.NEGATIVE_INFINITY, ms: 0 };
  readonly #listeners = new Set<(event: NatsEvent) => void>();
  readonly #refusals: RefusalSummary;
  /** Returns how many messages were lost with the last connection, and until there was another one. */
  takeLosses: () => number = () => 0;
  #isConnected = true;
  /** Set while this side ends the connection, to try another server. */
  #move: MoveReason | undefined;
  readonly #serversFile: string | undefined;
  #reconnects = 0;

  constructor(nats: NatsConnection, clock: Clock, options: Pick<ConnectOptions, 'serversFile' | 'ownServer'> = {}) {
    this.nats = nats;
    this.#serversFile = options.serversFile;
    this.clock = clock;
    this.#refusals = new RefusalSummary(clock);
    this.#lastHeartbeatAt = clock.now();
    const failover = new Failover({
      pool: serverPoolOf(nats),
      received: () => nats.stats().inMsgs,
      ping: () => nats.flush(),
      findOwn: (servers) => ownServersAmong(servers, options),
      reach: reachServers,
      onMove: (reason) => {
        this.#move = reason;
      },
    });
    failovers.set(nats, failover);
    this.#stopHeartbeat = every(clock, failoverCheckMs, () => {
      this.#checkSuspension();
      if (this.#isConnected) void failover.check();
    });
    this.#storeServers();
    void this.#watch();
  }

  get isConnected(): boolean {
    return this.#isConnected;
  }

  /** How often it has reconnected. */
  get reconnects(): number {
    return this.#reconnects;
  }

  /** The largest message that it may send, in bytes. */
  get maxPayload(): number {
    return payloadLimitOf(this.nats);
  }

  /** Adds a listener for all events from now on. Returns a function that removes it. */
  onEvent(listener: (event: NatsEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Sends what is waiting and closes the connection. */
  async close(): Promise<void> {
    if (this.nats.isClosed()) return;
    // This also lets the library notice a socket that has just broken: closing one at that moment would end the
    // process.
    if (this.#isConnected) await Promise.race([this.nats.flush().catch(() => {}), sleep(this.clock, retryMs)]);
    await this.nats.close();
  }

  async #watch(): Promise<void> {
    for await (const status of this.nats.status()) {
      // The library reports each attempt that a server refuses as another loss, and later as another return.
      if (status.type === (this.#isConnected ? 'reconnect' : 'disconnect')) continue;
      if (status.type === 'disconnect' || status.type === 'close') this.#isConnected = false;
      if (status.type === 'reconnect') {
        this.#isConnected = true;
        this.#reconnects++;
      }
      if (status.type === 'error') this.#handleRefusal(status.error);
      if (status.type === 'update') this.#storeServers();
      const event = toNatsEvent(status);
      if (event === undefined) continue;
      this.#emit(event.what === 'disconnected' ? this.#explain(event) : this.#addLosses(event));
    }
    this.#stopHeartbeat();
    this.#refusals.close();
    void this.nats.closed().then(() => discardAttempt(this.nats));
  }

  #storeServers(): void {
    if (this.#serversFile !== undefined) storeKnownServers(this.#serversFile, this.nats.info?.connect_urls ?? []);
  }

  #emit(event: NatsEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  #handleRefusal(error: Error): void {
    const kind = error instanceof errors.PermissionViolationError ? error.operation : error.message;
    this.#refusals.add(kind, (count) => this.#emit(toErrorEvent(error, count)));
  }

  /** Adds to a return how many messages were lost. */
  #addLosses(event: NatsEvent): NatsEvent {
    const lost = event.what === 'reconnected' ? this.takeLosses() : 0;
    if (lost === 0) return event;
    const messages = lost === 1 ? '1 message between hosts was' : `${lost} messages between hosts were`;
    return { ...event, text: `${event.text}; ${messages} lost in the meantime` };
  }

  #checkSuspension(): void {
    const now = this.clock.now();
    const gapMs = now - this.#lastHeartbeatAt;
    if (gapMs > suspendedMsMin) this.#suspension = { at: now, ms: gapMs };
    this.#lastHeartbeatAt = now;
  }

  /**
   * Adds an explanation to a loss. A server drops a client that does not read (a slow consumer) silently; only this
   * side knows why.
   */
  #explain(event: NatsEvent): NatsEvent {
    const move = this.#move;
    this.#move = undefined;
    if (move !== undefined) return toMoveEvent(event, move);
    this.#checkSuspension();
    const { at, ms } = this.#suspension;
    if (this.clock.now() - at > suspensionRelevantMs) return event;
    const reason = `this process read nothing for ${(ms / 1000).toFixed(1)} s, so messages from that time may be lost`;
    return { ...event, text: `${event.text}; ${reason}`, suspendedMs: Math.round(ms) };
  }
}

/**
 * Connects to NATS. While there is no server it retries, until `connectTimeoutMs` have passed or the signal aborts.
 *
 * @throws NatsConnectionError that says what is wrong and how to fix it, at once when retrying cannot help
 */
export async function connectNats(options: ConnectOptions): Promise<NatsClient> {
  const client = await openConnection(options);
  if (options.jetStreamNkeyFile === undefined) return client;
  try {
    const second = await openConnection({ ...options, nkeyFile: options.jetStreamNkeyFile, onEvent: () => {} });
    setJetStreamConnection(client.nats, second.nats);
    return client;
  } catch (error) {
    await client.close();
    throw error;
  }
}

// A server that reloads its configuration refuses whoever is connecting at that moment, as if the key were wrong. The
// served NATS reloads for each machine that joins, so it is asked again this many times, this many ms apart.
const doubtedRefusals = 4;
const doubtMs = 250;

async function openConnection(options: ConnectOptions): Promise<NatsClient> {
  const { onEvent = () => {}, signal, clock = systemClock, connectTimeoutMs = defaultConnectTimeoutMs } = options;
  const credentials = readCredentials(options);
  const until = clock.now() + connectTimeoutMs;
  let lastMessage = '';
  let doubts = options.serverName === undefined ? 0 : doubtedRefusals;
  for (;;) {
    signal?.throwIfAborted();
    const { servers, greeting } = await chooseServers(credentials, options);
    try {
      checkCertificate(credentials, greeting);
      const nats = await attemptConnection({ ...credentials, servers }, options, greeting?.isSilent === true);
      addServers(nats, credentials.servers);
      if (!options.isPinned) followAnnouncements(nats);
      const client = new NatsClient(nats, clock, options);
      setJetStreamDomain(client.nats, options.domain);
      client.onEvent(onEvent);
      const server = client.nats.getServer();
      onEvent({ what: 'connected', text: `connected to NATS at ${server}`, server });
      return client;
    } catch (error) {
      const explained = await explainFailure(error, credentials, greeting);
      const problem = isUninformedRefusal(explained, credentials, options, greeting)
        ? loneServerError(servers)
        : explained;
      if (problem.kind === 'credentials' && !problem.isTransient && doubts-- > 0) {
        await sleep(clock, doubtMs, signal);
        continue;
      }
      const meaning = isAboutValidity(problem) ? undefined : options.refusals?.[problem.kind];
      if (!problem.isTransient) throw meaning ? new NatsConnectionError(problem.kind, ...meaning) : problem;
      if (clock.now() + retryMs > until) throw timeoutError(problem, connectTimeoutMs);
      if (lastMessage !== problem.message) onEvent({ what: 'waiting', text: `${problem.message}; retrying` });
      lastMessage = problem.message;
      await sleep(clock, retryMs, signal);
    }
  }
}

/** Returns whether a key was refused by one of several served servers that is alone, and may have missed its admission. */
function isUninformedRefusal(
  { kind }: NatsConnectionError,
  { servers }: NatsCredentials,
  { serverName }: ConnectOptions,
  greeting: Greeting | undefined,
): boolean {
  return kind === 'credentials' && serverName !== undefined && servers.length > 1 && (greeting?.announced ?? 0) < 2;
}

/** Returns the servers to try, in order, and with TLS how the first one greets. */
async function chooseServers({ servers, tls }: NatsCredentials, options: ConnectOptions) {
  if (servers.length === 1) return { servers, greeting: tls && (await readGreeting(servers)) };
  const reached = await reachServers(servers, await ownServersAmong(servers, options));
  return {
    servers: reached.length === 0 ? servers : reached.map(({ server }) => server),
    greeting: tls && reached[0]?.greeting,
  };
}

async function ownServersAmong(
  servers: readonly string[],
  { ownServer }: Pick<ConnectOptions, 'ownServer'>,
): Promise<string[]> {
  return ownServer?.()?.filter((server) => servers.includes(server)) ?? localServersAmong(servers);
}

function attemptConnection(
  { servers, authenticator, tls }: NatsCredentials,
  options: ConnectOptions,
  handshakeFirst: boolean,
): Promise<NatsConnection> {
  return connect({
    servers,
    noRandomize: true,
    // Until it is connected: the timeout at an announced server that is down would hide why the others refuse it.
    ignoreClusterUpdates: true,
    name: options.name,
    noEcho: options.noEcho ?? false,
    reconnect: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: retryMs,
    ignoreAuthErrorAbort: true,
    timeout: attemptTimeoutMs,
    pingInterval: pingIntervalMs,
    ...(options.inboxPrefix !== undefined && { inboxPrefix: options.inboxPrefix }),
    ...(authenticator !== undefined && { authenticator }),
    ...(tls !== undefined && { tls: { ...tls, handshakeFirst } }),
  });
}

/** @throws NatsConnectionError when the server wants a certificate of this host, and there is none */
function checkCertificate({ serverText, tls }: NatsCredentials, greeting: Greeting | undefined): void {
  if (greeting?.requiresCertificate !== true || tls?.cert !== undefined) return;
  const problem = `the NATS server at ${serverText} requires a client certificate, and none was given`;
  throw new NatsConnectionError('tls', problem, 'give a certificate file and its key file');
}

/** Returns the error for a failed attempt. Where the library only noticed silence, the server may have said why. */
async function explainFailure(
  error: unknown,
  { servers, serverText }: NatsCredentials,
  greeting: Greeting | undefined,
): Promise<NatsConnectionError> {
  if (!(error instanceof errors.TimeoutError)) return toNatsConnectionError(error, serverText);
  const refusal = (await readGreeting(servers, true))?.refusal;
  if (refusal !== undefined) return toRefusalError(refusal, serverText, error);
  if (greeting?.requiresCertificate !== true) return toNatsConnectionError(error, serverText);
  const problem = `the NATS server at ${serverText} did not accept the client certificate`;
  const fix = 'use one that is signed by a CA that the server trusts';
  // The server may be silent for another reason.
  return new NatsConnectionError('tls', problem, fix, { mayPass: true, cause: error });
}

function timeoutError(problem: NatsConnectionError, timeoutMs: number): NatsConnectionError {
  return new NatsConnectionError(
    problem.kind,
    `${problem.message.slice(0, -problem.fix.length - 2)}; gave up after ${timeoutMs / 1000} s`,
    problem.fix,
    { cause: problem.cause },
  );
}
