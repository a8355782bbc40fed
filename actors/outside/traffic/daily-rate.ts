/** Request rates that follow a curve over the day. */

import type { RatePoint } from '../../../protocol/messages/traffic.ts';

const dayMs = 86_400_000;

/**
 * Returns the ms from a time (ms since the epoch) until `count` requests are expected. The rate is linear between the
 * points, and from the last one to the first of the next day. At least one rate is above 0.
 */
export function timeForRequests(curve: readonly RatePoint[], fromMs: number, count: number): number {
  // The times count from the day before, so that one of the points comes first.
  const startMs = (fromMs % dayMs) + dayMs;
  const timeOf = (i: number) => (curve[i % curve.length] as RatePoint)[0] + Math.floor(i / curve.length) * dayMs;
  const rateOf = (i: number) => (curve[i % curve.length] as RatePoint)[1] / 1000;
  let left = count;
  for (let i = curve.length - 1; ; i++) {
    const beginMs = Math.max(startMs, timeOf(i));
    const lengthMs = timeOf(i + 1) - beginMs;
    if (lengthMs <= 0) continue;
    const slope = (rateOf(i + 1) - rateOf(i)) / (timeOf(i + 1) - timeOf(i));
    const rate = rateOf(i) + slope * (beginMs - timeOf(i));
    const expected = ((rate + rateOf(i + 1)) / 2) * lengthMs;
    if (left < expected) {
      // Solves rate × t + slope × t² / 2 = left.
      const rateThen = Math.sqrt(Math.max(0, rate * rate + 2 * slope * left));
      return beginMs - startMs + (left && (2 * left) / (rate + rateThen));
    }
    left -= expected;
  }
}
