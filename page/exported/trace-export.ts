/** The export of a trace as the page: one HTML file with the run, its messages, and the states of its actors. */

import { basename } from 'node:path';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { drawnRecords } from '../../replay/export/drawn-records.ts';
import { describeMissing, type ExportRequest, maskedRecords, maskOf } from '../../replay/export/export.ts';
import { selectByCause } from '../../replay/export/export-selection.ts';
import { RunFacts } from '../../replay/why/facts/run-facts.ts';
import { FailedRequests } from '../../replay/why/failed-requests.ts';
import { lacksCpuNotes } from '../../trace/cpu-notes.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { ActorPlaces } from '../diagram/actor-places.ts';
import { FaultActs } from '../diagram/fault-acts.ts';
import { replayStates } from '../diagram/replayed-states.ts';
import { nameWith, notesOf, type TraceOrigin, whyNoVerdict } from '../recorded/trace-page.ts';
import type { RunDescription, ShownAddon } from '../snapshot/page-messages.ts';
import { type CompleteTrace, completeTrace } from './complete-trace.ts';
import { embedJson } from './data-elements.ts';
import { embedFailures, embedRun } from './embedded-run.ts';
import { htmlFile } from './html-file.ts';
import { PackedRecords } from './packed-records.ts';
import { ReplayedActivities } from './replayed-activities.ts';
import { WatchedTrace } from './watched-trace.ts';

/** Describes the export of a page. */
export interface PageExportRequest extends Omit<ExportRequest, 'format'> {
  /** By default the trace itself, with nothing to say about it. */
  readonly origin?: TraceOrigin;
  /** The add-ons of the trace, with their charts. */
  readonly addons?: readonly ShownAddon[];
  /** The folder of the built page; that of this program by default. */
  readonly folder?: string;
  /** The number of characters that messages and transitions may take. */
  readonly detailsMax?: number;
}

/** About 1.3 million messages. A browser opens a file of this size within seconds. */
const usualDetailsMax = 32_000_000;

/**
 * Exports a trace as a page. The selected types, objects and addresses choose messages; the cluster is always whole.
 *
 * @throws ExportError where the trace does not have the selected message, or the page is not built
 */
export function* exportPage(reader: TraceReader, request: PageExportRequest): Generator<string> {
  const complete = completeTrace(reader, request.selection.toMs ?? Number.POSITIVE_INFINITY);
  try {
    yield* writePage(complete, reader, request);
  } finally {
    complete.close();
  }
}

function* writePage(
  { reader, story, uses, facts: wholeFacts }: CompleteTrace,
  given: TraceReader,
  request: PageExportRequest,
): Generator<string> {
  const { selection, startMs, warn, folder, origin = given, addons = [], detailsMax = usualDetailsMax } = request;
  const mask = maskOf(reader, request);
  const hide = <Value>(value: Value) => mask?.hide(value) ?? value;
  const hideInPage = <Value>(value: Value) => mask?.hideInPage(value) ?? value;
  const shown = hideInPage(story);
  const { header } = given;
  const { path } = origin;
  const missing = describeMissing(reader, false);
  if (missing !== undefined) warn(missing);
  const causalSelection = selectByCause(reader, selection);
  const fromMs = Math.max(selection.fromMs ?? startMs, causalSelection.fromMs, startMs);
  const toMs = Math.min(selection.toMs ?? Number.POSITIVE_INFINITY, causalSelection.toMs, reader.span?.toMs ?? fromMs);
  const name = nameWith(story?.name ?? basename(path), origin);
  const { before, after } = htmlFile({ app: 'app', title: name, folder });
  yield before;

  const outline = outlineOf(reader);
  const watched = new WatchedTrace(header, {
    outline,
    startMs,
    fromMs,
    hasLines: story !== undefined,
    ...(uses !== undefined && { uses }),
  });
  const packed = new PackedRecords({ zeroMs: startMs, fromMs });
  // The header of the complete trace, which may have more than the given one.
  const activities = reader.header && new ReplayedActivities(reader.header, startMs);
  const knownFacts = toMs === reader.span?.toMs ? wholeFacts : undefined;
  const facts = new RunFacts(reader.header && { ...header, ...reader.header }, startMs, outline);
  facts.hasCpuNotes = reader.header !== undefined && !lacksCpuNotes(reader.header);
  const places = new ActorPlaces();
  places.addObjects(outline.openingObjects);
  const faults = new FaultActs(startMs);
  const watchers = [
    { handle: (record: TraceRecord) => watched.handle(hide(record)) },
    ...(knownFacts ? [] : [{ handle: facts.handleRecord.bind(facts) }]),
    { handle: places.handleRecord.bind(places) },
    { handle: faults.handleRecord.bind(faults) },
    ...(activities ? [activities] : []),
  ];
  const records = drawnRecords(watchedReader(reader, watchers), { ...selection, fromMs, toMs }, causalSelection);
  const lastMs = yield* packRecords(maskedRecords(records, mask), packed, detailsMax, activities);
  const { history, pods } = watched.end(toMs, shown?.lines);

  const limit = lastMs === undefined ? undefined : describeLimit(Math.max(lastMs, fromMs) - startMs);
  if (limit !== undefined) warn(limit);
  const lacks = [...notesOf(origin, header), limit ?? missing].filter((note) => note !== undefined).join(' ');
  const run: RunDescription = {
    name,
    seed: header?.seed ?? 'unknown',
    version: header?.version ?? 'unknown',
    epochMs: startMs,
    source: 'trace',
    command: `troupe trace view ${shellQuote(path)}`,
    ...(lacks !== '' && { lacks }),
    noVerdict: story === undefined ? whyNoVerdict(header) : undefined,
    ...(addons.length > 0 && { addons }),
  };
  const cluster = header?.cluster?.name ?? 'c';
  yield embedJson({ records: '' }, packed.index({ cluster, pods, places: places.stored, faults: faults.all }));
  yield* embedRun(0, run, history, shown?.outcome);
  yield* embedFailures(new FailedRequests(knownFacts ?? facts.finish()), hideInPage);
  yield after;
}

/** Returns a reader whose records are watched too, so that the trace is read only once. It adds missing states. */
function watchedReader(
  reader: TraceReader,
  watchers: readonly Pick<WatchedTrace, 'handle'>[],
): Pick<TraceReader, 'records' | 'span' | 'header'> {
  return {
    header: reader.header,
    span: reader.span,
    *records(range) {
      const findStates = reader.header?.level === 'messages' ? replayStates(reader.header, () => true) : undefined;
      for (const record of reader.records(range)) {
        for (const watcher of watchers) watcher.handle(record);
        yield record;
        if (findStates !== undefined) yield* findStates(record);
      }
    },
  };
}

/** Packs records until they take too much room. Returns the time from which on they are left out, if any are. */
function* packRecords(
  records: Iterable<TraceRecord>,
  packed: PackedRecords,
  sizeMax: number,
  activities: ReplayedActivities | undefined,
): Generator<string, number | undefined> {
  let size = 0;
  let lastMs: number | undefined;
  // All records are read to the end, since they are watched on the way.
  for (const record of records) {
    if (size > sizeMax) lastMs ??= record.clockMs;
    else {
      const stages = activities?.take().map((changed) => packed.addStage(changed)) ?? [];
      const text = packed.take(record) + stages.join('');
      size += text.length;
      yield text;
    }
  }
  yield packed.end();
  return lastMs;
}

function describeLimit(elapsedMs: number): string {
  const next = `use --start ${Math.floor(elapsedMs / 1000)}s for the next ones`;
  return `messages and transitions after ${formatElapsed(elapsedMs)} are omitted, because the file would be too large; ${next}`;
}
