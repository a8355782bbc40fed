/** The entries of a listing: one for each message, at the time of its arrival, and one for each other event. */

import { messageId } from '../../protocol/message.ts';
import { isProcess } from '../../protocol/subjects.ts';
import type { MessageSent, TraceLevel, TraceRecord } from '../../protocol/trace/records.ts';

/** A line of `troupe trace logs`: whose it is, what it says, and the same as JSON. */
export interface LoggedText {
  readonly head: string;
  readonly text: string;
  readonly json: () => string;
}

/** One entry of a listing. */
export interface ListingEntry {
  readonly record: TraceRecord;
  /**
   * The latency of a message in ms, by the common clock. It is undefined if the sending is not in the trace, if the
   * clocks of two hosts put it after the arrival, or with `isAll`.
   */
  readonly tookMs?: number;
  /** Set for a line of `troupe trace logs`, whose record only has its time and actor. */
  readonly logged?: LoggedText;
}

/** Which records of a trace get an entry. */
export interface EntryOptions {
  /** Every record gets an entry, so a message has two: one when sent, and one when received. */
  readonly isAll: boolean;
  /** Timers get an entry too. A chain of causes may begin with one. */
  readonly hasTimers: boolean;
  /** The level of the trace. */
  readonly level: TraceLevel | undefined;
}

/** Makes entries from records, which it must receive in order. */
export class EntryReader {
  readonly #isAll: boolean;
  /** Kinds of records without an entry: if they matter, a message follows from them. */
  readonly #hiddenKinds = new Set<TraceRecord['what']>([
    'run.marked',
    'actor.stepped',
    'actor.saved',
    'disk.written',
    'disk.found',
    'clocks.set',
  ]);
  /** Messages that were sent and have not arrived yet. */
  readonly #inFlight = new Map<string, MessageSent>();

  constructor({ isAll, hasTimers, level }: EntryOptions) {
    this.#isAll = isAll;
    if (!hasTimers) this.#hiddenKinds.add('timer.fired');
    // A trace of level `inputs` has nothing else to show.
    if (!hasTimers && level !== 'inputs') this.#hiddenKinds.add('input.entered');
  }

  /** Returns the entry of a record, or undefined if it has none, or none yet. */
  entryOf(record: TraceRecord): ListingEntry | undefined {
    if (this.#isAll) return { record };
    if (record.what === 'message.sent') {
      this.#inFlight.set(messageId(record.message), record);
      return undefined;
    }
    if (record.what !== 'message.delivered' && record.what !== 'message.dropped') {
      return this.#isListed(record) ? { record } : undefined;
    }
    const id = messageId(record.message);
    const sent = this.#inFlight.get(id);
    if (sent === undefined) return { record };
    this.#inFlight.delete(id);
    // The clocks of two hosts are only estimated, and that of a busy host lags.
    return record.clockMs < sent.clockMs ? { record } : { record, tookMs: record.clockMs - sent.clockMs };
  }

  #isListed(record: TraceRecord): boolean {
    if (this.#hiddenKinds.has(record.what)) return false;
    // Attached children of a process are left out: they begin and end with the process or with its work.
    return !(record.what === 'actor.spawned' || record.what === 'actor.ended') || isProcess(record.address);
  }

  /** Returns entries for the messages that never arrived, as far as the trace shows. */
  undelivered(): ListingEntry[] {
    return [...this.#inFlight.values()].map((record) => ({ record }));
  }
}
