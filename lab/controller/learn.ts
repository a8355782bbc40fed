/** Makes the reference for all plans of undisturbed runs: what differs between them differs by itself. */

import { compareObjects, maskOf, type ObjectMismatch } from './differences.ts';
import { isSystemObject } from './observed-objects.ts';
import type { RecordedRun } from './recorded-run.ts';
import { type StableObjects, withoutNumber } from './stable-objects.ts';
import {
  learnVaryingNames,
  pairObjects,
  renameKey,
  renameObjects,
  renameWrite,
  type VaryingName,
} from './varying-names.ts';
import { type Workload, writtenObjects } from './workload.ts';
import { formatNumbered, type NotedWrite, type NumberedWrite, numberWrites, renameNotes } from './write-difference.ts';

/** What runs without a fault end with, and what may differ. */
export interface Reference {
  /** The first run. */
  readonly run: RecordedRun;
  /** The fields that differ by themselves. */
  readonly masked: ReadonlySet<string>;
  /** The names that differ by themselves. All else here has `*` for the part that does. */
  readonly varyingNames: readonly VaryingName[];
  /** The system objects that were written in any run. */
  readonly systemObjects: readonly string[];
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
export function learnReference(recorded: readonly RecordedRun[], ignored: Iterable<string> = []): Reference {
  const varyingNames = learnVaryingNames(recorded.map(({ creations }) => Object.keys(creations)));
  const runs = recorded.map((run) => renameRun(run, varyingNames));
  const systemObjects = [...new Set(runs.flatMap((run) => run.systemObjects ?? []))];
  const [first, ...others] = runs;
  if (first === undefined) throw new Error('there is no undisturbed run');
  const known = new Set(ignored);
  const differences = others.flatMap((run) =>
    findMismatches({ run: first, masked: known, varyingNames, systemObjects }, run),
  );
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
    varyingNames,
    systemObjects,
    creations,
    writes: numberWrites(first.writes).filter((write) => written.every((all) => all.has(formatNumbered(write)))),
    noted: runs.map(({ noted }) => noted ?? []),
    longestPauseMs: Math.max(...runs.map((run) => run.longestPauseMs)),
    brokenClaims: new Set(runs.flatMap((run) => run.brokenClaims.map(({ claim }) => claim))),
  };
}

/** Returns a run with `*` for the parts of names that vary. */
export function renameRun<Run extends RecordedRun>(run: Run, names: readonly VaryingName[]): Run {
  if (names.length === 0) return run;
  const creations: Record<string, number> = {};
  for (const [key, times] of Object.entries(run.creations))
    creations[renameKey(key, names)] = (creations[renameKey(key, names)] ?? 0) + times;
  return {
    ...run,
    creations,
    objects: renameObjects(run.objects, names),
    writes: run.writes.map((write) => renameWrite(write, names)),
    ...(run.systemObjects && { systemObjects: run.systemObjects.map((key) => renameKey(key, names)) }),
    ...(run.noted && { noted: renameNotes(run.noted, names) }),
  };
}

/** The objects at a moment of a run. */
interface RunObjects {
  readonly objects: StableObjects;
  readonly systemObjects?: readonly string[];
}

/** Returns whether an object counts: a system object does if it was written with or without the fault. */
export function isCompared(key: string, ...runs: readonly Omit<RunObjects, 'objects'>[]): boolean {
  return !isSystemObject(key) || runs.some(({ systemObjects }) => systemObjects?.includes(withoutNumber(key)));
}

/** Returns the objects of a run that differ from the reference. */
export function findMismatches(
  reference: Pick<Reference, 'run' | 'masked' | 'varyingNames' | 'systemObjects'>,
  run: RunObjects,
): ObjectMismatch[] {
  const { masked, varyingNames } = reference;
  const written = { systemObjects: (run.systemObjects ?? []).map((key) => renameKey(key, varyingNames)) };
  const comparedOf = (objects: StableObjects) =>
    Object.fromEntries(Object.entries(objects).filter(([key]) => isCompared(key, reference, written)));
  const expected = comparedOf(reference.run.objects);
  const actual = comparedOf(renameObjects(run.objects, varyingNames));
  return compareObjects(expected, pairObjects(expected, actual, masked), masked);
}
