/**
 * Writes the state that every actor of a host had at one moment, without stopping the host for all of them at once.
 *
 * An actor changes only when it handles an event. So it is saved just before its next one, or in the background if it
 * stays idle, and either way its state is that of the moment.
 */

import type { FiredTimer } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import { externalActorKind } from '../../engine/external-actor.ts';
import type { Message } from '../../protocol/message.ts';
import type { HostDescription, TraceRecord } from '../../protocol/trace/records.ts';
import { BlockWriter } from '../format/block-writer.ts';
import { writeRecord } from '../format/write-record.ts';
import type { TraceFile } from '../trace-file.ts';
import { fileBlocks } from '../trace-recorder.ts';

/** The file of states that a segment begins with. Every method may throw what a write to the file throws. */
export class InitialStates {
  /** The actors that are not saved yet. In the order of addresses, the control plane comes before the nodes. */
  readonly pending: Set<string>;
  /** Whether the states took more than `bytesMax`, so that some were left out. */
  isTooLarge = false;
  readonly #engine: Pick<Engine, 'captureActor'>;
  readonly #file: TraceFile;
  readonly #writer: BlockWriter;
  readonly #atMs: number;
  readonly #bytesMax: number;

  /** Writes the description of the host at `atMs`, and the faults in force. */
  constructor(
    engine: Pick<Engine, 'captureActor'>,
    file: TraceFile,
    start: { host: string; about: HostDescription; atMs: number; faults: readonly TraceRecord[] },
    bytesMax: number,
  ) {
    const { host, about, atMs, faults } = start;
    this.#engine = engine;
    this.#file = file;
    this.#atMs = atMs;
    this.#bytesMax = bytesMax;
    this.#writer = new BlockWriter({ host, baseMs: about.epochMs, offsetMs: 0 });
    this.#writer.writeRare('host.begun', [about], atMs);
    for (const record of faults) writeRecord(this.#writer, record);
    this.pending = new Set(about.actors.filter(([, kind]) => kind !== externalActorKind).map(([address]) => address));
  }

  /** Returns the size of its file. */
  get bytes(): number {
    return this.#file.bytes;
  }

  /** Saves an actor, before it handles a message or a timer. One that has not started yet stays pending. */
  save(address: string, message?: Message, fired?: FiredTimer): void {
    const state = this.#engine.captureActor(address, message, fired);
    if (state === undefined) return;
    this.pending.delete(address);
    this.#writer.writeChangeable('actor.saved', state, this.#atMs, address);
    if (!this.#writer.isFull(fileBlocks)) return;
    this.#flush();
    if (this.#file.bytes <= this.#bytesMax || this.pending.size === 0) return;
    this.isTooLarge = true;
    this.pending.clear();
  }

  /** Saves idle actors while there is time. After the last one it closes the file, with an end only if it has them all. */
  saveIdle(hasTime: () => boolean): void {
    if (!this.#file.isOpen) return;
    for (const address of this.pending) {
      if (!hasTime()) break;
      this.save(address);
    }
    this.#flush();
    if (this.isTooLarge) this.#file.abandon();
    else if (this.pending.size === 0) this.#file.close();
  }

  /** Closes the file as it is. */
  abandon(): void {
    this.#file.abandon();
  }

  #flush(): void {
    const block = this.#writer.finishBlock();
    if (block !== undefined) this.#file.add(block);
  }
}
