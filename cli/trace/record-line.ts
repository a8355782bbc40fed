/** Formats a record of a trace as a line. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import { messageId } from '../../protocol/message.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { lineOfEvidence } from '../../protocol/words/evidence-words.ts';
import { shortValue } from './short-value.ts';

/** The verb of each kind of record, for a column of its own. */
const verbs: Readonly<Record<TraceRecord['what'], string>> = {
  'input.entered': 'input',
  'run.marked': 'mark',
  'message.sent': 'sent',
  'message.delivered': 'received',
  'message.dropped': 'dropped',
  'timer.fired': 'timer',
  'actor.stepped': 'stepped',
  'actor.spawned': 'spawned',
  'actor.ended': 'ended',
  'disk.written': 'wrote',
  'line.logged': 'logged',
  'evidence.reported': 'reported',
  'fault.told': 'fault',
  'host.begun': 'begins',
  'host.ended': 'ends',
  'records.lost': 'LOST',
  'disk.found': 'found',
  'clocks.set': 'clocks',
  'actor.saved': 'saved',
};

/** Formats a record as `time  host  verb  description  data`. Times count from `fromMs`. */
export function formatRecordLine(record: TraceRecord, fromMs: number, showsHost: boolean): string {
  const host = showsHost ? `${record.host.padEnd(12)} ` : '';
  const about = [describeRecord(record), shortValue(recordData(record))].filter((part) => part !== '');
  return `${formatRecordTime(record, fromMs)}  ${host}${recordVerb(record).padEnd(8)}  ${about.join('  ')}`;
}

/** Formats the time of a record in seconds after `fromMs`. */
export function formatRecordTime({ clockMs }: Pick<TraceRecord, 'clockMs'>, fromMs: number): string {
  return `${((clockMs - fromMs) / 1000).toFixed(6)}s`.padStart(14);
}

/** Returns the verb for a record. */
export function recordVerb({ what }: TraceRecord): string {
  return verbs[what];
}

/** Returns the data of a record; the body of a message belongs to the record of its sending. */
export function recordData(record: TraceRecord): unknown {
  switch (record.what) {
    case 'message.sent':
      return record.message.body;
    case 'actor.stepped':
      return record.state;
    case 'actor.spawned':
      return record.input;
    case 'disk.written':
      return record.records;
    case 'disk.found':
      return record.files;
    case 'clocks.set':
      return record.clocks;
    case 'actor.saved':
      return record.state;
    case 'line.logged':
      return record.fields;
    case 'evidence.reported':
      return lineOfEvidence(record.evidence).fields;
    case 'input.entered':
      return (record.input as RecordedInput).deed.args;
    case 'run.marked':
      return record.mark;
    default:
      return undefined;
  }
}

/** Describes which actor did what in a record, and to which other one. */
export function describeRecord(record: TraceRecord): string {
  switch (record.what) {
    case 'message.sent': {
      const { via = [] } = record.message.options ?? {};
      return [describeMessage(record.message), ...via].join(via.length > 0 ? '  over ' : '');
    }
    case 'message.delivered':
      return `${describeMessage(record.message, record.receiver)}${record.isUnordered ? '  (its sending is lost)' : ''}`;
    case 'message.dropped':
      return `${describeMessage(record.message, record.receiver)}  ${record.why}`;
    case 'timer.fired':
      return `${record.timer}  ${record.address}#${record.seq}`;
    case 'actor.stepped':
      return `${record.address}  ${record.event}${record.isAnswered ? '' : ' (ignored)'}`;
    case 'actor.spawned':
      return `${record.address}  ${record.kind}, start ${record.incarnation}${record.machine === '' ? '' : ` on ${record.machine}`}`;
    case 'actor.ended':
      return `${record.address}  ${record.kind} ${record.reason}${record.error === undefined ? '' : `: ${record.error}`}`;
    case 'disk.written':
      return `${record.address}  ${record.operation} ${record.file}`;
    case 'disk.found':
    case 'clocks.set':
    case 'actor.saved':
      return record.address;
    case 'line.logged':
      return `${record.address}  ${record.level} ${record.message}`;
    case 'evidence.reported':
      return `${record.address}  ${record.evidence.type}`;
    default:
      return describeRunRecord(record);
  }
}

function describeRunRecord(record: TraceRecord): string {
  switch (record.what) {
    case 'fault.told':
      return record.fault;
    case 'host.begun':
      return `host ${record.host}, seed ${record.about.seed}, level ${record.about.level}, ${record.about.actors.length} actors`;
    case 'host.ended':
      return `host ${record.host}: ${record.why}`;
    case 'records.lost':
      return `${record.count < 0 ? 'an unknown number of' : record.count} records: ${record.why}`;
    case 'input.entered': {
      const { deed } = record.input as RecordedInput;
      return 'do' in deed ? deed.do : `${deed.by}  ${deed.say}`;
    }
    default:
      return '';
  }
}

/** Formats type, id and receiver of a message. Messages that a host sends to its own actors have no id. */
function describeMessage(message: RecordedMessage, to = message.to): string {
  const { type, seq } = message;
  return seq === 0 ? `${type}  -> ${to}` : `${type}  ${messageId(message)} -> ${to}`;
}
