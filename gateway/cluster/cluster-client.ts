/** The gateway's client of the cluster: messages of an external actor, as promises and async iterables. */

import type { Engine } from '../../engine/engine.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { StreamKey } from '../../protocol/actor.ts';
import type { Message, SendOptions } from '../../protocol/message.ts';
import type { RequestExpired, StreamBroken, StreamClosed } from '../../protocol/messages/system.ts';

/**
 * The messages of a stream in order, one by one, or all that have arrived by `next`. The iteration ends without an
 * error however the stream ends; `endReason` then says why.
 */
export interface IncomingStream extends AsyncIterable<Message> {
  /** Returns the messages since the last call, and waits for at least one. Returns none at the end. */
  next(): Promise<readonly Message[]>;
  /**
   * Why the stream ended: `gap`, `silent`, `closed`, `refused`, or the server's own reason; undefined while it is open.
   */
  readonly endReason: string | undefined;
  /** Closes the stream from the reader's side. */
  close(): void;
}

/** A stream that an actor has opened to the gateway, which writes to it. */
export interface OutgoingStream {
  push<M extends Message>(type: M['type'], body: M['body']): void;
  end(reason?: string): void;
  /** Called once when the reader has closed the stream. */
  onClose: (() => void) | undefined;
}

/** Handles a stream that an actor opens to the gateway. */
export type StreamHandler = (opening: Message, stream: OutgoingStream) => void;

/** Handles messages that are neither replies nor part of a stream. */
export type MessageHandler = (message: Message) => void;

/** A client of the cluster. All that it sends is an input from outside the run. */
export class ClusterClient {
  readonly address: string;
  readonly #engine: Pick<Engine, 'now' | 'catchUp' | 'addExternalActor'>;
  readonly #externalActor: ExternalActor;
  readonly #pendingRequests = new Map<number, (answer: Message) => void>();
  readonly #incomingStreams = new Map<number, BufferedStream>();
  readonly #outgoingStreams = new Map<string, OutgoingStream>();
  readonly #streamHandlers = new Map<string, StreamHandler>();
  readonly #messageHandlers = new Map<string, MessageHandler>();

  /** Adds an external actor at an address, on a machine. */
  constructor(engine: Pick<Engine, 'now' | 'catchUp' | 'addExternalActor'>, address: string, machine: string) {
    this.#engine = engine;
    this.address = address;
    this.#externalActor = engine.addExternalActor(address, (message) => this.#handleMessage(message), { machine });
    this.#externalActor.keepsReceived = false;
  }

  /** Returns ms since the Unix epoch on the cluster's clock. In a quiet live cluster it can be a second behind. */
  now(): number {
    return this.#engine.now();
  }

  /** Returns `now()` after what was due until this moment, as for an input from outside. */
  nowForInput(): number {
    this.#engine.catchUp();
    return this.#engine.now();
  }

  /** Sends a request. Returns its reply, or `request.expired` after the timeout (by default 30 s). Never rejects. */
  request<M extends Message>(
    to: string,
    type: M['type'],
    body: M['body'],
    options: { deadlineMs?: number } = {},
  ): Promise<Message | RequestExpired> {
    return new Promise((resolve) => {
      const request = this.#externalActor.request<M>(to, type, body, options);
      this.#pendingRequests.set(request, resolve);
    });
  }

  /** Sends a one-way message. */
  send<M extends Message>(to: string, type: M['type'], body: M['body'], options?: SendOptions): void {
    this.#externalActor.send<M>(to, type, body, options);
  }

  /**
   * Opens a stream and returns its messages. The stream ends if more than `maxWaiting` wait for a slow reader, and the
   * first of them for more than 10 s on the cluster's clock.
   */
  openStream<M extends Message>(
    to: string,
    type: M['type'],
    body: M['body'],
    maxWaiting = defaultMaxWaiting,
  ): IncomingStream {
    const buffered = new BufferedStream(maxWaiting, (stream) => {
      this.#incomingStreams.delete(stream);
      this.#externalActor.close(stream);
    });
    buffered.stream = this.#externalActor.open<M>(to, type, body);
    this.#incomingStreams.set(buffered.stream, buffered);
    return buffered;
  }

  /** Sets the handler of streams that actors open to the gateway with messages of a type. */
  onStream(type: string, handler: StreamHandler): void {
    this.#streamHandlers.set(type, handler);
  }

  /** Sets the handler of messages of a type that are neither replies nor part of a stream. */
  onMessage(type: string, handler: MessageHandler): void {
    this.#messageHandlers.set(type, handler);
  }

  #handleMessage(message: Message): void {
    if (message.type === 'stream.closed') this.#handleClosed(message as StreamClosed);
    else if (message.stream !== 0 && message.place === 0 && this.#streamHandlers.has(message.type))
      this.#handleOpening(message);
    else if (message.stream !== 0) this.#handleStreamMessage(message);
    else if (message.request !== 0) this.#handleReply(message);
    else this.#messageHandlers.get(message.type)?.(message);
  }

  #handleReply(message: Message): void {
    const resolve = this.#pendingRequests.get(message.request);
    this.#pendingRequests.delete(message.request);
    resolve?.(message);
  }

  #handleStreamMessage(message: Message): void {
    const stream = this.#incomingStreams.get(message.stream);
    if (stream === undefined) return;
    if (message.type !== 'stream.broken') stream.add(message);
    else {
      this.#incomingStreams.delete(message.stream);
      stream.finish((message as StreamBroken).body.reason);
    }
  }

  #handleOpening(opening: Message): void {
    const key: StreamKey = { from: opening.from, stream: opening.stream };
    const stream: OutgoingStream = {
      push: (type, body) => this.#externalActor.push(key, type, body),
      end: (reason) => {
        this.#outgoingStreams.delete(keyOf(key));
        this.#externalActor.end(key, reason);
      },
      onClose: undefined,
    };
    this.#outgoingStreams.set(keyOf(key), stream);
    this.#streamHandlers.get(opening.type)?.(opening, stream);
  }

  #handleClosed(message: StreamClosed): void {
    const stream = this.#outgoingStreams.get(keyOf(message));
    this.#outgoingStreams.delete(keyOf(message));
    stream?.onClose?.();
  }
}

function keyOf({ from, stream }: StreamKey): string {
  return `${from}#${stream}`;
}

/**
 * How many messages may wait for a reader, and how old the first of them may then be on the cluster's clock. Beyond both
 * the stream ends, so that a slow reader does not fill the memory. A watch may begin with more messages at once.
 */
const defaultMaxWaiting = 20_000;
const maxWaitMs = 10_000;

/** A stream with a buffer for the messages that its reader has not read yet. */
class BufferedStream implements IncomingStream {
  stream = 0;
  endReason: string | undefined;
  readonly #maxWaiting: number;
  readonly #close: (stream: number) => void;
  #buffer: Message[] = [];
  #wake: (() => void) | undefined;

  constructor(maxWaiting: number, close: (stream: number) => void) {
    this.#maxWaiting = maxWaiting;
    this.#close = close;
  }

  add(message: Message): void {
    this.#buffer.push(message);
    const waitedMs = message.sentAt - (this.#buffer[0]?.sentAt ?? 0);
    if (this.#buffer.length > this.#maxWaiting && waitedMs > maxWaitMs) this.#stop('slow reader');
    this.#wake?.();
  }

  finish(reason: string): void {
    this.endReason = reason;
    this.#wake?.();
  }

  close(): void {
    this.#stop('closed by the reader');
  }

  async next(): Promise<readonly Message[]> {
    if (this.#buffer.length === 0 && this.endReason === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      this.#wake = undefined;
    }
    const messages = this.#buffer;
    this.#buffer = [];
    return messages;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Message> {
    try {
      for (let messages = await this.next(); messages.length > 0; messages = await this.next()) yield* messages;
    } finally {
      this.close();
    }
  }

  #stop(reason: string): void {
    if (this.endReason !== undefined) return;
    this.#close(this.stream);
    this.finish(reason);
  }
}
