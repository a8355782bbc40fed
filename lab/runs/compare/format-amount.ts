/** Formats the values of measures and their differences for people. */

import { formatPercent } from '../../../protocol/text/counts.ts';
import { formatLength } from '../../../protocol/text/text-output.ts';
import { shortNumber } from '../../../story/report/measure-rows.ts';
import type { ComparedMeasure } from './comparison.ts';

type Unit = ComparedMeasure['unit'];

const amounts: Readonly<Record<Unit, (value: number) => string>> = {
  duration: formatLength,
  ms: (ms) => `${ms.toFixed(1)}ms`,
  share: formatPercent,
  seeds: (share) => `${Number((100 * share).toFixed(1))}%`,
  number: shortNumber,
};

/** Formats a value: `2:05.3`, `12.5ms`, `99.5%`, `1,204`. */
export function formatAmount(unit: Unit, value: number): string {
  return Number.isFinite(value) ? amounts[unit](value) : 'never';
}

const differences: Readonly<Record<Unit, (size: number) => string>> = {
  duration: (ms) => (ms < 1000 ? formatLength(ms) : `${(ms / 1000).toFixed(1)}s`),
  ms: amounts.ms,
  share: (share) => `${(100 * share).toFixed(2)} points`,
  seeds: (share) => `${(100 * share).toFixed(1)} points`,
  number: shortNumber,
};

/** Formats a difference with its sign: `+12.5s`, `-0.52 points`, `0`. */
export function formatDifference(unit: Unit, value: number): string {
  return value === 0 ? '0' : `${value < 0 ? '-' : '+'}${differences[unit](Math.abs(value))}`;
}
