/** Makes the reference for all plans of undisturbed runs: what differs between them differs by itself. */

import { compareObjects, maskOf } from './differences.ts';
import type { RecordedRun } from './recorded-run.ts';
import { type Workload, writtenObjects } from './workload.ts';
import { formatNumbered, type NotedWrite, type NumberedWrite, numberWrites } from './write-difference.ts';

/** What runs without a fault end with, and what may differ. */
export interface Reference {
  /** The first run. */
  readonly run: RecordedRun;
  /** The fields that differ by themselves. */
  readonly masked: ReadonlySet<string>;
  /** The most often that each object was created in an undisturbed run. */
  readonly creations: Readonly<Record<string, number>>;
  /** The writes that all runs had, with their numbers: `patch pods/web #2`. */
  readonly writes: readonly NumberedWrite[];
  /** What the writes of each run have changed. */
  readonly noted: readonly (readonly NotedWrite[])[];
  /** ms of real time: the longest time without a write between two others. */
  readonly longestPauseMs: number;
  /** The claims that do not hold without a fault either. */
  readonly brokenClaims: ReadonlySet<string>;
}

/**
 * Returns the fields that say nothing where a controller cannot finish without a fault either, as a program in a pod does
 * not answer: the status of what users write.
 */
export function unfinishedFields(runs: readonly RecordedRun[], workload: Workload): string[] {
  if (runs.every(({ connectionError }) => connectionError === undefined)) return [];
  return writtenObjects(workload).map(({ resource, name }) => maskOf(`${resource} ${name}`, 'status'));
}

/** Compares undisturbed runs. `ignored` has more fields that may differ, as `maskOf` names them. */
export function learnReference(runs: readonly RecordedRun[], ignored: Iterable<string> = []): Reference {
  const [first, ...others] = runs;
  if (first === undefined) throw new Error('there is no undisturbed run');
  const known = new Set(ignored);
  const differences = others.flatMap((run) => compareObjects(first.objects, run.objects, known));
  const creations: Record<string, number> = {};
  for (const run of runs)
    for (const [key, times] of Object.entries(run.creations)) creations[key] = Math.max(creations[key] ?? 0, times);
  const written = others.map((run) => new Set(numberWrites(run.writes).map(formatNumbered)));
  return {
    run: first,
    masked: new Set([
      ...known,
      ...differences.flatMap(({ key, fields }) => fields.map(({ path }) => maskOf(key, path))),
    ]),
    creations,
    writes: numberWrites(first.writes).filter((write) => written.every((all) => all.has(formatNumbered(write)))),
    noted: runs.map(({ noted }) => noted ?? []),
    longestPauseMs: Math.max(...runs.map((run) => run.longestPauseMs)),
    brokenClaims: new Set(runs.flatMap((run) => run.brokenClaims.map(({ claim }) => claim))),
  };
}
