/** The JSON lines export of a trace: every complete record, as in `protocol/trace/records.ts`. */

import { asJson } from '../../protocol/trace/as-json.ts';
import type { ExportFormat } from './format.ts';

/** Writes one JSON object per line. */
export const jsonLines: ExportFormat = {
  about: 'every record in full, one object per line',
  endings: ['.jsonl', '.ndjson'],
  isDrawn: false,
  *write(records) {
    for (const record of records) yield `${asJson(record)}\n`;
  },
};
