/** The `rate` of a flow: one rate, or rates by the time of day. */

import type { RatePoint, TrafficInput } from '../protocol/messages/traffic.ts';
import { toRfc3339 } from '../protocol/time.ts';
import type { TrafficPlan } from './format/story.ts';
import { parseRate } from './value-formats.ts';

type Rate = TrafficPlan['rate'];
type InputRate = Pick<TrafficInput, 'ratePerSecond' | 'curve'>;

/** `09:30`. */
export const timeOfDayPattern = /^([01]\d|2[0-3]):[0-5]\d$/;

/** Returns the highest rate of a flow, as it is written. */
export function peakOf(rate: Rate): string {
  return typeof rate === 'string' ? rate : Object.values(rate).reduce((a, b) => (parseRate(b) > parseRate(a) ? b : a));
}

/** Describes a rate: `50/s`, `up to 50/s`. */
export function describeRate(rate: Rate): string {
  return typeof rate === 'string' ? rate : `up to ${peakOf(rate)}`;
}

/** Returns a rate as a traffic generator takes it. */
export function inputRateOf(rate: Rate): InputRate {
  const ratePerSecond = parseRate(peakOf(rate));
  if (typeof rate === 'string') return { ratePerSecond };
  const curve = Object.entries(rate).map(
    ([time, one]): RatePoint => [(Number(time.slice(0, 2)) * 60 + Number(time.slice(3))) * 60_000, parseRate(one)],
  );
  return { ratePerSecond, curve: curve.sort(([a], [b]) => a - b) };
}

/** Returns the rate of a traffic generator as a story writes it. */
export function writtenRateOf({ ratePerSecond, curve }: InputRate): Rate {
  const format = (perSecond: number) => `${Number(perSecond.toFixed(6))}/s`;
  if (curve === undefined) return format(ratePerSecond);
  return Object.fromEntries(curve.map(([atMs, one]) => [toRfc3339(atMs).slice(11, 16), format(one)]));
}
