/** Formats the tables that commands print. */

import { padColumns } from '../../protocol/text/columns.ts';

/** Formats rows as lines without spaces at their ends. */
export function formatColumns(rows: readonly (readonly string[])[]): string[] {
  return padColumns(rows).map((line) => line.trimEnd());
}
