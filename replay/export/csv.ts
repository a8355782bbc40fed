/** The CSV export of a trace (RFC 4180): one line per record, for spreadsheets and data frames. */

import {
  CONTROL,
  PUBLISHED,
  REPLY,
  REQUEST,
  SEND,
  STREAM_MESSAGE,
  STREAM_OPEN,
  SYSTEM,
} from '../../engine/core/envelope.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import { causeId, messageId } from '../../protocol/message.ts';
import { formatCsvText } from '../../protocol/text/csv.ts';
import { toRfc3339Micro } from '../../protocol/time.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { type ExportContext, type ExportFormat, microseconds } from './format.ts';

/** The columns. New ones are added at the end, so that programs that read columns by position keep working. */
const columns = [
  'seconds',
  'time',
  'host',
  'record',
  'address',
  'type',
  'from',
  'to',
  'id',
  'cause',
  'role',
  'request',
  'stream',
  'place',
  'detail',
  'via',
] as const;

type Cells = Partial<Record<(typeof columns)[number], string | number>>;

/** Every line starts as a copy of this object: V8 reads objects of the same shape several times as fast. */
const emptyCells = Object.fromEntries(columns.map((name) => [name, ''])) as Required<Cells>;

/** Excel holds 32,767 characters in a cell, and a formula gets one more in front. */
const cellLengthMax = 32_766;

/** Writes comma-separated values. */
export const csv: ExportFormat = {
  about: 'one line per record, for spreadsheets and data frames (RFC 4180)',
  endings: ['.csv'],
  isDrawn: false,
  *write(records, context) {
    yield formatLine(columns);
    let omitted = 0;
    for (const record of records) {
      const cells = Object.assign({ ...emptyCells }, timeCells(record, context), recordCells(record));
      cells.host = record.host;
      cells.record = record.what;
      const { length } = String(cells.detail);
      if (length > cellLengthMax) {
        cells.detail = asJson({ omittedCharacters: length });
        omitted++;
      }
      yield formatLine(Object.values(cells));
    }
    if (omitted > 0)
      context.warn(
        `the content of ${omitted} records is too long for a spreadsheet and was omitted; --format jsonl includes it`,
      );
  },
};

function formatLine(cells: readonly (string | number)[]): string {
  return `${cells.map((cell) => (typeof cell === 'string' ? formatCsvText(cell) : cell)).join(',')}\r\n`;
}

function timeCells({ clockMs }: TraceRecord, context: ExportContext): Cells {
  const us = Math.round(clockMs * 1000);
  // The formatter cuts off digits, and no float is exactly this µs: half a µs more makes it the right one.
  return { seconds: (microseconds(context, clockMs) / 1e6).toFixed(6), time: toRfc3339Micro((us + 0.5) / 1000) };
}

function recordCells(record: TraceRecord): Cells {
  switch (record.what) {
    case 'message.sent':
      return { address: record.message.from, ...messageCells(record.message), detail: asJson(record.message.body) };
    case 'message.delivered':
      return {
        address: record.receiver,
        ...messageCells(record.message),
        detail: record.isUnordered ? 'its sending is lost' : '',
      };
    case 'message.dropped':
      return { address: record.receiver, ...messageCells(record.message), detail: record.why };
    case 'timer.fired':
      return { address: record.address, type: record.timer, id: messageId({ from: record.address, seq: record.seq }) };
    case 'actor.stepped':
      return { address: record.address, type: record.event, detail: asJson(record.state) };
    case 'actor.saved': {
      // All its data would be most of the file.
      const { kind, state } = record.state as SavedActor;
      return { address: record.address, detail: asJson({ state: { kind, state } }) };
    }
    case 'line.logged':
      return { address: record.address, type: record.level, detail: formatLog(record) };
    case 'evidence.reported': {
      const { type, ...fields } = record.evidence;
      return { address: record.address, type, detail: asJson(fields) };
    }
    case 'fault.told':
      return { detail: record.fault };
    default:
      return otherCells(record);
  }
}

function messageCells(message: RecordedMessage): Cells {
  const { from, to, type, role, request, stream, place, options } = message;
  const id = messageId(message);
  const numbers = { request: request || '', stream: stream || '', place: place || '' };
  const via = options?.via?.join(' ') ?? '';
  return { from, to, type, id, cause: causeId(message), role: roleOf(role), ...numbers, via };
}

function formatLog({ message, fields }: Extract<TraceRecord, { what: 'line.logged' }>): string {
  return fields === undefined ? message : `${message} ${asJson(fields)}`;
}

/** Puts all fields that have no column into `detail`, as JSON. */
function otherCells(record: TraceRecord): Cells {
  const { atMs, clockMs, host, what, ...rest } = record;
  if (!('address' in rest)) return { detail: asJson(rest) };
  const { address, ...others } = rest;
  return { address, detail: asJson(others) };
}

const roleNames: Readonly<Record<number, string>> = {
  [SEND]: 'message',
  [REQUEST]: 'request',
  [REPLY]: 'answer',
  [STREAM_OPEN]: 'stream opening',
  [STREAM_MESSAGE]: 'stream message',
  [CONTROL]: 'host word',
  [SYSTEM]: 'told by host',
  [PUBLISHED]: 'published',
};

/** Returns the name of a message's role. */
function roleOf(role: number): string {
  return roleNames[role] ?? String(role);
}
