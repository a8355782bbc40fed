/** Tells a test to people. Plans that pass are only counted. */

import type { CommandForPlan } from '../../lab/controller/describe-error.ts';
import { errorSignature } from '../../lab/controller/judge.ts';
import { detailOf, listPlans, planName, sortPlans, type TestPlan } from '../../lab/controller/plan.ts';
import type { PlanResult } from '../../lab/controller/play.ts';
import type { ProgramCoverage } from '../../lab/controller/processes/go-coverage.ts';
import {
  describeAlike,
  describeMasks,
  describePlans,
  describeReference,
  describeResult,
  describeUnfinished,
  describeUnplayed,
  describeWarnings,
  isIntermittent,
  wordForTest,
} from '../../lab/controller/report.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { formatColumns } from '../shared/columns.ts';
import type { TestOutcome, TestReporter } from './test-reporter.ts';

/** Functions that are named of those that no run has entered. */
const shownFunctions = 12;

/** Returns a reporter that prints lines. */
export function textReporter({ print, colours }: TextOutput, again: CommandForPlan): TestReporter {
  const printDim = (lines: readonly string[]) => {
    for (const line of lines) print(colours.dim(line));
  };
  const shown = new Set<string>();
  return {
    learnt: (reference, runs, ms) => {
      print(`learned  ${describeReference(reference)}   ${colours.dim(`${Math.round(ms / 1000)} s`)}`);
      printDim(describeMasks([...reference.masked]));
      printDim([...describeUnfinished(runs), ...describeWarnings(runs).map((line) => `         ${line}`)]);
    },
    masked: (masks) => printDim(['         these also vary between runs:', ...describeMasks(masks)]),
    begin: (chosen, goesOn) => {
      print(`plans    ${describePlans(chosen)}`);
      if (goesOn > 0) print(`         resuming after ${goesOn} of ${chosen.plans.length} plans; --fresh starts over`);
    },
    list: (chosen, all) => {
      print(`plans    ${describePlans(chosen)}`);
      for (const line of listLines(sortPlans(chosen.plans), all)) print(`  ${line}`);
      if (chosen.plans.length === 0) return;
      print('--plan takes a name or a number. In scripts use names: numbers change with what the controller writes.');
    },
    result: (reference, result, page) => {
      const { verdict } = result;
      if (verdict !== 'failed' && verdict !== 'unsure') return;
      // The end lists the plans that fail as one that was shown.
      if (verdict === 'failed' && shown.size === shown.add(errorSignature(result.errors)).size) return;
      const [title = '', ...lines] = describeResult(reference, result, again);
      const mark = verdict === 'failed' ? colours.red('✗') : colours.yellow('?');
      const caveat = result.isNatural === true ? 'also happens without a fault' : 'intermittent';
      const note = verdict === 'failed' ? '' : `   ${caveat}`;
      if (page !== undefined) lines.push(`    page:     ${page}`);
      print(['', `${mark} ${colours.bold(title)}${note}`, ...lines].join('\n'));
    },
    end: (outcome) => {
      const { results, planned, coverage } = outcome;
      const colour = { FAILED: colours.red, PASSED: colours.green, ENDED: String };
      const word = wordForTest(results, planned);
      print('');
      for (const line of describeAlike(results)) print(line);
      printDim([...describeUnplayed(results), ...(coverage === undefined ? [] : describeCoverage(coverage))]);
      print(`${colours.bold(colour[word](word))}   ${describeCounts(outcome)}`);
      if (results.length < planned) print('Run the same command again to resume with the remaining plans.');
      else if (word === 'ENDED' && results.some(isIntermittent))
        print(
          'A fault led to a wrong state, but not every time. Look for a race, or raise --settle on a busy machine.',
        );
      else if (word === 'ENDED') print('No plan passed, so this test says nothing about faults.');
    },
  };
}

function describeCounts({ results, planned }: TestOutcome): string {
  const countOf = (verdict: PlanResult['verdict']) => results.filter((one) => one.verdict === verdict).length;
  const failed = countOf('failed');
  const unsure = countOf('unsure');
  const notPlayed = planned - results.length + countOf('not played');
  const rest = `${unsure === 0 ? '' : `   ${unsure} unsure`}   ${notPlayed} not run`;
  return `${failed > 0 ? failed : planned - notPlayed - unsure} of ${planned} plans${rest}`;
}

/** Returns a line for each plan: its number and its name, which `--plan` takes, and what these do not say. */
function listLines(plans: readonly TestPlan[], all: readonly TestPlan[]): string[] {
  const listed = listPlans(plans, all);
  return formatColumns(plans.map((plan, i) => [listed[i]?.number ?? '', planName(plan), detailOf(plan)]));
}

/** Describes what of its own code the program has run, and which functions need another workload. */
function describeCoverage({ folder, statements, problem, missed }: ProgramCoverage): string[] {
  if (statements === undefined) return [`coverage unknown: ${problem}; the raw data is in ${folder}`];
  const { all, byWorkload, covered } = statements;
  const shareOf = (part: number) => `${((100 * part) / Math.max(1, all)).toFixed(1)}%`;
  const more = missed.length - shownFunctions;
  return [
    `coverage ${shareOf(byWorkload)} of the program's own statements by the workload, ${shareOf(covered)} with the plans`,
    ...(missed.length === 0 ? [] : ['         no run reached these functions; extend the workload to test them:']),
    ...missed.slice(0, shownFunctions).map((name) => `           ${name}`),
    ...(more > 0 ? [`           and ${more} more`] : []),
    `         full profile: go tool cover -func=${folder}/coverage.txt`,
  ];
}
