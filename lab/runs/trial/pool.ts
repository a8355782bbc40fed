/** Plays trials in parallel, in worker processes: any jobs, the seeds of one story, or several stories with the same seeds. */

import type { Trial } from './run-trial.ts';
import { beginningName, keptBeginnings, type TrialJob, withBeginnings } from './trial-job.ts';
import { WorkerProcess } from './worker-process.ts';

/** The error of the trials that were unfinished when their pool was ended or aborted. */
export class PoolEnded extends Error {
  override readonly name = 'PoolEnded';
}

/** A trial that somebody waits for. */
interface PendingTrial {
  readonly job: TrialJob;
  readonly seed: Trial['seed'];
  /** As `beginningName`. */
  readonly beginning: string | undefined;
  readonly resolve: (trial: Trial) => void;
  readonly reject: (error: unknown) => void;
}

/** What a pool needs of a `WorkerProcess`. */
export type PoolWorker = Pick<WorkerProcess, 'start' | 'play' | 'end'>;

/** A worker, with what the pool knows about it. */
interface Slot {
  readonly worker: PoolWorker;
  /** The beginnings that it has saved; the one that it used last comes first. */
  beginnings: readonly string[];
  playing: PendingTrial | undefined;
}

/** Options of a pool. */
export interface TrialPoolOptions {
  /** The number of worker processes. */
  readonly parallel: number;
  /** Ends the pool. */
  readonly signal?: AbortSignal | undefined;
  readonly makeWorker?: () => PoolWorker;
}

/** Worker processes that start at once, and live until the pool is ended. */
export class TrialPool {
  readonly #slots: readonly Slot[];
  readonly #waiting: PendingTrial[] = [];
  readonly #signal: AbortSignal | undefined;
  readonly #handleAbort = () => this.end();
  #hasEnded = false;

  constructor({ parallel, signal, makeWorker = () => new WorkerProcess() }: TrialPoolOptions) {
    this.#slots = Array.from({ length: parallel }, () => ({
      worker: makeWorker(),
      beginnings: [],
      playing: undefined,
    }));
    this.#signal = signal;
    signal?.addEventListener('abort', this.#handleAbort);
    if (signal?.aborted === true) this.end();
    else for (const { worker } of this.#slots) worker.start();
  }

  /**
   * Plays a job as soon as a worker is free. Jobs start in the order of the calls, except that a worker prefers those
   * whose beginning it has saved.
   *
   * @throws PoolEnded
   */
  play(job: TrialJob, seed: Trial['seed']): Promise<Trial> {
    if (this.#hasEnded) return Promise.reject(new PoolEnded('the pool has ended'));
    return new Promise((resolve, reject) => {
      this.#waiting.push({ job, seed, beginning: beginningName(job, seed), resolve, reject });
      this.#assignSoon();
    });
  }

  /** Ends all processes at once. Unfinished trials are rejected with `PoolEnded`. */
  end(): void {
    this.#hasEnded = true;
    this.#signal?.removeEventListener('abort', this.#handleAbort);
    const unfinished = [...this.#slots.map(({ playing }) => playing), ...this.#waiting.splice(0)];
    for (const pending of unfinished) pending?.reject(new PoolEnded('the pool has ended'));
    for (const { worker } of this.#slots) worker.end();
  }

  /** Waits for the caller's other jobs, including those that follow from a result, so that there is a choice. */
  #assignSoon(): void {
    // Browsers have no `setImmediate`.
    const soon: (call: () => void) => unknown = globalThis.setImmediate ?? setTimeout;
    soon(() => {
      for (const rank of [isSavedIn, isSavedNowhere, () => true]) {
        for (const slot of this.#slots) {
          if (slot.playing !== undefined) continue;
          const i = this.#waiting.findIndex((pending) => rank(pending, slot, this.#slots));
          if (i >= 0) this.#playIn(slot, this.#waiting.splice(i, 1)[0] as PendingTrial);
        }
      }
    });
  }

  #playIn(slot: Slot, pending: PendingTrial): void {
    const { job, seed, beginning, resolve, reject } = pending;
    slot.playing = pending;
    if (beginning !== undefined)
      slot.beginnings = [...new Set([beginning, ...slot.beginnings])].slice(0, keptBeginnings);
    slot.worker
      .play(job, seed)
      .then(resolve, reject)
      .then(() => {
        slot.playing = undefined;
        this.#assignSoon();
      });
  }
}

function isSavedIn({ beginning }: PendingTrial, { beginnings }: Slot): boolean {
  return beginning !== undefined && beginnings.includes(beginning);
}

function isSavedNowhere(pending: PendingTrial, _: Slot, slots: readonly Slot[]): boolean {
  return !slots.some((slot) => isSavedIn(pending, slot));
}

/** Options for playing several stories. */
export interface PlayOptions {
  /** The number of parallel trials. */
  readonly parallel: number;
  /** Aborts at once. Unfinished trials are lost. */
  readonly signal: AbortSignal;
  /** Whether a trial has a result already. */
  readonly isKnown: (story: number, seed: number) => boolean;
  /** Called with each trial as soon as it is done, in no particular order. `story` is the index of its job. */
  readonly onTrial: (story: number, trial: Trial) => void;
}

/** Options for running the seeds of one story. */
export interface PoolOptions {
  /** Number of parallel trials. */
  readonly jobs: number;
  /** Aborts at once. Unfinished trials are lost. */
  readonly signal: AbortSignal;
  /** Called with each trial as soon as it is done, in no particular order. */
  readonly onTrial: (trial: Trial) => void;
}

/** Runs the seeds of one story. The promise resolves when all are done or the signal has come. */
export function runSeeds(
  job: TrialJob,
  seeds: Iterable<number>,
  { jobs, signal, onTrial }: PoolOptions,
): Promise<void> {
  const options = {
    parallel: jobs,
    signal,
    isKnown: () => false,
    onTrial: (_: number, trial: Trial) => onTrial(trial),
  };
  return playCombinations([job], seeds, options);
}

/**
 * Plays all jobs with all seeds: all jobs with one seed, then all with the next. Jobs that share a beginning play it once.
 * The promise resolves when all are done or the signal has come.
 */
export async function playCombinations(
  jobs: readonly TrialJob[],
  seeds: Iterable<number>,
  options: PlayOptions,
): Promise<void> {
  const { parallel, signal, onTrial } = options;
  const remaining = batches(withBeginnings(jobs), seeds, options);
  // There may be no end to the seeds, so each worker takes the next batch when it has finished one.
  const takeBatch = () => (signal.aborted ? undefined : remaining.next().value);
  const firstBatches = Array.from({ length: parallel }, takeBatch).filter((batch) => batch !== undefined);
  const pool = new TrialPool({ parallel: Math.min(parallel, firstBatches.flat().length), signal });
  const play = async ({ story, job, seed }: Task) => {
    const trial = await pool.play(job, seed);
    if (!signal.aborted) onTrial(story, trial);
  };
  const playFrom = async (first: Task[]) => {
    for (let batch: Task[] | undefined = first; batch !== undefined; batch = takeBatch())
      await Promise.all(batch.map(play));
  };
  try {
    await Promise.all(firstBatches.map(playFrom));
  } catch (error) {
    if (!(error instanceof PoolEnded)) throw error;
  } finally {
    pool.end();
  }
}

interface Task {
  readonly story: number;
  readonly job: TrialJob;
  readonly seed: number;
}

/** Yields the tasks without a result. Those with the same seed and beginning come together. */
function* batches(
  jobs: readonly TrialJob[],
  seeds: Iterable<number>,
  { isKnown }: PlayOptions,
): Generator<Task[], undefined> {
  for (const seed of seeds) {
    const byBeginning = new Map<string | number, Task[]>();
    for (const [story, job] of jobs.entries())
      if (!isKnown(story, seed)) byBeginning.getOrInsert(job.beginning?.key ?? story, []).push({ story, job, seed });
    yield* byBeginning.values();
  }
}
