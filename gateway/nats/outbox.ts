/** The messages on their way to one inbox of a client: queued, numbered, paced, and with a heartbeat. */

import { type Clock, every, sleep } from '../../engine/event-loop/clock.ts';
import type { BridgeConnection } from './connection.ts';

/** ms between two heartbeats. A heartbeat is a request, so NATS reports when nobody is subscribed any more. */
export const heartbeatMs = 5_000;
/** How many bytes are published before the server has to confirm them. */
const batchBytes = 128 << 10;

/** What an outbox needs, and what it reports. `place` counts the messages to the inbox, from 1. */
export interface OutboxOptions {
  readonly connection: BridgeConnection;
  readonly clock: Clock;
  readonly inbox: string;
  heartbeat(place: number): Uint8Array;
  /** Returns how many ms to wait after a batch. */
  pauseMs?(bytes: number): number;
  /** Called when nobody is subscribed to the inbox. The outbox is closed by then. */
  onGone(): void;
  /** Called when published messages may not have reached the server. */
  onLoss?(): void;
  /** Called when the last queued message was published. */
  onEmpty?(): void;
}

/** A queued message. It is encoded when its turn comes, outside the engine's step. */
export interface QueuedMessage {
  encode(place: number): Uint8Array;
  /** Publishes it in another way, such as a request. */
  publish?(data: Uint8Array): void;
}

/** Sends messages to an inbox in order, until it is closed. */
export class Outbox {
  readonly #options: OutboxOptions;
  readonly #stopHeartbeat: () => void;
  #queue: QueuedMessage[] = [];
  #place = 0;
  #isSending = false;
  #isClosed = false;

  constructor(options: OutboxOptions) {
    this.#options = options;
    this.#stopHeartbeat = every(options.clock, heartbeatMs, () => void this.#probe());
  }

  /** How many messages wait. */
  get length(): number {
    return this.#queue.length;
  }

  add(message: QueuedMessage): void {
    if (this.#isClosed) return;
    this.#queue.push(message);
    if (this.#isSending) return;
    this.#isSending = true;
    queueMicrotask(() => void this.#sendAll());
  }

  /** Discards what waits, publishes a last message, and sends nothing more. */
  close(last?: QueuedMessage): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#queue = [];
    this.#stopHeartbeat();
    if (last !== undefined) this.#publish(last);
  }

  async #sendAll(): Promise<void> {
    const { connection, clock, pauseMs, onLoss, onEmpty } = this.#options;
    while (this.#queue.length > 0) {
      let count = 0;
      let bytes = 0;
      while (count < this.#queue.length && bytes < batchBytes)
        bytes += this.#publish(this.#queue[count++] as QueuedMessage);
      this.#queue.splice(0, count);
      if (this.#queue.length === 0) onEmpty?.();
      if (!(await connection.flush())) onLoss?.();
      if (pauseMs !== undefined) await sleep(clock, pauseMs(bytes));
    }
    this.#isSending = false;
  }

  #publish(message: QueuedMessage): number {
    const data = message.encode(++this.#place);
    if (message.publish !== undefined) message.publish(data);
    else this.#options.connection.publish(this.#options.inbox, data);
    return data.length;
  }

  async #probe(): Promise<void> {
    const { connection, inbox, heartbeat, onGone } = this.#options;
    const outcome = await connection.request(inbox, heartbeat(++this.#place), heartbeatMs - 1_000);
    if (outcome !== 'nobody' || this.#isClosed) return;
    this.close();
    onGone();
  }
}
