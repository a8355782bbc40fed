/** Tests of the loss counter: it counts all losses, and reports them at once and then at intervals. */

import { expect, test } from 'vitest';
import { LossCounter, type LossReport } from './loss-counter.ts';

test('the first loss is reported at once, later ones in sums, separately for each reason', () => {
  let now = 0;
  const reports: LossReport[] = [];
  const losses = new LossCounter(
    (loss) => reports.push(loss),
    () => false,
    () => now,
  );
  losses.add('disconnected', 1, 'first');
  losses.add('disconnected', 2, 'second');
  losses.add('fenced off', 4, 'other');
  losses.add('disconnected', 3, 'third');
  losses.add('damaged', 0, 'nothing');
  expect(reports).toEqual([
    { reason: 'disconnected', count: 1, example: 'first' },
    { reason: 'fenced off', count: 4, example: 'other' },
  ]);
  reports.length = 0;
  now = 4_000;
  losses.reportDue();
  expect(reports).toEqual([]);
  now = 6_000;
  losses.reportDue();
  expect(reports).toEqual([{ reason: 'disconnected', count: 5, example: 'third' }]);
  expect(losses.counts).toEqual({ disconnected: 6, 'fenced off': 4 });
});

test('losses of an outage are reported in one sum when it is over, or taken by somebody else', () => {
  let isCutOff = true;
  const reports: LossReport[] = [];
  const losses = new LossCounter(
    (loss) => reports.push(loss),
    () => isCutOff,
    () => 0,
  );
  for (const reason of ['fenced off', 'disconnected', 'fenced off'] as const) losses.add(reason, 2, 'to c.x');
  losses.reportDue();
  expect(reports).toEqual([]);
  expect(losses.take(['disconnected', 'connection lost'])).toBe(2);
  isCutOff = false;
  losses.reportDue();
  expect(reports).toEqual([{ reason: 'fenced off', count: 4, example: 'to c.x' }]);
});
