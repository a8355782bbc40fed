/** Formats tables as kubectl does: columns as wide as their widest cell, separated by three spaces. */

import { showControls } from '../../../deploy/text/visible-text.ts';
import type { KindTable } from '../../../protocol/kubernetes/tables/column.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';

/** Options of a table. */
export interface TableFormat {
  /** The current time for ages, in ms since the Unix epoch. */
  readonly nowMs: number;
  /** As `-o wide`. */
  readonly wide?: boolean;
  /** As `--all-namespaces`: the first column is the namespace. */
  readonly allNamespaces?: boolean;
}

/** The cells of a table; the first row is the header. */
export type Rows = readonly (readonly string[])[];

/** Returns the table of objects, in the order given. */
export function fillTable(
  { columns, cells }: KindTable,
  objects: readonly KubernetesObject[],
  { nowMs, wide = false, allNamespaces = false }: TableFormat,
): Rows {
  const isShown = (_: unknown, column: number) => wide || columns[column]?.priority === 0;
  const row = (namespace: string, shown: string[]) => (allNamespaces ? [namespace, ...shown] : shown);
  return [
    row(
      'NAMESPACE',
      columns.filter(isShown).map(({ name }) => name.toUpperCase()),
    ),
    ...objects.map((object) =>
      row(object.metadata.namespace ?? '', cells(object, nowMs).filter(isShown).map(formatCell)),
    ),
  ];
}

/** Formats a cell. Text ends at its first line break, as in kubectl's printer; null becomes empty. */
export function formatCell(cell: unknown): string {
  if (typeof cell !== 'string') return String(cell ?? '');
  const end = cell.search(/[\f\n\r]/);
  return end < 0 ? cell : `${cell.slice(0, end)}...`;
}

/** The space between two columns, and the minimum width of a column with it (kubectl's tabwriter: 6, 4, 3). */
const padding = 3;
const leastWidth = 6;

/** Formats a table as lines. The last column is not padded. Names with line breaks or control characters stay in their row. */
export function formatTable(texts: Rows): string[] {
  const rows = texts.map((row) => row.map((cell) => showControls(cell).replaceAll('\n', ' ')));
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(leastWidth, ...rows.map((row) => lengthOf(row[column] ?? '') + padding)),
  );
  return rows.map((row) =>
    row.map((cell, i) => (i === row.length - 1 ? cell : cell + ' '.repeat((widths[i] ?? 0) - lengthOf(cell)))).join(''),
  );
}

/** Counts characters, not UTF-16 units. */
function lengthOf(text: string): number {
  return [...text].length;
}
