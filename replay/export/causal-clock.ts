/**
 * Corrects the times of a trace of several hosts, so that nothing arrives before it was sent. The offsets between their
 * clocks are estimates, and the clock of a busy host lags behind.
 */

import { messageId } from '../../protocol/message.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { RecentMap } from './recent-map.ts';

/** Moves records to later times where their order demands it, as a Lamport clock does. They must come in causal order. */
export class CausalClock {
  readonly #hostMs = new Map<string, number>();
  readonly #sentMs = new RecentMap<string, number>();

  /** Returns a record with a `clockMs` that is not before the last record of its host, or the sending of its message. */
  correct(record: TraceRecord): TraceRecord {
    let clockMs = Math.max(record.clockMs, this.#hostMs.get(record.host) ?? record.clockMs);
    if (record.what === 'message.sent') this.#sentMs.set(messageId(record.message), clockMs);
    else if (record.what === 'message.delivered' || record.what === 'message.dropped')
      clockMs = Math.max(clockMs, this.#sentMs.get(messageId(record.message)) ?? clockMs);
    this.#hostMs.set(record.host, clockMs);
    return clockMs === record.clockMs ? record : { ...record, clockMs };
  }
}
