/** The records of a trace as compressed tables: messages, timers, log lines, and the transitions of statecharts. */

import { REPLY, REQUEST, SYSTEM } from '../../engine/core/envelope.ts';
import { causeId, messageId } from '../../protocol/message.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import type { MessageDelivered, MessageDropped, RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { type ExportContext, microseconds } from '../../replay/export/format.ts';
import { RecentMap } from '../../replay/export/recent-map.ts';
import { timerNameOf } from '../../replay/export/timer-names.ts';
import { topicOf } from '../../replay/export/topics.ts';
import { endEvent } from '../snapshot/page-messages.ts';
import { embedData } from './data-elements.ts';
import { PackedTable } from './packed-table.ts';
import { type EventIndex, lifeRole, logRole, timerRole } from './record-tables.ts';
import type { ChangedActivity } from './replayed-activities.ts';

/** The number of contents that are compressed together. The page can unpack one block without all others. */
const contentsMax = 4096;
/** The number of characters of a content that are kept. */
const contentMax = 100_000;

/** A message that is already in the table. */
interface KnownMessage {
  readonly index: number;
  hasArrived: boolean;
  holder: string | undefined;
}

/** One row of the table of events. */
interface EventRow {
  readonly actor: string;
  readonly origin?: string;
  /** The receiver of a message, or the parent of a new actor. */
  readonly to?: string;
  readonly type: string;
  readonly role: number;
  readonly seq?: number;
  /** As in the table. */
  readonly cause?: number;
  readonly topic?: string;
  readonly content?: string;
  readonly via?: readonly string[] | undefined;
}

/** Numbers values from 0, in the order in which they first occur. */
class ValueNumbering {
  readonly #numbers = new Map<string, number>();

  numberOf(value: string): number {
    return this.#numbers.getOrInsertComputed(value, () => this.#numbers.size);
  }

  /** All values, in the order of their numbers. */
  get values(): string[] {
    return [...this.#numbers.keys()];
  }
}

/** Packs records as they arrive. Each returned piece of text is complete in itself. */
export class PackedRecords {
  readonly #context: Pick<ExportContext, 'zeroMs' | 'fromMs'>;
  readonly #actors = new ValueNumbering();
  readonly #types = new ValueNumbering();
  readonly #topics = new ValueNumbering();
  readonly #states = new ValueNumbering();
  /** The numbers of the actors on a way, with spaces between them. */
  readonly #ways = new ValueNumbering();
  readonly #reasons = new ValueNumbering();
  readonly #events = new PackedTable('events');
  readonly #arrivals = new PackedTable('arrivals');
  readonly #transitions = new PackedTable('transitions');
  readonly #stages = new PackedTable('stages');
  readonly #activities = new ValueNumbering();
  readonly #knownMessages = new RecentMap<string, KnownMessage>();
  /** The ids of requests, by sender and request number. */
  readonly #requests = new RecentMap<string, string>();
  readonly #lastState = new Map<string, number>();
  readonly #lastSeq = new Map<number, number>();
  #contents: string[] = [];
  /** How many rows the tables of records had together after the last row of each. */
  readonly #rowsAfter = new Map<PackedTable, number>();
  #rows = 0;
  #count = 0;
  #lastArrived = 0;
  #nowUs = 0;

  constructor(context: Pick<ExportContext, 'zeroMs' | 'fromMs'>) {
    this.#context = context;
    // Number 0 means "none".
    for (const numbered of [this.#topics, this.#reasons, this.#ways]) numbered.numberOf('');
  }

  take(record: TraceRecord): string {
    // The merged records of several hosts can go back in time a little.
    this.#nowUs = Math.max(this.#nowUs, microseconds(this.#context, record.clockMs));
    switch (record.what) {
      case 'message.sent':
        return this.#addSent(record.message);
      case 'message.delivered':
      case 'message.dropped':
        return this.#addArrival(record);
      case 'timer.fired': {
        const { address, seq, timer } = record;
        const cause = this.#causeOffset(causeId(record));
        const text = this.#add({ actor: address, type: timerNameOf(timer), role: timerRole, seq, cause });
        this.#knownMessages.set(messageId({ from: address, seq }), {
          index: this.#count - 1,
          hasArrived: true,
          holder: undefined,
        });
        return text;
      }
      case 'actor.stepped':
        return this.#addTransition(record.address, record.event, record.state);
      default:
        return record.clockMs < this.#context.fromMs ? '' : this.#addOther(record);
    }
  }

  /** Adds the stage that a sync or a request has entered, or its end. */
  addStage({ actor, activity }: ChangedActivity): string {
    const { about, table, stages, isOlder, endedMs } = activity;
    const { stage, atMs } = stages.at(-1)!;
    return this.#stages.add(
      Math.round((endedMs ?? atMs) * 1000),
      this.#actors.numberOf(actor),
      this.#activities.numberOf(`${actor} ${about} ${stages[0]?.atMs}`),
      isOlder ? 1 : 0,
      this.#types.numberOf(table),
      this.#topics.numberOf(about),
      endedMs === undefined ? this.#types.numberOf(stage) : -1,
    );
  }

  /** Returns the remaining rows. */
  end(): string {
    const tables = [this.#events, this.#arrivals, this.#transitions, this.#stages];
    return `${tables.map((table) => table.flush()).join('')}${this.#flushContents()}`;
  }

  /** Returns the values that the numbers stand for. */
  index(known: Pick<EventIndex, 'cluster' | 'pods' | 'places' | 'faults'>): EventIndex {
    return {
      ...known,
      actors: this.#actors.values,
      types: this.#types.values,
      topics: this.#topics.values,
      ways: this.#ways.values.map((way) => (way === '' ? [] : way.split(' ').map(Number))),
      states: this.#states.values.map((state) => JSON.parse(state)),
      reasons: this.#reasons.values,
    };
  }

  #addSent(message: RecordedMessage): string {
    const id = messageId(message);
    const { from, to, type, role, seq, body, options } = message;
    // An actor that forwards a message keeps its first sender's name. A host sends system messages to its own actors
    // only.
    const actor = role === SYSTEM ? to : (this.#knownMessages.get(id)?.holder ?? from);
    const cause = this.#causeOffset(this.#causeIdOf(message));
    const about = { topic: topicOf(body), content: asJson(body), via: options?.via };
    const text = this.#add({ actor, origin: role === SYSTEM ? to : from, to, type, role, seq, cause, ...about });
    this.#knownMessages.set(id, { index: this.#count - 1, hasArrived: false, holder: undefined });
    if (role === REQUEST) this.#requests.set(`${from} ${message.request}`, id);
    return text;
  }

  #addArrival(record: MessageDelivered | MessageDropped): string {
    const { message, receiver } = record;
    const id = messageId(message);
    let knownMessage = this.#knownMessages.get(id);
    let text = '';
    // A system message of a host, a second delivery, or a message sent before these records begin gets a row of its
    // own.
    if (knownMessage === undefined || knownMessage.hasArrived || message.seq === 0) {
      text = this.#addSent(message);
      knownMessage = this.#knownMessages.get(id) as KnownMessage;
    }
    knownMessage.hasArrived = true;
    const why = record.what === 'message.dropped' ? this.#reasons.numberOf(record.why) : 0;
    // TCP sends a lost message again: the last arrival counts.
    if (why !== 0 && message.options?.resends !== undefined) knownMessage.hasArrived = false;
    if (why === 0) knownMessage.holder = receiver;
    const step = knownMessage.index - this.#lastArrived;
    this.#lastArrived = knownMessage.index;
    return (
      text + this.#arrivals.add(this.#nowUs, step, this.#actors.numberOf(receiver), why, this.#skipOf(this.#arrivals))
    );
  }

  #addTransition(address: string, event: string, state: unknown): string {
    const number = this.#states.numberOf(asJson(state));
    if (this.#lastState.get(address) === number) return '';
    this.#lastState.set(address, number);
    return this.#transitions.add(
      this.#nowUs,
      this.#actors.numberOf(address),
      this.#types.numberOf(event),
      number,
      this.#skipOf(this.#transitions),
    );
  }

  #addOther(record: TraceRecord): string {
    switch (record.what) {
      case 'actor.spawned':
        return this.#add({
          actor: record.address,
          to: record.parent,
          type: record.what,
          role: lifeRole,
          topic: record.kind,
        });
      case 'actor.ended': {
        const { address, reason, error } = record;
        const topic = error === undefined ? reason : `${reason}: ${error}`;
        const text = this.#add({ actor: address, type: record.what, role: lifeRole, topic });
        return text + this.#addTransition(address, endEvent, null);
      }
      case 'line.logged': {
        const { address, level, message, fields } = record;
        const content = fields === undefined ? '' : asJson(fields);
        return this.#add({ actor: address, type: `log.${level}`, role: logRole, topic: message, content });
      }
      case 'evidence.reported': {
        const { type: topic, ...fields } = record.evidence;
        return this.#add({ actor: record.address, type: record.what, role: logRole, topic, content: asJson(fields) });
      }
      case 'records.lost':
        return this.#add({ actor: '', type: record.what, role: logRole, topic: record.why });
      default:
        return '';
    }
  }

  #add({
    actor,
    origin = actor,
    to,
    type,
    role,
    seq,
    cause = 0,
    topic = '',
    content = '',
    via = [],
  }: EventRow): string {
    const sender = this.#actors.numberOf(actor);
    const lastSeq = this.#lastSeq.get(sender) ?? 0;
    this.#lastSeq.set(sender, seq ?? lastSeq);
    const text = this.#events.add(
      this.#nowUs,
      sender,
      to === undefined ? -1 : this.#actors.numberOf(to),
      this.#types.numberOf(type),
      role,
      (seq ?? lastSeq) - lastSeq,
      cause,
      this.#topics.numberOf(topic),
      this.#ways.numberOf(via.map((address) => this.#actors.numberOf(address)).join(' ')),
      origin === actor ? -1 : this.#actors.numberOf(origin),
      this.#skipOf(this.#events),
    );
    this.#count++;
    this.#contents.push(content.length > contentMax ? JSON.stringify(`${content.slice(0, contentMax)}…`) : content);
    return text + (this.#contents.length === contentsMax ? this.#flushContents() : '');
  }

  /** Counts the next row of a table. Returns how many rows the others have had since its last one. */
  #skipOf(table: PackedTable): number {
    const skipped = this.#rows - (this.#rowsAfter.get(table) ?? 0);
    this.#rowsAfter.set(table, ++this.#rows);
    return skipped;
  }

  /** Returns the id of a message's cause. The cause of a reply is its request (trace/causality.ts). */
  #causeIdOf(message: RecordedMessage): string {
    const { role, to, request } = message;
    return (role === REPLY && this.#requests.get(`${to} ${request}`)) || causeId(message);
  }

  #causeOffset(cause: string): number {
    if (cause === '') return 0;
    const causeMessage = this.#knownMessages.get(cause);
    return causeMessage === undefined ? -1 : this.#count - causeMessage.index;
  }

  #flushContents(): string {
    if (this.#contents.length === 0) return '';
    const text = embedData({ contents: this.#count - this.#contents.length }, this.#contents.join('\n'));
    this.#contents = [];
    return text;
  }
}
