/** `troupe lab compare`: compares finished labs, seed by seed. */

import {
  type ComparedMeasure,
  type Comparison,
  commonSeeds,
  compareLabs,
  effectOf,
} from '../../lab/runs/compare/comparison.ts';
import { type InputDifference, inputDifferences } from '../../lab/runs/compare/lab-differences.ts';
import { type FinishedLab, readLab } from '../../lab/runs/compare/lab-file.ts';
import { seedsUntilPrecise } from '../../lab/runs/compare/precision.ts';
import { chooseMeasure } from '../../lab/runs/compare/winner.ts';
import type { StudySource } from '../../lab/runs/figures/citation.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { commonAssumptions } from '../../story/assumptions/assumption.ts';
import { printRows } from '../../story/report/console-reporter.ts';
import { commonWarnings } from '../../story/report/warning-lines.ts';
import { defineCommand, flag, positional } from '../shared/cli-command.ts';
import { printJson, terminalOutput } from '../shared/terminal.ts';
import { printComparison } from './comparison-report.ts';
import { describePrecision } from './run-combinations.ts';
import { commandOf, writeStudyFiles } from './study-files.ts';
import { parseStudyOptions, type StudyOptions, studyArgs } from './study-options.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Compares finished labs, seed by seed. The first one is the baseline. Exit code: 0 done, 1 bad input or worse with --fail-if-worse, 2 bad usage.',
  examples: `EXAMPLES

  troupe lab run shop.yaml -o before.jsonl
  troupe lab run shop.yaml -o after.jsonl      after changing the manifests, or upgrading Troupe
  troupe lab compare before.jsonl after.jsonl  is it better, and how certain is that?
  troupe lab compare before.jsonl after.jsonl --fail-if-worse
`,
  args: {
    baseline: positional('A file written by troupe lab run --output'),
    lab: positional('Another such file', { isList: true }),
    ...studyArgs,
    'fail-if-worse': flag('Fails if a lab is clearly worse than the baseline by the measure that decides'),
    json: flag('Prints the comparison as one JSON object'),
  },
  async run({ args, rawArgs }) {
    const options = parseStudyOptions(args, rawArgs);
    return compareFiles(args._.map(readLab), {
      ...options,
      failsIfWorse: args['fail-if-worse'] === true,
      asJson: args.json === true,
    });
  },
});

interface CompareOptions extends StudyOptions {
  readonly failsIfWorse: boolean;
  readonly asJson: boolean;
}

async function compareFiles(files: readonly FinishedLab[], options: CompareOptions): Promise<number> {
  const labs = files.map(({ file, trials }) => ({ name: file, trials }));
  const common = commonSeeds(labs);
  if (common.length === 0) throw noCommonSeeds(files);
  const measure = chooseMeasure(labs, options.measure);
  const { until } = options;
  const precise = until === undefined ? undefined : seedsUntilPrecise(labs, measure, until);
  const comparison = compareLabs(labs, precise === undefined ? {} : { seeds: precise });
  if (options.failsIfWorse) checkMeasured(comparison, measure);
  const played = labs.flatMap(({ trials }) => trials);
  const notes = { assumptions: commonAssumptions(played), warnings: commonWarnings(played) };
  const worse = findWorseLabs(comparison, measure);
  const output = terminalOutput(options.asJson ? process.stderr : process.stdout);
  if (options.asJson) printJson(JSON.stringify({ ...comparisonJson(comparison), measure, worse, ...notes }));
  else {
    printLabs(output, files);
    printComparison(output, comparison, measure, played);
    const failed = output.colours.bold(output.colours.red('WORSE'));
    if (options.failsIfWorse) for (const { lab, by } of worse) output.print(`${failed}   ${lab}, by ${by}`);
  }
  if (until !== undefined) output.print(describePrecision(until.text, precise));
  const fields = [{ name: 'lab', values: files.map(({ file }) => file) }];
  await writeStudyFiles(output, options, { labs, comparison, measure, fields }, sourceOf(files, options));
  return options.failsIfWorse && worse.length > 0 ? 1 : 0;
}

/** A lab that has not measured anything is never worse. @throws InputError where one has no value of the measure */
export function checkMeasured({ names, measures }: Comparison, measure: string): void {
  const { results = [] } = measures.find(({ name }) => name === measure) ?? {};
  const file = names.find((_, i) => results[i]?.centre === undefined);
  if (file === undefined) return;
  const what = `has no value of "${measure}", so --fail-if-worse has nothing to compare`;
  throw new InputError([{ file, what, fix: 'name a measure that all labs have with --measure' }]);
}

/** Returns the labs that are clearly worse than the baseline by a measure, or that clearly pass or recover less often. */
function findWorseLabs({ names, measures }: Comparison, measure: string): { lab: string; by: string }[] {
  // A recovery that never came is in no difference of times, so the shares of seeds always count.
  const deciding = measures.filter(({ name, unit }) => name === measure || unit === 'seeds');
  return names.flatMap((lab, i) => {
    const by = deciding.find((one) => effectOf(one, one.results[i]?.difference) === 'worse');
    return by === undefined ? [] : [{ lab, by: by.name }];
  });
}

/** JSON has no number for what never happened. */
function comparisonJson({ names, seeds, measures }: Comparison): object {
  const resultsOf = (measure: ComparedMeasure) =>
    measure.results.map(({ centre, difference }, i) => ({
      lab: names[i],
      value: centre === Number.POSITIVE_INFINITY ? 'never' : (centre ?? null),
      difference: difference ?? null,
      effect: effectOf(measure, difference) ?? null,
    }));
  return {
    labs: names,
    seeds,
    measures: measures.map((one) => ({ name: one.name, unit: one.unit, results: resultsOf(one) })),
  };
}

/** Prints the files, and what differs between each and the first. */
function printLabs(output: TextOutput, files: readonly FinishedLab[]): void {
  const [first, ...others] = files;
  if (first === undefined) return;
  printRows(output, [
    ['', 'LAB', 'SEEDS', 'STORY'],
    ...files.map(({ file, trials, header }, i) => [String(i + 1), file, String(trials.length), header.file]),
  ]);
  for (const [i, { header }] of others.entries()) {
    const differences = inputDifferences(first.header, header);
    if (differences.length === 0) output.print(`1 and ${i + 2} ran the same story with the same code`);
    else printDifferences(output, differences, i + 2);
  }
}

/** The most differences that are printed. */
const differencesMax = 20;

function printDifferences(output: TextOutput, differences: readonly InputDifference[], lab: number): void {
  const rows = differences.slice(0, differencesMax).map(({ what, before, after }) => [what, before, after]);
  printRows(output, [['DIFFERENT', '1', String(lab)], ...rows]);
  const left = differences.length - rows.length;
  if (left > 0) output.print(`and ${left} more`);
}

function noCommonSeeds(files: readonly FinishedLab[]): InputError {
  return new InputError(
    files.map(({ file, trials }, i) => {
      const seeds = trials.map(({ seed }) => Number(seed));
      const least = seeds.reduce((a, b) => Math.min(a, b));
      const most = seeds.reduce((a, b) => Math.max(a, b));
      const fix = 'labs are compared seed by seed: run them with the same --seeds';
      return {
        file,
        what: `has seeds ${least} to ${most}; no seed is in all labs`,
        ...(i === files.length - 1 && { fix }),
      };
    }),
  );
}

/** The labs may be from several versions; all of them are named. */
function sourceOf(files: readonly FinishedLab[], { words }: StudyOptions): StudySource {
  const all = (values: readonly string[]) => [...new Set(values)].join(' and ');
  return {
    title: all(files.map(({ header }) => header.origin?.name ?? header.file)),
    version: all(files.map(({ header }) => header.origin?.version ?? 'of unknown version')),
    code: all(files.map(({ header }) => header.code)),
    command: commandOf('compare', words),
  };
}
