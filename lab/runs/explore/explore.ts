/** Runs an exploration for some time, or a number of runs, on several cores or on lab workers. */

import { findImageProblem } from '../../../runtimes/linux/modules.ts';
import type { ThreadCounters } from '../../../runtimes/preload/counters.ts';
import { hasFailed } from '../../../story/verdict.ts';
import { PoolEnded, TrialPool } from '../trial/pool.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { SharedBeginning, TrialJob } from '../trial/trial-job.ts';
import { type BaseStory, checkSubjects, scriptOf, withAwaited } from './base-story.ts';
import type { DistinctFailure } from './distinct-failures.ts';
import type { Explorer, TrialNovelty } from './explorer.ts';
import { checkLimits, checkReplacements } from './faults/aim.ts';
import { asPlayed, type ScheduleCandidate } from './faults/schedule.ts';

/** Plays jobs. A play that is cut off throws `PoolEnded`. */
export interface JobPlayer {
  play(job: TrialJob, seed: number): Promise<Trial>;
}

/** Options of an exploration. */
export interface ExploreOptions {
  /** Number of parallel runs on this machine. With one, the same seed gives the same exploration. */
  readonly jobs: number;
  /** Plays the runs of the search in place of this machine, `parallel` at a time. If this one cannot, it plays all. */
  readonly workers?: (JobPlayer & { readonly parallel: number }) | undefined;
  /** The seed of the first cluster; 1 by default. */
  readonly firstSeed?: number;
  /** Ends the exploration. Unfinished runs are lost. */
  readonly signal: AbortSignal;
  /** Maximum number of runs; unlimited by default. */
  readonly runs?: number | undefined;
  /** Whether no further run begins after a failure. */
  readonly endsAtFinding?: boolean;
  /** Schedules that run first, before any is generated. */
  readonly first?: readonly ScheduleCandidate[];
  /** Called with the run of each of those. */
  readonly onStored?: (stored: ScheduleCandidate, played: ScheduleCandidate, trial: Trial) => void;
  /** Called with what has run in the Node.js programs, also for the runs that repeat or shrink a failure. */
  readonly onCounters?: (counters: readonly ThreadCounters[]) => void;
  /** Called after each run, with the base story as it is known by then. */
  readonly onTrial: (world: BaseStory, draft: ScheduleCandidate, trial: Trial, worth: TrialNovelty) => void;
  /** Called with a failure for a new reason, or with fewer faults. `replay` plays a schedule as `troupe run` would. */
  readonly onFinding: (world: BaseStory, finding: DistinctFailure, replay: Replay) => Promise<void>;
}

/** Plays a schedule from the start, or else from a checkpoint, which confirms no failure. @throws PoolEnded */
export type Replay = (candidate: ScheduleCandidate, from?: 'start' | 'checkpoint') => Promise<Trial>;

/** Explores until it is aborted or all runs are done. */
export async function explore(base: BaseStory, explorer: Explorer, options: ExploreOptions): Promise<void> {
  const {
    jobs,
    workers,
    signal,
    runs = Number.POSITIVE_INFINITY,
    first = [],
    firstSeed = 1,
    onTrial,
    onFinding,
  } = options;
  const pool = new TrialPool({ parallel: workers === undefined ? jobs : 1, signal });
  const home = workers !== undefined && findImageProblem(base.preparedStory.story.cluster?.addons) ? workers : pool;
  let world = base;
  const play = async (player: JobPlayer, job: TrialJob, seed: number): Promise<Trial> => {
    const { counters = [], ...trial } = await player.play({ ...job, hasCounters: true }, seed);
    options.onCounters?.(counters);
    return trial;
  };
  const replay: Replay = (candidate, from = 'start') =>
    play(home, (from === 'start' ? replayOf : retryOf)(world, candidate), candidate.seed);
  const run = async (player: JobPlayer, drawn: ScheduleCandidate) => {
    let trial = await play(player, jobOf(world, drawn), drawn.seed);
    const { activity, nemesis } = trial;
    let candidate = asPlayed(drawn, trial);
    if (drawn.found !== undefined) options.onStored?.(drawn, candidate, trial);
    // Only what fails from the start counts: a program may keep a state that no checkpoint has.
    if (activity !== undefined && explorer.wouldBeFinding(candidate, trial)) {
      const again = await replay(candidate);
      trial = { ...again, activity, ...(nemesis && { nemesis }) };
      candidate = { ...candidate, lasting: asPlayed(candidate, again).lasting };
      if (!hasFailed(trial)) explorer.unrepeated++;
    }
    const worth = explorer.learn(candidate, trial);
    onTrial(world, candidate, trial, worth);
    if (worth.finding !== undefined) await onFinding(world, worth.finding, replay);
    return trial;
  };
  let started = 1;
  const runAll = async () => {
    const isOver = () => signal.aborted || (options.endsAtFinding && explorer.findings.all.length > 0);
    while (!isOver() && started < runs) await run(workers ?? pool, first[started++ - 1] ?? explorer.next());
  };
  try {
    // The first run has no faults. What it does is not new in later runs.
    const calm = await run(home, { schedule: [], seed: firstSeed, isWhole: true });
    if (!hasFailed(calm)) checkSubjects(world, calm);
    world = withAwaited(world, calm);
    if (explorer.workloads !== undefined) {
      checkLimits(world.preparedStory, [...explorer.workloads.reach.workloads.keys()]);
      checkReplacements(world.preparedStory, calm.clients);
      // Then every run would fail, or be the same.
      if (hasFailed(calm) || !explorer.workloads.hasTargets) return;
    }
    await Promise.all(Array.from({ length: workers?.parallel ?? jobs }, runAll));
  } catch (error) {
    if (!(error instanceof PoolEnded)) throw error;
  } finally {
    pool.end();
  }
}

/** Returns the job that plays a schedule from the start, or a nemesis that has not made one yet. */
export function replayOf(world: BaseStory, candidate: ScheduleCandidate): TrialJob {
  const { schedule, nemesis } = candidate;
  const job = { script: scriptOf(world, candidate), isWatched: true, hasCrashLogs: true, endsAtFailure: true };
  return nemesis !== undefined && schedule.length === 0 ? { ...job, nemesis, hasActivity: true } : job;
}

/** Returns the job that plays a schedule as `replayOf` does, but from a checkpoint. */
function retryOf(world: BaseStory, candidate: ScheduleCandidate): TrialJob {
  const nemesis = candidate.schedule.length === 0 ? candidate.nemesis : undefined;
  return { ...jobOf(world, { ...candidate, sharedMs: 0 }), nemesis, optionalSteps: 0, hasPods: false };
}

/** Returns the job that tries a schedule. */
export function jobOf(world: BaseStory, candidate: ScheduleCandidate): TrialJob {
  const script = scriptOf(world, candidate);
  if (world.aim === 'kubernetes') return { script, isWatched: true, endsAtFailure: true };
  const { schedule, nemesis } = candidate;
  return {
    script: { ...script, skipsFingerprint: true, trustsPrograms: true },
    isWatched: true,
    endsAtFailure: true,
    hasActivity: true,
    hasPods: schedule.length === 0,
    measuresComputing: schedule.length === 0 && candidate.sharedMs === undefined,
    nemesis,
    optionalSteps: schedule.length,
    beginning: beginningOf(candidate),
  };
}

/** All runs of a seed are the same until their first fault. One without `sharedMs` is observed from its start. */
function beginningOf({ schedule, seed, sharedMs, found, set }: ScheduleCandidate): SharedBeginning | undefined {
  // The steps of a file move with the moment at which everything is ready. No other run has these changes of the story.
  if (found !== undefined || set !== undefined) return undefined;
  const untilMs = Math.max(sharedMs ?? 0, schedule[0]?.atMs ?? 0);
  return { key: String(seed), untilMs, varies: true, isPlayed: sharedMs === undefined };
}
