/** Parses the numeric options of the lab: seeds, jobs and limits. */

import { availableParallelism } from 'node:os';
import { UsageError } from '../shared/arguments.ts';

/** A range of seeds, with both ends included. */
export interface SeedRange {
  readonly from: number;
  readonly to: number;
}

/** Parses `1..1000`, or a single seed. @throws UsageError */
export function parseSeedRange(text: string): SeedRange {
  const [, first = '', last = first] = /^(\d+)(?:\.\.(\d+))?$/.exec(text) ?? [];
  const range = { from: Number(first), to: Number(last) };
  if (first === '' || !Number.isSafeInteger(range.to) || range.to < range.from) {
    throw new UsageError(
      `--seeds ${text} is no range of seeds`,
      'write the first and the last, such as --seeds 1..1000',
    );
  }
  return range;
}

/** Returns the seeds of a range one by one, without those that have a result: a range can have billions. */
export function* seedsOf({ from, to }: SeedRange, isKnown = (_seed: number) => false): Generator<number> {
  for (let seed = from; seed <= to; seed++) if (!isKnown(seed)) yield seed;
}

/** Formats a range for people: `seed 7` or `seeds 1..1000`. */
export function formatSeedRange({ from, to }: SeedRange): string {
  return from === to ? `seed ${from}` : `seeds ${from}..${to}`;
}

/** Each job is a process. */
const maxJobs = 1024;

/** Parses `--jobs`; by default there is one for each core. @throws UsageError */
export function parseJobs(text: string | undefined): number {
  return text === undefined ? availableParallelism() : limitJobs(parseCount('jobs', text));
}

/** Returns the value of `--jobs` if it is not too large. @throws UsageError */
export function limitJobs<Jobs extends number | undefined>(jobs: Jobs): Jobs {
  if (jobs === undefined || jobs <= maxJobs) return jobs;
  throw new UsageError(`--jobs ${jobs} is more than ${maxJobs}`, 'write about as many as the machine has cores');
}

/** Parses a whole number from 1 on. @throws UsageError */
export function parseCount(option: string, text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && Number.isSafeInteger(count)) return count;
  throw new UsageError(
    `--${option} ${text} is no number of them`,
    `write a whole number from 1, such as --${option} 2`,
  );
}
