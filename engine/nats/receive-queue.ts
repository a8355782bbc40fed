/** The queue of received frames that wait for the engine, in order and up to a limit. */

import type { WireMessage } from '../../protocol/message.ts';
import type { LossCounter } from './loss-counter.ts';

/** What the queue needs from its transport. */
export interface ReceiveQueueOptions {
  decode(content: Uint8Array): WireMessage[] | undefined;
  arrive(envelopes: readonly WireMessage[]): void;
  /** Returns whether the engine cannot keep up, so that more messages would only fill its memory. */
  isBehind(): boolean;
  /** Called with true while frames wait only for their turn. The engine's time must not pass meanwhile. */
  onFlood(isFlooded: boolean): void;
}

/** Bytes that are decoded in one turn of the process. The answers about its lease may be behind the rest in the socket. */
const bytesPerTurn = 256 << 10;

/** Passes frames to the engine, at once or when it has caught up. */
export class ReceiveQueue {
  readonly #options: ReceiveQueueOptions;
  readonly #losses: LossCounter;
  readonly #maxBytes: number;
  #waiting: Uint8Array[] = [];
  #bytes = 0;
  #decodedBytes = 0;
  #isFlooded = false;
  #next: NodeJS.Immediate | undefined;

  constructor(options: ReceiveQueueOptions, losses: LossCounter, maxBytes: number) {
    this.#options = options;
    this.#losses = losses;
    this.#maxBytes = maxBytes;
  }

  /** How many bytes are waiting. */
  get bytes(): number {
    return this.#bytes;
  }

  add(content: Uint8Array): void {
    this.#next ??= setImmediate(() => this.#drain());
    if (this.#waiting.length === 0 && this.#mayDeliver()) {
      this.#deliver(content);
      return;
    }
    if (this.#bytes + content.length > this.#maxBytes) {
      this.#losses.add('engine behind', 1, `${this.#bytes} bytes are waiting for it`);
      return;
    }
    this.#waiting.push(content);
    this.#bytes += content.length;
    this.#reportFlood();
  }

  close(): void {
    if (this.#next !== undefined) clearImmediate(this.#next);
    this.#next = undefined;
    this.#waiting = [];
    this.#bytes = 0;
  }

  #drain(): void {
    this.#next = undefined;
    this.#decodedBytes = 0;
    let delivered = 0;
    while (delivered < this.#waiting.length && this.#mayDeliver()) {
      const content = this.#waiting[delivered++] as Uint8Array;
      this.#bytes -= content.length;
      this.#deliver(content);
    }
    this.#waiting.splice(0, delivered);
    if (this.#waiting.length > 0) this.#next = setImmediate(() => this.#drain());
    this.#reportFlood();
  }

  #mayDeliver(): boolean {
    return this.#decodedBytes < bytesPerTurn && !this.#options.isBehind();
  }

  #reportFlood(): void {
    const isFlooded = this.#waiting.length > 0 && !this.#options.isBehind();
    if (isFlooded !== this.#isFlooded) this.#options.onFlood(isFlooded);
    this.#isFlooded = isFlooded;
  }

  #deliver(content: Uint8Array): void {
    this.#decodedBytes += content.length;
    const envelopes = this.#options.decode(content);
    if (envelopes !== undefined) this.#options.arrive(envelopes);
  }
}
