/** Imports a trace: writes its story, plays it, and reports where it agrees with the recording. */

import { parse } from 'node:path';
import { tuneV8 } from '../../engine/process/heap-limit.ts';
import { plural } from '../../protocol/text/counts.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { type Comparison, tolerances } from '../../replay/incident/agreement.ts';
import type { IncidentFault } from '../../replay/incident/fault-steps.ts';
import type { StoryTarget } from '../../replay/incident/incident-story.ts';
import {
  type ImportedTrace,
  importTrace,
  type PlayedStory,
  playAndCompare,
  playImported,
} from '../../replay/incident/trace-import.ts';
import { headerOf } from '../../replay/rerun/recorded-run.ts';
import { describeConfidential } from '../../story/import/secrets.ts';
import { describeCause } from '../../story/report/incomplete-lines.ts';
import { describeRate } from '../../story/traffic-rate.ts';
import { formatMs } from '../../story/value-formats.ts';
import { hasFailed } from '../../story/verdict.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { countByKind } from '../import/report.ts';
import { writeImport } from '../import/write-import.ts';
import { supplyAddons } from './addons.ts';
import { formatSeconds, missingLinesUntil } from './damage.ts';
import { playOtherRun, playSameRun } from './played-trace.ts';

/** A trace that was imported, with what is missing from its file. */
export interface ImportedFile extends ImportedTrace {
  readonly missing: readonly string[];
}

/** The most rows of a kind that a report has. */
const rowsMax = 12;

/** Reads a trace of any level, and makes the story that would be at `file`. @throws TraceError, InputError */
export function importTraceFile(trace: string, file: string, rawArgs: readonly string[]): ImportedFile {
  const { dir, name } = parse(file);
  const target: StoryTarget = {
    trace,
    file,
    folder: dir,
    name: name.replace(/\.story$/, ''),
    changes: `${name}.changes.jsonl`,
  };
  using reader = new TraceReader(trace);
  const { level, source } = supplyAddons(headerOf(reader), rawArgs);
  const played = level === 'inputs' && source === 'run' ? (playOtherRun(reader) ?? playSameRun(trace)) : undefined;
  try {
    return { ...importTrace(played?.reader ?? reader, target), missing: missingLinesUntil(reader) };
  } finally {
    played?.remove();
  }
}

/** Returns a line for each thing that the trace lacks, or that its story does differently. */
export function describeCaveats({ missing, story }: ImportedFile): string[] {
  const headings = { lacks: 'the trace lacks', different: 'different:', 'left out': 'left out:' };
  return [...missing, ...story.caveats.map(({ kind, text }) => `${headings[kind]} ${text}`)];
}

/** Writes the story of a trace and plays it. Returns the report, and whether they agree. @throws TraceError, InputError */
export async function writeTraceStory(
  trace: string,
  file: string,
  rawArgs: readonly string[],
): Promise<{ report: string[]; agrees: boolean }> {
  tuneV8();
  const imported = importTraceFile(trace, file, rawArgs);
  const { script, lines, faults } = imported.story;
  const { changes } = await writeImport({ story: script.text, ...(lines && { lines }) }, file);
  const { played, comparisons } = playAndCompare(imported);
  const isFailing = hasFailed(played.outcome);
  const calm = faults.length > 0 ? imported.story.without(faults) : undefined;
  const control = !isFailing || calm === undefined ? undefined : !hasFailed(playImported(calm).outcome);
  const story = shellQuote(file);
  const report = [
    ...contentRows(imported).map(([heading, text]) => `${heading.padEnd(10)}${text}`),
    '',
    ...comparisonTable(['RECORDED', 'STORY'], comparisons, [imported.story.omitsFaults ? '' : 'agrees', 'DIFFERS']),
    describeAgreement(imported, comparisons, played),
    ...describeTrouble(played),
    '',
    ...describeVerdict(played, control),
    `wrote ${file}${lines === undefined ? '' : ` and ${changes}`}`,
    `run it: troupe run ${story}`,
    ...(isFailing ? [`find what mattered: troupe lab shrink ${story}`] : []),
  ];
  return { report, agrees: isInAgreement(imported, comparisons, played) };
}

function contentRows({ incident, story, missing }: ImportedFile): [string, string][] {
  const { header, endMs, hosts } = incident;
  const { script, lines, objects, faults, leadMs, caveats } = story;
  const whose =
    header.source === 'hosts'
      ? plural(hosts.hosts.length, 'host', 'hosts')
      : header.part
        ? `host ${header.part.host}`
        : 'one process';
  const rows: [string, string][] = [
    [
      'what',
      `trace of ${lines ? whose : `the story ${header.story?.file}`}, ${formatMs(Math.round(endMs / 1000) * 1000)}`,
    ],
  ];
  if (lines !== undefined) {
    const later = lines.filter(({ at, nodes }) => nodes === undefined && at !== '0s');
    const count = (verb: 'create' | 'patch' | 'delete') => later.filter((line) => line[verb] !== undefined).length;
    const podDeletions = (script.story.story ?? []).filter((step) => step.delete !== undefined).length;
    rows.push(
      ['objects', countByKind(objects) || 'none at the beginning'],
      ['changes', `${count('create')} created, ${count('patch')} changed, ${count('delete') + podDeletions} deleted`],
      ...(script.story.traffic ?? []).map(({ name, rate, to }): [string, string] => [
        'traffic',
        `${name}: ${describeRate(rate)} to ${to}`,
      ]),
      ...firstRows(faults.map(describeFault)).map((text): [string, string] => ['fault', text]),
      ['times', `as in the trace; in the story they are ${formatMs(leadMs)} later, after the cluster has started`],
    );
  }
  return [
    ...rows,
    ...missing.map((text): [string, string] => ['lacks', text.replace(/^missing: /, '')]),
    ...caveats.map(({ kind, text }): [string, string] => [kind, text]),
    ...describeConfidential([script.story, lines]).map((text): [string, string] => ['review', text]),
  ];
}

/** Describes a fault with its time as `--at` takes it. */
export function describeFault({ what, fromMs, toMs }: IncidentFault): string {
  const end = toMs === fromMs ? '' : toMs === undefined ? ', until the end' : `, until ${formatSeconds(toMs)}`;
  return `${formatSeconds(Math.max(0, fromMs))}  ${what}${fromMs < 0 ? ' (began earlier)' : ''}${end}`;
}

function firstRows(rows: readonly string[]): string[] {
  return rows.length <= rowsMax ? [...rows] : [...rows.slice(0, rowsMax), `and ${rows.length - rowsMax} more`];
}

/** Returns a table of all to which something happened, with the differences first. `words` end the rows that agree, and the others. */
export function comparisonTable(
  names: readonly [string, string],
  comparisons: readonly Comparison[],
  words: readonly [string, string],
): string[] {
  const shown = comparisons.filter(({ isQuiet }) => !isQuiet).sort((a, b) => Number(a.agrees) - Number(b.agrees));
  const cells = [
    ['', ...names, ''],
    ...shown.map(({ subject, seen, agrees }) => [subject, ...seen, words[agrees ? 0 : 1]]),
  ];
  const widths = [0, 1, 2].map((i) => Math.max(...cells.slice(0, rowsMax + 1).map((row) => row[i]?.length ?? 0)));
  const [heading = '', ...rows] = cells.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('   ')
      .trimEnd(),
  );
  return rows.length === 0 ? [] : [heading, ...firstRows(rows)];
}

/** Returns whether the run of a story was like the recorded one. */
export function isInAgreement(
  { story }: ImportedTrace,
  comparisons: readonly Comparison[],
  played: PlayedStory,
): boolean {
  return !story.omitsFaults && comparisons.every(({ agrees }) => agrees) && describeTrouble(played).length === 0;
}

function describeAgreement(imported: ImportedTrace, comparisons: readonly Comparison[], played: PlayedStory): string {
  const differing = comparisons.filter(({ agrees }) => !agrees).length;
  const verdict = isInAgreement(imported, comparisons, played)
    ? 'The story agrees with the recording on all nodes, workloads and traffic'
    : `The story DIFFERS from the recording${differing === 0 ? '' : ` in ${differing} of ${comparisons.length} nodes, workloads and flows`}`;
  const omission = imported.story.omitsFaults ? ': it leaves out recorded faults' : '';
  return `${verdict}${omission}.\nTolerances: ${tolerances}.`;
}

/** Says which recorded steps and changes could not be played. */
export function describeTrouble({ outcome: { stop }, refusals }: PlayedStory): string[] {
  return [
    ...(stop === undefined ? [] : [`The story stops at ${formatElapsed(stop.atMs)} of its own time: ${stop.what}`]),
    ...firstRows(refusals.map((text) => `The story ${text}`)),
  ];
}

function describeVerdict({ outcome }: PlayedStory, passesWithoutFaults: boolean | undefined): string[] {
  const { passed, incomplete, verdicts, invariants } = outcome;
  if (incomplete !== undefined) return incomplete.causes.map((cause) => `It is incomplete: ${describeCause(cause)}`);
  if (passed)
    return [
      verdicts.length === 0 ? 'It has no expectations: no request failed, and no pod or node was lost.' : 'It passes.',
    ];
  const reasons = [
    ...verdicts.filter(({ holds }) => !holds).map(({ expected }) => `"${expected}"`),
    ...(invariants?.violations ?? []).map(({ invariant }) => `the invariant "${invariant}"`),
  ];
  const control =
    passesWithoutFaults === undefined
      ? ''
      : passesWithoutFaults
        ? ', and passes without its faults'
        : ', and also fails without its faults';
  return [`It fails${reasons.length === 0 ? '' : ` ${[...new Set(reasons)].join(', ')}`}${control}.`];
}
