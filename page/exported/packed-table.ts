/** Compressed tables of numbers: integer columns, and times as differences from row to row. */

import { embedData } from './data-elements.ts';
import { type TableName, tableColumns } from './record-tables.ts';

/** The number of rows that are compressed together. */
const rowsMax = 1 << 16;

/**
 * Writes a table while it grows. The first column is a time in µs. `page/browser/messages/packed-table.ts`
 * reads it.
 *
 * The lowest bytes of all rows come first, then the next ones. Most numbers are small, so nearly all other bytes are
 * zeros, which compress well.
 */
export class PackedTable {
  readonly #name: TableName;
  readonly #columns: Int32Array[];
  readonly #steps = new Float64Array(rowsMax);
  #rows = 0;
  #lastUs = 0;

  constructor(name: TableName) {
    this.#name = name;
    this.#columns = tableColumns[name].map(() => new Int32Array(rowsMax));
  }

  /** Adds a row. Returns the text of the rows before it when there are enough for a block, else an empty string. */
  add(atUs: number, ...values: readonly number[]): string {
    const text = this.#rows === rowsMax ? this.flush() : '';
    this.#steps[this.#rows] = atUs - this.#lastUs;
    this.#lastUs = atUs;
    for (const [i, column] of this.#columns.entries()) column[this.#rows] = values[i] ?? 0;
    this.#rows++;
    return text;
  }

  /** Returns the text of the remaining rows. */
  flush(): string {
    if (this.#rows === 0) return '';
    const rows = this.#rows;
    const width = 8 + 4 * this.#columns.length;
    const bytes = new Uint8Array(rows * width);
    const columns = [bytesOf(this.#steps), ...this.#columns.map(bytesOf)];
    let at = 0;
    for (const column of columns) {
      const size = column.length / rowsMax;
      for (let byte = 0; byte < size; byte++)
        for (let row = 0; row < rows; row++) bytes[at++] = column[row * size + byte] as number;
    }
    this.#rows = 0;
    return embedData({ table: this.#name, rows }, bytes);
  }
}

function bytesOf({ buffer }: Int32Array | Float64Array): Uint8Array {
  return new Uint8Array(buffer as ArrayBuffer);
}
