/** Formats tables as kubectl does: columns as wide as their widest cell, separated by three spaces. */

import type { KindTable } from '../../protocol/kubernetes/tables/column.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { padColumns } from '../../protocol/text/columns.ts';
import { showControls } from '../../protocol/text/control-characters.ts';
import { formatCell } from '../../protocol/texts.ts';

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

/** The minimum width of a column with the gap after it, as in kubectl's tabwriter. */
const leastWidth = 6;

/** Formats a table as lines. The last column is not padded. Names with line breaks or control characters stay in their row. */
export function formatTable(texts: Rows): string[] {
  const rows = texts.map((row) => row.map((cell) => showControls(cell).replaceAll('\n', ' ')));
  return padColumns(rows, leastWidth);
}
