/** `troupe lab run`: plays a story with many seeds on all cores, and prints the combined results. */

import { extname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { componentsOf } from '../../cluster/components.ts';
import { writeOutput } from '../../cluster/files/output-file.ts';
import type { Log } from '../../deploy/log/log.ts';
import { type OutputKind, outputKinds } from '../../engine/disk/output-kinds.ts';
import { componentCoverage } from '../../lab/runs/coverage/component-coverage.ts';
import { addCoverage } from '../../lab/runs/coverage/coverage.ts';
import { buildReport, type ReportOptions } from '../../lab/runs/report/build-report.ts';
import { coverageShare, summarizeCoverage } from '../../lab/runs/report/coverage-summary.ts';
import type { LabRun, Report } from '../../lab/runs/report/report.ts';
import { junitOf } from '../../lab/runs/trial/junit.ts';
import { runSeeds } from '../../lab/runs/trial/pool.ts';
import { ResultsFile } from '../../lab/runs/trial/results-file.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import { summarize } from '../../lab/runs/trial/summary.ts';
import type { LabWorkers } from '../../lab/runs/workers/run-on-workers.ts';
import { renderReport, WatchedRun, withoutSecrets } from '../../page/exported/report-file.ts';
import { findAnswers } from '../../page/recorded/story-answers.ts';
import { repeatedMessagesMax } from '../../replay/why/explain-run.ts';
import { linesOf } from '../../story/assumptions/assumption.ts';
import { verdictSuffix } from '../../story/assumptions/wording.ts';
import { loadStory } from '../../story/load-story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { printAssertions } from '../../story/report/assertion-lines.ts';
import { printAssumptions } from '../../story/report/assumption-lines.ts';
import { describeAcceptance, printIncomplete, withoutCauses } from '../../story/report/incomplete-lines.ts';
import { printCallCounts, printWarnings } from '../../story/report/warning-lines.ts';
import { hasFailed } from '../../story/verdict.ts';
import { untilSignal } from '../live/until-signal.ts';
import { secretsOf } from '../nats/options.ts';
import { badValue, conflictOf, isTurnedOff, parseWholeNumber } from '../shared/arguments.ts';
import { defineCommand, flag, input, option, outputFile, positional, under } from '../shared/cli-command.ts';
import { logArgs, runWithLog } from '../shared/command-log.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { changesOf, storyArgs } from '../shared/story-changes.ts';
import { printStoryWarnings } from '../shared/story-warnings.ts';
import { terminalOutput } from '../shared/terminal.ts';
import { coverageArgs, parseGapComponents, printCoverage } from './coverage.ts';
import { SeedProgress } from './progress.ts';
import { printSummary, printTitle } from './report.ts';
import { refuseForCombinations, runCombinations } from './run-combinations.ts';
import { formatSeedRange, jobsArg, parseJobs, parseSeedRange, type SeedRange, seedsOf } from './seeds.ts';
import { StatusLine, stderrStatus } from './status-line.ts';
import { checkSingleStudy, writeSingleStudy } from './study-files.ts';
import { parseStudyOptions, type StudyOptions, studyArgs } from './study-options.ts';
import { describeResult, exitCodeOfLab } from './verdict.ts';
import { checkRunsHere, parseWorkers, workersArgs } from './workers-options.ts';

/** The parsed options of the command. */
interface LabRunOptions {
  readonly range: SeedRange;
  readonly jobs: number;
  /** The run stops after this many failures. */
  readonly enough: number;
  readonly out: string | undefined;
  readonly junit: string | undefined;
  /** The files for the report. */
  readonly reports: readonly string[];
  /** Whether the report includes the smallest story for each reason to fail. */
  readonly isShrunk: boolean;
  /** Whether the invariants of every cluster are checked, as in `ObserverOptions`. */
  readonly isWatched: boolean;
  /** Whether the coverage of the statecharts is printed. */
  readonly tellsCoverage: boolean;
  /** The components whose unseen states and transitions are printed. */
  readonly gaps: readonly string[];
  /** The servers where workers wait for seeds; undefined for a lab on this machine. */
  readonly workers: LabWorkers | undefined;
  readonly log: Log;
}

/** The command. */
export const command = defineCommand({
  description:
    'Runs a story with many seeds on all cores, and prints the command that repeats each failure. Exit code: 0 all passed, 1 some failed, or bad input, 2 bad usage, 3 none failed but some are incomplete, 130 stopped by Ctrl-C before any failed.',
  examples: `EXAMPLES

  troupe lab run guestbook                                 a hundred seeds
  troupe lab run guestbook --seeds 1..1000 -o all.jsonl    resumes after Ctrl-C
  troupe lab run guestbook --report guestbook.html         with a report to browse
  troupe lab run guestbook --fail-fast --junit report.xml  for CI
  troupe lab run shop.yaml --vary cluster.nodes=5,50       which is better, and by how much?
`,
  commonOptions: ['seeds', 'set', 'vary', 'report', 'output'],
  args: {
    story: input(positional('A story file, an experiment or manifests, as for troupe run', { isList: true })),
    ...under('seed', {
      seeds: option('FIRST..LAST', 'The seeds to run (default: 1..100)'),
      jobs: jobsArg,
      'fail-fast': flag('Stops at the first seed that fails'),
      'stop-after': option('N', 'Stops after N failed seeds'),
    }),
    ...storyArgs,
    ...under('comparison', {
      vary: option('PATH=A,B', 'Runs each of these values with the same seeds, and compares them; may be repeated'),
      ...studyArgs,
    }),
    ...under('output', {
      output: outputFile(
        option('FILE', 'Appends each result to this JSONL file, and skips the seeds it already has', {
          alias: 'o',
        }),
        (path, args) => (args.vary === undefined ? [{ path, kind: outputKinds.labResults }] : []),
      ),
      junit: outputFile(option('FILE', 'Writes a JUnit report'), outputKinds.junit),
      report: outputFile(
        option('FILE', 'Writes a report as .html or .json; may be repeated (docs/reference/report.md)'),
        (path) => [{ path, kind: reportFormatOf(path).kind }],
      ),
      'no-shrink': flag('Does not shrink failing stories for the report, which saves up to 300 runs'),
    }),
    ...coverageArgs,
    ...logArgs,
    ...workersArgs('seeds'),
  },
  async run({ args, rawArgs }) {
    const options = {
      range: parseSeedRange(args.seeds ?? '1..100'),
      jobs: parseJobs(args.jobs),
      enough: parseFailureLimit(args['fail-fast'] === true, args['stop-after']),
      out: args.output,
      junit: args.junit,
      reports: repeatedValues(rawArgs, 'report'),
      isShrunk: !isTurnedOff(args, 'shrink'),
      isWatched: !isTurnedOff(args, 'invariants'),
      tellsCoverage: args.coverage === true,
      gaps: repeatedValues(rawArgs, 'never-seen'),
      workers: parseWorkers(args, repeatedValues(rawArgs, 'include'), 'troupe lab run'),
    };
    const vary = repeatedValues(rawArgs, 'vary');
    const study = parseStudyOptions(args, rawArgs);
    const set = changesOf(args, rawArgs);
    const logOptions = { fields: { lab: args._.join(' ') }, secrets: secretsOf(args) };
    if (vary.length > 0) {
      refuseForCombinations(args);
      return runWithLog(args, logOptions, ({ log }) =>
        runCombinations(args._, vary, { ...options, ...study, set, log }),
      );
    }
    checkSingleStudy(study);
    const script = loadStory(args._, { set });
    if (options.reports.length > 0) checkRunsHere(script.story, '--report', 'omit it');
    const gaps = parseGapComponents(options.gaps, script.story);
    printStoryWarnings(script);
    // The command that repeats a seed must check no more than this run does.
    const command = options.isWatched ? script.command : `${script.command} --no-invariants`;
    return runWithLog(args, logOptions, ({ log }) =>
      runExperiment({ ...script, command }, { ...options, gaps, log }, study),
    );
  },
});

function parseFailureLimit(isFirst: boolean, text: string | undefined): number {
  if (isFirst && text !== undefined) throw conflictOf('fail-fast', 'stop-after');
  return isFirst ? 1 : (parseWholeNumber('stop-after', text, 1) ?? Number.POSITIVE_INFINITY);
}

/** Plays the seeds that have no result yet, and prints the results of all. Returns the exit code. */
async function runExperiment(story: PreparedStory, options: LabRunOptions, study: StudyOptions): Promise<number> {
  const { range, out, junit, reports, isWatched } = options;
  const results = out === undefined ? undefined : ResultsFile.open(out, { script: story, isWatched });
  const trials = (results?.known ?? []).filter(({ seed }) => Number(seed) >= range.from && Number(seed) <= range.to);
  const output = terminalOutput();
  const { print, colours } = output;
  printTitle(output, story, formatSeedRange(range));
  if (trials.length > 0) print(colours.dim(`${trials.length} of them are already in ${out}`));
  try {
    await playRemaining(
      { ...story, skipsFingerprint: !showsFingerprints(options, study) },
      options,
      trials,
      (trial) => {
        trials.push(trial);
        results?.add(trial);
      },
    );
  } finally {
    results?.close();
  }
  const finished = new Set(trials.map(({ seed }) => seed));
  const notRun = seedsOf(range, (seed) => finished.has(seed));
  if (junit !== undefined) writeOutput(junit, outputKinds.junit, junitOf(story, trials, notRun));
  const summary = summarize(trials);
  const { definitions } = componentsOf(story.story.cluster?.addons);
  const exercises = componentCoverage(addCoverage(trials.map(({ coverage = {} }) => coverage)), definitions);
  const exercised = summarizeCoverage(exercises);
  printSummary(output, story, { ...summary, exercised: coverageShare(exercised) });
  if (options.tellsCoverage || options.gaps.length > 0) printCoverage(output, exercises, options);
  const missing = range.to - range.from + 1 - trials.length;
  options.log.write('info', `${summary.failed} of ${trials.length} seeds failed, ${missing} were not run`);
  if (reports.length > 0) {
    const played = { preparedStory: story, seeds: formatSeedRange(range), missing, summary, exercised };
    const how = { trials, isWatched, shouldShrink: options.isShrunk, jobs: options.jobs };
    const note =
      options.isShrunk && summary.failed > 0 ? ' (ready now; shrunk stories follow, and Ctrl-C skips them)' : '';
    await writeReport(reports, played, how, () => print(colours.dim(`report: ${reports.join(', ')}${note}`)));
  }
  await writeSingleStudy(output, story, trials, study);
  // Only when all seeds are played is it certain that none of them showed it.
  const unseen = missing > 0 ? [] : summary.sometimes.filter((one) => one.trials === 0).map(({ what }) => what);
  const { failed, assumptions, warnings, incomplete } = summary;
  const suffix = verdictSuffix(summary, ', ');
  if (suffix !== '') print('');
  printAssumptions(output, linesOf(withoutCauses(assumptions, incomplete)));
  printWarnings(output, withoutCauses(warnings, incomplete));
  printCallCounts(output, trials);
  printAssertions(output, trials);
  printIncomplete(output, incomplete);
  const accepted = incomplete && { trials: incomplete.trials, acceptance: describeAcceptance(incomplete, story) };
  const result = { failed, played: trials.length, missing, incomplete: accepted, unseen, suffix };
  print(describeResult(colours, result));
  return exitCodeOfLab(result);
}

/** Returns whether anybody reads the fingerprints of the trials. The terminal does not show them. */
function showsFingerprints(
  { out, junit, reports, workers, log }: LabRunOptions,
  { csv, plots }: StudyOptions,
): boolean {
  return (out ?? junit ?? reports[0] ?? workers ?? csv ?? plots) !== undefined || log.isOn('warn');
}

/** Plays the seeds without a trial, until enough have failed or the process is asked to end. */
async function playRemaining(
  story: PreparedStory,
  { range, jobs, enough, isWatched, workers, log }: LabRunOptions,
  finished: readonly Trial[],
  keep: (trial: Trial) => void,
): Promise<void> {
  const finishedSeeds = new Set(finished.map(({ seed }) => seed));
  const remaining = seedsOf(range, (seed) => finishedSeeds.has(seed));
  const count = range.to - range.from + 1 - finishedSeeds.size;
  let failed = finished.filter(hasFailed).length;
  if (count === 0 || failed >= enough) return;
  const progress = new SeedProgress(stderrStatus, count, log);
  await untilSignal(async (interrupted) => {
    const satisfied = new AbortController();
    const take = (trial: Trial) => {
      keep(trial);
      progress.countTrial(trial);
      if (hasFailed(trial)) failed += 1;
      if (failed >= enough) satisfied.abort();
    };
    const signal = AbortSignal.any([interrupted, satisfied.signal]);
    const job = { script: story, isWatched };
    if (workers === undefined) {
      await runSeeds(job, remaining, { jobs: Math.min(jobs, count), signal, onTrial: take });
      return;
    }
    // Imported only here, so that a lab on this machine starts without it.
    const { runSeedsOnWorkers } = await import('../../lab/runs/workers/run-on-workers.ts');
    const onNotice = (text: string) => progress.printNotice(text);
    await runSeedsOnWorkers(job, remaining, { ...workers, signal, onTrial: take, onNotice });
  });
  progress.end();
}

/** A form in which a report is written. */
interface ReportFormat {
  readonly kind: OutputKind;
  readonly format: (report: Report, runs: readonly WatchedRun[]) => string;
}

/** Returns the format that a file's extension asks for. @throws UsageError */
function reportFormatOf(file: string): ReportFormat {
  if (extname(file) === '.html') return { kind: outputKinds.page, format: renderReport };
  if (extname(file) !== '.json') throw badValue('report', 'an .html or .json file', file, 'change the extension');
  return { kind: outputKinds.labReport, format: (report, runs) => `${JSON.stringify(withoutSecrets(report, runs))}\n` };
}

/**
 * Builds the report and writes it, with its progress in the status line.
 *
 * `onWritten` is called once it can be opened. After Ctrl-C the report stays as complete as it is by then.
 */
async function writeReport(
  files: readonly string[],
  played: LabRun,
  how: Pick<ReportOptions, 'trials' | 'isWatched' | 'shouldShrink' | 'jobs'>,
  onWritten: () => void,
): Promise<void> {
  const line = new StatusLine(stderrStatus);
  const runs: WatchedRun[] = [];
  const watch = (story: PreparedStory) => {
    const run = new WatchedRun(story);
    runs.push(run);
    return run;
  };
  const explain = (story: PreparedStory, { messages }: Trial) =>
    messages > repeatedMessagesMax ? [] : findAnswers(story);
  await untilSignal(async (signal) => {
    const options = {
      ...how,
      signal,
      explain,
      onProgress: (text: string) => line.update(text),
      watch,
    };
    let isFirst = true;
    for await (const report of buildReport(played, options)) {
      for (const file of files) {
        const { kind, format } = reportFormatOf(file);
        writeOutput(file, kind, format(report, runs));
      }
      if (isFirst) {
        line.end();
        onWritten();
      }
      isFirst = false;
      // Only the event loop notices Ctrl-C.
      await setImmediate();
    }
  });
  line.end();
}
