/** Tests what the verdict says an outage has cost. */

import { expect, test } from 'vitest';
import type { OutageImpact } from '../outcome.ts';
import { flowImpact, judgedFlows } from '../play/outage-impact.ts';
import { describeImpact } from './impact-sentence.ts';

/** Returns ten minutes of 10 writes a second, of which some fail in each second. */
function writes(failedAt: (second: number) => number): OutageImpact {
  const seconds = Array.from({ length: 600 }, (_, i) => ({ at: i * 1000, ok: 10 - failedAt(i), failed: failedAt(i) }));
  return { flows: [flowImpact('writes', seconds)] };
}

const none = writes(() => 0);

test('the sentence has the length of the outage, and what the fix changes', () => {
  const outage = writes((second) => (second >= 60 && second < 300 ? 10 : 0));
  expect(describeImpact(outage, none)).toBe('all writes failed for 4 minutes; with the fix none did');
  expect(describeImpact(none)).toBe('no writes failed');
});

test('the share is that of the time in which requests failed, not of the whole run', () => {
  expect(describeImpact(writes((second) => (second < 30 ? 4 : 0)))).toBe('40% of the writes failed for 30 seconds');
});

test('seconds without a failure count within an outage, but not between two', () => {
  expect(describeImpact(writes((second) => (second <= 180 && second % 5 === 0 ? 1 : 0)))).toBe(
    '2% of the writes failed for 3 minutes',
  );
  expect(describeImpact(writes((second) => (second % 300 < 20 ? 10 : 0)))).toBe('all writes failed for 40 seconds');
});

test('what still fails with the fix is said, and a few failures are counted', () => {
  const few = writes((second) => (second === 70 ? 3 : 0));
  expect(describeImpact(few, few)).toBe('3 of the writes failed; with the fix 3 of the writes failed');
});

test('a measure of the story is said with both values', () => {
  const waited = (value: number): OutageImpact => ({
    measure: { name: 'time without a node', value, unit: 'duration', worst: 'most' },
  });
  expect(describeImpact(waited(9_000_000), waited(0))).toBe('time without a node: 2.5 hours; with the fix none');
});

test('flows that no expectation names are only load', () => {
  const names = ['orders', 'reports'];
  expect(judgedFlows({ name: 'a', expect: [{ traffic: { of: 'orders' } }] }, names)).toEqual(['orders']);
  expect(judgedFlows({ name: 'a', expect: [{ traffic: { of: 'orders' } }, { traffic: {} }] }, names)).toEqual(names);
  expect(judgedFlows({ name: 'a' }, names)).toEqual(names);
});
