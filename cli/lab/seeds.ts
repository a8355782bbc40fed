/** Parses the numeric options of the lab: seeds, jobs and limits. */

import { availableParallelism } from 'node:os';
import { badValue, parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { option } from '../shared/cli-command.ts';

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
    throw badValue('seeds', 'a range of seeds', text, 'write the first and the last, such as --seeds 1..1000');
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

/** The option `--jobs`. */
export const jobsArg = option('N', 'The number of parallel runs (default: one per core)');

/** Each job is a process. */
const maxJobs = 1024;

/** Parses `--jobs`; by default there is one for each core. @throws UsageError */
export function parseJobs(text: string | undefined): number {
  return limitJobs(parseWholeNumber('jobs', text, 1)) ?? availableParallelism();
}

/** Returns the value of `--jobs` if it is not too large. @throws UsageError */
export function limitJobs<Jobs extends number | undefined>(jobs: Jobs): Jobs {
  if (jobs === undefined || jobs <= maxJobs) return jobs;
  throw new UsageError(`--jobs ${jobs} is more than ${maxJobs}`, 'write about as many as the machine has cores');
}
