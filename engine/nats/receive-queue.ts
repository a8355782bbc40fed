/** The queue of received frames that wait for the engine, in order and up to a limit. */

import type { WireMessage } from '../../protocol/message.ts';
import type { LossCounter } from './loss-counter.ts';

/** What the queue needs from its transport. */
export interface ReceiveQueueOptions {
  decode(content: Uint8Array): WireMessage[] | undefined;
  arrive(envelopes: readonly WireMessage[]): void;
  /** Returns whether the engine cannot keep up, so that more messages would only fill its memory. */
  isBehind(): boolean;
}

/** Passes frames to the engine, at once or when it has caught up. */
export class ReceiveQueue {
  readonly #options: ReceiveQueueOptions;
  readonly #losses: LossCounter;
  readonly #maxBytes: number;
  #waiting: Uint8Array[] = [];
  #bytes = 0;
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
    if (this.#waiting.length === 0 && !this.#options.isBehind()) {
      this.#deliver(content);
      return;
    }
    if (this.#bytes + content.length > this.#maxBytes) {
      this.#losses.add('engine behind', 1, `${this.#bytes} bytes are waiting for it`);
      return;
    }
    this.#waiting.push(content);
    this.#bytes += content.length;
    this.#next ??= setImmediate(() => this.#drain());
  }

  close(): void {
    if (this.#next !== undefined) clearImmediate(this.#next);
    this.#next = undefined;
    this.#waiting = [];
    this.#bytes = 0;
  }

  #drain(): void {
    this.#next = undefined;
    let delivered = 0;
    while (delivered < this.#waiting.length && !this.#options.isBehind()) {
      const content = this.#waiting[delivered++] as Uint8Array;
      this.#bytes -= content.length;
      this.#deliver(content);
    }
    this.#waiting.splice(0, delivered);
    if (this.#waiting.length > 0) this.#next = setImmediate(() => this.#drain());
  }

  #deliver(content: Uint8Array): void {
    const envelopes = this.#options.decode(content);
    if (envelopes !== undefined) this.#options.arrive(envelopes);
  }
}
