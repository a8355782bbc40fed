/** Formats an entry of a listing as a line: time, latency, type, sender, receiver and content. */

import { messageOf } from '../../trace/record-filter.ts';
import type { ListingEntry } from './entries.ts';
import type { Line, StyledText, TextStyle } from './listing-output.ts';
import { describeRecord, formatRecordTime, recordVerb } from './record-line.ts';

/** The format of all lines of a listing. */
export interface LineFormat {
  /** The time that times count from, in ms since the Unix epoch. */
  readonly beginMs: number;
  /** Whether lines name the host, as in a trace of several hosts. */
  readonly showsHost: boolean;
}

/** The colours of the verbs that stand out. */
const verbStyles: Readonly<Record<string, TextStyle>> = {
  dropped: 'red',
  LOST: 'red',
  fault: 'yellow',
  ended: 'yellow',
};

/** Formats an entry; `detail` is its content. */
export function entryLine(entry: ListingEntry, detail: string, form: LineFormat): Line {
  if (entry.logged !== undefined) {
    const time = formatRecordTime(entry.record, form.beginMs);
    return [['dim', `${time}  `], entry.logged.head, detail === '' ? '' : `  ${detail}`];
  }
  return [...formatEntryTime(entry, form), ...formatEntryEvent(entry), detail === '' ? '' : `  ${detail}`];
}

/** Formats the time and host of an entry, and its latency or its verb. */
export function formatEntryTime({ record, tookMs }: ListingEntry, { beginMs, showsHost }: LineFormat): Line {
  const host = showsHost ? `${record.host.padEnd(12)} ` : '';
  const verb = recordVerb(record);
  const how = record.what === 'message.delivered' && tookMs !== undefined ? formatLatency(tookMs) : verb;
  return [
    ['dim', `${formatRecordTime(record, beginMs)}  `],
    host,
    styled(verbStyles[verb] ?? 'dim', `${how.padEnd(8)}  `),
  ];
}

/** Formats what happened, and the actors that took part. */
export function formatEntryEvent({ record }: ListingEntry): Line {
  const description = describeRecord(record);
  const message = messageOf(record);
  return message === undefined ? [description] : [['cyan', message.type], description.slice(message.type.length)];
}

/** Formats a latency: `+312µs`, `+50.3ms`, `+3.000s`; empty within a process, where messages take no time. */
function formatLatency(ms: number): string {
  if (ms < 0.0005) return '';
  if (ms < 1) return `+${(ms * 1000).toFixed(0)}µs`;
  return ms < 1000 ? `+${ms.toFixed(1)}ms` : `+${(ms / 1000).toFixed(3)}s`;
}

function styled(ink: TextStyle, text: string): StyledText {
  return [ink, text];
}
