/** Describes the changes of a recorded run. */

import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { TraceHeader } from '../../trace/format/header.ts';

/** Lists the changes made by `troupe trace whatif`: `--fault crash: { node: node-2 } at 1:32.3`; undefined without any. */
export function describeChanges({ changes }: Pick<TraceHeader, 'changes'>): string | undefined {
  return changes?.map(({ atMs, what }) => `${what} at ${formatElapsed(atMs)}`).join(', then ');
}
