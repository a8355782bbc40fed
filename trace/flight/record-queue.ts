/**
 * Holds the frequent records of a segment until they are encoded together. A quiet host wakes up for a few messages at
 * a time, and encoding them there, with cold CPU caches, costs several times as much. Messages never change.
 */

import type { FiredTimer, Recorder } from '../../engine/core/recorder.ts';
import type { Message } from '../../protocol/message.ts';

/** It is full with this many records. */
const recordsMax = 4096;

const noState = () => undefined;

/** The messages and timers that are not encoded yet, in their order. */
export class RecordQueue {
  readonly #trace: Required<Recorder>;
  readonly #onFull: () => void;
  #writes: (() => void)[] = [];

  constructor(trace: Required<Recorder>, onFull: () => void) {
    this.#trace = trace;
    this.#onFull = onFull;
  }

  sent(message: Message, atMs: number): void {
    this.#add(() => this.#trace.sent(message, atMs));
  }

  delivered(message: Message, receiver: string, atMs: number): void {
    this.#add(() => this.#trace.delivered(message, receiver, atMs, noState));
  }

  timerFired(address: string, { name, causeFrom, causeSeq }: FiredTimer, seq: number, atMs: number): void {
    this.#add(() => this.#trace.timerFired(address, { name, causeFrom, causeSeq }, seq, atMs));
  }

  /** Encodes all records. Call it before any other record is written. */
  drain(): void {
    const writes = this.#writes;
    this.#writes = [];
    for (const write of writes) write();
  }

  #add(write: () => void): void {
    if (this.#writes.push(write) >= recordsMax) this.#onFull();
  }
}
