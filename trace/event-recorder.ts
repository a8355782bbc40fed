/** Records the events of an engine. Where the records go is the choice of the caller: into bytes, or into memory. */

import type { Recorder } from '../engine/core/recorder.ts';
import type { HostDescription, RecordedMessage, TraceLevel } from '../protocol/trace/records.ts';
import type { BlockContent, BlockLimits, BlockWriter, HostClock, RareKind } from './format/block-writer.ts';
import { Keyframes } from './keyframes.ts';

/** Handles the finished blocks of a recorder, in their order. */
export type BlockSink = (block: BlockContent) => void;

/** Collects records into blocks: as bytes, or as objects. */
export type RecordWriter = Pick<BlockWriter, keyof BlockWriter>;

/**
 * Records the events of an engine at one level. `engine.record(recorder)` starts it.
 *
 * It only has the hooks that its level needs, so that unrecorded events cost nothing. All data are encoded at once.
 */
export class EventRecorder implements Recorder {
  readonly level: TraceLevel;
  readonly input: NonNullable<Recorder['input']>;
  readonly faultReported: NonNullable<Recorder['faultReported']>;
  declare readonly sent?: NonNullable<Recorder['sent']>;
  declare readonly delivered?: NonNullable<Recorder['delivered']>;
  declare readonly dropped?: NonNullable<Recorder['dropped']>;
  declare readonly timerFired?: NonNullable<Recorder['timerFired']>;
  declare readonly spawned?: NonNullable<Recorder['spawned']>;
  declare readonly ended?: NonNullable<Recorder['ended']>;
  declare readonly logged?: NonNullable<Recorder['logged']>;
  declare readonly reported?: NonNullable<Recorder['reported']>;
  declare readonly stepped?: NonNullable<Recorder['stepped']>;
  declare readonly diskWritten?: NonNullable<Recorder['diskWritten']>;
  readonly #blocks: RecordWriter;
  readonly #clock: HostClock;
  readonly #limits: BlockLimits;
  readonly #sink: BlockSink;
  /** How many blocks it has finished. */
  #finishedBlocks = 0;

  constructor(level: TraceLevel, clock: HostClock, sink: BlockSink, limits: BlockLimits, writer: RecordWriter) {
    this.level = level;
    this.#clock = clock;
    this.#blocks = writer;
    this.#sink = sink;
    this.#limits = limits;
    this.input = (input) => {
      const atMs = this.#toMs(input.atUs);
      // Messages from other hosts never change, and are many and large. The arguments of other commands may change.
      const isMessages = 'do' in input.deed && (input.deed.do === 'arrive' || input.deed.do === 'refuse');
      if (isMessages) this.#rare('input.entered', [input], atMs);
      else this.#write((to) => to.writeChangeable('input.entered', input, atMs));
    };
    this.faultReported = (what, atMs) => this.#rare('fault.told', [what], atMs);
    if (level !== 'inputs') Object.assign(this, this.#messageHooks());
    if (level === 'full') Object.assign(this, this.#stateHooks());
  }

  /** Records a checkpoint, the result of an engine's `checkpoint()`. */
  recordCheckpoint(mark: { readonly atUs: number }): void {
    this.#rare('run.marked', [mark], this.#toMs(mark.atUs));
  }

  /** Records the run that the following records belong to. */
  begin(facts: HostDescription, atMs: number): void {
    this.#rare('host.begun', [facts], atMs);
  }

  /** Records that no more records follow. */
  end(why: string, atMs: number): void {
    this.#rare('host.ended', [why], atMs);
  }

  /** Records that records are missing at this place. */
  lost(count: number, why: string, atMs: number): void {
    this.#rare('records.lost', [count, why], atMs);
  }

  /** Returns how many records wait until their block is full. */
  get waiting(): number {
    return this.#blocks.records;
  }

  /** Finishes the present block. */
  flush(): void {
    const block = this.#blocks.finishBlock();
    if (block === undefined) return;
    this.#finishedBlocks++;
    this.#sink(block);
  }

  #messageHooks(): Recorder {
    const blocks = this.#blocks;
    const { bytesMax, fullBytes = bytesMax, limitsAllStates, savesStates = true } = this.#limits;
    const keyframes = savesStates ? new Keyframes(fullBytes, limitsAllStates) : undefined;
    return {
      sent: (message, atMs) => {
        blocks.sent(message as unknown as RecordedMessage, atMs);
        this.#flushIfFull();
      },
      delivered: (message, receiver, atMs, stateOf) => {
        if (keyframes?.isDue(receiver, this.#finishedBlocks, atMs)) {
          const state = stateOf(receiver, message);
          const { approximateBytes } = blocks;
          if (state !== undefined) blocks.writeChangeable('actor.saved', state, atMs, receiver);
          keyframes.recordKeyframe(receiver, this.#finishedBlocks, atMs, blocks.approximateBytes - approximateBytes);
        }
        blocks.delivered(message as unknown as RecordedMessage, receiver, atMs);
        this.#flushIfFull();
      },
      dropped: (message, receiver, why, atMs) => {
        blocks.dropped(message as unknown as RecordedMessage, receiver, why, atMs);
        this.#flushIfFull();
      },
      timerFired: (address, timer, seq, atMs) => {
        blocks.timerFired(address, timer, seq, atMs);
        this.#flushIfFull();
      },
      spawned: ({ address, kind, incarnation, machine, parent, isDetached, input, clocks }, atMs) => {
        // The disk of a later incarnation is only known if the trace has the one before; so it may need a keyframe.
        if (incarnation === 1) keyframes?.begin(address, this.#finishedBlocks);
        this.#rare('actor.spawned', [kind, incarnation, machine, isDetached, input, clocks], atMs, address, parent);
      },
      ended: ({ address, kind, parent, reason, error }, atMs) => {
        keyframes?.end(address);
        this.#rare('actor.ended', [kind, reason, error], atMs, address, parent);
      },
      diskFound: (address, files, atMs) => this.#rare('disk.found', [files], atMs, address),
      clocksSet: (machine, clocks, atMs) => this.#rare('clocks.set', [clocks], atMs, machine),
      logged: (address, level, message, fields, atMs) =>
        this.#rare('line.logged', [level, message, fields], atMs, address),
      reported: (address, evidence, atMs) => this.#rare('evidence.reported', [evidence], atMs, address),
    };
  }

  #stateHooks(): Recorder {
    return {
      stepped: (address, event, isAnswered, state, atMs) => {
        this.#blocks.stepped(address, event.type, isAnswered, state, atMs);
        this.#flushIfFull();
      },
      diskWritten: (address, operation, file, records, atMs) =>
        this.#rare('disk.written', [operation, file, records], atMs, address),
    };
  }

  #rare(what: RareKind, values: readonly unknown[], atMs: number, ...addresses: readonly string[]): void {
    this.#write((to) => to.writeRare(what, values, atMs, ...addresses));
  }

  #write(write: (to: RecordWriter) => void): void {
    write(this.#blocks);
    this.#flushIfFull();
  }

  #flushIfFull(): void {
    if (this.#blocks.isFull(this.#limits)) this.flush();
  }

  #toMs(us: number): number {
    return this.#clock.baseMs + us / 1000;
  }
}
