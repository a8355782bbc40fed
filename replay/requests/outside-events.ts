/** The faults and changes that came from outside into a recorded run. One of them is the cause of a failed request. */

import type { EngineCommand, RecordedInput } from '../../engine/core/engine-input.ts';
import { describeWrite, type WriteBody } from '../../protocol/text/api-writes.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { atOnceMs, FaultSpans } from '../../trace/fault-spans.ts';
import { ChangeStarts, isFaultCommand } from '../whatif/outside-inputs.ts';

/** A fault, a write of a client to the API, the restart of a component with new settings, or the end of a host. */
export interface OutsideEvent {
  readonly kind: 'fault' | 'change' | 'host';
  /** ms since the beginning of the run, as all times in this folder. */
  readonly atMs: number;
  /** The time of the first of the events that belong together, such as the writes of one `kubectl apply`. */
  readonly momentMs: number;
  what: string;
  /** When a lasting fault ended. */
  untilMs: number;
  readonly command?: EngineCommand;
}

/** Collects the events. It handles the records of a trace in their order. */
export class OutsideEvents {
  readonly all: OutsideEvent[] = [];
  readonly #beginMs: number;
  readonly #spans = new FaultSpans();
  readonly #changes = new ChangeStarts();
  /** The components that were stopped, and are not started again yet. */
  readonly #stopped = new Map<string, OutsideEvent>();

  constructor(beginMs: number) {
    this.#beginMs = beginMs;
  }

  /** Handles an input, or the words for a fault. Returns the event that it belongs to, if any. */
  handleRecord(record: TraceRecord): OutsideEvent | undefined {
    this.#spans.handleRecord(record);
    const deed = record.what === 'input.entered' ? (record.input as RecordedInput).deed : undefined;
    if (deed === undefined || !('do' in deed)) return undefined;
    const atMs = record.clockMs - this.#beginMs;
    if (deed.do === 'spawn') {
      const stop = this.#stopped.get(deed.args[0]);
      this.#stopped.delete(deed.args[0]);
      if (stop !== undefined) stop.what = stop.what.replace('stop', 'restart with new settings');
      return stop;
    }
    if (deed.do !== 'stop' && !isFaultCommand(deed)) return undefined;
    const last = this.all.at(-1);
    const momentMs = last?.command !== undefined && atMs - last.atMs < atOnceMs ? last.momentMs : atMs;
    const kind = deed.do === 'stop' ? 'change' : 'fault';
    const event = this.#add({ kind, atMs, momentMs, what: '', untilMs: Number.POSITIVE_INFINITY, command: deed });
    if (deed.do === 'stop') {
      event.what = `stop of ${deed.args[0].split('.').slice(1).join('.')}`;
      this.#stopped.set(deed.args[0], event);
    }
    return event;
  }

  /** Adds a client's write to the API. */
  addWrite(client: string, type: string, body: WriteBody, atMs: number): OutsideEvent {
    const momentMs = this.#changes.startOf(client, body, atMs);
    return this.#add({ kind: 'change', atMs, momentMs, what: describeWrite(type, body), untilMs: atMs });
  }

  /** Adds that a host's records have ended before those of the others. */
  addHostEnd(host: string, atMs: number): OutsideEvent {
    return this.#add({ kind: 'host', atMs, momentMs: atMs, what: `the end of host ${host}`, untilMs: atMs });
  }

  /**
   * Gives the faults their names and ends, once all records are handled. Of several faults at one moment, an input
   * belongs to the one that names its target. An input without a name has healed something.
   */
  finish(targetOf: (address: string) => string): void {
    const spans = this.#spans.spans.map((span) => ({ ...span, fromMs: span.fromMs - this.#beginMs }));
    let first = 0;
    for (const event of this.all) {
      if (event.kind !== 'fault') continue;
      while ((spans[first]?.fromMs ?? event.atMs) < event.momentMs - atOnceMs) first++;
      let end = first;
      while ((spans[end]?.fromMs ?? Number.POSITIVE_INFINITY) < event.atMs + atOnceMs) end++;
      const near = spans.slice(first, end);
      const targets = near.length > 1 ? textsIn(event.command?.args[0]).map(targetOf) : [];
      const span = near.find(({ what }) => what.split(/[\s,:]+/).some((word) => targets.includes(word))) ?? near[0];
      event.what = span?.what ?? '';
      if (span?.toMs !== undefined && span.toMs - this.#beginMs > span.fromMs)
        event.untilMs = span.toMs - this.#beginMs;
    }
  }

  #add(event: OutsideEvent): OutsideEvent {
    this.all.push(event);
    return event;
  }
}

/** Returns the addresses and names in the argument of a command. */
function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
