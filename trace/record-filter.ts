/** Selects records of a trace by time, by actor, by the type of the message and by the API object that it concerns. */

import { StarPattern } from '../protocol/star-pattern.ts';
import { matchesSubject } from '../protocol/subjects.ts';
import type { RecordedMessage, TraceRecord } from '../protocol/trace/records.ts';
import { ObjectMentions, type ObjectQuery } from './object-mentions.ts';
import type { TraceRange } from './trace-range.ts';

/** The selection of records. A field that is not set excludes none. */
export interface RecordQuery {
  /** ms since the Unix epoch, by the common clock; both ends are included. */
  readonly fromMs?: number;
  readonly toMs?: number;
  /** Subject patterns. One must match the actor of a record, or an actor that its message comes from, passes or reaches. */
  readonly subjects?: readonly string[];
  /** Types of messages; `*` stands for any text. */
  readonly types?: readonly string[];
  readonly object?: ObjectQuery;
}

/** Filters records. Records that report missing ones always pass, so that a gap does not look like silence. */
export class RecordFilter {
  /** The part of a trace that has to be read for this filter. */
  readonly range: TraceRange;
  readonly #isTime: (ms: number) => boolean;
  readonly #isActor: ((address: string) => boolean) | undefined;
  readonly #isType: ((type: string) => boolean) | undefined;
  readonly #object: ObjectMentions | undefined;

  constructor({ fromMs, toMs, subjects = [], types = [], object }: RecordQuery) {
    const from = fromMs ?? Number.NEGATIVE_INFINITY;
    const to = toMs ?? Number.POSITIVE_INFINITY;
    this.#isTime = (ms) => ms >= from && ms <= to;
    const patterns = types.map((type) => new StarPattern(type));
    if (types.length > 0) this.#isType = memoize((type) => patterns.some((pattern) => pattern.test(type)));
    const isActor = memoize((address) => subjects.some((subject) => matchesSubject(subject, address)));
    if (subjects.length > 0) this.#isActor = isActor;
    this.#object = object && new ObjectMentions(object);
    this.range = { fromMs: from, toMs: to, ...(subjects.length > 0 && { actors: isActor }) };
  }

  accepts(record: TraceRecord): boolean {
    if (!this.#isTime(record.clockMs)) return false;
    if (record.what === 'records.lost') return true;
    if (this.#isActor !== undefined && !recordAddresses(record).some(this.#isActor)) return false;
    if (this.#isType === undefined && this.#object === undefined) return true;
    const message = messageOf(record);
    if (message === undefined || this.#isType?.(message.type) === false) return false;
    return this.#object?.isIn(message.body) !== false;
  }
}

/** Returns the message of a record; undefined for records without one. */
export function messageOf(record: TraceRecord): RecordedMessage | undefined {
  return 'message' in record && typeof record.message === 'object' ? record.message : undefined;
}

/** Returns the addresses that a record concerns. */
export function recordAddresses(record: TraceRecord): string[] {
  const message = messageOf(record);
  if (message === undefined) return 'address' in record ? [record.address] : [];
  const ends = 'receiver' in record ? [record.receiver, message.from, message.to] : [message.from, message.to];
  return message.options?.via === undefined ? ends : [...ends, ...message.options.via];
}

/** Caches the result of a test for each text: there are few texts, and each comes often. */
function memoize(test: (text: string) => boolean): (text: string) => boolean {
  const results = new Map<string, boolean>();
  return (text) => {
    return results.getOrInsertComputed(text, () => test(text));
  };
}
