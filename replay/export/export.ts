/** The export of traces: all formats, and the function that writes them. */

import { basename } from 'node:path';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import { SecretMask } from '../../trace/secret-mask.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { describeRerun, isOwnTrace } from '../rerun/other-troupe.ts';
import { wordsOfAddons } from '../rerun/recorded-addons.ts';
import { csv } from './csv.ts';
import { drawnRecords } from './drawn-records.ts';
import { type ExportSelection, selectByCause, selectedRecords } from './export-selection.ts';
import type { ExportFormat } from './format.ts';
import { jsonLines } from './json-lines.ts';
import { mermaid } from './mermaid.ts';
import { otlp } from './otlp.ts';
import { perfetto } from './perfetto.ts';
import { effectsOfRequests } from './writes/request-effects.ts';
import { xstate } from './xstate.ts';

/** Holds the formats by name. The page of a trace is not among them: `page/exported/` writes it. */
export const formats = { perfetto, otlp, mermaid, csv, jsonl: jsonLines, xstate } as const satisfies Record<
  string,
  ExportFormat
>;

/** Names an export format. */
export type FormatName = keyof typeof formats;

/** Describes an export. */
export interface ExportRequest {
  readonly format: FormatName;
  readonly selection: ExportSelection;
  /** The start of the run, ms since the Unix epoch. Exported times are relative to it. */
  readonly startMs: number;
  /** Keeps the values of Secrets, which are masked by default. */
  readonly showsSecrets?: boolean | undefined;
  /** Called with a warning that the user should read. The export continues. */
  readonly warn: (line: string) => void;
}

/**
 * Exports the selected records as text, piece by piece.
 *
 * @throws ExportError where the format cannot hold them
 */
export function exportTrace(reader: TraceReader, request: ExportRequest): Iterable<string> {
  const { startMs, warn } = request;
  const format: ExportFormat = formats[request.format];
  const { header, path, span } = reader;
  const missing = describeMissing(reader, format.isDrawn && !format.lacksStates);
  if (missing !== undefined) warn(missing);
  const causalSelection = selectByCause(reader, request.selection);
  const fromMs = Math.max(request.selection.fromMs ?? Number.NEGATIVE_INFINITY, causalSelection.fromMs);
  const toMs = Math.min(request.selection.toMs ?? Number.POSITIVE_INFINITY, causalSelection.toMs);
  const selection = { ...request.selection, fromMs, toMs };
  const mask = maskOf(reader, request);
  const effects = format === mermaid ? effectsOfRequests(reader, fromMs, toMs) : undefined;
  const context = {
    name: basename(path),
    header,
    zeroMs: startMs,
    fromMs: Math.max(fromMs, startMs),
    toMs: Math.min(toMs, span?.toMs ?? startMs),
    faults: format.isDrawn ? outlineOf(reader).faults : [],
    moments: format.isDrawn ? outlineOf(reader).moments : [],
    subjects: selection.subjects ?? [],
    isSelective: Boolean(selection.subjects?.length || selection.types?.length),
    isCausal: (selection.cause ?? selection.why) !== undefined,
    words: format === mermaid ? wordsOfAddons(header) : undefined,
    effectOf: (id: string) => (mask === undefined ? effects?.get(id) : mask.hideInPage(effects?.get(id))),
    warn,
  };
  const records = format.isDrawn ? drawnRecords : selectedRecords;
  return format.write(maskedRecords(records(reader, selection, causalSelection), mask), context);
}

/** Returns a mask that knows the Secrets of a whole trace, whatever part is exported; none if they are to be shown. */
export function maskOf(reader: TraceReader, request: Omit<ExportRequest, 'format'>): SecretMask | undefined {
  if (request.showsSecrets) return undefined;
  const mask = new SecretMask({ isForExport: true });
  const { toMs } = request.selection;
  if (reader.header?.source === 'hosts')
    for (const { value } of outlineOf(reader).openingObjects) mask.addObject(value);
  for (const record of reader.records(toMs === undefined ? {} : { toMs })) mask.handleRecord(record);
  return mask;
}

/** Passes records on without the values of Secrets. */
export function* maskedRecords(records: Iterable<TraceRecord>, mask: SecretMask | undefined): Generator<TraceRecord> {
  for (const record of records) yield mask === undefined ? record : mask.hide(record);
}

/** Describes what a trace lacks because the trace was recorded at a lower level. */
export function describeMissing({ header, path }: TraceReader, isDrawn: boolean): string | undefined {
  if (header === undefined || header.level === 'full' || (header.level === 'messages' && !isDrawn)) return undefined;
  const recorded = header.level === 'inputs' ? 'only external inputs' : 'messages, but no states';
  // Another version is likely to play another run, whose states would not fit the recorded messages.
  const canRerun = header.source === 'run' && (header.level === 'inputs' || isOwnTrace(header));
  const more = canRerun ? describeRerun(path, header, 'full') : 'record with --level full to get them';
  return `it was recorded at level ${header.level}: it has ${recorded}; ${more}`;
}
