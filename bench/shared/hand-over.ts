/** How a check or a benchmark gives its figures to `npm run check:all`, which never reads what they print. */

import { appendFileSync } from 'node:fs';
import type { Figures } from './measure.ts';

/** Appends figures as a line of JSON to the file that `TROUPE_FIGURES` names. Does nothing outside `check:all`. */
export function handOverFigures(figures: Figures): void {
  const file = process.env.TROUPE_FIGURES;
  if (file) appendFileSync(file, `${JSON.stringify(figures)}\n`);
}
