/** Formats rows as a table with columns, as kubectl does. */

import { lengthOf } from '../texts.ts';

/** The spaces between two columns. */
const gap = 3;

/** Pads all cells but the last of each row. A column with its gap is at least `leastWidth` characters wide. */
export function padColumns(rows: readonly (readonly string[])[], leastWidth = 0): string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? leastWidth, lengthOf(cell) + gap);
  return rows.map((row) =>
    row.map((cell, i) => (i === row.length - 1 ? cell : cell + ' '.repeat((widths[i] ?? 0) - lengthOf(cell)))).join(''),
  );
}
