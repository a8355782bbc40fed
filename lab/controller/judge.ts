/** Judges a run with a fault: it must end as the undisturbed runs did, and have made nothing more often. */

import type { ObjectMismatch } from './differences.ts';
import { findMismatches, isCompared, type Reference, renameRun } from './learn.ts';
import type { RecordedRun } from './recorded-run.ts';
import { ownerOf, type StableObjects } from './stable-objects.ts';
import { formatNumbered, type NumberedWrite, numberWrites } from './write-difference.ts';

/** Something that a controller did wrong. */
export type ControllerError =
  | ({ readonly is: 'different' } & ObjectMismatch)
  /** `owner` is the key of an object that owns it, and that is missing or left behind, too. */
  | { readonly is: 'missing' | 'left behind'; readonly key: string; readonly owner?: string }
  /** A live object was deleted and made again. */
  | { readonly is: 'replaced'; readonly key: string; readonly times: number; readonly expectedTimes: number }
  /** The workload could not go on; `key` is the step that waited in vain. */
  | { readonly is: 'stuck'; readonly key: string; readonly seen: string }
  /** A claim does not hold that holds in undisturbed runs; `key` is the claim. */
  | { readonly is: 'not so'; readonly key: string; readonly seen: string }
  /** The controller has not come to rest, or ends by itself again and again; `key` is its last write. */
  | { readonly is: 'restless' | 'broken'; readonly key: string };

const restlessFactor = 5;
const restlessMin = 100;

/** Returns how many writes at the end of a run show that a controller writes without end. */
export function restlessWrites({ run }: Reference): number {
  return restlessMin + restlessFactor * run.writes.length;
}

/** Returns all that is wrong with a run. */
export function judgeRun(reference: Reference, recorded: RecordedRun): ControllerError[] {
  const run = renameRun(recorded, reference.varyingNames);
  const mismatches = findMismatches(reference, run);
  const { stuck } = run;
  // All that follows from it is there, too, but says less.
  const first: ControllerError[] = stuck === undefined ? [] : [{ is: 'stuck', key: stuck.step, seen: stuck.seen }];
  const errors = [
    ...first,
    ...mismatches.map((mismatch) => errorOf(mismatch, reference.run.objects, run.objects)),
    ...replacedObjects(reference, run),
    ...brokenClaims(reference, run),
  ];
  if (run.isSettled || stuck !== undefined) return errors;
  return [...errors, { is: run.isBroken ? 'broken' : 'restless', key: run.writes.at(-1) ?? '' }];
}

function errorOf(mismatch: ObjectMismatch, expected: StableObjects, actual: StableObjects): ControllerError {
  const [first] = mismatch.fields;
  const { key } = mismatch;
  if (first?.path !== '') return { is: 'different', ...mismatch };
  const [is, present, others] =
    first.actual === undefined
      ? (['missing', expected, actual] as const)
      : (['left behind', actual, expected] as const);
  const owner = ownerOf(present, key);
  return { is, key, ...(owner !== undefined && others[owner] === undefined && { owner }) };
}

/** Returns the objects that were made more often than in any undisturbed run. Of pods their owner says it. */
function replacedObjects(reference: Reference, run: RecordedRun): ControllerError[] {
  return Object.entries(run.creations).flatMap(([key, times]): ControllerError[] => {
    const expectedTimes = reference.creations[key] ?? 0;
    if (expectedTimes === 0 || times <= expectedTimes || key.startsWith('pods ') || !isCompared(key, reference, run))
      return [];
    return [{ is: 'replaced', key, times, expectedTimes }];
  });
}

function brokenClaims(reference: Reference, run: RecordedRun): ControllerError[] {
  return run.brokenClaims
    .filter(({ claim }) => !reference.brokenClaims.has(claim))
    .map(({ claim, seen }) => ({ is: 'not so', key: claim, seen }));
}

/** Returns the errors that all runs of a plan have. */
export function commonErrors(runs: readonly (readonly ControllerError[])[]): readonly ControllerError[] {
  const [first = [], ...others] = runs;
  const isIn = (error: ControllerError) => (errors: readonly ControllerError[]) =>
    errors.some(({ is, key }) => is === error.is && key === error.key);
  return first.filter((error) => others.every(isIn(error)));
}

/** Returns a text that is the same for the same errors. */
export function errorSignature(errors: readonly ControllerError[]): string {
  const texts = errors.map((error) => {
    const fields = error.is === 'different' ? error.fields.map(({ path }) => path).join() : '';
    return `${error.is} ${error.key} ${fields}`;
  });
  return texts.sort().join('\n');
}

/** Returns the first write after that of a plan that undisturbed runs have and this one has not. */
export function missingWrite(reference: Reference, run: RecordedRun, planned: NumberedWrite): string | undefined {
  const expected = reference.writes.map(formatNumbered);
  const written = new Set(numberWrites(run.writes).map(formatNumbered));
  return expected.slice(expected.indexOf(formatNumbered(planned)) + 1).find((write) => !written.has(write));
}
