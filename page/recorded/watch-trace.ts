/** Tells a recorder what a trace has, as if the run went on now. */

import type { ClockState } from '../../engine/core/machines.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { StateValue } from '../../engine/statechart/chart.ts';
import type { Message } from '../../protocol/message.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceOutline } from '../../trace/outline/trace-outline.ts';
import type { FaultMoment } from '../../trace/recorded-fault.ts';
import { stallIn } from '../../trace/stall-watch.ts';
import type { RunSentences } from '../watch/run-sentences.ts';
import type { RunWatcher } from '../watch/run-watcher.ts';

/** A recorder that may need the records of faults and of hosts themselves. */
export type RecordWatcher = Recorder & Partial<Pick<RunWatcher, 'handleFaultRecord' | 'handleHostRecord'>>;

/** Feeds the records of a trace to the watcher of a page, after what the trace opens with. */
export class TraceFeed {
  readonly #sentences: RunSentences | undefined;
  readonly #watcher: RunWatcher;
  readonly #watchers: readonly RecordWatcher[];
  /** In a trace of hosts: the moments of faults that have no sentence yet, the earliest first. */
  readonly #moments: FaultMoment[];

  constructor(
    { openingObjects, moments, hostFaults, hosts }: TraceOutline,
    beginMs: number,
    watcher: RunWatcher,
    sentences?: RunSentences,
  ) {
    this.#sentences = sentences;
    this.#watcher = watcher;
    this.#watchers = sentences ? [watcher, sentences] : [watcher];
    this.#moments = (hosts.hosts.length > 0 ? moments : [])
      .map(({ what, atMs }) => ({ what, atMs: Math.max(atMs, beginMs) }))
      .sort((a, b) => a.atMs - b.atMs);
    watcher.expectHostFaults(hostFaults);
    if (openingObjects.length === 0) return;
    watcher.begin(beginMs);
    const { onWrite } = watcher;
    // What was there already is no news.
    watcher.onWrite = () => {};
    for (const object of openingObjects) watcher.handleStored(object, beginMs);
    watcher.onWrite = onWrite;
  }

  handle(record: TraceRecord): void {
    for (let next = this.#moments[0]; next !== undefined && next.atMs <= record.clockMs; next = this.#moments[0]) {
      this.#moments.shift();
      this.#sentences?.faultReported(next.what, next.atMs);
    }
    // Each host tells its own part of a fault, and the outline has it once.
    const isPart = record.what === 'fault.told' && record.host !== '';
    if (!isPart) watchRecords([record], this.#watchers);
    else if (stallIn(record.fault) === undefined) this.#watcher.handleFaultRecord(record);
  }
}

/** Calls the hooks of some recorders for each record. Times are those of the common clock. */
export function watchRecords(records: Iterable<TraceRecord>, recorders: readonly RecordWatcher[]): void {
  for (const record of records)
    for (const recorder of recorders) {
      callHook(recorder, record);
      if (record.host !== '') recorder.handleHostRecord?.(record);
    }
}

function callHook(recorder: RecordWatcher, record: TraceRecord): void {
  const { clockMs } = record;
  switch (record.what) {
    case 'message.sent':
      recorder.sent?.(record.message as unknown as Message, clockMs);
      break;
    case 'message.delivered':
      recorder.delivered?.(record.message as unknown as Message, record.receiver, clockMs, () => undefined);
      break;
    case 'message.dropped':
      recorder.dropped?.(record.message as unknown as Message, record.receiver, record.why, clockMs);
      break;
    case 'actor.stepped':
      recorder.stepped?.(
        record.address,
        { type: record.event },
        record.isAnswered,
        record.state as StateValue,
        clockMs,
      );
      break;
    case 'actor.saved':
      // In a trace without steps, the saved states are all there is to see of the statecharts.
      recorder.stepped?.(record.address, { type: '' }, true, (record.state as SavedActor).state, clockMs);
      break;
    case 'actor.spawned':
      recorder.spawned?.({ ...record, clocks: record.clocks as ClockState | undefined }, clockMs);
      break;
    case 'actor.ended':
      recorder.ended?.(record, clockMs);
      break;
    case 'line.logged':
      recorder.logged?.(record.address, record.level, record.message, record.fields, clockMs);
      break;
    case 'evidence.reported':
      recorder.reported?.(record.address, record.evidence, clockMs);
      break;
    case 'input.entered':
      recorder.handleFaultRecord?.(record);
      break;
    case 'fault.told':
      if (recorder.handleFaultRecord) recorder.handleFaultRecord(record);
      else recorder.faultReported?.(record.fault, clockMs);
      break;
    case 'host.begun':
      for (const [address, kind] of record.about.actors) {
        const actor = { address, kind, incarnation: 1, machine: '', parent: '', isDetached: false };
        recorder.spawned?.({ ...actor, input: undefined, clocks: undefined }, clockMs);
      }
  }
}
