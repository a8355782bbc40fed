/** A reader that goes through a run's trace once, record by record, and collects what is compared at the end. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { ActorTally } from './actor-tally.ts';
import { type CausalEvent, CausalEventReader } from './causal-event.ts';
import { GeneratedNames } from './generated-names.ts';
import { ObjectHistory } from './object-history.ts';
import { RunTimeline } from './run-timeline.ts';

/** The kinds of records that say what a run did. Every trace level with messages has them. */
const comparedRecords: ReadonlySet<TraceRecord['what']> = new Set([
  'input.entered',
  'message.sent',
  'message.delivered',
  'message.dropped',
  'timer.fired',
  'actor.spawned',
  'actor.ended',
  'line.logged',
  'evidence.reported',
  'fault.told',
]);

/** Reads one run. */
export class RunReader {
  readonly actors = new ActorTally();
  readonly timeline: RunTimeline;
  readonly objects = new ObjectHistory((now, before, atMs) => this.timeline.handleChange(now, before, atMs));
  /** The addresses of its traffic generators. */
  readonly generators = new Set<string>();
  readonly beginMs: number;
  /** The next record; undefined at the end. */
  next: TraceRecord | undefined;
  /** ms since the beginning, of the last record that was read. */
  lastMs = 0;
  /** How many messages were sent up to then. */
  messages = 0;
  readonly #records: Iterator<TraceRecord>;
  readonly #events: CausalEventReader;

  /** Reads up to `toMs` after the beginning. */
  constructor(reader: TraceReader, toMs = Number.POSITIVE_INFINITY) {
    this.beginMs = reader.beginMs;
    this.timeline = new RunTimeline(this.beginMs, outlineOf(reader).moments);
    this.#records = reader.records({ toMs: this.beginMs + toMs });
    this.#events = new CausalEventReader(new GeneratedNames(), this.beginMs);
    this.#advance();
  }

  /** ms since the beginning, of the next record; Infinity at the end. */
  get nextMs(): number {
    return this.next === undefined ? Number.POSITIVE_INFINITY : this.next.clockMs - this.beginMs;
  }

  /** Reads the next record and returns its event; undefined where it has none. */
  readEvent(): CausalEvent | undefined {
    const record = this.next;
    this.read();
    return record && this.#events.eventOf(record);
  }

  /** Reads the next record. */
  read(): void {
    const record = this.next;
    if (record === undefined) return;
    this.lastMs = this.nextMs;
    this.#events.learn(record);
    this.actors.add(record);
    this.timeline.handleRecord(record, this.lastMs);
    if (record.what === 'actor.spawned' && record.kind === 'traffic') this.generators.add(record.address);
    if (record.what === 'message.sent') {
      this.messages++;
      this.objects.handleMessage(record.message, this.lastMs);
    }
    this.#advance();
  }

  #advance(): void {
    do {
      const { done, value } = this.#records.next();
      this.next = done === true ? undefined : value;
    } while (this.next !== undefined && !comparedRecords.has(this.next.what));
  }
}
