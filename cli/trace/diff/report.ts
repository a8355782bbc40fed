/** Prints the differences between two runs: the most important first, and not more than a person can read at once. */

import { isDeepStrictEqual } from 'node:util';
import type pc from 'picocolors';
import type { RecordedInput } from '../../../engine/core/engine-input.ts';
import type { FieldDifference } from '../../../protocol/field-differences.ts';
import { messageId } from '../../../protocol/message.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { asJson } from '../../../protocol/trace/as-json.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { type ActorDifference, significanceOf } from '../../../replay/diff/actor-differences.ts';
import type { RunIndex } from '../../../replay/diff/alignment.ts';
import type { FirstDifference, TraceDifference } from '../../../replay/diff/compare.ts';
import { messageSubject } from '../../../replay/diff/message-subject.ts';
import { isSameMoment, type ObjectDifference } from '../../../replay/diff/object-differences.ts';
import type { TimelineDifference } from '../../../replay/diff/timeline-differences.ts';
import type { RequestCounts } from '../../../replay/diff/traffic-totals.ts';
import { shortKind } from '../../../story/timeline/events.ts';
import type { LineCategory } from '../../../story/timeline/timeline-event.ts';
import { messageOf } from '../../../trace/record-filter.ts';
import { formatColumns } from '../../shared/columns.ts';
import { formatNamePair, formatShortValue } from '../../shared/values.ts';
import { formatRecordLine } from '../record-line.ts';

/** Where a report is printed, and the names of the two runs in it. */
export interface DiffOutput {
  readonly print: (line: string) => void;
  readonly colours: ReturnType<typeof pc.createColors>;
  readonly names: readonly [string, string];
  /** ms since the Unix epoch at which each run began. */
  readonly beginMs: readonly [number, number];
}

/** How many entries of each kind are shown; for `text`, the number of characters. */
const limits = { causes: { first: 4, last: 8 }, fields: 4, happened: 20, actors: 10, objects: 15, text: 80 };
/** An actor is listed if its number of messages differs by at least this many times the usual variation. */
const minWeight = 3;

/** Prints all differences in sections. A section without differences is left out. */
export function printDifferences(difference: TraceDifference, output: DiffOutput): void {
  const { setUp, first, happened, actors, objects, traffic, lastedMs, messages } = difference;
  const { names, print, colours } = output;
  const heads = names.map((name) => name.toUpperCase());
  printTable(output, [
    ['SET-UP', ...heads],
    ...setUp.map(({ what, values }) => [what, ...values.map((value) => formatShortValue(value, limits.text))]),
  ]);
  const failedOf = (counts: RequestCounts | undefined) =>
    counts === undefined
      ? '-'
      : `${counts.failed.toLocaleString('en-US')} of ${(counts.failed + counts.served).toLocaleString('en-US')}`;
  printTable(output, [
    ['FAILED REQUESTS', ...heads],
    ...traffic.map(({ name, counts }) => [name, ...counts.map(failedOf)]),
  ]);
  if (first !== undefined) printFirstDifference(first, output);
  const timelineRows = selectMostImportant(happened, limits.happened).map(happenedRow);
  printTable(output, [['WHAT HAPPENED', '', ...heads], ...timelineRows], happened.length - timelineRows.length);
  const changedActors = actors.filter((one) => significanceOf(one) >= minWeight);
  const actorRows = changedActors.slice(0, limits.actors).map(actorRow);
  printTable(
    output,
    [['ACTORS', 'MESSAGES', 'MOST OF THEM', 'LIVES'], ...actorRows],
    changedActors.length - actorRows.length,
  );
  const shown = objects.slice(0, limits.objects);
  const rows = shown.flatMap((one) => objectRows(one, names, limits.fields));
  printTable(output, [['OBJECTS', '', ...heads], ...rows], objects.length - shown.length);
  print('');
  const lengths = names.map((name, i) => [
    name,
    `${formatElapsed(lastedMs[i] ?? 0)} long`,
    `${(messages[i] ?? 0).toLocaleString('en-US')} messages`,
  ]);
  for (const line of formatColumns(lengths)) print(colours.dim(line));
}

function printTable({ print, colours }: DiffOutput, rows: readonly (readonly string[])[], more = 0): void {
  const [head = '', ...lines] = formatColumns(rows);
  if (lines.length === 0) return;
  print('');
  print(colours.bold(head));
  for (const line of lines) print(line);
  if (more > 0) print(colours.dim(`and ${more} more: --json lists all`));
}

function printFirstDifference({ atMs, acts, fields, causes }: FirstDifference, output: DiffOutput): void {
  const { print, colours, names, beginMs } = output;
  const nameWidth = Math.max(...names.map((name) => name.length), 'both'.length) + 2;
  const printBlock = (head: string, lines: readonly string[], colour = (line: string) => line) => {
    for (const [i, line] of lines.entries()) print(colour(`${(i === 0 ? head : '').padEnd(nameWidth)}${line}`));
  };
  print('');
  print(colours.bold(`FIRST DIFFERENCE  at ${formatElapsed(atMs)}`));
  const chains = causes.map((chain, i) => shortenChain(chain.map((cause) => eventLine(cause, beginMs[i as RunIndex]))));
  const areAlike = isDeepStrictEqual(...(causes.map((chain) => chain.map(recordType)) as [string[], string[]]));
  if (areAlike) printBlock('both', chains[0] ?? [], colours.dim);
  for (const side of [0, 1] as const) {
    if (!areAlike) printBlock(names[side], chains[side] ?? [], colours.dim);
    const eventLines = acts[side].slice(0, limits.fields).map(({ record }) => eventLine(record, beginMs[side]));
    const head = areAlike || causes[side].length === 0 ? names[side] : '';
    printBlock(head, eventLines.length === 0 ? ['nothing of the kind'] : eventLines);
  }
  const rows = fields
    .slice(0, limits.fields)
    .map(({ path, one, other }) => [path, formatShortValue(one), formatShortValue(other)]);
  printBlock('', formatColumns(rows));
}

/** Leaves out the middle of a long chain of causes: its beginning and end say most. */
function shortenChain(lines: readonly string[]): string[] {
  const { first, last } = limits.causes;
  const more = lines.length - first - last;
  return more <= 1 ? [...lines] : [...lines.slice(0, first), `… ${more} more`, ...lines.slice(-last)];
}

function recordType(record: TraceRecord): string {
  return messageOf(record)?.type ?? (record.what === 'timer.fired' ? record.timer : record.what);
}

/** Returns the most important differences in their original order. */
function selectMostImportant(happened: readonly TimelineDifference[], most: number): TimelineDifference[] {
  const order: readonly LineCategory[] = ['fault', 'bad', 'good', 'act', 'plain'];
  const rank = ({ told: [first, second] }: TimelineDifference) => order.indexOf((first ?? second)?.weight ?? 'plain');
  const chosen = new Set(happened.toSorted((one, other) => rank(one) - rank(other)).slice(0, most));
  return happened.filter((one) => chosen.has(one));
}

function happenedRow({ told: [first, second] }: TimelineDifference): string[] {
  const { who = '', text = '' } = first ?? second ?? {};
  return [
    who,
    formatShortValue(text, limits.text),
    ...[first, second].map((one) => (one === undefined ? '-' : formatElapsed(one.atMs))),
  ];
}

function actorRow({ names, messages, lives, ends, types }: ActorDifference): string[] {
  const most = types.slice(0, 2).map(([type, more]) => `${type} ${more > 0 ? '+' : ''}${more.toLocaleString('en-US')}`);
  const endings = ends.map((ended) => Object.keys(ended).join(', ') || 'alive');
  const lived = lives[0] !== lives[1] ? formatChange(lives) : endings[0] !== endings[1] ? endings.join(' -> ') : '';
  return [formatNamePair(names), formatChange(messages), most.join(', '), lived];
}

function formatChange([first, second]: readonly [number, number]): string {
  return `${first.toLocaleString('en-US')} -> ${second.toLocaleString('en-US')}`;
}

/** Formats a record as `time  type  subject  sender -> receiver`. Times count from `fromMs`. */
function eventLine(record: TraceRecord, fromMs: number): string {
  const parts = eventParts(record);
  if (parts === undefined) return formatRecordLine(record, fromMs, false).trimStart();
  return [`${((record.clockMs - fromMs) / 1000).toFixed(6)}s`, ...parts.filter((part) => part !== '')].join('  ');
}

function eventParts(record: TraceRecord): string[] | undefined {
  switch (record.what) {
    case 'message.sent':
    case 'message.delivered':
      return [
        record.message.type,
        messageSubject(record.message),
        `${messageId(record.message)} -> ${record.message.to}`,
      ];
    case 'timer.fired':
      return ['timer', record.address, record.timer];
    case 'input.entered':
      return ['from outside', describeInput(record.input as RecordedInput)];
    default:
      return undefined;
  }
}

/** Describes an input by its verb and arguments, without empty options; of a message, only who sends it. */
function describeInput({ deed }: RecordedInput): string {
  if ('say' in deed) return `${deed.by} ${deed.say}s`;
  const args = deed.args.map((arg) => (typeof arg === 'string' ? arg : asJson(arg)));
  return [deed.do, ...args.filter((arg) => arg !== '{}')].join(' ');
}

/** Returns rows with the object, the field, and its value in each run. */
function objectRows(object: ObjectDifference, runs: readonly [string, string], most: number): string[][] {
  const { kind, namespace, names, fields, spans } = object;
  const isDefault = namespace === '' || namespace === 'default';
  const title = `${isDefault ? '' : `${namespace}/`}${shortKind(kind)}/${formatNamePair(names)}`;
  const [first, second] = spans;
  if (first === undefined || second === undefined)
    return [[title, `only in ${runs[first === undefined ? 1 : 0]}`, ...spans.map(describeSpan)]];
  const moments = (['createdMs', 'deletedMs'] as const)
    .filter((moment) => !isSameMoment(first[moment], second[moment]))
    .map((moment) => [
      moment === 'createdMs' ? 'created' : 'deleted',
      ...spans.map((span) => formatTime(span?.[moment])),
    ]);
  const shown = [...fields].sort((one, other) => fieldRank(one) - fieldRank(other)).slice(0, most);
  const rows = [
    ...moments,
    ...shown.map(({ path, one, other }) => [path, formatShortValue(one), formatShortValue(other)]),
  ];
  if (fields.length > most) rows.push([`and ${fields.length - most} more`]);
  return rows.map((row, i) => [i === 0 ? title : '', ...row]);
}

/** Readiness comes first. Reasons and messages come last, as the status of the condition says the same. */
function fieldRank({ path }: FieldDifference): number {
  if (/\.(reason|message)$/.test(path)) return 2;
  return path.includes('conditions[Ready]') ? 0 : 1;
}

function describeSpan(span: ObjectDifference['spans'][number]): string {
  if (span === undefined) return '-';
  const { createdMs, deletedMs } = span;
  return deletedMs === undefined
    ? `from ${formatElapsed(createdMs)}`
    : `${formatElapsed(createdMs)} to ${formatElapsed(deletedMs)}`;
}

function formatTime(ms: number | undefined): string {
  return ms === undefined ? '-' : formatElapsed(ms);
}
