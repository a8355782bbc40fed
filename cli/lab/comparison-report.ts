/** Prints a comparison of labs: each measure, the best lab, and what it costs. */

import {
  type ComparedMeasure,
  type Comparison,
  effectOf,
  type MeasureResult,
  type PairedDifference,
} from '../../lab/runs/compare/comparison.ts';
import { formatAmount, formatDifference } from '../../lab/runs/compare/format-amount.ts';
import { seedsMin } from '../../lab/runs/compare/precision.ts';
import { findWinner, type Winner } from '../../lab/runs/compare/winner.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { commonAssumptions, linesOf } from '../../story/assumptions/assumption.ts';
import { printAssumptions } from '../../story/report/assumption-lines.ts';
import { printRows } from '../../story/report/console-reporter.ts';
import { printIncomplete, withoutCauses } from '../../story/report/incomplete-lines.ts';
import { commonWarnings, printWarnings } from '../../story/report/warning-lines.ts';
import { commonIncomplete } from '../../story/verdict.ts';

/** Prints all measures, and which lab is the best by one of them. */
export function printComparison(
  output: TextOutput,
  comparison: Comparison,
  measure: string,
  trials: readonly Trial[],
): void {
  const { print, colours } = output;
  for (const one of comparison.measures) if (saysSomething(one) || one.name === measure) printMeasure(output, one);
  const winner = findWinner(comparison, measure);
  print('');
  const incomplete = commonIncomplete(trials);
  printAssumptions(output, linesOf(withoutCauses(commonAssumptions(trials), incomplete)));
  printWarnings(output, withoutCauses(commonWarnings(trials), incomplete));
  printIncomplete(output, incomplete);
  if (winner !== undefined) printWinner(output, winner);
  const count = comparison.seeds.length;
  print(colours.dim(`${count === 1 ? '1 seed' : `${count} seeds`} each, compared in pairs`));
  if (count < seedsMin) print(`with fewer than ${seedsMin} seeds the intervals are too narrow: run more`);
}

/** That all seeds passed or recovered says nothing. */
function saysSomething({ unit, results }: ComparedMeasure): boolean {
  return unit !== 'seeds' || results.some(({ values }) => values.includes(0));
}

function printMeasure(output: TextOutput, measure: ComparedMeasure): void {
  const { name, unit, results } = measure;
  const centre = unit === 'seeds' ? 'SEEDS' : 'MEDIAN';
  printRows(output, [
    [name.toUpperCase(), centre, 'DIFFERENCE', '95% INTERVAL', ''],
    ...results.map((result, i) => [String(i + 1), ...cellsOf(measure, result, i === 0 ? 'the baseline' : '')]),
  ]);
}

function cellsOf(measure: ComparedMeasure, { centre, difference, values }: MeasureResult, role: string): string[] {
  const { unit } = measure;
  const never = values.filter((value) => value === Number.POSITIVE_INFINITY).length;
  const note = never === 0 ? '' : `never with ${never === 1 ? '1 seed' : `${never} seeds`}`;
  const median = centre === undefined ? '-' : formatAmount(unit, centre);
  if (difference === undefined) return [median, '-', '-', joinNotes(role, note)];
  const effect = effectOf(measure, difference) ?? 'no clear difference';
  return [median, formatDifference(unit, difference.mean), intervalOf(unit, difference), joinNotes(effect, note)];
}

function joinNotes(...notes: readonly string[]): string {
  return notes.filter((note) => note !== '').join('; ');
}

function intervalOf(unit: ComparedMeasure['unit'], { low, high }: PairedDifference): string {
  return `${formatDifference(unit, low)} to ${formatDifference(unit, high)}`;
}

function printWinner({ print, colours }: TextOutput, { measure, lab, equals, costs, gains }: Winner): void {
  const { difference } = measure.results[lab] ?? {};
  const head = colours.bold(colours.green('BEST'));
  const by = `by ${measure.name}`;
  if (equals.length === measure.results.length - 1) print(`${colours.bold('NO CLEAR ANSWER')}   ${by}`);
  else if (difference === undefined) print(`${head}    1, the baseline, ${by}`);
  else print(`${head}    ${lab + 1} ${by}: ${describeDifference(measure, difference)}`);
  if (equals.length > 0 && equals.length < measure.results.length - 1)
    print(`        maybe as good: ${equals.map((other) => other + 1).join(', ')}`);
  for (const [word, changed] of [
    ['costs', costs],
    ['gains', gains],
  ] as const) {
    for (const one of changed) {
      const change = one.results[lab]?.difference;
      if (change !== undefined) print(`${word}   ${one.name}: ${describeDifference(one, change)}`);
    }
  }
}

function describeDifference({ unit }: ComparedMeasure, difference: PairedDifference): string {
  return `${formatDifference(unit, difference.mean)} (${intervalOf(unit, difference)})`;
}
