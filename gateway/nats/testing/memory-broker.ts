/** A NATS server in memory and in virtual time, with the bridges of hosts and the clients of a test. */

import type { Engine } from '../../../engine/engine.ts';
import { every, sleep } from '../../../engine/event-loop/clock.ts';
import { VirtualTime } from '../../../engine/testing/virtual-time.ts';
import { matchesSubject } from '../../../protocol/subjects.ts';
import { Bridge, type BridgeOptions } from '../bridge.ts';
import type { BridgeConnection, IncomingMessage, RequestOutcome } from '../connection.ts';

interface Subscriber {
  readonly pattern: string;
  readonly owner: unknown;
  readonly queue: string | undefined;
  readonly handle: (message: IncomingMessage) => void;
}

/** A message as a test reads it. */
// biome-ignore lint/suspicious/noExplicitAny: tests look into JSON of any shape.
export type Received = Record<string, any>;

/** An inbox of a client. */
export interface Inbox {
  readonly subject: string;
  readonly raw: IncomingMessage[];
  /** The messages so far, without heartbeats. */
  messages(): Received[];
  unsubscribe(): void;
}

/** Subjects, queues and "no responders" as in NATS. Nobody receives their own messages. */
export class MemoryBroker {
  readonly time = new VirtualTime();
  readonly warnings: string[] = [];
  maxPayload = 1 << 20;
  /** How long the server takes to confirm what a bridge has published, in ms. */
  flushMs = 0;
  /** The hosts without power, whose subscriptions stay. */
  readonly silent = new Set<unknown>();
  readonly #subscribers = new Set<Subscriber>();
  #inboxes = 0;

  /** Starts a bridge, and lets its engine follow the time. */
  async addHost(engine: Engine, host: string, options: Partial<BridgeOptions> = {}): Promise<Bridge> {
    every(this.time, 10, () => engine.runFor(10));
    const bridge = new Bridge({
      cluster: 'c',
      host,
      engine,
      clock: this.time,
      connection: this.#connect(host),
      hasApiServer: true,
      process: host,
      hasLease: async () => true,
      isValid: () => true,
      warn: (line: string) => void this.warnings.push(line),
      ...options,
    });
    await this.time.run(bridge.start());
    return bridge;
  }

  /** Publishes text, bytes or JSON. Returns whether anybody has got it. */
  publish(subject: string, payload: unknown, inbox?: string, sender?: unknown): boolean {
    const text = typeof payload === 'string' ? payload : JSON.stringify(payload);
    const data = payload instanceof Uint8Array ? payload : Buffer.from(text);
    if (this.silent.has(sender)) return false;
    const all = [...this.#subscribers].filter((one) => one.owner !== sender && matchesSubject(one.pattern, subject));
    const receivers = all.filter(
      (one) => one.queue === undefined || one === all.find(({ queue }) => queue === one.queue),
    );
    for (const one of receivers) if (!this.silent.has(one.owner)) one.handle({ subject, data, inbox });
    return all.length > 0;
  }

  /** Subscribes to a new inbox, and publishes with it as the reply subject. */
  open(to: string, payload: unknown): Inbox {
    const subject = `_INBOX.${++this.#inboxes}`;
    const raw: IncomingMessage[] = [];
    const unsubscribe = this.#subscribe(subject, (message) => raw.push(message), 'client');
    this.publish(to, payload, subject);
    const messages = () =>
      raw
        .map(({ data }): Received => JSON.parse(Buffer.from(data).toString()))
        .filter(({ type, what }) => type !== 'heartbeat' && what !== 'watch.heartbeat');
    return { subject, raw, messages, unsubscribe };
  }

  /** Sends a request, and lets time pass until its reply. */
  async request(to: string, payload: unknown): Promise<Received> {
    const inbox = this.open(to, payload);
    await this.time.until(() => inbox.raw.length > 0, 60_000);
    inbox.unsubscribe();
    return inbox.messages()[0] as Received;
  }

  #subscribe(pattern: string, handle: Subscriber['handle'], owner: unknown, queue?: string): () => void {
    const subscriber = { pattern, handle, owner, queue };
    this.#subscribers.add(subscriber);
    return () => this.#subscribers.delete(subscriber);
  }

  #connect(owner: string): BridgeConnection {
    const request = async (subject: string, data: Uint8Array, timeoutMs: number) => {
      const inbox = `_INBOX.${++this.#inboxes}`;
      let unsubscribe = () => {};
      const outcome = await new Promise<RequestOutcome>((resolve) => {
        unsubscribe = this.#subscribe(inbox, (reply) => resolve(reply.data), owner);
        if (!this.publish(subject, data, inbox, owner)) resolve('nobody');
        this.time.wait(timeoutMs, () => resolve('timeout'));
      });
      unsubscribe();
      return outcome;
    };
    const respond = (inbox = '', data?: Uint8Array) => data && this.publish(inbox, data);
    return {
      maxPayload: this.maxPayload,
      subscribe: (subject, handle, queue) => this.#subscribe(subject, handle, owner, queue),
      serveHosts: (subject, answer) => this.#subscribe(subject, ({ inbox }) => respond(inbox, answer()), owner),
      askHosts: (subject, timeoutMs) => request(subject, new Uint8Array(), timeoutMs),
      open: async () => true,
      publish: (inbox, data) => void this.publish(inbox, data),
      request,
      flush: async () => {
        if (this.flushMs > 0) await sleep(this.time, this.flushMs);
        return true;
      },
    };
  }
}
