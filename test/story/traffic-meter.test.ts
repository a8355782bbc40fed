/** Tests of the traffic that a story sends. */

import { expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { smallStory } from '../../story/testing/small-stories.ts';

test('steady traffic has the same number of requests in each second, and other traffic does not', () => {
  const flow = { to: 'http://nowhere/', rate: '10/s', from: '10s', until: '20s' };
  const traffic = [
    { name: 'steady', ...flow, steady: true },
    { name: 'random', ...flow },
  ];
  const { measures } = runTrial(smallStory({ cluster: { nodes: 1 }, traffic, end: '22s' }), { isWatched: false });
  const [steady, random] = measures.traffic.map(({ lost = [] }) => lost.slice(0, 9).map(([, count]) => count));
  expect(steady).toEqual(Array(9).fill(10));
  expect(new Set(random).size).toBeGreaterThan(1);
});

const curveStory = (rate: object, fields: object = {}) =>
  smallStory({
    date: '2026-03-01T23:59:00Z',
    cluster: { nodes: 1 },
    traffic: [{ name: 'a', to: 'http://nowhere/', rate, steady: true, from: '0s' }],
    end: '3m10s',
    ...fields,
  });

test('traffic follows its curve over midnight, and expressions count it as the table does', () => {
  const measure = [
    { say: 'all', last: 'traffic.a.failed' },
    { say: 'most in 10 s', most: 'traffic.a.failed', over: '10s' },
  ];
  const story = curveStory({ '00:01': '4/s', '00:00': '0/s', '00:02': '0/s' }, { measure });
  const { traffic, own = [] } = runTrial(story, { isWatched: false }).measures;
  const lost = traffic[0]?.lost ?? [];
  const sent = (from: number, to: number) =>
    lost.reduce((sum, [second, count]) => sum + (second >= from && second < to ? count : 0), 0);
  // The areas under the curve; a request at a border may count on either side.
  for (const [i, count] of [0, 0, 30, 90, 90, 30].entries())
    expect(Math.abs(sent(30 * i, 30 * i + 30) - count)).toBeLessThanOrEqual(Math.min(1, count));
  expect(own[0]?.value).toBe(traffic[0]?.requests);
  // Nine whole seconds around the peak.
  expect(Math.abs((own[1]?.value ?? 0) - 35)).toBeLessThan(3);
});

test.each([
  [{ '24:00': '1/s' }, /rate.*24:00.*is not a time of day/],
  [{ '09:00': 5 }, /write 5\/s/],
  [{ '09:00': '1/s', '10:00': '200000/s' }, /200000\/s is too many/],
  [{}, /traffic\[0\].rate/],
])('the curve %j is refused', (rate, message) => {
  expect(() => curveStory(rate)).toThrow(message);
});
