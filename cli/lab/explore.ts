/** `troupe lab explore`: injects random faults into a cluster, and keeps the stories that lead to something new. */

import { stripVTControlCharacters } from 'node:util';
import { componentsOf } from '../../cluster/components.ts';
import { appendOutput } from '../../cluster/files/output-file.ts';
import type { Log } from '../../deploy/log/log.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { componentCoverage } from '../../lab/runs/coverage/component-coverage.ts';
import { type BaseStory, defaultBaseStory, loadBaseStory } from '../../lab/runs/explore/base-story.ts';
import { withoutSecrets } from '../../lab/runs/explore/exploration-folder.ts';
import { Search } from '../../lab/runs/explore/search.ts';
import type { LabWorkers } from '../../lab/runs/workers/run-on-workers.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { plural } from '../../protocol/text/counts.ts';
import { verdictSuffix } from '../../story/assumptions/wording.ts';
import { searchedFaults } from '../../story/format/story.ts';
import { describeAcceptance } from '../../story/report/incomplete-lines.ts';
import { untilSignal } from '../live/until-signal.ts';
import { secretsOf } from '../nats/options.ts';
import { conflictOf, isTurnedOff, parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, input, option, outputFolder, under } from '../shared/cli-command.ts';
import { logArgs, runWithLog } from '../shared/command-log.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { storyArgs } from '../shared/story-changes.ts';
import { terminalOutput } from '../shared/terminal.ts';
import { parsePositiveDuration } from '../trace/units.ts';
import { coverageArgs, parseGapComponents, printCoverage } from './coverage.ts';
import {
  type ExplorationLimits,
  ExplorationProgress,
  printEffort,
  printFinding,
  printOldFindings,
} from './exploration-progress.ts';
import { printIgnoredClaims, printLines, printReach } from './exploration-reach.ts';
import { summaryOfSearch } from './search-summary.ts';
import { jobsArg, parseJobs } from './seeds.ts';
import { stderrStatus } from './status-line.ts';
import { describeSearch, exitCodeOfSearch } from './verdict.ts';
import { parseWorkers, workersArgs } from './workers-options.ts';

/** The parsed options of the command. */
interface ExploreOptions extends ExplorationLimits {
  readonly jobs: number;
  readonly workers: LabWorkers | undefined;
  readonly out: string;
  readonly seed: string;
  readonly isGuided: boolean;
  readonly isShrinking: boolean;
  readonly tellsCoverage: boolean;
  /** The file of the job's summary in GitHub Actions. */
  readonly summary: string | undefined;
  readonly gaps: readonly string[];
  readonly log: Log;
}

/** The command. */
export const command = defineCommand({
  description:
    'Searches for faults that break the workloads of a story, or Kubernetes itself, and builds on those that reach new behaviour. Each failure is saved as a story in the folder findings. Exit code: 0 nothing failed, 1 something failed, nothing may have a fault, or bad input, 2 bad usage, 3 incomplete, 130 stopped by Ctrl-C, or before a run finished.',
  examples: `EXAMPLES

  troupe lab explore                         breaks Kubernetes for ten minutes
  troupe lab explore my-world.yaml --for 8h  breaks the workloads of your story overnight
  troupe run explored/findings/NAME.yaml     repeats a failure
`,
  args: {
    world: input({
      type: 'positional',
      description:
        'A story with the cluster, objects, traffic and expectations to use, or manifests; its own faults are only hints',
      required: false,
      isList: true,
    }),
    ...under('search', {
      for: option('TIME', 'How long to explore, including shrinking (default: 10m)'),
      runs: option('N', 'The number of runs, instead of a duration'),
      jobs: jobsArg,
      seed: option(
        'N',
        'The seed of the search and of its first cluster; with --runs and --jobs 1 the search repeats exactly (default: 1)',
      ),
      faults: option('KINDS', `The kinds of faults for workloads, with commas: default, ${searchedFaults.join(', ')}`),
      set: storyArgs.set,
      'no-guidance': flag('Draws each run independently, for comparison'),
    }),
    ...under('output', {
      output: outputFolder(
        option('DIR', 'The folder for the stories; the search resumes from those it has (default: explored)', {
          alias: 'o',
        }),
      ),
      github: flag("Adds the result to the job's summary in GitHub Actions"),
      'no-shrink': flag('Does not shrink failing stories'),
    }),
    ...coverageArgs,
    ...logArgs,
    ...workersArgs('search'),
  },
  async run({ args, rawArgs }) {
    const options = {
      forMs: args.runs === undefined ? parseTimeLimit(args.for) : Number.POSITIVE_INFINITY,
      runs: parseWholeNumber('runs', args.runs, 1),
      jobs: parseJobs(args.jobs),
      workers: parseWorkers(args, repeatedValues(rawArgs, 'include'), 'troupe lab explore'),
      out: args.output ?? 'explored',
      seed: args.seed ?? '1',
      isGuided: !isTurnedOff(args, 'guidance'),
      isShrinking: !isTurnedOff(args, 'shrink'),
      tellsCoverage: args.coverage === true,
      summary: args.github ? process.env.GITHUB_STEP_SUMMARY : undefined,
    };
    if (args.runs !== undefined && args.for !== undefined) throw conflictOf('for', 'runs');
    const set = [...repeatedValues(rawArgs, 'set'), ...parseFaultKinds(args.faults)];
    const world = loadBaseStory(args._.length === 0 ? [defaultBaseStory()] : args._, set);
    if (args.faults !== undefined && world.aim === 'kubernetes')
      throw new UsageError(
        '--faults is only for a search in your own workloads',
        'remove it, or name a story with pods',
      );
    const gaps = parseGapComponents(repeatedValues(rawArgs, 'never-seen'), world.preparedStory.story);
    return runWithLog(args, { fields: { exploration: options.out }, secrets: secretsOf(args) }, ({ log }) =>
      runExploration(world, { ...options, gaps, log }),
    );
  },
});

/** Returns the change of the story that `--faults` stands for. */
function parseFaultKinds(text: string | undefined): string[] {
  if (text === undefined) return [];
  const known = ['default', ...searchedFaults];
  const names = text.split(',').map((name) => name.trim());
  const wrong = names.find((name) => !known.includes(name));
  if (wrong === undefined) return [`explore.faults=[${names.join(', ')}]`];
  const close = closestWord(wrong, known);
  throw new UsageError(`--faults has no kind "${wrong}"`, close ? `write ${close}` : `choose from ${known.join(', ')}`);
}

function parseTimeLimit(text: string | undefined): number {
  const ms = parsePositiveDuration('for', text) ?? 600_000;
  // A timer of Node cannot wait much longer: it would fire at once.
  if (ms <= 576 * 3_600_000) return ms;
  throw new UsageError(`--for ${text} is too long`, 'write at most 576h; the same command resumes from there');
}

/** Explores and prints the results. Returns the exit code. */
async function runExploration(world: BaseStory, options: ExploreOptions): Promise<number> {
  const { jobs, runs, forMs, out } = options;
  const output = terminalOutput();
  const { print, colours } = output;
  const search = new Search(world, options);
  const { explorer } = search;
  const { stored } = search.folder;
  print(
    `${colours.bold(world.preparedStory.story.name)}  ${colours.dim(`${world.file}  seed ${options.seed}  ${out}`)}`,
  );
  if (stored.length > 0) print(colours.dim(`resuming from ${stored.length} stories`));
  const progress = new ExplorationProgress(stderrStatus, search, options, options.log);
  let isInterrupted = false;
  await untilSignal(async (interrupted) => {
    const over = new AbortController();
    const timeLimit = Number.isFinite(forMs) ? [AbortSignal.timeout(Math.ceil(forMs))] : [];
    const signal = AbortSignal.any([interrupted, over.signal, ...timeLimit]);
    const onNotice = (text: string) => progress.printNotice(text);
    // Imported only here, so that a search on this machine starts without it.
    const workers =
      options.workers &&
      new (await import('../../lab/runs/explore/worker-batches.ts')).WorkerBatches({
        ...options.workers,
        signal,
        onNotice,
      });
    try {
      await search.run({ jobs, workers, signal, runs, onTrial: (trial, found) => progress.countTrial(trial, found) });
    } finally {
      isInterrupted = interrupted.aborted;
      over.abort();
      await workers?.end();
      progress.end();
    }
  });
  const { found, caveat, incomplete } = search;
  if (progress.runs === 0) options.log.write('warn', 'no run finished');
  else options.log.write('info', `${progress.runs} runs have failed for ${found.length} reasons`);
  printOldFindings(output, search.oldFindings);
  for (const [finding, ...alike] of found) printFinding(output, finding, world.aim, alike);
  if (explorer.workloads !== undefined) printReach(output, explorer.workloads);
  printLines(output, search.lines);
  if (options.tellsCoverage || options.gaps.length > 0)
    printCoverage(
      output,
      componentCoverage(explorer.coverage, componentsOf(world.preparedStory.story.cluster?.addons).definitions),
      options,
    );
  printIgnoredClaims(output, search.ignoredClaims);
  printEffort(output, progress, explorer, incomplete);
  const untested = search.oldFindings.filter(({ result }) => result !== 'passes now').length;
  const result = {
    runs: progress.runs,
    reasons: found.length,
    isInterrupted,
    hasTargets: explorer.workloads?.hasTargets !== false,
    acceptance: incomplete && describeAcceptance(incomplete, world.preparedStory),
    suffix:
      (caveat === undefined ? '' : `, but ${caveat}`) +
      (world.leftOut.length === 0 ? '' : `, with ${plural(world.leftOut.length, 'claim', 'claims')} ignored`) +
      (untested === 0 ? '' : `, with ${plural(untested, 'old finding', 'old findings')} untested`) +
      verdictSuffix({ ...progress, warnings: progress.warnings.all }, ', '),
  };
  print(describeSearch(colours, result));
  if (options.summary) {
    const head = [world.preparedStory.story.name, stripVTControlCharacters(describeSearch(colours, result))];
    appendOutput(
      options.summary,
      outputKinds.jobSummary,
      withoutSecrets(world.preparedStory, summaryOfSearch(head, search)),
    );
  }
  return exitCodeOfSearch(result);
}
