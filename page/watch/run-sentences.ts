/** The sentences of a run without a story: what Events, elections and changes of objects say. */

import { inPlainWords } from '../../deploy/log/actor-names.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { FaultBoundary } from '../../engine/core/faults.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { resourceOfKey } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { Message } from '../../protocol/message.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesEvent, KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { FaultRecorded, InputEntered } from '../../protocol/trace/records.ts';
import { slicesResource } from '../../story/play/cluster-view.ts';
import { EventLog } from '../../story/play/event-log.ts';
import { exitsIn } from '../../story/timeline/container-exits.ts';
import { timelineEventOf } from '../../story/timeline/events.ts';
import { electionEventOf } from '../../story/timeline/leaders.ts';
import { ServiceAddresses } from '../../story/timeline/service-addresses.ts';
import type { TimelineEvent } from '../../story/timeline/timeline-event.ts';
import { TimelineGrouping } from '../../story/timeline/timeline-grouping.ts';
import { atOnceMs } from '../../trace/fault-reports.ts';
import type { TrackLine } from '../snapshot/cluster-change.ts';
import { lastTimeOf } from './reasons/shown-events.ts';
import { trackLineOf } from './track-lines.ts';

/** Times since 1970 are only as exact as this, in ms. */
const sameMomentMs = 0.0005;

/** Makes sentences of what it is told of a run. */
export class RunSentences implements Recorder {
  readonly #epochMs: number;
  readonly #grouping: TimelineGrouping;
  readonly #events: EventLog;
  readonly #addresses = new ServiceAddresses();
  /** The faults of this moment, which may still get their names. */
  #faults: { readonly what: string; readonly atMs: number; readonly isNamed: boolean }[] = [];
  #boundary: FaultBoundary | undefined;

  /** `tell` receives each sentence when it is complete: similar events of a second are one. */
  constructor(epochMs: number, tell: (line: TrackLine) => void) {
    this.#epochMs = epochMs;
    this.#grouping = new TimelineGrouping((line) => tell(trackLineOf(line)));
    this.#events = new EventLog((event, atMs) => this.#addEvent(event, atMs - epochMs));
  }

  /** Tells the Events among the objects of a cluster that runs already: they say why its pods wait. */
  tellPast(objects: readonly KeyValue[]): void {
    this.flush();
    const events = objects
      .filter(({ key }) => resourceOfKey(key) === 'events')
      .map(({ value }) => value as KubernetesEvent)
      // In a cluster on several hosts, the page's time begins with the page.
      .map((event) => ({ event, atMs: Math.max(0, lastTimeOf(event) - this.#epochMs) }))
      .sort((a, b) => a.atMs - b.atMs);
    for (const { event, atMs } of events) this.#addEvent(event, atMs);
    this.flush();
  }

  /** Tells what is held back and has no more similar events to wait for. */
  passTime(atMs: number): void {
    this.#tellFaults(atMs - this.#epochMs);
    this.#grouping.passTime(atMs - this.#epochMs);
  }

  /** Tells what is held back until similar events could follow. */
  flush(): void {
    this.#tellFaults();
    this.#grouping.flush();
  }

  readonly sent = (message: Message, atMs: number): void => this.#events.handleMessage(message, atMs);

  readonly logged: NonNullable<Recorder['logged']> = (address, _level, message, fields, atMs) => {
    const event = electionEventOf(address, message, fields, atMs - this.#epochMs);
    if (event !== undefined) this.#add(event);
  };

  /** Handles a fault that begins or ends. A command names it just after the engine has described what it does. */
  readonly faultReported: NonNullable<Recorder['faultReported']> = (what, atMs, boundary) => {
    const elapsedMs = atMs - this.#epochMs;
    const isNamed = boundary !== undefined;
    if (isNamed) this.#faults = this.#faults.filter((fault) => fault.isNamed || fault.atMs < elapsedMs - atOnceMs);
    this.#tellFaults(elapsedMs);
    this.#faults.push({ what, atMs: elapsedMs, isNamed });
  };

  /** Does the same for records, in which the input before the words of a fault says whether they are its name. */
  handleFaultRecord(record: InputEntered | FaultRecorded): void {
    if (record.what === 'fault.told') this.faultReported(record.fault, record.clockMs, this.#boundary);
    const deed = record.what === 'input.entered' ? (record.input as RecordedInput).deed : undefined;
    this.#boundary = deed !== undefined && 'do' in deed && deed.do === 'tellFault' ? deed.args[1] : undefined;
  }

  /** Tells the faults from before a time in ms since the start. */
  #tellFaults(untilMs = Number.POSITIVE_INFINITY): void {
    if ((this.#faults[0]?.atMs ?? untilMs) >= untilMs - sameMomentMs) return;
    for (const { what, atMs } of this.#faults.splice(0))
      this.#grouping.addEvent({ atMs, who: 'fault', weight: 'fault', before: '', subject: inPlainWords(what) });
  }

  #add(event: TimelineEvent): void {
    this.#tellFaults(event.atMs);
    this.#grouping.addEvent(event);
  }

  /** Handles an object that was written: its new and its old version. */
  readonly handleWrite = (
    resource: string,
    now: KubernetesObject | undefined,
    before: KubernetesObject | undefined,
    atMs: number,
  ): void => {
    const changed = resource === slicesResource ? this.#addresses.handleChange(now, before, atMs) : undefined;
    if (changed !== undefined) this.#add(changed);
    if (resource === 'pods') for (const exit of exitsIn(now as Pod, before as Pod, atMs)) this.#add(exit);
  };

  #addEvent(event: KubernetesEvent, elapsedMs: number): void {
    const timelineEvent = timelineEventOf(event, elapsedMs);
    if (timelineEvent !== undefined) this.#add(timelineEvent);
  }
}
