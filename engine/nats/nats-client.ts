/**
 * The connection to NATS: made within a time limit, then kept alive by reconnecting, with every change reported in
 * words.
 */

import { connect, errors, type NatsConnection, type Status } from 'nats';
import { type Clock, every, sleep, systemClock } from '../event-loop/clock.ts';
import { NatsConnectionError } from './connection-error.ts';
import { type NatsCredentials, type NatsOptions, readCredentials } from './credentials.ts';
import { toNatsConnectionError, toRefusalError } from './explain-connection-error.ts';
import { type Greeting, readGreeting } from './greeting.ts';
import { setJetStreamConnection, setJetStreamDomain } from './jetstream-domain.ts';
import { payloadLimitOf } from './payload-limit.ts';
import { RefusalSummary } from './refusal-summary.ts';

export type { NatsOptions } from './credentials.ts';

/** A change in the state of a connection. */
export interface NatsEvent {
  readonly what:
    | 'waiting'
    | 'connected'
    | 'disconnected'
    | 'reconnected'
    | 'not permitted'
    | 'lame duck'
    | 'stale'
    | 'error'
    | 'closed';
  /** A sentence for people. */
  readonly text: string;
  /** The server, if the event is about one. */
  readonly server?: string;
  /** ms for which this process was suspended, or too busy to read, shortly before the connection was lost. */
  readonly suspendedMs?: number;
  /** The operation that was not permitted, and how often. */
  readonly denied?: {
    readonly operation: 'publish' | 'subscription';
    readonly subject: string;
    readonly count: number;
  };
}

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

/** ms between two checks that this process runs. A longer gap than the second value means that it was suspended. */
const heartbeatMs = 500;
const suspendedMsMin = 1_500;
/** ms for which a suspension can explain the loss of a connection. */
const suspensionRelevantMs = 5_000;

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
  /** Whether this side ends the connection, to try another server. */
  #isLeaving = false;
  #reconnects = 0;

  constructor(nats: NatsConnection, clock: Clock) {
    this.nats = nats;
    this.clock = clock;
    this.#refusals = new RefusalSummary(clock);
    this.#lastHeartbeatAt = clock.now();
    this.#stopHeartbeat = every(clock, heartbeatMs, () => this.#checkSuspension());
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
      if (status.type === 'disconnect' || status.type === 'close') this.#isConnected = false;
      if (status.type === 'reconnect') {
        this.#isConnected = true;
        this.#reconnects++;
      }
      if (status.type === 'error') this.#handleRefusal(status.error);
      if (status.type === 'forceReconnect') this.#isLeaving = true;
      const event = toNatsEvent(status);
      if (event === undefined) continue;
      this.#emit(event.what === 'disconnected' ? this.#explain(event) : this.#addLosses(event));
    }
    this.#stopHeartbeat();
    this.#refusals.close();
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
    if (this.#isLeaving) {
      this.#isLeaving = false;
      return { ...event, text: `JetStream does not answer at ${event.server}: connecting to another NATS server` };
    }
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
    const greeting = credentials.tls && (await readGreeting(credentials.servers));
    try {
      checkCertificate(credentials, greeting);
      const client = new NatsClient(await attemptConnection(credentials, options, greeting?.isSilent === true), clock);
      setJetStreamDomain(client.nats, options.domain);
      client.onEvent(onEvent);
      const server = client.nats.getServer();
      onEvent({ what: 'connected', text: `connected to NATS at ${server}`, server });
      return client;
    } catch (error) {
      const problem = await explainFailure(error, credentials, greeting);
      if (problem.kind === 'credentials' && !problem.isTransient && doubts-- > 0) {
        await sleep(clock, doubtMs, signal);
        continue;
      }
      const meaning = options.refusals?.[problem.kind];
      if (!problem.isTransient) throw meaning ? new NatsConnectionError(problem.kind, ...meaning) : problem;
      if (clock.now() + retryMs > until) throw timeoutError(problem, connectTimeoutMs);
      if (lastMessage !== problem.message) onEvent({ what: 'waiting', text: `${problem.message}; retrying` });
      lastMessage = problem.message;
      await sleep(clock, retryMs, signal);
    }
  }
}

function attemptConnection(
  { servers, authenticator, tls }: NatsCredentials,
  options: ConnectOptions,
  handshakeFirst: boolean,
): Promise<NatsConnection> {
  return connect({
    servers,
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

function toNatsEvent(status: Status): NatsEvent | undefined {
  switch (status.type) {
    case 'disconnect':
      return { what: 'disconnected', text: `lost the connection to NATS at ${status.server}`, server: status.server };
    case 'reconnect':
      return { what: 'reconnected', text: `reconnected to NATS at ${status.server}`, server: status.server };
    case 'ldm':
      return {
        what: 'lame duck',
        text: `the NATS server at ${status.server} is about to shut down`,
        server: status.server,
      };
    case 'staleConnection':
      return { what: 'stale', text: 'the NATS server has stopped responding: reconnecting' };
    case 'close':
      return { what: 'closed', text: 'the connection to NATS is closed' };
    default:
      return undefined;
  }
}

/** Returns the event for a refusal that came `count` times. */
function toErrorEvent(error: Error, count: number): NatsEvent {
  if (!(error instanceof errors.PermissionViolationError)) {
    return { what: 'error', text: describeRefusal(error.message, count) };
  }
  const { operation, subject } = error;
  const subjects = count === 1 ? subject : `${subject} (and ${count - 1} more)`;
  const text =
    operation === 'publish'
      ? `the NATS server does not let this host publish to ${subjects}: give its user that permission`
      : `the NATS server does not let this host subscribe to ${subjects}: give its user that permission`;
  return { what: 'not permitted', text, denied: { operation, subject, count } };
}

function describeRefusal(message: string, count: number): string {
  const times = count === 1 ? '' : `, ${count} times`;
  if (!/maximum subscriptions/.test(message)) return `the NATS server says: ${message}${times}`;
  const subscriptions = count === 1 ? '1 subscription' : `${count} subscriptions`;
  return `the NATS server refuses ${subscriptions} of this host, so those actors receive nothing (${message}): raise max_subscriptions, of the server or of the account, and restart the host`;
}
