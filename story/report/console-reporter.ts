/** Prints a run for people: the timeline as it happens, tables as in kubectl, and the result. */

import { textOnly } from '../../engine/process/visible-text.ts';
import { formatElapsed, formatLength, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import { linesOf } from '../assumptions/assumption.ts';
import { verdictSuffix } from '../assumptions/wording.ts';
import { unquotedCrashes } from '../failed-claims.ts';
import type { Outage } from '../format/story.ts';
import { serviceKept } from '../invariants/cluster/clients.ts';
import type { InjectedFault, RunOutcome } from '../outcome.ts';
import type { PrintedTable, RunReporter } from '../play/run-reporter.ts';
import { explainFailures, trafficCells } from '../play/traffic-rows.ts';
import type { PreparedStory } from '../prepared-story.ts';
import { formatTable, type Rows } from '../tables/table.ts';
import { formatLine } from '../timeline/print.ts';
import { optionOf } from '../variant-choice.ts';
import { hasFailed } from '../verdict.ts';
import { printAssertions } from './assertion-lines.ts';
import { printAssumptions } from './assumption-lines.ts';
import { printAccounts, printClaims } from './claim-lines.ts';
import { isEndedUndecided, printChanges, printLosses } from './drill-lines.ts';
import { describeImpact } from './impact-sentence.ts';
import { describeAcceptance, printIncomplete, withoutCauses } from './incomplete-lines.ts';
import { measureCells } from './measure-rows.ts';
import { RepeatedLines } from './repeated-lines.ts';
import { printCallCounts, printCrashLogs, printWarnings } from './warning-lines.ts';

/** Options of the console reporter. */
export interface ConsoleReporterOptions {
  /** Prints only the result. */
  readonly quiet?: boolean;
}

/** Returns a reporter that prints to the terminal. */
export function consoleReporter(output: TextOutput, { quiet = false }: ConsoleReporterOptions = {}): RunReporter {
  const paper = textOnly(output);
  const told = quiet ? { ...paper, print: () => {} } : paper;
  // An empty line separates tables from what follows.
  let isAfterTable = false;
  let played: PreparedStory | undefined;
  const lines = new RepeatedLines((line) => {
    if (isAfterTable) told.print('');
    isAfterTable = false;
    told.print(formatLine(line, told));
  });
  return {
    begin: (script) => {
      played = script;
      printTitle(told, script);
    },
    line: (line) => lines.add(line),
    table: (table) => {
      lines.flush();
      printTable(told, table);
      isAfterTable = true;
    },
    end: (outcome) => {
      lines.flush();
      if (outcome.faults.length > 0) printRows(told, faultCells(outcome.faults));
      if (outcome.traffic.length > 0) printRows(told, trafficCells(outcome.traffic));
      for (const line of explainFailures(outcome.traffic)) for (const part of wrap(line, told.width)) told.print(part);
      if (outcome.measures.length > 0) printRows(told, measureCells(outcome.measures));
      told.print('');
      if (outcome.drill !== undefined) printChanges(paper, outcome.drill);
      printVerdict(paper, outcome, played);
    },
  };
}

function printTitle(output: TextOutput, { story, seed, set, file }: PreparedStory): void {
  const { print, width, colours } = output;
  print(
    `${colours.bold(story.name)}  ${colours.dim([file, `seed ${seed}`, ...set.map((one) => optionOf(one))].join('  '))}`,
  );
  if (story.about !== undefined) for (const line of wrap(story.about, Math.min(width, 100))) print(line);
  if (story.outage !== undefined) printOutage(output, story.outage);
  print('');
}

/** Prints where an outage was published, and how its story differs. */
export function printOutage({ print, width, colours }: TextOutput, outage: Outage): void {
  const { by, date, source, cluster, standIn } = outage;
  const facts = [`${by}, ${date}${source === undefined ? '' : `: ${source}`}`];
  if (cluster !== undefined) facts.push(`Cluster: ${cluster}`);
  if (standIn !== undefined) facts.push(`Placeholder: ${standIn}`);
  print('');
  for (const line of facts.flatMap((fact) => wrap(fact, Math.min(width, 100)))) print(colours.dim(line));
}

function printTable({ print, width, colours }: TextOutput, { title, rows }: PrintedTable): void {
  const [header = '', ...lines] = formatTable(rows);
  print('');
  print(colours.dim(`$ ${title}`));
  print(colours.bold(header.slice(0, width)));
  for (const line of lines) print(line.slice(0, width));
}

/** Prints a table under its header. */
export function printRows({ print, colours }: TextOutput, rows: Rows): void {
  const [header = '', ...lines] = formatTable(rows);
  print('');
  print(colours.bold(header));
  for (const line of lines) print(line);
}

function printVerdict({ print, width, colours }: TextOutput, outcome: RunOutcome, script?: PreparedStory): void {
  const { seed, fingerprint, virtualMs, messages, invariants } = outcome;
  const { tried = 0, violations = [], isRecoveryUnchecked } = invariants ?? {};
  const paper = { print, width, colours };
  const hasClaims = printClaims(paper, outcome);
  if (outcome.drill !== undefined) printLosses(paper, outcome, outcome.drill);
  else if (outcome.impact !== undefined) {
    if (hasClaims) print('');
    const { impact, withFix } = outcome;
    const rest = withFix !== undefined && hasFailed(withFix) ? ' The story fails with the fix, too.' : '';
    const sentence = `Impact in this run: ${describeImpact(impact, withFix?.impact)}.${rest}`;
    for (const line of wrap(sentence, width)) print(colours.bold(line));
  }
  const caveat = isRecoveryUnchecked ? ', recovery not checked' : '';
  const held = tried > 0 && violations.length === 0 ? `   ${tried} invariants held${caveat}` : '';
  const counts = `${messages.toLocaleString('en-US')} messages in ${formatElapsed(virtualMs)} of virtual time`;
  if (hasClaims || (outcome.causes !== undefined && outcome.impact !== undefined)) print('');
  const { incomplete, live } = outcome;
  const assumptions = withoutCauses(outcome.assumptions, incomplete);
  printAccounts(paper, outcome);
  printCrashLogs(paper, unquotedCrashes(outcome.crashLogs, outcome.causes));
  // Of a strict story each item has to be resolved or accepted, so all are shown.
  printAssumptions(paper, script?.story.strict ? assumptions.flatMap(({ items }) => items) : linesOf(assumptions));
  printWarnings(paper, withoutCauses(outcome.warnings, incomplete));
  for (const { text } of live?.caveats ?? []) for (const line of wrap(`! ${text}`, width)) print(colours.yellow(line));
  const hasOutage = violations.some(({ invariant }) => invariant === serviceKept.name);
  printCallCounts(paper, [outcome], hasOutage || outcome.warnings?.some(({ name }) => name === 'outage'));
  printAssertions(paper, [outcome]);
  printIncomplete(paper, incomplete);
  const run = live ? `live at speed ${live.speed}` : `fingerprint ${fingerprint}`;
  print(colours.dim(`seed ${seed}   ${run}   ${counts}${held}`));
  print(lastLineOf(colours, outcome, script));
}

function lastLineOf({ bold, green, yellow, red }: TextOutput['colours'], outcome: RunOutcome, script?: PreparedStory) {
  const { passed, incomplete, replay } = outcome;
  if (passed) return `${bold(green('PASSED'))}${verdictSuffix(outcome, '   ')}`;
  const word = bold(incomplete !== undefined || isEndedUndecided(outcome) ? yellow('INCOMPLETE') : red('FAILED'));
  return `${word}   ${incomplete === undefined ? `repeat: ${replay}` : describeAcceptance(incomplete, script)}`;
}

/** Formats the faults as cells, with a header. */
function faultCells(faults: readonly InjectedFault[]): string[][] {
  const rows = faults.map((fault) => [formatElapsed(fault.atMs), lengthOf(fault), touchedBy(fault), fault.what]);
  return [['FROM', 'FOR', 'AFFECTED', 'FAULT'], ...rows];
}

function lengthOf({ atMs, untilMs }: InjectedFault): string {
  if (untilMs === undefined) return 'the rest';
  return untilMs === atMs ? '-' : formatLength(untilMs - atMs);
}

function touchedBy({ touched, unit }: InjectedFault): string {
  if (touched === 0) return 'nothing';
  return `${touched.toLocaleString('en-US')} ${touched === 1 ? unit.slice(0, -1) : unit}`;
}
