/** Turns the tables of a file back into records of a trace, as far as a diagram needs them. */

import { REPLY, REQUEST } from '../../../engine/core/envelope.ts';
import type { LogLevel, StopReason } from '../../../protocol/actor.ts';
import type { Evidence } from '../../../protocol/evidence.ts';
import type { LineLogged, RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import type { IndexedRecord } from '../../../replay/walk/record-index.ts';
import type { RecordSequence } from '../../diagram/diagram-source.ts';
import { timerRole } from '../../exported/record-tables.ts';
import { type RecordedEvents, unknownEvent } from './recorded-events.ts';

const orderedTables = ['events', 'arrivals', 'transitions'] as const;

/** The records, with times in ms since the start of the run. */
export class EmbeddedRecords implements RecordSequence {
  readonly count: number;
  readonly #events: RecordedEvents;
  readonly #contentOf: (event: number) => unknown;
  /** The table and the row of each position. */
  readonly #tables: Uint8Array;
  readonly #rows: Int32Array;

  constructor(events: RecordedEvents, contentOf: (event: number) => unknown) {
    this.#events = events;
    this.#contentOf = contentOf;
    const skips = orderedTables.map((name) => events.tables[name].columns.skip);
    this.count = skips.reduce((sum, { length }) => sum + length, 0);
    this.#tables = new Uint8Array(this.count);
    this.#rows = new Int32Array(this.count);
    for (const [table, skip] of skips.entries()) {
      let position = -1;
      for (let row = 0; row < skip.length; row++) {
        position += skip[row]! + 1;
        this.#tables[position] = table;
        this.#rows[position] = row;
      }
    }
  }

  *from(start: number): Generator<IndexedRecord> {
    for (let position = start; position < this.count; position++) yield { position, record: this.#at(position) };
  }

  *backwards(): Generator<TraceRecord> {
    for (let position = this.count - 1; position >= 0; position--) yield this.#at(position);
  }

  #at(position: number): TraceRecord {
    const table = orderedTables[this.#tables[position]!]!;
    const row = this.#rows[position]!;
    const atMs = this.#events.tables[table].times[row]! / 1000;
    return { atMs, clockMs: atMs, host: '', ...this.#fieldsOf(table, row) } as TraceRecord;
  }

  #fieldsOf(table: (typeof orderedTables)[number], row: number): Partial<TraceRecord> {
    const { index, tables } = this.#events;
    if (table === 'events') return this.#event(row);
    if (table === 'transitions') {
      const { actor, state } = tables.transitions.columns;
      return { what: 'actor.stepped', address: index.actors[actor[row]!]!, state: index.states[state[row]!] };
    }
    const { step, receiver, why } = tables.arrivals.columns;
    const arrival = { message: this.#message(step[row]!), receiver: index.actors[receiver[row]!]! };
    if (why[row] === 0) return { what: 'message.delivered', ...arrival };
    return { what: 'message.dropped', why: index.reasons[why[row]!]!, ...arrival };
  }

  #event(row: number): Partial<TraceRecord> {
    const events = this.#events;
    if (events.isMessage(row)) return { what: 'message.sent', message: this.#message(row) };
    const { role, seq, to } = events.tables.events.columns;
    const address = events.senderOf(row);
    const type = events.typeOf(row);
    const topic = events.topicOf(row);
    if (role[row] === timerRole)
      return { what: 'timer.fired', address, timer: type, seq: seq[row]!, ...this.#causeOf(row) };
    if (type === 'actor.spawned') return { what: type, address, parent: events.index.actors[to[row]!]!, machine: '' };
    if (type === 'records.lost') return { what: type, why: topic };
    if (type === 'actor.ended') {
      const [reason, ...error] = topic.split(': ');
      return { what: type, address, reason: reason as StopReason, error: error.join(': ') };
    }
    const content = this.#contentOf(row);
    if (type === 'evidence.reported' && typeof content === 'object')
      return { what: type, address, evidence: { type: topic, ...content } as Evidence };
    // Evidence whose content was too long to be kept is only shown.
    const level = type === 'evidence.reported' ? 'debug' : (type.slice('log.'.length) as LogLevel);
    return {
      what: 'line.logged',
      address,
      level,
      message: topic,
      fields: content as LineLogged['fields'],
    };
  }

  #message(row: number): RecordedMessage {
    const events = this.#events;
    const { actors } = events.index;
    const { role, seq, to, cause } = events.tables.events.columns;
    const { causeFrom, causeSeq } = this.#causeOf(row);
    const via = events.wayOf(row).map((actor) => actors[actor]!);
    // The cause of a reply is its request, whose own number can stand for that of the request.
    const request = role[row] === REQUEST ? row : role[row] === REPLY ? cause[row]! : -1;
    return {
      type: events.typeOf(row),
      body: this.#contentOf(row),
      from: events.originOf(row),
      to: actors[to[row]!]!,
      seq: seq[row]!,
      role: role[row]!,
      causeFrom,
      causeSeq,
      sentAt: events.atUs[row]! / 1000,
      request: seq[request] ?? 0,
      stream: 0,
      place: 0,
      options: via.length > 0 ? { via } : undefined,
    };
  }

  #causeOf(row: number): Pick<RecordedMessage, 'causeFrom' | 'causeSeq'> {
    const { cause, seq } = this.#events.tables.events.columns;
    const causeRow = cause[row]!;
    if (causeRow < 0) return { causeFrom: causeRow === unknownEvent ? 'unknown' : '', causeSeq: 0 };
    return { causeFrom: this.#events.originOf(causeRow), causeSeq: seq[causeRow]! };
  }
}
