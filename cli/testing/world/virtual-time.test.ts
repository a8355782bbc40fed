/** Time passes only while a test awaits a call, in an order that real waits cannot change; or else the test is refused. */

import { readFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { TestRun } from './test-run.ts';
import { VirtualTime } from './virtual-time.ts';

/** A run in which nothing happens but `onPass`. */
function start(onPass = () => {}) {
  const run = {
    atMs: 0,
    runTask: (_: unknown, task: () => void) => task(),
    passTo(ms: number) {
      onPass();
      run.atMs = ms;
    },
  };
  const time = new VirtualTime(run as unknown as TestRun);
  const sleep = (ms: number) => time.begin('sleep', () => time.resolveAfter(ms, ms));
  return { run, time, sleep };
}

async function turns(): Promise<void> {
  for (let i = 0; i < 10; i++) await setImmediate();
}

test('calls end by their times, and at the same time in the order in which they began', async () => {
  const { run, sleep } = start();
  const order: string[] = [];
  const work = async (name: string, ms: number) => {
    for (const _ of [1, 2]) {
      await sleep(ms);
      order.push(`${name} ${run.atMs}`);
    }
  };
  await Promise.all([work('a', 20), work('b', 10), work('c', 10)]);
  expect(order).toEqual(['b 10', 'c 10', 'a 20', 'b 20', 'c 20', 'a 40']);
});

test('no time passes for a call that nobody awaits, or while a file is read', async () => {
  const { run, sleep } = start();
  const long = sleep(50);
  await turns();
  expect(run.atMs).toBe(0);
  const reading = async () => {
    await sleep(10);
    await readFile(import.meta.filename);
    return run.atMs;
  };
  expect(await Promise.all([reading(), long])).toEqual([10, 50]);
});

test('real work holds time, ends in the order of its calls, and keeps a request from being overtaken', async () => {
  const { run, time } = start();
  const first = Promise.withResolvers<string>();
  const order: string[] = [];
  const calls = [first.promise, Promise.resolve('second')].map((work, i) =>
    time.begin('fetch', () => time.hold(work, i === 0)).then((name) => order.push(name)),
  );
  expect(() => time.runNow('do', () => {})).toThrow('has not been sent yet');
  await turns();
  first.resolve('first');
  await Promise.all(calls);
  expect([order, run.atMs]).toEqual([['first', 'second'], 0]);
});

const raced = 'follows a wait in real time';

test('a call after a real wait, during which time has passed, fails the test', async () => {
  const { time, sleep } = start();
  await sleep(1);
  const late = turns().then(() => sleep(1));
  await sleep(1);
  await expect(late).rejects.toThrow(`sleep: ${raced}`);
  expect(() => time.end()).toThrow(raced);
});

test('an error of the run ends all calls, also later ones, and the end reports it once', async () => {
  const error = new Error('a claim has failed');
  const { time, sleep } = start(() => {
    throw error;
  });
  expect(await Promise.allSettled([sleep(1), sleep(2)])).toMatchObject([{ reason: error }, { reason: error }]);
  await expect(sleep(1)).rejects.toBe(error);
  expect(() => time.runNow('do', () => {})).toThrow(error);
  expect(() => time.end()).toThrow(error);
  time.end();
  await expect(sleep(1)).rejects.toThrow('the world has ended');
});

test('a function that the running cluster calls may not use the world', async () => {
  const { time, sleep } = start(() => time.use('do'));
  await expect(sleep(1)).rejects.toThrow('do: was called by a function that the running cluster has called');
});
