/**
 * Reads the blocks in a cluster's stream, in order and once each.
 *
 * A consumer lives on one NATS server, and falls silent with it. So the reader asks the stream how far it is, and
 * replaces a consumer that does not get there.
 */

import type { Consumer, ConsumerMessages, JsMsg, StreamState } from '@nats-io/jetstream';
import type { NatsConnection } from 'nats';
import { type Clock, sleep, systemClock } from '../../engine/event-loop/clock.ts';
import type { PublishedBlock } from '../../trace/hosts/received-blocks.ts';
import { jetStreamClient, jetStreamManager, undefinedIfNotFound } from '../nats/kv-bucket.ts';
import { BlockParts } from './block-parts.ts';
import { traceStreamName } from './trace-stream.ts';

/** How many blocks are fetched in advance. */
const prefetchMax = 32;
/** How often the stream is asked. */
const askEveryMs = 1_000;
/** How often the reader's own position is checked meanwhile. */
const pollMs = 20;
// How long a consumer may deliver nothing though there is more, in ms. It doubles, since the link may only be slow.
const stallMsMin = 3_000;
const stallMsMax = 24_000;
/** How long `catchUp` goes on without any progress, in ms. */
const giveUpMs = 60_000;

/** The options of a reader. */
export interface StreamReaderOptions {
  readonly connection: NatsConnection;
  readonly cluster: string;
  readonly clock?: Clock;
  /** The sequence number after which to begin; 0 for the oldest message. */
  readonly after: number;
  /** Leaves out what was stored before this time, in ms since the Unix epoch. */
  readonly sinceMs?: number;
  /** Gets each block, with the time at which NATS stored it. An error ends the reading. */
  readonly onBlock: (block: PublishedBlock, storedMs: number) => void;
  /** Called while the stream does not exist. */
  readonly onMissing?: () => Promise<unknown>;
}

/** A reader, which delivers blocks from the first `follow` or `catchUp` until `close`. */
export class StreamReader {
  readonly #options: StreamReaderOptions;
  readonly #clock: Clock;
  readonly #parts = new BlockParts();
  /** The sequence number of the last message that was read. */
  #position: number;
  #hasRead = false;
  #open: { readonly consumer: Consumer; readonly messages: ConsumerMessages } | undefined;
  /** When the reader last got a message, got a new consumer, or had all that there was. */
  #movedMs = 0;
  #stallMs = stallMsMin;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: StreamReaderOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#position = options.after;
  }

  /** Reads until the signal, or until the connection is closed. @throws the error of `onBlock` */
  async follow(signal: AbortSignal): Promise<void> {
    while (!this.#hasEnded(signal)) {
      await this.#supervise();
      await this.#wait(() => this.#hasEnded(signal));
    }
  }

  /** Reads what the stream has now. Returns false if NATS does not deliver all of it. @throws the error of `onBlock` */
  async catchUp(signal?: AbortSignal): Promise<boolean> {
    let last = Number.POSITIVE_INFINITY;
    let position = this.#position;
    let progressMs = this.#clock.now();
    while (!this.#hasEnded(signal) && this.#position < last) {
      if (this.#position !== position) {
        position = this.#position;
        progressMs = this.#clock.now();
      }
      if (this.#clock.now() - progressMs > giveUpMs) break;
      last = Math.min(last, (await this.#supervise()) ?? last);
      await this.#wait(() => this.#hasEnded(signal) || this.#position >= last);
    }
    return this.#position >= last;
  }

  close(): void {
    this.#open?.messages.stop();
    // NATS removes an unused consumer by itself, too.
    this.#open?.consumer.delete().catch(() => {});
    this.#open = undefined;
  }

  #hasEnded(signal: AbortSignal | undefined): boolean {
    if (this.#failure !== undefined) throw this.#failure.error;
    return signal?.aborted === true || this.#options.connection.isClosed();
  }

  async #wait(isDone: () => boolean): Promise<void> {
    const endMs = this.#clock.now() + askEveryMs;
    while (!isDone() && this.#clock.now() < endMs) await sleep(this.#clock, pollMs);
  }

  /** Makes sure that there is a working consumer. Returns the stream's last sequence number, if NATS has told it. */
  async #supervise(): Promise<number | undefined> {
    const { connection, cluster, onMissing } = this.#options;
    try {
      const position = this.#position;
      const { streams } = await jetStreamManager(connection, { checkAPI: false });
      const info = await streams.info(traceStreamName(cluster)).catch(undefinedIfNotFound);
      if (info === undefined) await onMissing?.();
      // During an election a server answers with its own copy, which may be behind.
      if (info === undefined || (info.cluster?.name !== undefined && !info.cluster.leader)) return undefined;
      await this.#compare(info.state, position);
      return info.state.last_seq;
    } catch {
      // NATS is electing a leader, or the connection is down. It is asked again.
      return undefined;
    }
  }

  /** Compares the stream with the position that the reader had before it asked. */
  async #compare({ first_seq, last_seq }: StreamState, position: number): Promise<void> {
    if (last_seq < position) {
      // NATS has lost messages, and uses their numbers again. Blocks that are read twice are skipped later.
      this.close();
      this.#position = last_seq < this.#options.after ? 0 : this.#options.after;
    }
    this.#position = Math.max(this.#position, Math.min(first_seq - 1, last_seq));
    if (this.#position >= last_seq) this.#movedMs = this.#clock.now();
    if (this.#open !== undefined) {
      if (this.#clock.now() - this.#movedMs < this.#stallMs) return;
      this.#stallMs = Math.min(2 * this.#stallMs, stallMsMax);
      this.close();
    }
    await this.#openConsumer();
  }

  async #openConsumer(): Promise<void> {
    const { connection, cluster, sinceMs } = this.#options;
    const start =
      sinceMs === undefined || this.#hasRead
        ? { opt_start_seq: this.#position + 1 }
        : { opt_start_time: new Date(sinceMs).toISOString() };
    const consumer = await jetStreamClient(connection).consumers.get(traceStreamName(cluster), start);
    const messages = await consumer.consume({
      max_messages: prefetchMax,
      callback: (message) => {
        if (this.#open?.consumer === consumer) this.#take(message);
      },
    });
    this.#open = { consumer, messages };
    this.#movedMs = this.#clock.now();
  }

  #take({ seq, time, headers, data }: JsMsg): void {
    if (seq <= this.#position || this.#failure !== undefined) return;
    this.#position = seq;
    this.#movedMs = this.#clock.now();
    this.#stallMs = stallMsMin;
    this.#hasRead = true;
    try {
      const block = this.#parts.take(headers, data);
      if (block !== undefined) this.#options.onBlock(block, time.getTime());
    } catch (error) {
      this.#failure = { error };
    }
  }
}
