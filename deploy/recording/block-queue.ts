/**
 * The blocks of a host that NATS has not stored yet. They are sent one at a time, so that the stream has them in order,
 * and retried under the same message ID, so that it has each of them once.
 */

import { JetStreamApiError, type JetStreamClient } from '@nats-io/jetstream';
import { headers as makeHeaders, type NatsConnection } from 'nats';
import { type Clock, sleep } from '../../engine/event-loop/clock.ts';
import { payloadLimitOf } from '../../engine/nats/payload-limit.ts';
import { blockHeaders, retryForMs } from '../../trace/hosts/recording-protocol.ts';
import { jetStreamClient } from '../nats/kv-bucket.ts';
import { nameOfPart, partsOf } from './block-parts.ts';

/** How many bytes may wait. Beyond that the oldest blocks are dropped, so that a host does not run out of memory. */
const defaultBytesMax = 64 * 1024 * 1024;
/** The timeout of an acknowledgement. */
const ackTimeoutMs = 5_000;
/** A large message gets the extra time that it would need at this rate. */
const slowBytesPerMs = 50;
const retryDelayMs = 250;

/** A block to store. */
export interface QueuedBlock {
  /** Unique among all blocks of the cluster. */
  readonly id: string;
  readonly bytes: Uint8Array;
  /** Called once, when the block's turn has come. */
  readonly headers: () => Readonly<Record<string, string>>;
  readonly onStored: () => void;
  readonly onDropped: (why: string) => void;
}

interface WaitingBlock extends QueuedBlock {
  /** On the process's own clock, in ms. */
  readonly addedMs: number;
}

/** The options of a queue. */
export interface BlockQueueOptions {
  readonly connection: NatsConnection;
  readonly clock: Clock;
  readonly subject: string;
  /** Called once when storing begins to fail, once when blocks begin to be dropped, and once when it works again. */
  readonly warn: (line: string) => void;
  readonly bytesMax?: number | undefined;
}

/** Stores blocks in the order in which they are added. */
export class BlockQueue {
  readonly #options: BlockQueueOptions;
  readonly #stream: JetStreamClient;
  /** The first one is being sent. */
  readonly #blocks: WaitingBlock[] = [];
  readonly #listeners = new Set<() => void>();
  #bytes = 0;
  #health: 'storing' | 'retrying' | 'dropping' = 'storing';
  /** Since when an answer of NATS is awaited. */
  #waitsSinceMs = 0;

  constructor(options: BlockQueueOptions) {
    this.#options = options;
    this.#stream = jetStreamClient(options.connection);
  }

  get isEmpty(): boolean {
    return this.#blocks.length === 0;
  }

  /** Returns for how long the queue has waited for NATS without a success, in ms. */
  get blockedMs(): number {
    return this.isEmpty ? 0 : this.#options.clock.now() - this.#waitsSinceMs;
  }

  add(block: QueuedBlock): void {
    const addedMs = this.#options.clock.now();
    this.#blocks.push({ ...block, addedMs });
    this.#bytes += block.bytes.length;
    while (this.#bytes > (this.#options.bytesMax ?? defaultBytesMax) && this.#blocks.length > 2)
      this.#drop(1, 'more is waiting for NATS than the host can buffer');
    if (this.#blocks.length > 1) return;
    this.#waitsSinceMs = addedMs;
    void this.#sendAll();
  }

  /** Waits until the blocks that were added so far are stored or dropped. */
  settle(): Promise<void> {
    const waiting = new Set(this.#blocks);
    return new Promise((resolve) => {
      const check = () => {
        if (waiting.has(this.#blocks[0] as WaitingBlock)) return;
        this.#listeners.delete(check);
        resolve();
      };
      this.#listeners.add(check);
      check();
    });
  }

  /** Waits for NATS at most `timeoutMs`, and drops what is left. No block may be added afterwards. */
  async close(timeoutMs: number): Promise<void> {
    const cancel = this.#options.clock.wait(timeoutMs, () => {
      while (!this.isEmpty) this.#drop(0, 'the host stopped before NATS stored them');
    });
    await this.settle();
    cancel();
  }

  async #sendAll(): Promise<void> {
    for (let block = this.#blocks[0]; block !== undefined; block = this.#blocks[0]) {
      const problem = await this.#store(block);
      if (block !== this.#blocks[0]) return;
      if (problem !== undefined) {
        this.#drop(0, problem);
        continue;
      }
      if (this.#health !== 'storing') this.#options.warn('NATS is storing the records again');
      this.#health = 'storing';
      this.#waitsSinceMs = this.#options.clock.now();
      block.onStored();
      this.#remove(0);
    }
  }

  /** Stores all parts of a block. Returns the reason if it gives up. */
  async #store(block: WaitingBlock): Promise<string | undefined> {
    const { connection } = this.#options;
    const parts = partsOf(block.bytes, payloadLimitOf(connection));
    const headers = block.headers();
    for (let i = 0; i < parts.length && block === this.#blocks[0];) {
      const waitedMs = Math.round(this.#options.clock.now() - block.addedMs);
      if (connection.isClosed()) return 'the connection to NATS is closed';
      if (waitedMs > retryForMs) return `NATS has not stored them for ${retryForMs / 60_000} minutes`;
      try {
        await this.#publish(`${block.id}.${i}`, parts[i] as Uint8Array, {
          ...headers,
          [blockHeaders.waited]: String(waitedMs),
          ...(parts.length > 1 && { [blockHeaders.part]: nameOfPart(i, parts.length) }),
        });
        i++;
      } catch (error) {
        // A bad request, such as a message that is too large for the stream, would only be refused again.
        if (error instanceof JetStreamApiError && error.status === 400) return reasonOf(error);
        if (this.#health === 'storing') {
          this.#health = 'retrying';
          this.#options.warn(`${reasonOf(error)}; the records are buffered and retried`);
        }
        await sleep(this.#options.clock, retryDelayMs);
      }
    }
    return undefined;
  }

  async #publish(msgID: string, bytes: Uint8Array, values: Readonly<Record<string, string>>): Promise<void> {
    const headers = makeHeaders();
    for (const [name, value] of Object.entries(values)) headers.set(name, value);
    const timeout = ackTimeoutMs + Math.round(bytes.length / slowBytesPerMs);
    const { seq } = await this.#stream.publish(this.#options.subject, bytes, { msgID, headers, timeout });
    // Some servers acknowledge a duplicate with 0 while the first copy is still being replicated, which may fail.
    if (!(seq > 0)) throw new Error('NATS has not confirmed a block yet');
  }

  #drop(index: number, why: string): void {
    if (this.#health !== 'dropping') this.#options.warn(`records are lost: ${why}`);
    this.#health = 'dropping';
    this.#blocks[index]?.onDropped(why);
    this.#remove(index);
  }

  #remove(index: number): void {
    this.#bytes -= this.#blocks.splice(index, 1)[0]?.bytes.length ?? 0;
    for (const listener of this.#listeners) listener();
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof JetStreamApiError) return `JetStream says: ${error.message}`;
  const { name, message } = error as Error;
  // The client's name for "no responders".
  if (name === 'JetStreamNotEnabled') return 'the stream for recordings has no leader, or does not exist';
  return name === 'TimeoutError' ? 'NATS does not answer' : message;
}
