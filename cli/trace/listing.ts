/** Lists the selected records of a trace for `troupe trace cat` and `troupe trace grep`. */

import { addonActorName } from '../../cluster/addons/addon-at.ts';
import { escapeJsonControls } from '../../protocol/text/control-characters.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { ActorNames } from '../../replay/actor-names.ts';
import { CausedEvents, type CauseId, causeChainOf } from '../../trace/causality.ts';
import { leftOutSummary } from '../../trace/left-out.ts';
import { messageOf, RecordFilter } from '../../trace/record-filter.ts';
import { TraceFollower } from '../../trace/trace-follower.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { untilSignal } from '../live/until-signal.ts';
import { UsageError } from '../shared/arguments.ts';
import { flag, jsonLines, option, under } from '../shared/cli-command.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { printNote } from '../shared/terminal.ts';
import { missingLines } from './damage.ts';
import { EntryReader, type ListingEntry } from './entries.ts';
import { entryLine, type LineFormat } from './entry-line.ts';
import { Lanes, parseLanes } from './lanes.ts';
import { ListingOutput, plainText } from './listing-output.ts';
import { searchedLog, shortText } from './logs/searched-log.ts';
import { recordData } from './record-line.ts';
import { type Search, SearchView } from './search.ts';
import { secretsArgs, TraceMask } from './secrets.ts';
import { parseCauseId, parseRecordQuery, parseSubject, type SelectionArgs, type TraceBase } from './selection.ts';
import { shortValue } from './short-value.ts';
import { followedSource, type RecordSource } from './source.ts';
import { CauseTree } from './views/cause-tree.ts';
import { SequenceDiagram } from './views/sequence.ts';
import type { ListingView } from './views/view.ts';

/** The options for the format of a listing. */
export const listingArgs = under('output', {
  all: flag('Prints every record: messages sent and received, timers, states, disks, inputs'),
  tree: flag('Prints each message below its cause'),
  columns: flag('Prints a sequence diagram, with a column for each component'),
  column: option('COLUMN', 'A column: NAME=PATTERN, or the name of one that --columns shows; may be repeated'),
  body: flag('Prints the whole body of each message as JSON'),
  ...secretsArgs,
  json: jsonLines,
  follow: flag('Prints new records as they arrive, until the trace ends or Ctrl-C', { alias: 'f' }),
});

/** The values of these options, and of those that select records. */
export type ListingArgs = SelectionArgs & {
  readonly [Name in keyof typeof listingArgs]?: (Name extends 'column' ? string : boolean) | undefined;
};

/** A requested listing: its options, the raw arguments for repeated options, and the search of `grep`. */
export interface ListingRequest {
  readonly args: ListingArgs;
  readonly rawArgs: readonly string[];
  readonly search?: Search;
  /** Whether the lines of `troupe trace logs` are listed with the records, or in their place. */
  readonly logs?: 'also' | 'only';
}

/**
 * Lists a finished trace, or follows one that is still written.
 *
 * Returns the exit code: 1 if a part of the trace is missing, or if a search found nothing.
 */
export async function listTrace(path: string, request: ListingRequest): Promise<number> {
  // Copied, as the parser's own object computes its keys again at every access.
  const listing = { ...request, args: { ...request.args } };
  checkOptions(listing.args);
  if (listing.args.follow !== true) {
    using reader = new TraceReader(path);
    return await printListing(path, reader, listing, reader);
  }
  let code = 0;
  const ended = await untilSignal(async (signal) => {
    const tail = new TraceFollower(path, signal);
    try {
      code = await printListing(path, await followedSource(tail), listing);
    } finally {
      tail.close();
    }
  });
  return ended === 0 ? code : ended;
}

async function printListing(
  path: string,
  source: RecordSource,
  request: ListingRequest,
  reader?: TraceReader,
): Promise<number> {
  const { args, search } = request;
  const { header, beginMs } = source;
  const form = { beginMs, showsHost: header?.source === 'hosts' };
  const names = reader === undefined ? new ActorNames() : ActorNames.of(reader);
  const base = { header, beginMs, names };
  const paper = new ListingOutput({
    // JSON is for programs, and has the addresses as they were recorded.
    ...(args.json !== true && args.body !== true && { rewrite: names.withNames }),
    isUncut: args.body === true || search !== undefined,
    ...(search && { marked: search.pattern }),
  });
  const consequences = args.cause === undefined ? undefined : new CausedEvents(parseCauseId('cause', args.cause, base));
  const view = search?.isCounted ? { add: () => {} } : createView(request, paper, form, base, consequences);
  const detailOf = ({ record, logged }: ListingEntry) =>
    logged !== undefined
      ? shortText(logged.text)
      : (args.body ? bodyAsJson : shortValue)(recordBody(record, args.all === true));
  const searched = {
    lineOf: (entry: ListingEntry, detail: string) => plainText(entryLine(entry, detail, form)),
    withNames: names.withNames,
    bodyOf: ({ record, logged }: ListingEntry) => logged?.text ?? bodyAsJson(recordBody(record, args.all === true)),
  };
  const grep = search && new SearchView(search, searched, view, () => paper.print([['dim', '--']]));
  const shown: ListingView = grep ?? view;
  const query = parseRecordQuery(args, request.rawArgs, base);
  const log = reader && request.logs && searchedLog(reader, query, request.logs, args['show-secrets'] === true);
  const mask = new TraceMask(args, reader === undefined ? [] : [path], query.toMs);
  const records =
    request.logs === 'only' ? [] : selectEntries(path, source, { ...base, mask }, request, consequences, reader);
  let isEmpty = true;
  for await (const entries of log?.mergeWith(records) ?? records) {
    isEmpty &&= entries.length === 0;
    for (const entry of entries) shown.add(entry, args.json && search === undefined ? '' : detailOf(entry));
    if (args.follow) shown.flush?.();
    await (args.follow ? paper.flush() : paper.flushIfFull());
    if (grep?.isOver) break;
  }
  shown.flush?.();
  if (search?.isCounted) paper.print([String(grep?.found)]);
  await paper.flush();
  const missing = missingLines(path, source);
  const hint = 'no record matches; troupe trace info shows what the trace contains';
  for (const line of [...(isEmpty ? [hint] : []), ...(log?.notes ?? []), ...missing]) printNote(line);
  if (header?.leavesOutPackets) printNote(`this trace is ${leftOutSummary}`);
  return missing.length > 0 || grep?.found === 0 ? 1 : 0;
}

/** The files of a database can make a body longer than any string. */
function bodyAsJson(body: unknown): string {
  try {
    return asJson(body);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return '"(left out: this body has more than 500 MB as JSON)"';
  }
}

/** Returns the body of the message of a record. If all records are listed, only the sending has it. */
function recordBody(record: TraceRecord, isAll: boolean): unknown {
  return (isAll ? undefined : messageOf(record)?.body) ?? recordData(record);
}

/** Yields the masked entries of the selected records, block by block. */
async function* selectEntries(
  path: string,
  source: RecordSource,
  { mask, ...base }: TraceBase & { readonly mask: TraceMask },
  { args, rawArgs }: ListingRequest,
  consequences?: CausedEvents,
  reader?: TraceReader,
) {
  const filter = new RecordFilter(parseRecordQuery(args, rawArgs, base));
  const hide = (entry: ListingEntry) => ({ ...entry, record: mask.hide(entry.record) });
  if (args.why !== undefined && reader !== undefined) {
    const steps = causeEntries(reader, parseCauseId('why', args.why, base));
    yield steps.filter(({ record }) => filter.accepts(record)).map(hide);
    return;
  }
  const isMeant = (record: TraceRecord) =>
    (consequences === undefined || record.what === 'records.lost' || consequences.has(record)) &&
    filter.accepts(record);
  const entries = new EntryReader({
    isAll: args.all === true,
    hasTimers: consequences !== undefined,
    level: source.header?.level,
  });
  // The consequences of a message can be anywhere in the trace, so all blocks are read.
  for await (const records of source.batches(consequences === undefined ? filter.range : {})) {
    for (const record of reader === undefined ? records : []) {
      base.names.addFrom(record);
      mask.handleRecord(record);
    }
    yield records.flatMap((record) => (isMeant(record) && entries.entryOf(record)) || []).map(hide);
  }
  if (consequences?.isEmpty) throw unknownCauseError(path, consequences.root);
  yield entries.undelivered().map(hide);
}

/** Returns the causes of a message step by step, and the message itself. */
function causeEntries(reader: TraceReader, cause: CauseId): readonly ListingEntry[] {
  const { records, missing } = causeChainOf(reader, cause);
  if (records.length === 0) throw unknownCauseError(reader.path, cause);
  if (missing !== undefined) printNote(`the first cause is not in the trace: ${missing}`);
  // In the trace of a single run, sender and receiver have the same clock.
  const isOneClock = reader.header?.source === 'run' && reader.header.part === undefined;
  return records.map((record) => {
    const hasCome = isOneClock && record.what === 'message.delivered';
    return hasCome ? { record, tookMs: record.atMs - record.message.sentAt } : { record };
  });
}

function unknownCauseError(path: string, { from, seq }: CauseId): InputError {
  const what = `has no message or timer ${from}#${seq}`;
  return new InputError([{ file: path, what, fix: 'copy an id from troupe trace cat' }]);
}

function createView(
  { args, rawArgs }: ListingRequest,
  paper: ListingOutput,
  form: LineFormat,
  base: TraceBase,
  consequences: CausedEvents | undefined,
): ListingView {
  if (args.json) return jsonView(paper);
  if (args.tree) return new CauseTree(paper, form, (id) => consequences?.causeOf(id));
  if (args.columns !== true && args.column === undefined) return lines(paper, form);
  const chosen = repeatedValues(rawArgs, 'column');
  return new SequenceDiagram(
    paper,
    form,
    new Lanes(
      parseLanes(chosen, (subject) => parseSubject(subject, base)),
      (address) => addonActorName(base.header?.cluster?.addons, address),
    ),
    chosen.length > 0,
  );
}

function checkOptions({ json, tree, columns, column, cause, why, follow }: ListingArgs): void {
  const views = [json && '--json', tree && '--tree', (columns || column !== undefined) && '--columns'].filter(Boolean);
  if (views.length > 1) throw new UsageError(`${views.join(' and ')} cannot be used together`, 'choose one of them');
  if (cause !== undefined && why !== undefined)
    throw new UsageError('--cause and --why cannot be used together', 'choose one of them');
  if (tree && cause === undefined) {
    throw new UsageError('--tree needs --cause', 'add --cause with the id of a message');
  }
  if (follow && (tree || why !== undefined)) {
    throw new UsageError(`${tree ? '--tree' : '--why'} needs a finished trace`, 'omit --follow');
  }
}

/** Returns a view that prints a line for each entry. */
function lines(paper: ListingOutput, form: LineFormat): ListingView {
  return { add: (entry, detail) => paper.print(entryLine(entry, detail, form)) };
}

/** Returns a view that prints each record as JSON, one object per line. */
function jsonView(paper: ListingOutput): ListingView {
  return { add: ({ record, logged }) => paper.print([escapeJsonControls(logged?.json() ?? asJson(record))]) };
}
