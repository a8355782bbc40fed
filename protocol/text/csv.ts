/** Writes tables as CSV (RFC 4180), as spreadsheets, R and pandas read them. */

import { showControls } from './control-characters.ts';

/** A cell; undefined stays empty. */
export type CsvCell = string | number | boolean | undefined;

/** Formats rows, of which the first is the header. */
export function formatCsv(rows: readonly (readonly CsvCell[])[]): string {
  return rows.map((row) => `${row.map(formatCell).join(',')}\n`).join('');
}

function formatCell(cell: CsvCell): string {
  if (cell === undefined) return '';
  // R and pandas know this word for something that never happened.
  if (cell === Number.POSITIVE_INFINITY) return 'Inf';
  if (typeof cell === 'number') return String(Number(cell.toPrecision(12)));
  return formatCsvText(String(cell));
}

/**
 * Formats a text as a cell. A spreadsheet would take some texts for formulas: they get an apostrophe before them.
 * Numbers stay numbers.
 */
export function formatCsvText(text: string): string {
  const shown = showControls(text);
  const isFormula = /^[=+\-@\t]/.test(shown) && !/^[+-]?[\d.]+$/.test(shown);
  const plain = isFormula ? `'${shown}` : shown;
  return /[",\n]/.test(plain) ? `"${plain.replaceAll('"', '""')}"` : plain;
}
