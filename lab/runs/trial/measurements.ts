/** The values that a trial gives for each measure of the lab: recovery, traffic, and the measures of the story. */

import type { Trial } from './run-trial.ts';

/** One value of one trial. */
export interface Measurement {
  /** The name of the measure. */
  readonly name: string;
  /** A `duration` is in ms of the run, `ms` is a latency, a `share` is from 0 to 1. */
  readonly unit: 'ms' | 'share' | 'duration' | 'number';
  /** Whether high or low values are the worst. */
  readonly worst: 'most' | 'least';
  /** Infinity for something that never happened. */
  readonly value: number;
}

/** Returns the values of a trial. A measure that says nothing about it is absent. */
export function measurementsOf({ measures }: Trial): Measurement[] {
  const { recoveryMs, traffic, own = [] } = measures;
  const found: Measurement[] = [];
  const add = (name: string, unit: Measurement['unit'], value: number | undefined) => {
    // Low shares are bad, and long times.
    if (value !== undefined) found.push({ name, unit, worst: unit === 'share' ? 'least' : 'most', value });
  };
  add('recovery', 'duration', recoveryMs === null ? Number.POSITIVE_INFINITY : recoveryMs);
  for (const { name, success, p50Ms, p99Ms } of traffic) {
    add(`${name}: answered`, 'share', success);
    add(`${name}: median latency`, 'ms', p50Ms);
    add(`${name}: 99% within`, 'ms', p99Ms);
  }
  return [...found, ...own];
}
