/** Follows the faults of a run, and tells the page of each when it begins and when it ends. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { FaultRecorded, InputEntered } from '../../protocol/trace/records.ts';
import { atOnceMs, isCrashCommand, stepMs } from '../../trace/fault-reports.ts';
import { FaultSpans } from '../../trace/fault-spans.ts';
import type { HostFault } from '../../trace/outline/outage.ts';
import type { FaultSpan } from '../../trace/recorded-fault.ts';
import type { ShownFault } from '../snapshot/cluster-change.ts';

/** The faults of one run. All times are ms since the Unix epoch. */
export class WatchedFaults {
  readonly #epochMs: number;
  readonly #tell: (fault: ShownFault) => void;
  readonly #spans = new FaultSpans();
  /** What ends a fault, by its description and its beginning. */
  readonly #healIds = new Map<string, string>();
  #told: readonly FaultSpan[] = [];
  /** When the faults that are not told yet will have their names. */
  #dueMs = Number.POSITIVE_INFINITY;
  /** How long the name of the last input can take. */
  #namingMs = atOnceMs;
  /** The beginnings and ends of the faults of hosts that are still to come, the earliest first. */
  #expected: { readonly atMs: number; readonly fault: ShownFault }[] = [];

  constructor(epochMs: number, tell: (fault: ShownFault) => void) {
    this.#epochMs = epochMs;
    this.#tell = tell;
  }

  handleRecord(record: InputEntered | FaultRecorded): void {
    this.#spans.handleRecord(record);
    if (record.what === 'input.entered') {
      const { deed } = record.input as RecordedInput;
      const isReport = 'do' in deed && deed.do === 'tellFault';
      this.#namingMs = record.host === '' || isReport || isCrashCommand(deed) ? atOnceMs : stepMs;
      if (!isReport) return;
      const [what, { id, is }] = deed.args;
      if (is === 'begin') this.#healIds.set(`${what} ${record.clockMs}`, id);
    }
    this.#dueMs = record.clockMs + this.#namingMs;
  }

  handleEnded(address: string, atMs: number): void {
    if (this.#spans.handleEnded(address, atMs)) this.#dueMs = Math.min(this.#dueMs, atMs + atOnceMs);
  }

  /** Adds the faults of hosts. They have negative IDs, beside those of the injected ones. */
  expect(faults: readonly HostFault[]): void {
    const moments = faults.flatMap((span, i) => {
      const fromMs = Math.max(span.fromMs, this.#epochMs);
      const begun = { atMs: fromMs, fault: this.#shown(-1 - i, { ...span, fromMs, toMs: undefined }) };
      return span.toMs === undefined
        ? [begun]
        : [begun, { atMs: span.toMs, fault: this.#shown(-1 - i, { ...span, fromMs }) }];
    });
    this.#expected = moments.sort((a, b) => a.atMs - b.atMs);
  }

  /** Tells what has happened before a time. */
  moveTo(atMs: number): void {
    if (atMs > this.#dueMs) this.#tellNews();
    for (let next = this.#expected[0]; next !== undefined && next.atMs <= atMs; next = this.#expected[0]) {
      this.#expected.shift();
      this.#tell(next.fault);
    }
  }

  #tellNews(): void {
    this.#dueMs = Number.POSITIVE_INFINITY;
    const { spans } = this.#spans;
    for (const [id, span] of spans.entries()) {
      const told = this.#told[id];
      if (told?.toMs !== span.toMs || told?.what !== span.what) this.#tell(this.#shown(id, span));
    }
    this.#told = spans;
  }

  #shown(id: number, { what, fromMs, toMs }: FaultSpan): ShownFault {
    const healId = this.#healIds.get(`${what} ${fromMs}`);
    return {
      id,
      text: what,
      fromMs: fromMs - this.#epochMs,
      ...(toMs !== undefined && { toMs: toMs - this.#epochMs }),
      ...(healId !== undefined && { healId }),
    };
  }
}
