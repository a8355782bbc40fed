import { expect, test } from 'vitest';
import { ProcessClock, VirtualTime } from '../engine/testing/virtual-time.ts';
import { stallIn, watchStalls } from './stall-watch.ts';

test.each([
  [1_500, false, []],
  [10_000, false, [{ ms: 10_000, agoMs: 0 }]],
  [10_000, true, [{ ms: 10_000, agoMs: 10_000 }]],
])(
  'a process that is stopped for %i ms, with actors that catch up first: %s, reports %j',
  async (ms, catchesUp, stalls) => {
    const time = new VirtualTime();
    const clock = new ProcessClock(time);
    const reports: string[] = [];
    const stop = watchStalls(
      clock,
      () => (catchesUp ? clock.now() : 0),
      (words) => reports.push(words),
    );
    await time.pass(1_000);
    clock.stop();
    await time.pass(ms);
    clock.resume();
    await time.pass(5_000);
    stop();
    expect(reports.map(stallIn)).toEqual(stalls);
  },
);

test('the words of an injected fault are no stall', () => {
  expect(stallIn('pause node-1 for 2000 ms')).toBeUndefined();
});
