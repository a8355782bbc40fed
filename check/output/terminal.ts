/** Prints the report of a check for people: the weakest point with its fix, a table, and a line for all the rest. */

import { answerLines } from '../../protocol/reasons/answer-lines.ts';
import { padColumns } from '../../protocol/text/columns.ts';
import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { describeFix, formatLine } from '../edit/fix-text.ts';
import { type ComparedFinding, type ComparedReport, conclusionOf } from '../report/base.ts';
import { leadingFindings, type RankedFinding } from '../report/certainty.ts';
import {
  acceptanceOf,
  describeChanges,
  describeEachChange,
  describeUnsimulated,
  openKeysOf,
} from './change-sentences.ts';
import { printClusterAnswer } from './cluster-answer.ts';
import { type FindingGroup, groupFindings } from './finding-groups.ts';
import { printLabelled, printParagraph, printYaml } from './paragraphs.ts';
import { matrixOf, recovers } from './result-table.ts';
import { describeChoice, describeCoverage, describeResult, detailsOf, headlineOf } from './sentences.ts';

/** What the short report shows at most. */
const shown = { gaps: 3, rows: 5, groups: 4, names: 3, keys: 6, sentences: 3 } as const;

/** How a report is printed. */
export interface TerminalOptions {
  /** Whether each finding, question and assumption is printed in full. */
  readonly showsAll?: boolean;
}

/** Prints a report. Returns whether details were left out. */
export function printCheckReport(output: TextOutput, report: ComparedReport, options: TerminalOptions = {}): boolean {
  const printer = new ReportPrinter(output, report, options);
  const { findings, questions, base, notTried, assumptions, rehearsal } = report;
  const isCompared = base?.verdict === 'found' || base?.verdict === 'nothing-found';
  const leading = leadingFindings(report);
  const isOpen = (one: ComparedFinding) => one.accepted === undefined && !leading.includes(one);
  const [first, ...further] = rehearsal ? [] : leading;
  if (rehearsal) printClusterAnswer(output, report, rehearsal);
  printer.coverage();
  printer.gaps();
  if (first !== undefined) {
    output.print('');
    printer.finding(first, 0, !isCompared ? 'Weakest point: ' : first.sinceBase === 'new' ? 'New: ' : 'Worse: ');
  }
  if (rehearsal && options.showsAll) {
    printer.sentences('Differences:', rehearsal.match.differences);
    printer.section('Findings:', leading);
  }
  if (!rehearsal && (!isCompared || options.showsAll)) printer.table();
  printer.section(isCompared ? 'Also new or worse:' : `Also found${describeOrder(leading)}:`, further);
  if (!isCompared || options.showsAll) printer.section('Questions:', questions.filter(isOpen));
  printer.sentences('Gone:', base?.gone.map(({ headline }) => headline) ?? []);
  printer.acceptance();
  printer.changes();
  printer.accepted();
  printer.sentences('Warnings:', report.warnings ?? []);
  if (options.showsAll) {
    printer.section('Unchanged:', findings.filter(isOpen));
    printer.sentences('Not tried:', notTried);
    printer.sentences('Assumed:', assumptions);
    printer.otherTargets();
  } else {
    const routine = new Set(report.routine);
    printer.sentences(
      'Not tried:',
      notTried.filter((one) => !routine.has(one)),
    );
    printer.sentences(
      'Assumed:',
      assumptions.filter((one) => !routine.has(one)),
    );
    printer.hasOmitted ||= routine.size + findings.length + questions.length > 0;
  }
  if (rehearsal) return printer.hasOmitted;
  const { red, green, yellow, bold } = output.colours;
  const paint = { passed: green, failed: red, 'not-judged': yellow }[conclusionOf(report)];
  output.print('');
  printParagraph(output, describeResult(report), 0, (text) => bold(paint(text)));
  const unsimulated = describeUnsimulated(report);
  if (unsimulated !== '') printParagraph(output, unsimulated, 0, yellow);
  return printer.hasOmitted;
}

/** Explains the ranking where a short loss stands above a longer one. */
function describeOrder([first, ...further]: readonly RankedFinding[]): string {
  if (first === undefined || first.isLasting) return '';
  const longer = further.find(({ loss, isLasting }) => loss.harsh > first.loss.harsh || isLasting);
  if (longer === undefined) return '';
  return `, by expected loss per year${first.scenario === 'rollout' && longer.scenario !== 'rollout' ? ' (rollouts happen most often)' : ''}`;
}

class ReportPrinter {
  hasOmitted = false;
  readonly #output: TextOutput;
  readonly #report: ComparedReport;
  readonly #options: TerminalOptions;

  constructor(output: TextOutput, report: ComparedReport, options: TerminalOptions) {
    this.#output = output;
    this.#report = report;
    this.#options = options;
  }

  coverage(): void {
    const { targets = [] } = this.#report;
    this.hasOmitted ||= !this.#options.showsAll && targets.some(({ isChecked }) => !isChecked);
    for (const sentence of [
      describeCoverage(this.#report),
      ...describeChoice(targets, this.#options.showsAll ? undefined : 2),
      describeChanges(this.#report),
    ])
      this.#paragraph(sentence);
  }

  /** Prints what could not be read or started. */
  gaps(): void {
    const unread = (this.#report.unread ?? []).filter(({ accepted }) => accepted === undefined);
    const others = this.#report.obstacles.filter(({ what }) => !unread.some((one) => one.what === what));
    const [some, left] = this.#first([...others, ...unread], leadingFindings(this.#report).length > 0 ? 1 : shown.gaps);
    if (some.length > 0) this.#heading('Not judged:');
    for (const [fix, alike] of Map.groupBy(some, ({ fix }) => fix)) {
      for (const { what, position } of alike) this.#paragraph(position ? `${formatLine(position)}: ${what}` : what, 2);
      this.#output.print(`      fix: ${fix}`);
    }
    if (left.length === 0) return;
    const names = [
      ...new Set(
        unread.filter(({ name }) => !some.some((one) => 'name' in one && one.name === name)).map(({ name }) => name),
      ),
    ];
    // A pull request names all that it has changed.
    const listed = listWords(names, this.#report.base === undefined ? shown.names : names.length);
    this.#paragraph(names.length === 0 ? `And ${left.length} more.` : `Also: ${listed}.`, 2);
  }

  /** Prints a finding in full. */
  finding(finding: ComparedFinding, indent: number, label = ''): void {
    const { key, position, fix, advice, accepted } = finding;
    const { bold, dim } = this.#output.colours;
    this.#paragraph(label + headlineOf(finding), indent, bold);
    this.#paragraph(`${key}, ${formatLine(position)}`, indent + 2, dim);
    for (const text of detailsOf(finding)) this.#paragraph(text, indent + 2);
    for (const line of finding.cause ? answerLines(finding.cause, this.#output.width - indent - 2) : [])
      this.#output.print(' '.repeat(indent + 2) + line);
    if (fix !== undefined) {
      this.#output.print('');
      for (const piece of describeFix(finding)) printYaml(this.#output, piece, indent + 2);
      this.#output.print('');
    }
    for (const text of [fix?.result, advice, accepted && `Accepted: ${accepted}`]) this.#paragraph(text, indent + 2);
  }

  table(): void {
    const { scenarios, matrix } = matrixOf(this.#report);
    if (this.#report.results.length === 0) return;
    const [rows, left] = this.#first(matrix, shown.rows);
    const { red, yellow, green, dim, bold } = this.#output.colours;
    const paints = { wrong: red, waiting: yellow, well: green, idle: dim };
    const [header = '', ...lines] = padColumns([
      ['FAILS FOR', ...scenarios.map(({ name }) => name)],
      ...rows.map(({ workload, cells }) => [workload, ...cells.map((cell) => cell?.short ?? '')]),
    ]);
    const starts = scenarios.map(({ name }) => header.indexOf(name));
    this.#output.print('');
    this.#output.print(bold(header));
    for (const [row, line] of lines.entries()) {
      const cells = starts.map((start, i) =>
        paints[rows[row]?.cells[i]?.look ?? 'idle'](line.slice(start, starts[i + 1])),
      );
      this.#output.print((line.slice(0, starts[0]) + cells.join('')).trimEnd());
    }
    if (left.length > 0) this.#paragraph(`And ${plural(left.length, 'more workload', 'more workloads')}.`);
    if (rows.some(({ cells }) => cells.includes(recovers)))
      this.#paragraph(`${recovers.short}: some requests can fail until Kubernetes notices a dead node.`, 0, dim);
    if (rows.some(({ cells }) => cells.some((cell) => cell?.look === 'idle' && cell.key === undefined)))
      this.#paragraph('Unlisted losses are negligible, or share a listed cause.', 0, dim);
  }

  section(heading: string, findings: readonly ComparedFinding[]): void {
    if (findings.length === 0) return;
    this.#heading(heading);
    if (this.#options.showsAll) {
      for (const [i, finding] of findings.entries()) {
        if (i > 0) this.#output.print('');
        this.finding(finding, 2);
      }
      return;
    }
    const [groups, left] = this.#first(groupFindings(findings), shown.groups);
    printLabelled(
      this.#output,
      groups.map((group) => [group.first.key, lineOf(group)]),
    );
    const keys = left.flatMap(({ first, others }) => [first, ...others].map(({ key }) => key));
    if (keys.length > 0) this.#paragraph(`Also ${listWords(keys, shown.keys)}.`, 2);
  }

  sentences(heading: string, sentences: readonly string[]): void {
    if (sentences.length === 0) return;
    this.#heading(heading);
    const [some, left] = this.#first(sentences, shown.sentences);
    for (const sentence of some) this.#paragraph(sentence, 2);
    if (left.length > 0) this.#paragraph(`And ${left.length} more.`, 2);
  }

  /** Prints the lines that accept the open deletions and changes. */
  acceptance(): void {
    const keys = openKeysOf(this.#report);
    if (keys.length === 0) return;
    this.#output.print('');
    printYaml(this.#output, acceptanceOf(keys), 0);
  }

  /** With `--all`, prints the outcome of each object that differs. */
  changes(): void {
    if (this.#options.showsAll) this.sentences('Objects that differ:', describeEachChange(this.#report));
    else this.hasOmitted ||= (this.#report.changes?.length ?? 0) > 0;
  }

  accepted(): void {
    const { findings, questions, unread = [], changes = [] } = this.#report;
    const all = [
      ...findings,
      ...questions,
      ...unread.map((one) => ({ ...one, key: one.key ?? `unread/${one.name}` })),
      ...changes.flatMap(({ notSimulated = [] }) => notSimulated),
    ];
    const lines = all.flatMap(({ key, accepted }) => (accepted === undefined ? [] : `${key}: ${accepted}`));
    this.sentences('Accepted:', [...new Set(lines)]);
  }

  otherTargets(): void {
    const { targets = [], unread = [] } = this.#report;
    const others = targets.filter(({ isChecked, name }) => !isChecked && !unread.some((one) => one.name === name));
    if (others.length > 0) this.#heading('Other targets:');
    for (const { name, command, problem } of others) {
      if (problem === undefined) this.#output.print(`  ${command}`);
      else this.#paragraph(`${name} cannot be read: ${problem.what}.`, 2);
    }
  }

  /** Splits a list into what is shown and what is only counted. */
  #first<Item>(items: readonly Item[], max: number): [some: readonly Item[], left: readonly Item[]] {
    if (this.#options.showsAll || items.length <= max) return [items, []];
    this.hasOmitted = true;
    return [items.slice(0, max), items.slice(max)];
  }

  #paragraph(text: string | undefined, indent = 0, paint?: (line: string) => string): void {
    if (text) printParagraph(this.#output, text, indent, paint);
  }

  #heading(heading: string): void {
    this.#output.print('');
    this.#output.print(this.#output.colours.bold(heading));
  }
}

/** The cost of a question is in the table. */
function lineOf({ first, others }: FindingGroup): string {
  const { headline, question, isChoice, sinceBase, loss }: RankedFinding = first;
  const isInTable = question !== undefined && !isChoice && sinceBase === undefined && loss.harsh > 0;
  const names = others.map(({ key }) => key.slice(key.indexOf('/') + 1));
  return [!isInTable && headline, question, names.length > 0 && `Likewise ${listWords(names, shown.names)}.`]
    .filter(Boolean)
    .join(' ');
}
