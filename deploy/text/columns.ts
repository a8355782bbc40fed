/** Formats rows as a table with columns, as kubectl does. */

const gap = '   ';

/** Formats rows as lines. Each column is as wide as its widest cell; the last column is not padded. */
export function formatColumns(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, i) => {
      widths[i] = Math.max(widths[i] ?? 0, cell.length);
    });
  }
  return rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] as number))
      .join(gap)
      .trimEnd(),
  );
}
