/** The moments at which pauses of processes end. Timers that came due during a pause fire only then. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';

/** Collects the ends of pauses from the inputs of a trace. */
export class PauseEnds {
  readonly #ends = new Set<string>();

  handleRecord(record: TraceRecord): void {
    if (record.what !== 'input.entered') return;
    const { deed } = record.input as RecordedInput;
    if ('do' in deed && (deed.do === 'pause' || deed.do === 'resume')) this.#ends.add(keyOf(record, deed.args[1]));
  }

  /** Returns whether a pause ends at the time of a record, on its host. */
  has(record: TraceRecord): boolean {
    return this.#ends.has(keyOf(record, 0));
  }
}

function keyOf({ host, atMs }: TraceRecord, laterMs: number): string {
  return `${host} ${Math.round(atMs * 1000) + Math.round(laterMs * 1000)}`;
}
