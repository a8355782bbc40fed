/** Plays a recorded run again, and compares it with its record. */

import { RunFailure } from '../../engine/core/actor-failure.ts';
import { combineRecorders } from '../../engine/core/recorder.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import type { RecordedRun } from './recorded-run.ts';
import { Rerun, type RerunOptions } from './rerun.ts';
import { RerunComparison, RerunDivergedError } from './rerun-comparison.ts';

/** A finished rerun, and how much of it was compared. */
export interface RerunResult {
  readonly rerun: Rerun;
  /** How many records were equal to those of the file; 0 where the file has only inputs. */
  readonly records: number;
  /** The failure that stopped the run, as it stopped the recorded one. */
  readonly failure: RunFailure | undefined;
}

/**
 * Plays a recorded run again and compares it with its record: the checkpoints, and every message where the file has
 * them.
 *
 * @throws RerunDivergedError with the first record that differs; ReplayDivergedError where only a checkpoint shows it
 */
export function rerunAndCompare(run: RecordedRun, options: RerunOptions = {}): RerunResult {
  if (run.header.level === 'inputs') {
    const rerun = new Rerun(run, options);
    const failure = failureOf(rerun, () => rerun.play());
    if (failure !== undefined && rerun.inputs + rerun.checkpoints < run.entries.length) {
      const message = `the recorded run continued, but here ${failure.message.split('\n')[0]}`;
      throw new ReplayDivergedError(message, run.header.epochMs);
    }
    return { rerun, records: 0, failure };
  }
  const comparison = new RerunComparison(run);
  try {
    const rerun = new Rerun(run, withComparison(comparison, options));
    const failure = failureOf(rerun, () => playToEnd(rerun, comparison));
    comparison.finish();
    return { rerun, records: comparison.records, failure };
  } finally {
    comparison.close();
  }
}

/**
 * Plays a recorded run up to a time, in ms since its beginning, and compares that part. Returns it without its later
 * inputs. The caller releases its engine.
 *
 * @throws RerunDivergedError, ReplayDivergedError as `rerunAndCompare` does; RunFailure if the run stops before then
 */
export function rerunUntil(run: RecordedRun, atMs: number, options: RerunOptions = {}): Rerun {
  const comparison = run.header.level === 'inputs' ? undefined : new RerunComparison(run);
  if (comparison === undefined) {
    // Only the next checkpoint can show that all before it is the same.
    const next = run.entries.findIndex((entry) => !('deed' in entry) && entry.atUs >= atMs * 1000);
    rerunAndCompare(next < 0 ? run : { ...run, entries: run.entries.slice(0, next + 1) });
  }
  let rerun: Rerun | undefined;
  try {
    rerun = new Rerun(run, comparison === undefined ? options : withComparison(comparison, options));
    rerun.playTo(atMs);
    comparison?.recorder.flush();
    rerun.detach();
    return rerun;
  } catch (error) {
    rerun?.engine.release();
    // The comparison throws within the step of an actor.
    throw error instanceof RunFailure && error.cause instanceof RerunDivergedError ? error.cause : error;
  } finally {
    comparison?.close();
  }
}

function withComparison(
  comparison: RerunComparison,
  { recorder, onCheckpoint, ...options }: RerunOptions,
): RerunOptions {
  const combined = recorder === undefined ? comparison.recorder : combineRecorders([comparison.recorder, recorder]);
  return {
    ...options,
    ...(combined !== undefined && { recorder: combined }),
    onCheckpoint: (mark) => {
      comparison.recorder.recordCheckpoint(mark);
      onCheckpoint?.(mark);
    },
  };
}

/** Plays up to the last record, which may come after the last input. */
function playToEnd(rerun: Rerun, comparison: RerunComparison): void {
  try {
    rerun.play();
  } catch (error) {
    // A checkpoint or an input does not fit. The records before it show the reason.
    if (error instanceof ReplayDivergedError) comparison.recorder.flush();
    throw error;
  }
  while (!comparison.isComplete && rerun.engine.step());
}

/** Plays a rerun for the last time. */
function failureOf({ engine }: Rerun, play: () => unknown): RunFailure | undefined {
  try {
    play();
    return undefined;
  } catch (error) {
    if (error instanceof RunFailure) return error;
    throw error;
  } finally {
    engine.release();
  }
}
