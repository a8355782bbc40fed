/**
 * The bridge between a host and stock NATS clients (docs/reference/nats.md). In the cluster `c` it serves:
 *
 *   c.watch                           copies of messages, from every host
 *   c.actor.NAME.join                 the messages for the actor NAME
 *   c.actor.NAME.send.ADDRESS         a one-way message from it
 *   c.actor.NAME.request.ADDRESS      a request
 *   c.actor.NAME.open.ADDRESS         a stream
 *
 * and between hosts, on subjects that only control hosts may subscribe to:
 *
 *   c.master.bridge.watches           the current watches, for a host that starts or reconnects
 *   c.master.bridge.leader            the host that has the joined actors
 */

import type { Engine } from '../../engine/engine.ts';
import { every } from '../../engine/event-loop/clock.ts';
import { isInbox } from '../../engine/nats/inboxes.ts';
import { visibleText } from '../../engine/process/visible-text.ts';
import { escapeToken } from '../../protocol/subjects.ts';
import { actorNameForm, readMessage } from './allowed-messages.ts';
import { answerTimeoutMs, BridgeLeadership, type LeadershipOptions, readAnswer } from './bridge-leadership.ts';
import type { IncomingMessage } from './connection.ts';
import { type BridgingHost, JoinedActor, type ReplyTo } from './joined-actor.ts';
import { MessageWatches, type WatchedHost } from './message-watches.ts';
import { checkFields, decodePayload, encode, formatOf, RefusalError, shorten } from './payloads.ts';

/** The options of a bridge. */
export interface BridgeOptions extends BridgingHost, WatchedHost, LeadershipOptions {
  readonly engine: Pick<Engine, 'addExternalActor' | 'stop' | 'processOf' | 'record' | 'now' | 'lagMs'>;
  /** Only a host with an API server may vouch for a user, so only such a host takes joined actors. */
  readonly hasApiServer: boolean;
  warn(line: string): void;
}

/** ms between two checks of the leader and of idle actors. */
const checkMs = 2_000;
/** An actor without a mailbox, request or stream ends after this many ms. */
const idleMaxMs = 30_000;
const actorsMax = 1_000;
/** One-way messages, which have no other limit, are refused while the engine is more than this many ms behind the clock. */
const lagMaxMs = 5_000;
/** ms between two warnings about messages whose sender cannot be told. */
const warnEveryMs = 10_000;

/** Serves NATS clients from `start` to `stop`. */
export class Bridge {
  readonly #options: BridgeOptions;
  /** The first token of the cluster's subjects. */
  readonly #c: string;
  readonly #watches: MessageWatches;
  readonly #actors = new Map<string, JoinedActor>();
  readonly #cleanups: (() => void)[] = [];
  readonly #leadership: BridgeLeadership;
  #warnedAtMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(options: BridgeOptions) {
    this.#options = options;
    this.#c = escapeToken(options.cluster);
    this.#watches = new MessageWatches(options);
    this.#leadership = new BridgeLeadership(`${this.#c}.master.bridge.leader`, options, {
      subscribe: (queue) =>
        this.#subscribe(`${this.#c}.actor.*.>`, (message) => this.#handleActorMessage(message), queue),
      onResigned: (reason) => this.#stopActors(reason),
    });
  }

  /** Subscribes. Resolves when it is decided whether this host takes the joined actors. */
  async start(): Promise<void> {
    const { connection, clock, hasApiServer } = this.#options;
    this.#cleanups.push(this.#subscribe(`${this.#c}.watch`, (message) => this.#handleWatch(message)));
    void this.adoptWatches();
    if (!hasApiServer) return;
    const watches = () => (this.#watches.list().length > 0 ? encode(this.#watches.list(), 'json') : undefined);
    this.#cleanups.push(
      connection.serveHosts(`${this.#c}.master.bridge.watches`, watches),
      every(clock, checkMs, () => {
        this.#stopUnused();
        void this.#leadership.elect();
      }),
    );
    await this.#leadership.elect();
  }

  handleReconnect(): void {
    this.#leadership.handleReconnect();
    void this.adoptWatches();
  }

  /** Starts the watches that were requested while this host was away. */
  async adoptWatches(): Promise<void> {
    const { connection } = this.#options;
    const watches = readAnswer(await connection.askHosts(`${this.#c}.master.bridge.watches`, answerTimeoutMs));
    if (!Array.isArray(watches) || !(await connection.open()) || this.#isStopped) return;
    const known = new Map(this.#watches.list());
    for (const [inbox, filter] of watches.filter(Array.isArray))
      if (isInbox(inbox) && !known.has(inbox)) this.#watches.start(inbox, encode(filter, 'json'));
  }

  /** Ends all watches and joined actors, and tells their clients. */
  stop(): void {
    this.#isStopped = true;
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
    this.#leadership.stop();
    this.#watches.stop();
  }

  #stopActors(reason: string): void {
    for (const actor of this.#actors.values()) actor.stop(reason);
    this.#actors.clear();
  }

  #stopUnused(): void {
    for (const [name, actor] of this.#actors) {
      if (actor.isAlive && !(actor.isIdle && this.#options.clock.now() - actor.lastUsedMs > idleMaxMs)) continue;
      actor.stop('crashed');
      this.#actors.delete(name);
    }
  }

  /** Handles the messages of clients in order, as soon as they can be answered. No message stops the host. */
  #subscribe(subject: string, handle: (message: IncomingMessage) => void, queue?: string): () => void {
    const { connection } = this.#options;
    const receive = async (message: IncomingMessage) => {
      try {
        if (message.inbox !== undefined && !isInbox(message.inbox))
          throw new RefusalError('reply subject', 'must start with _INBOX', 'use an inbox of your NATS client');
        if ((await connection.open()) && !this.#isStopped) handle(message);
      } catch (error) {
        this.#warn(message, error as Error);
      }
    };
    return connection.subscribe(subject, (message) => void receive(message), queue);
  }

  #handleWatch({ inbox, data }: IncomingMessage): void {
    if (inbox === undefined) throw missingInbox();
    this.#watches.start(inbox, data);
  }

  #handleActorMessage({ subject, data, inbox }: IncomingMessage): void {
    const [, , name = '', verb = '', ...receiver] = subject.split('.');
    const replyTo = inbox === undefined ? undefined : { inbox, format: formatOf(data) };
    const reply = (message: object) =>
      replyTo && this.#options.connection.publish(replyTo.inbox, encode(message, replyTo.format));
    try {
      this.#perform(name, verb, receiver.join('.'), data, replyTo);
      if (verb === 'send') reply({ type: 'message.accepted' });
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      const refusal = { type: 'message.refused', body: error.details };
      if (replyTo !== undefined) reply(refusal);
      else if (!this.#actors.get(name)?.tell(refusal)) throw error;
    }
  }

  #perform(name: string, verb: string, to: string, data: Uint8Array, replyTo: ReplyTo | undefined): void {
    if (!actorNameForm.test(name))
      throw new RefusalError(
        'subject',
        'has an invalid actor name',
        'use at most 63 lower-case letters, digits and dashes',
      );
    if (verb === 'join' && to === '') {
      if (data.length > 0) checkFields(decodePayload(data, 'an empty payload, or {}'), {});
      if (replyTo === undefined) throw missingInbox();
      this.#actorNamed(name).join(replyTo);
    } else if (verb === 'send' || verb === 'request' || verb === 'open') {
      const message = readMessage(this.#c, name, verb, to, data);
      if (verb === 'send' && this.#options.engine.lagMs() > lagMaxMs)
        throw new RefusalError(`host ${this.#options.host}`, 'is overloaded', 'retry in a few seconds');
      if (verb === 'send') this.#actorNamed(name).send(to, message);
      else if (replyTo === undefined) throw missingInbox();
      else this.#actorNamed(name)[verb](to, message, replyTo);
    } else {
      const fix = `use ${this.#c}.actor.${name}.join, .send.ADDRESS, .request.ADDRESS or .open.ADDRESS`;
      throw new RefusalError('subject', 'is not a subject of a joined actor', fix);
    }
  }

  /** Returns an actor, which is spawned by its first message. @throws RefusalError if the host cannot take it now */
  #actorNamed(name: string): JoinedActor {
    const { clock, host, isValid } = this.#options;
    if (!this.#leadership.isLeader || !isValid())
      throw new RefusalError(`host ${host}`, 'is cut off from the other hosts', 'retry in a few seconds');
    let actor = this.#actors.get(name);
    if (actor?.isAlive !== true) {
      if (actor === undefined && this.#actors.size >= actorsMax)
        throw new RefusalError('actor', `exceeds the limit of ${actorsMax} joined actors`, 'reuse a name');
      actor?.stop('crashed');
      actor = new JoinedActor(this.#options, name);
      this.#actors.set(name, actor);
    }
    actor.lastUsedMs = clock.now();
    return actor;
  }

  #warn({ subject }: IncomingMessage, error: Error): void {
    const { clock, warn } = this.#options;
    if (clock.now() - this.#warnedAtMs < warnEveryMs) return;
    this.#warnedAtMs = clock.now();
    warn(visibleText(`ignored a message of a NATS client to ${shorten(subject)}: ${error.message}`));
  }
}

function missingInbox(): RefusalError {
  return new RefusalError(
    'reply subject',
    'is missing',
    'subscribe to an inbox, and publish with it as the reply subject',
  );
}
