/** What the bridge needs of NATS, and its implementation on the connections of a host. */

import { errors, type Msg, type NatsConnection } from 'nats';
import { isInbox } from '../../engine/nats/inboxes.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';

/** A NATS message for the bridge. */
export interface IncomingMessage {
  readonly subject: string;
  readonly data: Uint8Array;
  /** The sender's inbox; undefined if it wants no reply. */
  readonly inbox: string | undefined;
}

/** The reply to a request. `nobody`: no one is subscribed, or NATS does not permit the subject. */
export type RequestOutcome = Uint8Array | 'nobody' | 'timeout';

/** The bridge's access to NATS. No method throws: what cannot be sent is lost. */
export interface BridgeConnection {
  /** The largest message, in bytes. */
  readonly maxPayload: number;
  /** Receives the messages of clients; with a queue, only one host gets each. Returns a function that unsubscribes. */
  subscribe(subject: string, handle: (message: IncomingMessage) => void, queue?: string): () => void;
  /** Replies to the requests of other hosts, unless `answer` returns undefined. Returns a function that unsubscribes. */
  serveHosts(subject: string, answer: () => Uint8Array | undefined): () => void;
  askHosts(subject: string, timeoutMs: number): Promise<RequestOutcome>;
  /** Prepares `publish`, `request` and `flush`. Returns whether they can be used. */
  open(): Promise<boolean>;
  publish(inbox: string, data: Uint8Array): void;
  request(inbox: string, data: Uint8Array, timeoutMs: number): Promise<RequestOutcome>;
  /** Returns whether the server has received all that was published. */
  flush(): Promise<boolean>;
}

/**
 * Receives on the host's connection, and sends to clients on a second one, which the first client opens. A NATS server
 * stalls a connection that publishes to a slow consumer, and that must not hold up the cluster's own messages.
 */
export class NatsBridgeConnection implements BridgeConnection {
  readonly #host: NatsClient;
  readonly #connect: () => Promise<NatsClient>;
  readonly #warn: (line: string) => void;
  #opening: Promise<boolean> | undefined;
  #output: NatsClient | undefined;

  constructor(host: NatsClient, connect: () => Promise<NatsClient>, warn: (line: string) => void) {
    this.#host = host;
    this.#connect = connect;
    this.#warn = warn;
  }

  get maxPayload(): number {
    return this.#host.maxPayload;
  }

  subscribe(subject: string, handle: (message: IncomingMessage) => void, queue?: string): () => void {
    const receive = ({ subject, data, reply }: Msg) => handle({ subject, data, inbox: reply || undefined });
    return this.#subscribe(subject, receive, queue);
  }

  serveHosts(subject: string, answer: () => Uint8Array | undefined): () => void {
    return this.#subscribe(subject, (message) => {
      const data = isInbox(message.reply) ? answer() : undefined;
      if (data !== undefined) message.respond(data);
    });
  }

  askHosts(subject: string, timeoutMs: number): Promise<RequestOutcome> {
    return request(this.#host.nats, subject, new Uint8Array(), timeoutMs);
  }

  open(): Promise<boolean> {
    this.#opening ??= this.#connect().then(
      (client) => {
        this.#output = client;
        return true;
      },
      (error: Error) => {
        this.#warn(`cannot reply to NATS clients, which takes a second connection: ${error.message}`);
        this.#opening = undefined;
        return false;
      },
    );
    return this.#opening;
  }

  publish(inbox: string, data: Uint8Array): void {
    try {
      this.#output?.nats.publish(inbox, data);
    } catch {
      // The connection is closed, or the inbox is not a valid subject.
    }
  }

  async request(inbox: string, data: Uint8Array, timeoutMs: number): Promise<RequestOutcome> {
    return this.#output === undefined ? 'nobody' : request(this.#output.nats, inbox, data, timeoutMs);
  }

  async flush(): Promise<boolean> {
    try {
      await this.#output?.nats.flush();
      return true;
    } catch {
      return false;
    }
  }

  /** Closes the second connection. */
  async close(): Promise<void> {
    await this.#opening;
    await this.#output?.close();
  }

  #subscribe(subject: string, handle: (message: Msg) => void, queue?: string): () => void {
    if (this.#host.nats.isClosed()) return () => {};
    const subscription = this.#host.nats.subscribe(subject, {
      ...(queue !== undefined && { queue }),
      // An error of a subscription is reported as an event of the connection.
      callback: (error, message) => (error === null ? handle(message) : undefined),
    });
    // What is under way to a member of a queue goes to no other.
    return () => (queue === undefined ? subscription.unsubscribe() : void subscription.drain().catch(() => {}));
  }
}

async function request(nats: NatsConnection, subject: string, data: Uint8Array, timeout: number) {
  try {
    return (await nats.request(subject, data, { timeout })).data;
  } catch (error) {
    const causes = [error, (error as Error).cause];
    const isRefused = causes.some(
      (cause) =>
        cause instanceof errors.NoRespondersError ||
        cause instanceof errors.PermissionViolationError ||
        cause instanceof errors.InvalidSubjectError,
    );
    return isRefused ? 'nobody' : 'timeout';
  }
}
