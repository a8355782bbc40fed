/** Prints the results of a lab: the faults, the measurements and the failures. */

import { formatAmount } from '../../lab/runs/compare/format-amount.ts';
import type { Distribution, FailureGroup, Summary } from '../../lab/runs/trial/summary.ts';
import { showControls } from '../../protocol/text/control-characters.ts';
import { plural } from '../../protocol/text/counts.ts';
import { formatElapsed, formatLength, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import { type PreparedStory, replayCommand } from '../../story/prepared-story.ts';
import { printRows } from '../../story/report/console-reporter.ts';
import { optionOf } from '../../story/variant-choice.ts';

/** The most groups of failures that are printed. Nobody reads a hundred of them. */
const maxGroups = 10;
/** The most causes that are printed for a group. */
const maxCauses = 5;

/** Prints the name, description, file and settings of a story. */
export function printTitle(
  { print, width, colours }: TextOutput,
  { story, file, set }: PreparedStory,
  seeds: string,
): void {
  const options = set.map((one) => optionOf(one));
  print(`${colours.bold(story.name)}  ${colours.dim([file, seeds, ...options].join('  '))}`);
  if (story.about !== undefined) for (const line of wrap(story.about, Math.min(width, 100))) print(line);
}

/** The summary of all trials, and the coverage. */
interface SummaryWithCoverage extends Summary {
  /** The share of all states and transitions that were exercised, from 0 to 1. */
  readonly exercised: number;
}

/** Prints the whole summary except for the final result line. */
export function printSummary(output: TextOutput, story: PreparedStory, summary: SummaryWithCoverage): void {
  const { faults, measures, waits, sometimes, failures, played, messages, virtualMs, score, exercised } = summary;
  const counted = (count: number) => count.toLocaleString('en-US');
  printTable(output, [
    ['INJECTED', 'TIMES', 'SEEDS', 'AFFECTED'],
    ...faults.map(({ what, times, trials, touched, unit, idle }) => {
      const none = idle === 0 ? '' : `; ${counted(idle)} had no effect`;
      return [what, counted(times), counted(trials), `${counted(touched)} ${unit}${none}`];
    }),
  ]);
  printTable(output, [['MEASURED', 'SEEDS', 'MEDIAN', 'P90', 'P99', 'WORST'], ...measures.map(distributionRow)]);
  const { unrecoveredAfterMs } = summary;
  const never =
    unrecoveredAfterMs === undefined
      ? []
      : [
          `"never" means not before the story ended, as little as ${formatLength(unrecoveredAfterMs)} after its last fault. A later "end" gives the cluster more time.`,
        ];
  for (const line of [...never, ...waits]) for (const part of wrap(line, output.width)) output.print(part);
  printTable(output, [
    ['SOMETIMES', 'SEEDS'],
    ...sometimes.map(({ what, trials }) => [what, trials === 0 ? 'none' : counted(trials)]),
  ]);
  for (const group of failures.slice(0, maxGroups)) printFailure(output, story, group);
  const remaining = failures.slice(maxGroups);
  if (remaining.length > 0) {
    const seeds = remaining.reduce((sum, group) => sum + group.seeds.length, 0);
    output.print(`  and ${seeds} failed for ${remaining.length} other reasons`);
  }
  output.print('');
  const counts = `${played === 1 ? '1 seed' : `${counted(played)} seeds`}, ${counted(messages)} messages in ${formatElapsed(virtualMs)} of virtual time`;
  output.print(output.colours.dim(counts));
  const seen = `${formatAmount('share', exercised)} of the components' states and transitions were reached`;
  output.print(`resilience score ${formatAmount('share', score.share)}   ${output.colours.dim(seen)}`);
}

function printTable(output: TextOutput, rows: readonly (readonly string[])[]): void {
  if (rows.length > 1) printRows(output, rows);
}

function distributionRow({ name, unit, trials, median, p90, p99, worst, worstSeed }: Distribution): string[] {
  const cells = [median, p90, p99, worst].map((value) => formatAmount(unit, value));
  return [name, String(trials), ...cells.slice(0, -1), `${cells.at(-1)} (seed ${worstSeed})`];
}

function printFailure(
  { print, width, colours }: TextOutput,
  story: PreparedStory,
  { what, seeds, causes = [] }: FailureGroup,
): void {
  const [smallest = 0] = seeds;
  const head = `${plural(seeds.length, 'seed', 'seeds')}: `;
  const [first = '', ...rest] = wrap(head + what, Math.max(30, width - 2));
  print('');
  print(colours.red(`✗ ${first}`));
  for (const line of rest) print(colours.red(`  ${line}`));
  for (const cause of causes.slice(0, maxCauses)) {
    const example = cause.seeds[0] === smallest ? '' : ` (seed ${cause.seeds[0]})`;
    for (const line of wrap(showControls(`in ${cause.seeds.length}, ${cause.what}${example}`), width - 4))
      print(`    ${line}`);
  }
  if (causes.length > maxCauses) print(`    and ${causes.length - maxCauses} other causes`);
  print(`  repeat: ${replayCommand({ ...story, seed: smallest })}`);
}
