/** A cursor in a trace: a position between two steps of its actors, and the ways to move to others. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { bitsOf } from '../../trace/format/trace-index.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';
import { type BlockChoice, type IndexedRecord, RecordIndex } from './record-index.ts';
import { ReplayedActor } from './replayed-actor.ts';

/**
 * The records that begin a step: something happens to an actor or to the cluster. All records up to the next of
 * these are its effects.
 */
const stepStarts: readonly TraceRecord['what'][] = [
  'message.delivered',
  'message.dropped',
  'timer.fired',
  'actor.spawned',
  'actor.ended',
  'disk.found',
  'clocks.set',
  'fault.told',
  'input.entered',
  'host.begun',
  'host.ended',
  'records.lost',
];
const stepStartSet = new Set<TraceRecord['what']>(stepStarts);
/** How many replayed actors are cached. Each uses up to some MB. */
const cachedActorsMax = 8;

/** Moves through an open trace. It starts before the first record. */
export class TraceCursor {
  readonly records: RecordIndex;
  readonly header: TraceHeader;
  /** When the run began, in ms since the Unix epoch. Times in goals count from there. */
  readonly beginMs: number;
  /** The position of the first record that has not happened yet. */
  position = 0;
  /** The present time by the common clock, in ms since the Unix epoch. */
  nowMs: number;
  /** The position of the record that began the last step; undefined before the first step. */
  #stepPosition: number | undefined;
  readonly #actors = new Map<string, ReplayedActor>();

  constructor(reader: TraceRecords, header: TraceHeader) {
    this.records = new RecordIndex(reader);
    this.header = header;
    this.beginMs = header.epochMs;
    this.nowMs = header.epochMs;
  }

  /** The record that began the last step; undefined before the first step. */
  get last(): TraceRecord | undefined {
    return this.#stepPosition === undefined ? undefined : this.records.at(this.#stepPosition);
  }

  /** The records of the last step: the one that began it, and its effects. */
  get step(): IndexedRecord[] {
    if (this.#stepPosition === undefined) return [];
    const step: IndexedRecord[] = [];
    for (const one of this.records.from(this.#stepPosition)) {
      if (one.position >= this.position) break;
      step.push(one);
    }
    return step;
  }

  /** Returns an actor that can be replayed to any position, whether it exists here or not. */
  actor(address: string): ReplayedActor {
    const actor = this.#actors.get(address) ?? new ReplayedActor(address, this.records, this.header);
    // The actor that was requested last stays in the cache longest.
    this.#actors.delete(address);
    this.#actors.set(address, actor);
    for (const oldest of this.#actors.keys()) {
      if (this.#actors.size <= cachedActorsMax) break;
      this.#actors.delete(oldest);
    }
    return actor;
  }

  /** Moves to the end of the step that a record belongs to. Returns true, as every successful move does. */
  goAfter(position: number): true {
    this.#stepPosition = stepStartSet.has(this.records.at(position)?.what ?? 'message.sent')
      ? position
      : this.#stepStartBefore(position);
    this.position = this.#stepStartFrom(position + 1);
    this.nowMs = this.last?.clockMs ?? this.beginMs;
    return true;
  }

  /** Moves to a time, in ms since the Unix epoch by the common clock: exactly what came before it has happened. */
  goTo(ms: number): true {
    this.position = this.#stepStartFrom(this.records.firstAt(ms));
    this.#stepPosition = this.#stepStartBefore(this.position);
    const { toMs = this.beginMs } = this.records.reader.span ?? {};
    this.nowMs = Math.max(this.beginMs, Math.min(ms, toMs));
    return true;
  }

  /** Moves past the next step that is wanted; by default, any step. Returns false where none follows. */
  next(isWanted: (record: TraceRecord) => boolean = () => true, isChosen?: BlockChoice): boolean {
    for (const { position, record } of this.records.from(this.position, isChosen)) {
      if (!stepStartSet.has(record.what) || !isWanted(record)) continue;
      return this.goAfter(position);
    }
    return false;
  }

  /** Moves back to the end of the last wanted step before this; by default, any step. Returns false where none is. */
  back(isWanted: (record: TraceRecord) => boolean = () => true, isChosen?: BlockChoice): boolean {
    for (const { position, record } of this.records.before(this.#stepPosition ?? 0, isChosen)) {
      if (!stepStartSet.has(record.what) || !isWanted(record)) continue;
      return this.goAfter(position);
    }
    return false;
  }

  #stepStartFrom(position: number): number {
    for (const one of this.records.from(position)) if (stepStartSet.has(one.record.what)) return one.position;
    return this.records.count;
  }

  #stepStartBefore(position: number): number | undefined {
    for (const one of this.records.before(position, hasStepStart))
      if (stepStartSet.has(one.record.what)) return one.position;
    return undefined;
  }
}

const stepStartBits = bitsOf(stepStarts);
const hasStepStart: BlockChoice = ({ kinds }) => (kinds & stepStartBits) !== 0;
