/** Tests of request rates that follow a curve over the day. */

import { expect, test } from 'vitest';
import { timeForRequests } from './daily-rate.ts';

const hourMs = 3_600_000;
const midnight = Date.UTC(2026, 0, 1);
const office = [
  [8 * hourMs, 0],
  [12 * hourMs, 2],
  [16 * hourMs, 0],
] as const;
const hoursFor = (hour: number, count: number) => timeForRequests(office, midnight + hour * hourMs, count) / hourMs;

test('one point is a constant rate', () => {
  expect(timeForRequests([[5 * hourMs, 4]], midnight, 2)).toBeCloseTo(500);
});

test('the rate rises and falls linearly', () => {
  expect(hoursFor(8, 3600)).toBeCloseTo(2);
  expect(hoursFor(10, 2 * 10_800)).toBeCloseTo(4);
});

test('hours without requests are passed over, and the curve repeats every day', () => {
  expect(hoursFor(0, 3600)).toBeCloseTo(10);
  expect(hoursFor(17, 3600)).toBeCloseTo(17);
  expect(hoursFor(24 * 3 + 12, 7 * 28_800)).toBeCloseTo(7 * 24);
});
