/** Prints the tables of the API server, with the columns that the user added. */

import { ownField } from '../../../copy-object.ts';
import { formatCell } from '../../../texts.ts';
import type { ResourceKind } from '../../resources.ts';
import type { JsonFields } from '../requests.ts';
import type { TabWriter } from './tab-writer.ts';

/** The columns of a table beside the server's. */
export interface TableOptions {
  readonly hidesHeaders: boolean;
  readonly isWide: boolean;
  readonly showsLabels: boolean;
  /** As `-L`. */
  readonly labelColumns: readonly string[];
  readonly showsNamespace: boolean;
  /** Names have this kind in front. */
  readonly kind?: Pick<ResourceKind, 'kind' | 'group'>;
}

interface Column {
  readonly name: string;
  readonly priority?: number;
  readonly format?: string;
}

/** Asks for a table, and for the object itself from servers that have none. */
export const tableAccept =
  'application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json';

/** Prints tables of one kind below each other; the headers come once. */
export class TablePrinter {
  readonly #options: TableOptions;
  #columns: readonly Column[] = [];
  #hasHeaders: boolean;

  constructor(options: TableOptions) {
    this.#options = options;
    this.#hasHeaders = options.hidesHeaders;
  }

  /** Writes the rows of a table. `event` is the type of the watch event that brought it. */
  print(table: JsonFields, writer: TabWriter, event?: string): void {
    // The tables of a watch have their columns only once.
    if (table.columnDefinitions?.length > 0) this.#columns = table.columnDefinitions;
    const rows: readonly JsonFields[] = table.rows ?? [];
    if (rows.length === 0) return;
    if (!this.#hasHeaders) writer.write(lineOf(this.#headers(event)));
    this.#hasHeaders = true;
    for (const row of rows) writer.write(lineOf(this.#cells(row, event)));
  }

  #isShown({ priority = 0 }: Column): boolean {
    return this.#options.isWide || priority === 0;
  }

  #headers(event: string | undefined): string[] {
    const { showsNamespace, labelColumns, showsLabels } = this.#options;
    return [
      ...(event === undefined ? [] : ['EVENT']),
      ...(showsNamespace ? ['NAMESPACE'] : []),
      ...this.#columns.filter((column) => this.#isShown(column)).map(({ name }) => name.toUpperCase()),
      ...labelColumns.map((label) => label.slice(label.lastIndexOf('/') + 1).toUpperCase()),
      ...(showsLabels ? ['LABELS'] : []),
    ];
  }

  #cells({ cells, object }: JsonFields, event: string | undefined): string[] {
    const { showsNamespace, labelColumns, showsLabels, kind } = this.#options;
    const { namespace = '', labels = {} } = object?.metadata ?? {};
    const nameColumn = kind === undefined ? -1 : this.#columns.findIndex(({ format }) => format === 'name');
    const shown = this.#columns.flatMap((column, i) => {
      if (!this.#isShown(column)) return [];
      const cell = cells[i];
      return [i === nameColumn ? `${kindPrefix(kind!)}/${cell}` : formatCell(cell)];
    });
    return [
      ...(event === undefined ? [] : [event.padEnd(8)]),
      ...(showsNamespace ? [namespace] : []),
      ...shown,
      ...labelColumns.map((label) => ownField(labels, label) ?? ''),
      ...(showsLabels ? [formatLabels(labels)] : []),
    ];
  }
}

function kindPrefix({ kind, group }: Pick<ResourceKind, 'kind' | 'group'>): string {
  return group === '' ? kind.toLowerCase() : `${kind.toLowerCase()}.${group}`;
}

/** Formats labels as `a=1,b=2`. */
export function formatLabels(labels: Readonly<Record<string, string>> = {}): string {
  const pairs = Object.keys(labels).sort();
  return pairs.length === 0 ? '<none>' : pairs.map((key) => `${key}=${labels[key]}`).join(',');
}

function lineOf(cells: readonly string[]): string {
  return `${cells.join('\t')}\n`;
}
