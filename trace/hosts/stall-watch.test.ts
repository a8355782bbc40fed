import { expect, test } from 'vitest';
import { ProcessClock, VirtualTime } from '../../engine/testing/virtual-time.ts';
import { stallMsIn, watchStalls } from './stall-watch.ts';

test.each([
  [1_500, []],
  [10_000, [10_000]],
])('a process that is stopped for %i ms reports %j', async (ms, stalls) => {
  const time = new VirtualTime();
  const clock = new ProcessClock(time);
  const reports: string[] = [];
  const stop = watchStalls(clock, (words) => reports.push(words));
  await time.pass(1_000);
  clock.stop();
  await time.pass(ms);
  clock.resume();
  await time.pass(5_000);
  stop();
  expect(reports.map(stallMsIn)).toEqual(stalls);
});

test('the words of an injected fault are no stall', () => {
  expect(stallMsIn('pause node-1 for 2000 ms')).toBeUndefined();
});
