/** A lab passes only if all its seeds were played and have passed. */

import picocolors from 'picocolors';
import { expect, test } from 'vitest';
import {
  describeResult,
  describeSearch,
  exitCodeOfLab,
  exitCodeOfSearch,
  type LabResult,
  type SearchResult,
} from './verdict.ts';

const incomplete = { trials: 2, acceptance: 'accept it' };

test.each<[Partial<LabResult>, number, string]>([
  [{}, 0, 'PASSED   all 5 seeds'],
  [{ played: 1, suffix: ', with 1 assumption' }, 0, 'PASSED   the seed, with 1 assumption'],
  [{ failed: 1 }, 1, 'FAILED   1 of 5 seeds'],
  [{ failed: 1, missing: 2 }, 1, 'FAILED   1 of 5 seeds; 2 were not run'],
  [{ missing: 2 }, 130, 'STOPPED   none of 5 seeds failed; 2 were not run'],
  [{ incomplete }, 3, 'INCOMPLETE   2 of 5 seeds; accept it'],
  [{ incomplete, failed: 1 }, 1, 'FAILED   1 of 5 seeds'],
  [{ unseen: ['a failover'] }, 1, 'FAILED   no seed failed, but these "sometimes" expectations never held: a failover'],
])('a lab with %j exits with %i', (fields, exitCode, line) => {
  const result = { failed: 0, played: 5, missing: 0, unseen: [], suffix: '', ...fields };
  expect(exitCodeOfLab(result)).toBe(exitCode);
  expect(describeResult(picocolors.createColors(false), result)).toBe(line);
});

test.each<[Partial<SearchResult>, number, string]>([
  [{}, 0, 'PASSED   nothing failed'],
  [{ acceptance: 'accept it' }, 3, 'INCOMPLETE   nothing failed; accept it'],
  [{ reasons: 1 }, 1, 'FAILED   for one reason'],
])('a search with %j exits with %i', (fields, exitCode, line) => {
  const result = { runs: 5, reasons: 0, isInterrupted: false, hasTargets: true, suffix: '', ...fields };
  expect(exitCodeOfSearch(result)).toBe(exitCode);
  expect(describeSearch(picocolors.createColors(false), result)).toBe(line);
});
