/** Tests of how a pool hands out jobs. Its workers are stand-ins that finish when a test says so. */

import { expect, test } from 'vitest';
import { smallStory } from '../../../story/testing/small-stories.ts';
import { PoolEnded, TrialPool } from './pool.ts';
import type { Trial } from './run-trial.ts';
import type { TrialJob } from './trial-job.ts';

const script = smallStory({});

/** Returns a job named like `a1`, whose letter is the key of its beginning. */
function jobOf(name: string): TrialJob {
  return { script: { ...script, file: name }, isWatched: false, beginning: { key: name.charAt(0), untilMs: 1 } };
}

/** Returns a pool of two workers, the names of the jobs that each got, and a function that finishes the job of one. */
function startPool(signal?: AbortSignal) {
  const played: string[][] = [];
  const finishers: (() => void)[] = [];
  const makeWorker = () => {
    const i = played.push([]) - 1;
    const play = ({ script }: TrialJob, seed: Trial['seed']) => {
      played[i]?.push(script.file);
      return new Promise<Trial>((resolve) => {
        finishers[i] = () => resolve({ seed, fingerprint: script.file } as Trial);
      });
    };
    return { start: () => {}, play, end: () => played[i]?.push('end') };
  };
  const assigned = () => new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  const finish = (i: number) => {
    finishers[i]?.();
    return assigned();
  };
  return { pool: new TrialPool({ parallel: 2, signal, makeWorker }), played, assigned, finish };
}

test('a worker gets the jobs whose beginning it has, then new beginnings, and then helps the other', async () => {
  const { pool, played, assigned, finish } = startPool();
  const names = ['a1', 'a2', 'a3', 'b1', 'c1', 'b2'];
  const trials = Promise.all(names.map((name) => pool.play(jobOf(name), 1)));
  await assigned();
  for (const worker of [1, 1, 1, 0, 0, 1]) await finish(worker);
  expect(played).toEqual([
    ['a1', 'a3'],
    ['b1', 'b2', 'c1', 'a2'],
  ]);
  expect((await trials).map(({ fingerprint }) => fingerprint)).toEqual(names);
});

test('an abort ends the workers, and rejects running, waiting and later trials', async () => {
  const abort = new AbortController();
  const { pool, played, assigned } = startPool(abort.signal);
  const play = (name: string) => pool.play(jobOf(name), 1).catch((error) => error instanceof PoolEnded);
  const trials = ['a1', 'b1', 'c1'].map(play);
  await assigned();
  abort.abort();
  expect(await Promise.all([...trials, play('d1')])).toEqual([true, true, true, true]);
  expect(played).toEqual([
    ['a1', 'end'],
    ['b1', 'end'],
  ]);
});
