/** Reads the whole log of a trace in one pass: lines, calls, connections, faults and steps. */

import { outputNote } from '../../protocol/trace/output-notes.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import { SecretMask } from '../../trace/secret-mask.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { describeRerun } from '../rerun/other-troupe.ts';
import { headerOf } from '../rerun/recorded-run.ts';
import type { LogEntry, LoggedLine } from './entries.ts';
import { ReplayedLines } from './replayed-lines.ts';
import { type LogEvent, RunEvents } from './run-events.ts';
import { plainLine, RunLog } from './run-log.ts';
import { ValueWords } from './value-words.ts';

export type LogItem = LogEntry | LogEvent;

export interface TraceLogOptions {
  /** Shows the values of Secrets. The passwords of handshakes stay hidden. */
  readonly showsSecrets?: boolean;
  /** Cuts no value. */
  readonly isUncut?: boolean;
  /** Gets each record too. */
  readonly onRecord?: (record: TraceRecord) => void;
}

export interface TraceLog {
  /** In order of time. */
  readonly items: readonly LogItem[];
  /** The containers of users' programs, if the trace was recorded without their output. */
  readonly unrecorded: readonly string[];
  /** The other containers of which some lines are missing. */
  readonly incomplete: readonly string[];
}

/** @throws TraceError if the trace has only inputs */
export function readTraceLog(reader: TraceReader, options: TraceLogOptions = {}): TraceLog {
  const { beginMs, path } = reader;
  const header = headerOf(reader);
  if (header.level === 'inputs') {
    const fix = header.source === 'run' ? describeRerun(path, header, 'messages') : 'record with --level messages';
    throw new TraceError(path, 'has only the inputs of its run, and no log lines or packets', fix);
  }
  const outline = outlineOf(reader);
  const mask = options.showsSecrets ? undefined : new SecretMask({ isForExport: true });
  for (const { value } of outline.openingObjects) mask?.addObject(value);
  const values = {
    hide: (text: string) => mask?.hideIn(text) ?? text,
    ...(options.isUncut && { lengthMax: Number.POSITIVE_INFINITY }),
  };
  const words = new ValueWords(values);
  const log = new RunLog(beginMs, values);
  const events = new RunEvents(header, beginMs);
  const replayed = new ReplayedLines(header, beginMs);
  let hasOutput = header.hasOutputNotes === true;
  for (const record of reader.records()) {
    for (const handler of [mask, log, events, replayed]) handler?.handleRecord(record);
    options.onRecord?.(record);
    hasOutput ||= record.what === 'line.logged' && record.message === outputNote;
  }
  const entries = log.entries();
  const lines = replayed.finish().map((line) => ({ ...line, text: plainLine(line.text, words) }));
  const faults = outline.moments.map(
    ({ what, atMs }): LogEvent => ({ kind: 'fault', atMs: Math.max(0, atMs - beginMs), id: undefined, text: what }),
  );
  const items = [...faults, ...events.events(words), ...entries, ...withoutRecorded(lines, entries)];
  const silent = hasOutput ? [] : [...replayed.ofUsers.difference(containersWithLines(entries))];
  return {
    items: items.sort((a, b) => a.atMs - b.atMs || rankOf(a) - rankOf(b)),
    unrecorded: silent,
    incomplete: [...replayed.incomplete.keys()],
  };
}

/** Within one moment, a fault comes before what it does, and the last words of a container before its exit. */
function rankOf({ kind }: LogItem): number {
  return kind === 'fault' || kind === 'step' ? 0 : kind === 'container' ? 2 : 1;
}

function containersWithLines(entries: readonly LogEntry[]): ReadonlySet<string> {
  return new Set(entries.flatMap((entry) => (entry.kind === 'line' ? entry.container : [])));
}

/** What a shell prints is both in the records and in its replayed log. */
function withoutRecorded(lines: readonly LoggedLine[], entries: readonly LogEntry[]): readonly LoggedLine[] {
  const keyOf = ({ container, atMs, text }: LoggedLine) => `${container} ${atMs} ${text}`;
  const recorded = new Set(entries.flatMap((entry) => (entry.kind === 'line' ? keyOf(entry) : [])));
  return lines.filter((line) => !recorded.has(keyOf(line)));
}
