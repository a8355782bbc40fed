/** The lines that follow one failed request. */

import { partLines } from '../../protocol/reasons/answer-lines.ts';
import { showControls } from '../../protocol/text/control-characters.ts';
import type { FailedRequest } from '../../replay/why/failed-requests.ts';
import { formatColumns } from '../shared/columns.ts';
import { formatSeconds } from './damage.ts';

/** Returns the lines of one request. `withNames` writes the names of pods into the IDs of messages. */
export function requestLines(request: FailedRequest, withNames: (id: string) => string): string[] {
  const rows = request.way.map(({ atMs, depth, from, to, what, isLost, id }) => {
    const hop = to === '' ? from : `${from} ${isLost ? '-x' : '->'} ${to}`;
    return [formatSeconds(atMs), '  '.repeat(depth) + hop, what, withNames(id)].map(showControls);
  });
  const table = formatColumns([['TIME', 'HOP', 'WHAT', 'MESSAGE'], ...rows]);
  const calls = partLines([['Request', request.calls]], Infinity);
  return [...explained(request.headline, request.sentences), ...calls, '', ...table];
}

function explained(headline: string, reasons: readonly string[]): string[] {
  return [headline, ...reasons.map((line) => `  ${line}`)].map(showControls);
}
