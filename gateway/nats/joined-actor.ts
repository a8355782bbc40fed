/** The actor that stands for a NATS client in the run. All that it does is a recorded input, as for the API gateway. */

import { isUnnamedCreation, maxRetries } from '../../actors/client-go/rest.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { REQUEST, STREAM_OPEN } from '../../engine/core/envelope.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { Message, WireMessage } from '../../protocol/message.ts';
import type { RequestExpired } from '../../protocol/messages/system.ts';
import { childAddress, escapeToken, hostAddress } from '../../protocol/subjects.ts';
import { type AllowedMessage, readCustomMessage, userOfActor } from './allowed-messages.ts';
import type { BridgeConnection } from './connection.ts';
import { Outbox, type QueuedMessage } from './outbox.ts';
import { encode, encodePayload, type PayloadFormat, RefusalError } from './payloads.ts';

/** The part of a host that joined actors need. */
export interface BridgingHost {
  readonly cluster: string;
  readonly host: string;
  readonly engine: Pick<Engine, 'addExternalActor' | 'stop' | 'processOf'>;
  readonly connection: BridgeConnection;
  readonly clock: Clock;
}

/** Where a client wants its replies, and in which format. */
export interface ReplyTo {
  readonly inbox: string;
  readonly format: PayloadFormat;
}

/** A message as a client gets it. */
interface ClientMessage {
  readonly type: string;
  readonly body?: unknown;
  readonly from?: string;
}

/** An inbox that gets many messages: that of a stream, or the one with which the client has joined. */
interface Channel extends ReplyTo {
  readonly outbox: Outbox;
  /** Removes it, and tells the client why unless it is gone. */
  end(reason?: string): void;
}

/** How long a request may take in either direction, in ms. */
const requestTimeoutMs = 30_000;
/** The API server recognizes a request that arrives twice, so one without a reply is sent again. */
const apiRetries = { retries: 5, retryMs: 5_000, retriesWhenTold: maxRetries };
/** How many requests and streams a client may have open. */
const openMax = 1_000;
/** How many messages may wait for one inbox. A watch starts with all objects at once. */
const waitingMax = 200_000;

/** One joined actor, from its client's first message to `stop`. */
export class JoinedActor {
  readonly address: string;
  /** When the client last sent something, on the host's monotonic clock. */
  lastUsedMs = 0;
  readonly #host: BridgingHost;
  readonly #name: string;
  /** The subject that reaches it on whichever host it is. */
  readonly #subject: string;
  readonly #actor: ExternalActor;
  /** By their notes. */
  readonly #requests = new Map<number, ReplyTo>();
  readonly #streams = new Map<number, Channel>();
  #lastNote = 0;
  #mailbox: Channel | undefined;
  #isStopped = false;

  constructor(host: BridgingHost, name: string) {
    this.#host = host;
    this.#name = name;
    this.#subject = `${escapeToken(host.cluster)}.actor.${name}`;
    this.address = childAddress(hostAddress(host.cluster, host.host, 'actor'), name);
    const handle = (message: Message) => this.#handleMessage(message as WireMessage);
    this.#actor = host.engine.addExternalActor(this.address, handle, { machine: externalMachine });
    this.#actor.keepsReceived = false;
  }

  /** Whether it has no mailbox, request or stream. */
  get isIdle(): boolean {
    return this.#mailbox === undefined && this.#requests.size + this.#streams.size === 0;
  }

  /** False after `stop`, or after a fault has ended it. */
  get isAlive(): boolean {
    return !this.#isStopped && this.#host.engine.processOf(this.address) !== '';
  }

  /** Delivers the messages for this actor to an inbox from now on, and no longer to an earlier one. */
  join(replyTo: ReplyTo): void {
    if (this.#mailbox?.inbox !== replyTo.inbox) {
      this.#mailbox?.end('replaced');
      this.#mailbox = this.#openChannel(replyTo, 'actor.left', () => {
        this.#mailbox = undefined;
        this.#act((actor) => actor.setMember(this.#subject, false));
      });
      this.#actor.setMember(this.#subject, true);
    }
    const body = { address: this.address, subject: this.#subject, user: userOfActor(this.#name).name };
    this.tell({ type: 'actor.joined', body });
  }

  /** Sends a message to the client's mailbox. Returns false if it has none. */
  tell(message: ClientMessage): boolean {
    if (this.#mailbox !== undefined) this.#enqueue(this.#mailbox, message);
    return this.#mailbox !== undefined;
  }

  send(to: string, { type, body }: AllowedMessage): void {
    this.#actor.send(to, type, body);
  }

  /** @throws RefusalError */
  request(to: string, { type, body, isApiCall }: AllowedMessage, replyTo: ReplyTo): void {
    const note = this.#nextNote();
    this.#requests.set(note, replyTo);
    const retries = isApiCall && { ...apiRetries, staysWithReceiver: isUnnamedCreation(type, body) };
    this.#actor.request(to, type, body, { deadlineMs: requestTimeoutMs, ...retries, note });
  }

  /** @throws RefusalError */
  open(to: string, { type, body }: AllowedMessage, replyTo: ReplyTo): void {
    if ([...this.#streams.values(), this.#mailbox].some((channel) => channel?.inbox === replyTo.inbox))
      throw new RefusalError('reply subject', 'is already in use', 'subscribe to a new inbox for each stream');
    const note = this.#nextNote();
    let stream = 0;
    const channel = this.#openChannel(replyTo, 'stream.broken', () => {
      if (this.#streams.delete(note)) this.#act((actor) => actor.close(stream));
    });
    this.#streams.set(note, channel);
    stream = this.#actor.open(to, type, body, note);
  }

  /** Ends the actor. Its client is told the reason, and its peers see their streams close. */
  stop(reason: string): void {
    const wasAlive = this.isAlive;
    this.#isStopped = true;
    for (const channel of [...this.#streams.values(), this.#mailbox]) channel?.end(reason);
    for (const replyTo of this.#requests.values()) this.#reply(replyTo, { type: 'request.expired', body: { reason } });
    this.#requests.clear();
    if (wasAlive) callEngine(() => this.#host.engine.stop(this.address));
  }

  #nextNote(): number {
    if (this.#requests.size + this.#streams.size < openMax) return ++this.#lastNote;
    throw new RefusalError('request', `exceeds the limit of ${openMax} open requests and streams`, 'wait for replies');
  }

  #handleMessage(message: WireMessage): void {
    const { type, body, from, note, role } = message;
    if (typeof note === 'number') this.#handleResponse(note, { type, body, from });
    else if (role === STREAM_OPEN) this.#actor.end(message, 'refused');
    else if (role !== REQUEST) this.tell({ type, body, from });
    else if (this.#mailbox === undefined) this.#refuse(message);
    else this.#enqueue(this.#mailbox, { type, body, from }, message);
  }

  #handleResponse(note: number, message: ClientMessage): void {
    const replyTo = this.#requests.get(note);
    this.#requests.delete(note);
    if (replyTo !== undefined) this.#reply(replyTo, message);
    const channel = this.#streams.get(note);
    if (channel === undefined) return;
    if (message.type !== 'stream.broken') {
      this.#enqueue(channel, message);
      return;
    }
    // The messages before the end are still delivered.
    const publish = (data: Uint8Array) => {
      this.#host.connection.publish(channel.inbox, data);
      this.#streams.delete(note);
      channel.end();
    };
    channel.outbox.add({ encode: (place) => encode({ ...message, place }, channel.format), publish });
  }

  #reply({ inbox, format }: ReplyTo, message: ClientMessage): void {
    this.#host.connection.publish(inbox, this.#encode(message, format));
  }

  /** Queues a message. For a request, the client's reply goes back to its sender. */
  #enqueue({ outbox, inbox, format, end }: Channel, message: ClientMessage, request?: Message): void {
    const queued: QueuedMessage = { encode: (place) => this.#encode(message, format, place) };
    if (request !== undefined) queued.publish = (data) => void this.#ask(inbox, data, request);
    if (outbox.length < waitingMax) outbox.add(queued);
    else end('slow reader');
  }

  /** Encodes a message, or the refusal that takes its place. */
  #encode(message: ClientMessage, format: PayloadFormat, place?: number): Uint8Array {
    const { maxPayload } = this.#host.connection;
    let problem = `is larger than the ${maxPayload} bytes that NATS allows`;
    let fix = 'list with "limit" and "continue", or raise max_payload';
    try {
      const data = encodePayload({ ...message, place }, format, maxPayload);
      if (data !== undefined) return data;
    } catch {
      problem = 'is not plain data';
      fix = 'change the actor that sends it';
    }
    const body = { field: `the body of ${message.type}`, problem, fix };
    return encode({ type: 'message.refused', body, place }, format);
  }

  async #ask(inbox: string, data: Uint8Array, request: Message): Promise<void> {
    const outcome = await this.#host.connection.request(inbox, data, requestTimeoutMs);
    if (outcome === 'timeout') return;
    if (outcome === 'nobody') {
      this.#refuse(request);
      if (this.#mailbox?.inbox === inbox) this.#mailbox.end();
      return;
    }
    try {
      const { type, body } = readCustomMessage(outcome);
      this.#act((actor) => actor.reply(request, type, body));
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      this.tell({ type: 'message.refused', body: error.details });
    }
  }

  /** Answers a request as the engine does where no actor lives. */
  #refuse(request: Message): void {
    const body = { to: request.to, type: request.type, reason: 'refused' } as const;
    this.#act((actor) => actor.reply<RequestExpired>(request, 'request.expired', body));
  }

  #openChannel(replyTo: ReplyTo, lastType: string, remove: () => void): Channel {
    const { connection, clock } = this.#host;
    const { inbox, format } = replyTo;
    let isEnded = false;
    const end = (reason?: string) => {
      if (isEnded) return;
      isEnded = true;
      const last = (place: number) => encode({ type: lastType, body: { reason }, place }, format);
      outbox.close(reason === undefined ? undefined : { encode: last });
      remove();
    };
    const heartbeat = (place: number) => encode({ type: 'heartbeat', place }, format);
    const outbox = new Outbox({ connection, clock, inbox, heartbeat, onGone: end, onLoss: () => end('gap') });
    return { inbox, format, outbox, end };
  }

  #act(act: (actor: ExternalActor) => void): void {
    if (this.isAlive) callEngine(() => act(this.#actor));
  }
}

/** Calls the engine from a timer or a subscription. A run that has failed reports that itself. */
function callEngine(call: () => void): void {
  try {
    call();
  } catch {
    // The promise of `Engine.start` was rejected with the same error.
  }
}
