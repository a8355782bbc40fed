/** The timeline of a recorded run, as for a story: Events, addresses of Services, exits, elections, faults. */

import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { EventLog } from '../../story/play/event-log.ts';
import { exitsIn } from '../../story/timeline/container-exits.ts';
import { timelineEventOf } from '../../story/timeline/events.ts';
import { electionEventOf } from '../../story/timeline/leaders.ts';
import { ServiceAddresses } from '../../story/timeline/service-addresses.ts';
import type { LineCategory, TimelineEvent } from '../../story/timeline/timeline-event.ts';
import type { FaultMoment } from '../../trace/recorded-fault.ts';

/** One thing that happened, in words. */
export interface TimelineEntry {
  /** ms since the run began. */
  readonly atMs: number;
  readonly who: string;
  readonly weight: LineCategory;
  readonly text: string;
}

/** Collects what happened in a run. */
export class RunTimeline {
  readonly #entries: TimelineEntry[] = [];
  readonly #faults: readonly FaultMoment[];
  /** The time of the last record, in ms since the beginning. */
  #nowMs = 0;
  /** When the run began, in ms since the Unix epoch. */
  readonly #beginMs: number;
  readonly #addresses = new ServiceAddresses();
  readonly #events = new EventLog((event, atMs) => this.#addEvent(timelineEventOf(event, atMs)));

  constructor(beginMs: number, faults: readonly FaultMoment[]) {
    this.#faults = faults;
    this.#beginMs = beginMs;
  }

  /** Returns what happened until now. The faults come last. */
  get entries(): TimelineEntry[] {
    const faults = this.#faults.map(({ what, atMs }): TimelineEntry => {
      return { atMs: atMs - this.#beginMs, who: 'outside', weight: 'fault', text: what };
    });
    return [...this.#entries, ...faults.filter(({ atMs }) => atMs <= this.#nowMs)];
  }

  /** Handles the next record; `atMs` counts from the run's beginning. */
  handleRecord(record: TraceRecord, atMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, atMs);
    if (record.what === 'message.sent') this.#events.handleMessage(record.message, atMs);
    else if (record.what === 'line.logged') {
      this.#addEvent(electionEventOf(record.address, record.message, record.fields, atMs));
    }
  }

  /** Handles a changed object. */
  handleChange(now: KubernetesObject, before: KubernetesObject, atMs: number): void {
    if (now.kind === 'Pod') for (const event of exitsIn(now as Pod, before as Pod, atMs)) this.#addEvent(event);
    // Recordings of older versions have no EndpointSlices.
    if (now.kind === 'Endpoints') this.#addEvent(this.#addresses.handleChange(now, before, atMs));
  }

  #addEvent(event: TimelineEvent | undefined): void {
    if (event === undefined) return;
    const { atMs, who, weight, before, subject, each = '', after = '', node } = event;
    const on = node === undefined ? '' : ` on ${node}`;
    const text = [before, `${subject}${each}${after}${on}`].filter((part) => part !== '').join(' ');
    this.#entries.push({ atMs, who, weight, text });
  }
}
