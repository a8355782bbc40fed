/** Tells a recorder what a trace has, as if the run went on now. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { ClockState } from '../../engine/core/machines.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { StateValue } from '../../engine/statechart/chart.ts';
import type { Message } from '../../protocol/message.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';

/** Reads all records and calls the hook of each. Times are those of the common clock. */
export function watchTrace(reader: TraceRecords, recorders: readonly Recorder[]): void {
  for (const record of reader.records()) for (const recorder of recorders) callHook(recorder, record);
}

/** Calls the hook of a recorder for a record. */
export function callHook(recorder: Recorder, record: TraceRecord): void {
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
    case 'input.entered':
      recorder.input?.(record.input as RecordedInput);
      break;
    case 'fault.told':
      recorder.faultReported?.(record.fault, clockMs);
      break;
    case 'host.begun':
      for (const [address, kind] of record.about.actors) {
        const actor = { address, kind, incarnation: 1, machine: '', parent: '', isDetached: false };
        recorder.spawned?.({ ...actor, input: undefined, clocks: undefined }, clockMs);
      }
  }
}
