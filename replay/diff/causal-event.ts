/** The events of a run with their causes. An event has the same key in every run in which it happens. */

import type { EngineCommand, RecordedInput } from '../../engine/core/engine-input.ts';
import { CONTROL } from '../../engine/core/envelope.ts';
import { externalActorKind } from '../../engine/external-actor.ts';
import { causeId, messageId } from '../../protocol/message.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import type { GeneratedNames } from './generated-names.ts';
import { messageSubject, writtenObjects } from './message-subject.ts';

/** One thing that a run did. */
export interface CausalEvent {
  /** Who did what, to which target, and what it is about. */
  readonly key: string;
  /** The address of the actor that did it; empty for an input and for a lost message. */
  readonly who: string;
  readonly isTimer: boolean;
  /** The id by which its effects name it as their cause; empty where it can have none. */
  readonly id: string;
  /** The id of its cause; empty for a timer and for an input. */
  readonly cause: string;
  /** ms since the run began. */
  readonly atMs: number;
  readonly record: TraceRecord;
}

/** Inputs that show in their effects, or do nothing. */
const ignoredCommands: readonly EngineCommand['do'][] = [
  'puppet',
  'arrive',
  'refuse',
  'reset',
  'stallDisk',
  'tellFault',
];

/** Makes events from the records of one run. The caller passes the records in order. */
export class CausalEventReader {
  readonly #names: GeneratedNames;
  readonly #beginMs: number;
  /** The id of what each host is handling now: the cause of what happens there without a message. */
  readonly #currentCauses = new Map<string, string>();
  #inputs = 0;

  constructor(names: GeneratedNames, beginMs: number) {
    this.#names = names;
    this.#beginMs = beginMs;
  }

  /** Learns names and causes from the next record. Each record goes through this first. */
  learn(record: TraceRecord): void {
    switch (record.what) {
      case 'message.sent':
        for (const object of writtenObjects(record.message)) this.#names.learn(object);
        break;
      case 'message.delivered':
        this.#currentCauses.set(record.host, causalIdOf(record.message));
        break;
      case 'timer.fired':
        this.#currentCauses.set(record.host, `${record.address}#${record.seq}`);
        break;
      case 'input.entered':
        this.#currentCauses.set(record.host, `outside#${++this.#inputs}`);
        break;
    }
  }

  /** Returns the event that the record just learned from describes; undefined where it describes none. */
  eventOf(record: TraceRecord): CausalEvent | undefined {
    switch (record.what) {
      case 'message.sent':
        return this.#makeMessageEvent(record, record.message);
      case 'message.dropped':
        if (record.message.role === CONTROL) return undefined;
        return this.#makeEvent(
          record,
          `${this.#describeMessage(record.message)} is lost: ${record.why}`,
          causalIdOf(record.message),
        );
      case 'timer.fired':
        return { ...this.#makeActorEvent(record, record.timer), id: this.#currentCauseOf(record), cause: '' };
      case 'actor.spawned':
        // An external actor does nothing by being there.
        return record.kind === externalActorKind ? undefined : this.#makeActorEvent(record, 'begins');
      case 'actor.ended':
        return this.#makeActorEvent(record, `ends, ${record.reason}`);
      case 'input.entered':
        return this.#makeInputEvent(record, record.input as RecordedInput);
      default:
        return undefined;
    }
  }

  #makeMessageEvent(record: TraceRecord, message: RecordedMessage): CausalEvent | undefined {
    // Hosts' own messages about a stream or a request are no action of an actor.
    if (message.role === CONTROL) return undefined;
    return {
      ...this.#makeEvent(record, this.#describeMessage(message), causeId(message)),
      id: messageId(message),
      who: message.from,
    };
  }

  #describeMessage(message: RecordedMessage): string {
    const { from, to, type } = message;
    return `${this.#names.normalizeAddress(from)} > ${this.#names.normalizeAddress(to)} ${type} ${messageSubject(message, this.#names)}`;
  }

  #makeActorEvent(record: TraceRecord & { readonly address: string }, action: string): CausalEvent {
    const { address } = record;
    return {
      ...this.#makeEvent(record, `${this.#names.normalizeAddress(address)} ${action}`, this.#currentCauseOf(record)),
      who: address,
    };
  }

  #makeInputEvent(record: TraceRecord, { deed }: RecordedInput): CausalEvent | undefined {
    // What an external actor sends is a message like any other.
    if ('say' in deed || ignoredCommands.includes(deed.do)) return undefined;
    const [target] = deed.args;
    const key = `outside ${deed.do} ${typeof target === 'string' ? this.#names.normalizeAddress(target) : ''}`;
    return { ...this.#makeEvent(record, key, ''), id: this.#currentCauseOf(record) };
  }

  #currentCauseOf({ host }: TraceRecord): string {
    return this.#currentCauses.get(host) ?? '';
  }

  #makeEvent(record: TraceRecord, key: string, cause: string): CausalEvent {
    const atMs = record.clockMs - this.#beginMs;
    return { key, who: '', isTimer: record.what === 'timer.fired', id: '', cause, atMs, record };
  }
}

/** Returns the id by which causes name a message. A message from a host to its own actor passes on its cause. */
function causalIdOf(message: RecordedMessage): string {
  return message.seq > 0 ? messageId(message) : causeId(message);
}
