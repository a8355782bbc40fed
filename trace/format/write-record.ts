/** Writes a decoded record into a block again. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { BlockWriter, RareKind } from './block-writer.ts';

/** Writes a record. The caller has set its host with `writer.use`. */
export function writeRecord(writer: BlockWriter, record: TraceRecord): void {
  const { atMs } = record;
  switch (record.what) {
    case 'message.sent':
      writer.sent(record.message, atMs);
      return;
    case 'message.delivered':
      writer.delivered(record.message, record.receiver, atMs, record.isUnordered);
      return;
    case 'message.dropped':
      writer.dropped(record.message, record.receiver, record.why, atMs);
      return;
    case 'timer.fired':
      writer.timerFired(record.address, { ...record, name: record.timer }, record.seq, atMs);
      return;
    case 'actor.stepped':
      writer.stepped(record.address, record.event, record.isAnswered, record.state, atMs);
      return;
    case 'actor.saved':
      writer.writeChangeable(record.what, record.state, atMs, record.address);
      return;
    default: {
      const [values, ...addresses] = valuesOf(record);
      writer.writeRare(record.what, values, atMs, ...addresses);
    }
  }
}

type RareRecord = Extract<TraceRecord, { what: Exclude<RareKind, 'actor.saved'> }>;

/** Returns the values of a rare record, in the order in which they are written. */
function valuesOf(record: RareRecord): [values: readonly unknown[], ...addresses: string[]] {
  switch (record.what) {
    case 'input.entered':
      return [[record.input]];
    case 'run.marked':
      return [[record.mark]];
    case 'actor.spawned': {
      const { kind, incarnation, machine, parent, isDetached, input, clocks, address } = record;
      return [[kind, incarnation, machine, isDetached, input, clocks], address, parent];
    }
    case 'actor.ended':
      return [[record.kind, record.reason, record.error], record.address, record.parent];
    case 'disk.written':
      return [[record.operation, record.file, record.records], record.address];
    case 'line.logged':
      return [[record.level, record.message, record.fields], record.address];
    case 'evidence.reported':
      return [[record.evidence], record.address];
    case 'fault.told':
      return [[record.fault]];
    case 'host.begun':
      return [[record.about]];
    case 'host.ended':
      return [[record.why]];
    case 'records.lost':
      return [[record.count, record.why]];
    case 'disk.found':
      return [[record.files], record.address];
    case 'clocks.set':
      return [[record.clocks], record.address];
  }
}
