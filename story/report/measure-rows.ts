/** The table of the measures that a story defines. */

import { formatLength } from '../../protocol/text/text-output.ts';
import type { CustomMeasure } from '../outcome.ts';

/** Formats the measures as cells, with a header. */
export function measureCells(measures: readonly CustomMeasure[]): string[][] {
  const rows = measures.map(({ name, value, unit }) => [
    name,
    unit === 'duration' ? formatLength(value) : shortNumber(value),
  ]);
  return [['MEASURED', ''], ...rows];
}

/** Formats a number with at most four significant digits; whole numbers stay as they are. */
export function shortNumber(value: number): string {
  return (Number.isInteger(value) ? value : Number(value.toPrecision(4))).toLocaleString('en-US');
}
