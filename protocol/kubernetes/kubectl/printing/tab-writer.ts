/** Columns aligned by blanks, as Go's `text/tabwriter` does: a tab ends a cell, and neighbouring lines share widths. */

import { lengthOf } from '../../../texts.ts';

/** The widths of columns: their least width, and the blanks after the longest cell. */
export interface ColumnOptions {
  readonly minWidth: number;
  readonly padding: number;
  /** Whether a column never gets narrower, as in the tables of a watch. */
  readonly remembers: boolean;
}

/** The columns of kubectl's tables. */
const tableColumns: ColumnOptions = { minWidth: 6, padding: 3, remembers: true };

/** Collects text with tabs, and writes it in columns when it is flushed. */
export class TabWriter {
  readonly #write: (text: string) => void;
  readonly #options: ColumnOptions;
  readonly #remembered: number[] = [];
  #text = '';

  constructor(write: (text: string) => void, options: Partial<ColumnOptions> = {}) {
    this.#write = write;
    this.#options = { ...tableColumns, ...options };
  }

  write(text: string): void {
    this.#text += text;
  }

  /** Writes what was collected. */
  flush(): void {
    if (this.#text === '') return;
    const lines = this.#text.split('\n').map((line) => line.split('\t'));
    this.#text = '';
    const written: string[] = [];
    this.#format(lines, 0, lines.length, [], written);
    this.#write(written.join('\n'));
  }

  /** Begins a new table, whose columns may be narrower. */
  forgetWidths(): void {
    this.#remembered.length = 0;
  }

  /** Writes lines whose first columns have the given widths, and finds the width of the next column. */
  #format(lines: readonly string[][], from: number, to: number, widths: readonly number[], written: string[]): void {
    const column = widths.length;
    const hasCell = (line: number) => column < lines[line]!.length - 1;
    let first = from;
    for (let line = from; line < to; line++) {
      if (!hasCell(line)) continue;
      for (; first < line; first++) written.push(alignCells(lines[first]!, widths));
      let width = this.#options.minWidth;
      for (; line < to && hasCell(line); line++)
        width = Math.max(width, lengthOf(lines[line]![column]!) + this.#options.padding);
      this.#format(lines, first, line, [...widths, this.#remember(column, width)], written);
      first = line;
      line--;
    }
    for (; first < to; first++) written.push(alignCells(lines[first]!, widths));
  }

  #remember(column: number, width: number): number {
    if (!this.#options.remembers) return width;
    const widest = Math.max(width, this.#remembered[column] ?? 0);
    this.#remembered[column] = widest;
    return widest;
  }
}

function alignCells(cells: readonly string[], widths: readonly number[]): string {
  return cells
    .map((cell, i) => (i < widths.length ? cell + ' '.repeat(Math.max(0, widths[i]! - lengthOf(cell))) : cell))
    .join('');
}

/** Returns a text with tabs in columns. */
export function alignColumns(text: string, options: Partial<ColumnOptions> = {}): string {
  let aligned = '';
  const writer = new TabWriter((part) => (aligned += part), options);
  writer.write(text);
  writer.flush();
  return aligned;
}
