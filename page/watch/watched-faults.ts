/** Follows the faults of a run, and tells the page of each when it begins and when it ends. */

import type { EngineCommand, RecordedInput } from '../../engine/core/engine-input.ts';
import type { FaultRecorded, InputEntered } from '../../protocol/trace/records.ts';
import { atOnceMs, isCrashCommand, stepMs } from '../../trace/fault-reports.ts';
import { FaultSpans } from '../../trace/fault-spans.ts';
import type { HostFault } from '../../trace/outline/outage.ts';
import type { FaultSpan } from '../../trace/recorded-fault.ts';
import type { ShownFault } from '../snapshot/cluster-change.ts';
import { unreportedEffectOf } from './unreported-faults.ts';

/** The IDs of the faults without a report begin here, far above those of the others. */
const firstUnreportedId = 1e9;

/** The faults of one run. All times are ms since the Unix epoch. */
export class WatchedFaults {
  readonly #epochMs: number;
  readonly #tell: (fault: ShownFault) => void;
  readonly #spans = new FaultSpans();
  /** What ends a fault, by its description and its beginning. */
  readonly #healIds = new Map<string, string>();
  /** The crashes of the processes that are still down, by address, and when each of the others was over. */
  readonly #down = new Map<string, RecordedInput>();
  readonly #restartsMs = new Map<RecordedInput, number | undefined>();
  /** The faults without a report, in their order, and those of them that still last, by their targets. */
  readonly #unreported: { what: string; fromMs: number; toMs: number | undefined; told?: string }[] = [];
  readonly #lasting = new Map<string, { toMs: number | undefined }>();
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
      if ('do' in deed && deed.do === 'crash') this.#handleCrash(deed.args[0], record.input as RecordedInput);
      if ('do' in deed) this.#handleUnreported(deed, record.clockMs);
      const isReport = 'do' in deed && deed.do === 'tellFault';
      this.#namingMs = record.host === '' || isReport || isCrashCommand(deed) ? atOnceMs : stepMs;
      if (!isReport) return;
      const [what, { id, is, fault }] = deed.args;
      // `troupe fault` and live stories report all their faults, just after they have applied them.
      if (fault !== undefined) this.#dropUnreportedSince(record.clockMs - stepMs);
      if (is === 'begin') this.#healIds.set(`${what} ${record.clockMs}`, id);
    }
    this.#dueMs = record.clockMs + this.#namingMs;
  }

  #handleUnreported(deed: EngineCommand, atMs: number): void {
    const { target, what, isInstant } = unreportedEffectOf(deed, atMs) ?? {};
    if (target === undefined) return;
    this.#dueMs = Math.min(this.#dueMs, atMs + this.#namingMs);
    const earlier = this.#lasting.get(target);
    if (earlier !== undefined) earlier.toMs ??= atMs;
    if (what === undefined) return;
    const span = { what, fromMs: atMs, toMs: isInstant ? atMs : undefined };
    this.#unreported.push(span);
    this.#lasting.set(target, span);
  }

  #dropUnreportedSince(atMs: number): void {
    this.#unreported.length =
      this.#unreported.findLastIndex(({ fromMs, told }) => told !== undefined || fromMs < atMs) + 1;
  }

  /** A container that is restarted has another address, and its pod shows that it is down. */
  #handleCrash(address: string, input: RecordedInput): void {
    if (address.includes('.pod.') || this.#down.has(address)) return;
    this.#down.set(address, input);
    this.#restartsMs.set(input, undefined);
  }

  handleSpawned(address: string, atMs: number): void {
    const crash = this.#down.get(address);
    if (crash === undefined) return;
    this.#down.delete(address);
    this.#restartsMs.set(crash, atMs);
    this.#dueMs = Math.min(this.#dueMs, atMs + atOnceMs);
  }

  /** Returns the faults. For a trace a crash takes no time, but here it lasts until its process runs again. */
  #spansWithDowntimes(): FaultSpan[] {
    const keyOf = ({ what, fromMs }: FaultSpan) => `${what} ${fromMs}`;
    const { spans, byInput } = this.#spans;
    const endsMs = new Map(
      [...this.#restartsMs].flatMap(([input, toMs]) => (byInput.get(input) ?? []).map((span) => [keyOf(span), toMs])),
    );
    return spans.map((span) =>
      span.toMs === span.fromMs && endsMs.has(keyOf(span)) ? { ...span, toMs: endsMs.get(keyOf(span)) } : span,
    );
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
    const spans = this.#restartsMs.size > 0 ? this.#spansWithDowntimes() : this.#spans.spans;
    for (const [id, span] of spans.entries()) {
      const told = this.#told[id];
      if (told?.toMs !== span.toMs || told?.what !== span.what) this.#tell(this.#shown(id, span));
    }
    this.#told = spans;
    for (const [i, span] of this.#unreported.entries()) {
      if (span.told === String(span.toMs)) continue;
      span.told = String(span.toMs);
      this.#tell(this.#shown(firstUnreportedId + i, span));
    }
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
