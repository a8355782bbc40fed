/** The steps that build a lab's report: detailed reruns of some seeds, and the smallest stories that still fail. */

import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { type PreparedStory, replayCommand } from '../../../story/prepared-story.ts';
import { hasFailed } from '../../../story/verdict.ts';
import { shrink } from '../shrink/shrink.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { Distribution, Summary } from '../trial/summary.ts';
import { contradictionOf } from './contradiction.ts';
import { createReport, type LabRun, type Report, type ReportedFailure, type SmallestStory } from './report.ts';
import { type DetailObserver, type RunDetails, recordDetails } from './run-details.ts';
import { servedCallsOf } from './served-calls.ts';

/** Configures how a report is built. */
export interface ReportOptions {
  readonly trials: readonly Trial[];
  /** As in `ObserverOptions`. */
  readonly isWatched: boolean;
  /** Whether to search for the smallest story that fails for the same reason. This takes many runs. */
  readonly shouldShrink: boolean;
  /** The number of these runs at a time. */
  readonly jobs: number;
  /** Stops a long search. The report then has what was found so far. */
  readonly signal: AbortSignal;
  /** Called with a line about the progress. */
  readonly onProgress: (text: string) => void;
  /** Returns a further observer for each detailed run, in the order of `Report.runs`. */
  readonly watch?: (story: PreparedStory) => DetailObserver;
  /** Says why a trial has failed. The story has its seed. */
  readonly explain?: (story: PreparedStory, trial: Trial) => readonly CauseChain[];
}

/** The number of failure reasons, the most frequent first, whose story is shrunk; and the most runs for each. */
const shrunkMax = 3;
const budget = 100;
/** The number of failure reasons, the most frequent first, of which a seed is explained. */
const explainedMax = 3;

/** Builds a report. Yields it as soon as it is complete, and again with each answer and each smallest story. */
export async function* buildReport(labRun: LabRun, options: ReportOptions): AsyncGenerator<Report, void> {
  const { preparedStory, summary } = labRun;
  const { trials, isWatched, shouldShrink, signal, onProgress, watch, explain } = options;
  // A seed without a fingerprint ended the process that ran it, and would end this one too.
  const lost = new Set(trials.filter(({ fingerprint }) => fingerprint === '').map(({ seed }) => seed));
  const runs: RunDetails[] = [];
  for (const { seed, why } of chooseSeeds(summary, trials).filter((one) => !lost.has(one.seed))) {
    onProgress(`analyzing seed ${seed}`);
    runs.push(recordDetails({ ...preparedStory, seed }, { name: `seed ${seed}`, why }, { isWatched, watch }));
  }
  const failures = summary.failures.map((group): ReportedFailure => {
    const [seed = preparedStory.seed] = group.seeds;
    const run = runs.findIndex((one) => one.seed === seed);
    const [contradiction] = trials.filter((one) => one.seed === seed).map(contradictionOf);
    const [calls] = trials.filter((one) => one.seed === seed).map(servedCallsOf);
    const replay = replayCommand({ ...preparedStory, seed });
    const figures = { ...(contradiction && { contradiction }), ...(calls && { calls }) };
    return { ...group, replay, ...(run >= 0 && { run }), ...figures };
  });
  yield createReport(labRun, failures, runs);
  for (const [index, failure] of failures.slice(0, explainedMax).entries()) {
    const trial = trials.find(({ seed }) => seed === failure.seeds[0]);
    if (explain === undefined || trial === undefined || lost.has(trial.seed) || signal.aborted) continue;
    onProgress(`explaining seed ${trial.seed}`);
    const answers = explain({ ...preparedStory, seed: trial.seed }, trial);
    if (answers.length > 0) failures[index] = { ...failure, answers };
    yield createReport(labRun, failures, runs);
  }
  for (const [index, failure] of shouldShrink ? failures.slice(0, shrunkMax).entries() : []) {
    const [seed = preparedStory.seed] = failure.seeds;
    const found = lost.has(seed) ? undefined : await findSmallest({ ...preparedStory, seed }, options);
    if (found === undefined) continue;
    failures[index] = { ...failure, smallest: { ...found.smallest, run: runs.push(found.details) - 1 } };
    yield createReport(labRun, failures, runs);
  }
}

/** Shrinks a failing story, and records the details of the shortest one. */
async function findSmallest(
  story: PreparedStory,
  { isWatched, jobs, signal, onProgress, watch }: ReportOptions,
): Promise<{ smallest: Omit<SmallestStory, 'run'>; details: RunDetails } | undefined> {
  if (signal.aborted) return undefined;
  const { seed, command } = story;
  const found = await shrink(story, {
    budget,
    jobs,
    isWatched,
    signal,
    onProgress: ({ trials }) => onProgress(`shrinking seed ${seed}: run ${trials} of at most ${budget}`),
  });
  if (found === undefined) return undefined;
  const { text, reduction, isCutShort, trial } = found;
  const again = replayCommand({ ...story, command: command.replace(/^troupe run/, 'troupe lab shrink') });
  const about = { name: `shrunk from seed ${seed}`, why: [`fails: ${trial.reasons[0]?.what ?? ''}`] };
  return {
    smallest: { text, loss: reduction, isCutShort, command: `${again} -o ${shellQuote(found.script.file)}` },
    details: recordDetails(found.script, about, { isWatched, watch }),
  };
}

/** Names a seed and the reasons why it was chosen. */
interface ChosenSeed {
  readonly seed: Trial['seed'];
  readonly why: readonly string[];
}

/** The number of failure reasons that get an example. */
const failuresShown = 5;

/** Chooses seeds, the most informative first. Each occurs once. */
function chooseSeeds({ failures, measures }: Summary, trials: readonly Trial[]): ChosenSeed[] {
  const chosen = new Map<Trial['seed'], string[]>();
  const choose = (seed: Trial['seed'] | undefined, reason: string) => {
    if (seed !== undefined) chosen.set(seed, [...(chosen.get(seed) ?? []), reason]);
  };
  for (const { what, seeds } of failures.slice(0, failuresShown)) choose(seeds[0], `fails: ${what}`);
  const recovery = measures.find(({ name }) => name === 'recovery');
  if (recovery !== undefined && hasWorst(recovery)) choose(recovery.worstSeed, 'slowest to recover');
  const answered = measures.filter(({ unit }) => unit === 'share').sort((a, b) => a.worst - b.worst)[0];
  if (answered !== undefined && hasWorst(answered)) choose(answered.worstSeed, 'most failed requests');
  choose(typicalSeed(trials, recovery), trials.length === 1 ? 'the only one' : 'typical');
  return [...chosen].map(([seed, why]) => ({ seed, why }));
}

/** Returns whether there is a worst seed: there is none with a single seed, or if all values are equal. */
function hasWorst({ measured }: Distribution): boolean {
  return measured[0]?.value !== measured.at(-1)?.value;
}

/** Of the seeds that have not failed, returns that with the median recovery time, or else the smallest. */
function typicalSeed(trials: readonly Trial[], recovery: Distribution | undefined): Trial['seed'] | undefined {
  const passed = new Set(trials.filter((trial) => !hasFailed(trial)).map(({ seed }) => seed));
  const sorted = recovery?.measured.map(({ seed }) => seed).filter((seed) => passed.has(seed)) ?? [];
  return sorted[Math.floor(sorted.length / 2)] ?? [...passed].sort((a, b) => Number(a) - Number(b))[0];
}
