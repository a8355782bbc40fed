/** `troupe lab run --vary`: plays every combination of settings with the same seeds, and compares them. */

import type { Log } from '../../deploy/log/log.ts';
import { CollectedTrials } from '../../lab/runs/compare/collected-trials.ts';
import { compareLabs } from '../../lab/runs/compare/comparison.ts';
import {
  type Combination,
  loadCombinations,
  parseVariedFields,
  type VariedField,
  variedVariants,
} from '../../lab/runs/compare/varied-fields.ts';
import { chooseMeasure } from '../../lab/runs/compare/winner.ts';
import { playCombinations } from '../../lab/runs/trial/pool.ts';
import { ResultsFile } from '../../lab/runs/trial/results-file.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { TrialJob } from '../../lab/runs/trial/worker.ts';
import type { LabWorkers } from '../../lab/runs/workers/run-on-workers.ts';
import { printRows } from '../../story/report/console-reporter.ts';
import { interruptedExitCode, untilSignal } from '../live/until-signal.ts';
import { conflictOf } from '../shared/arguments.ts';
import { printStoryWarnings } from '../shared/story-warnings.ts';
import { terminalOutput } from '../shared/terminal.ts';
import { printComparison } from './comparison-report.ts';
import { SeedProgress } from './progress.ts';
import { printTitle } from './report.ts';
import { formatSeedRange, type SeedRange, seedsOf } from './seeds.ts';
import { stderrStatus } from './status-line.ts';
import { commandOf, ownSource, writeStudyFiles } from './study-files.ts';
import type { StudyOptions } from './study-options.ts';

/** Options for playing combinations. */
export interface CombinationOptions extends StudyOptions {
  readonly range: SeedRange;
  readonly jobs: number;
  readonly isWatched: boolean;
  /** `study.jsonl`: the results of the first combination are in `study-1.jsonl`. */
  readonly out: string | undefined;
  readonly set: readonly string[];
  /** The workers that play the seeds; undefined for this machine. */
  readonly workers: LabWorkers | undefined;
  readonly log: Log;
}

/** Options that are about one story. */
const singleOptions = ['fail-fast', 'stop-after', 'junit', 'report', 'coverage', 'never-seen'] as const;

/** Refuses options that do not go with `--vary`. @throws UsageError */
export function refuseForCombinations(args: Partial<Record<(typeof singleOptions)[number], unknown>>): void {
  const found = singleOptions.find((name) => args[name] !== undefined && args[name] !== false);
  if (found !== undefined) throw conflictOf(found, 'vary');
}

/** Plays all combinations, and prints their comparison. Returns the exit code. */
export async function runCombinations(
  files: readonly string[],
  vary: readonly string[],
  options: CombinationOptions,
): Promise<number> {
  const fields = parseVariedFields(vary.map((one) => (one === 'variants' ? variedVariants(files) : one)));
  const combinations = loadCombinations(files, fields, options.set);
  const [first] = combinations;
  if (first === undefined) return 0;
  printStoryWarnings(first.story);
  const output = terminalOutput();
  const seeds = `${formatSeedRange(options.range)} for each of ${combinations.length} combinations`;
  printTitle(output, { ...first.story, set: options.set }, seeds);
  printRows(output, [['', ...fields.map(({ name }) => name)], ...combinations.map(rowOf)]);
  const { labs, precise } = await playAll(combinations, options);
  const comparison = compareLabs(labs, precise === undefined ? {} : { seeds: precise });
  if (comparison.seeds.length === 0) {
    output.print('no seed was run with all combinations');
    return interruptedExitCode;
  }
  const measure = chooseMeasure(labs, options.measure);
  printComparison(
    output,
    comparison,
    measure,
    labs.flatMap(({ trials }) => trials),
  );
  if (options.until !== undefined) output.print(describePrecision(options.until.text, precise));
  const study = { labs, comparison, measure, fields: fields.map(toColumn(combinations)) };
  await writeStudyFiles(output, options, study, ownSource(first.story.story.name, commandOf('run', options.words)));
  const { from, to } = options.range;
  return precise === undefined && comparison.seeds.length < to - from + 1 ? interruptedExitCode : 0;
}

function rowOf({ values }: Combination, i: number): string[] {
  return [String(i + 1), ...values];
}

/** Returns a field with its value in each combination. */
function toColumn(combinations: readonly Combination[]) {
  return ({ name }: VariedField, i: number) => ({ name, values: combinations.map(({ values }) => values[i] ?? '') });
}

/** Says how many seeds were enough for the precision that was asked for. */
export function describePrecision(width: string, precise: number | undefined): string {
  return precise === undefined
    ? `the intervals are not yet narrower than ${width}: run more seeds`
    : `the intervals are narrower than ${width} after ${precise} seeds`;
}

/** Plays all seeds that have no result yet, until the answer is precise enough or the process is asked to end. */
async function playAll(combinations: readonly Combination[], options: CombinationOptions): Promise<CollectedTrials> {
  const { range, jobs, isWatched, out, log } = options;
  const tasks = combinations.map(({ story }): TrialJob => ({ script: story, isWatched }));
  const files = out === undefined ? [] : tasks.map((task, i) => ResultsFile.open(numbered(out, i + 1), task));
  const names = combinations.map(({ values }) => values.join(', '));
  const collected = new CollectedTrials(
    names,
    files.map(({ known }) => known),
    options,
  );
  const { missing } = collected;
  if (collected.precise !== undefined || missing === 0) return collected;
  const progress = new SeedProgress(stderrStatus, missing, log);
  const enough = new AbortController();
  let mistake: unknown;
  const keep = (story: number, trial: Trial) => {
    files[story]?.add(trial);
    progress.countTrial(trial);
    try {
      collected.add(story, trial);
    } catch (error) {
      mistake = error;
    }
    if (collected.precise !== undefined || mistake !== undefined) enough.abort();
  };
  await untilSignal(async (interrupted) => {
    const signal = AbortSignal.any([interrupted, enough.signal]);
    const isKnown = (story: number, seed: number) => collected.has(story, seed);
    if (options.workers === undefined) {
      const parallel = Math.min(jobs, missing);
      await playCombinations(tasks, seedsOf(range), { parallel, signal, isKnown, onTrial: keep });
      return;
    }
    // Each combination is a lab of its own, and the workers take turns.
    const { runSeedsOnWorkers, withoutRepeats } = await import('../../lab/runs/workers/run-on-workers.ts');
    const lab = { ...options.workers, signal, onNotice: withoutRepeats((text) => progress.printNotice(text)) };
    const missingSeeds = (story: number) => seedsOf(range, (seed) => isKnown(story, seed));
    await Promise.all(
      tasks.map((job, i) => runSeedsOnWorkers(job, missingSeeds(i), { ...lab, onTrial: (trial) => keep(i, trial) })),
    );
  });
  progress.end();
  for (const file of files) file.close();
  if (mistake !== undefined) throw mistake;
  return collected;
}

/** `study.jsonl` becomes `study-3.jsonl`. */
function numbered(file: string, number: number): string {
  return file.replace(/(\.\w+)?$/, `-${number}$1`);
}
