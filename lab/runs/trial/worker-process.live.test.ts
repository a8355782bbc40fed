/** Tests of worker processes in a checkout, where they have to read TypeScript. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { playCombinations } from './pool.ts';
import { runTrial, type Trial } from './run-trial.ts';
import { lateJobs } from './testing/shop-jobs.ts';

const root = join(import.meta.dirname, '..', '..', '..');

test('a lab runs from the sources', { timeout: 600_000 }, () => {
  const args = ['cli/main.ts', 'lab', 'run', 'experiments/no-room.yaml', '--seeds', '1..1'];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
  expect(stdout + stderr).toContain('PASSED');
});

test('workers that share beginnings give the trials of runs from the start', { timeout: 600_000 }, async () => {
  const jobs = lateJobs()
    .slice(1)
    .map(({ script }) => ({ script, isWatched: true }));
  const trials: Trial[] = [];
  const { signal } = new AbortController();
  const onTrial = (story: number, trial: Trial) => {
    trials[story] = trial;
  };
  await playCombinations(jobs, [3], { parallel: 2, signal, isKnown: () => false, onTrial });
  expect(trials).toEqual(jobs.map(({ script }) => runTrial({ ...script, seed: 3 })));
});
