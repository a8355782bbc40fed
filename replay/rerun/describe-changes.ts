/** Describes the changes of a recorded run. */

import type { TraceHeader } from '../../deploy/trace/header.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';

/** Lists the changes made by `troupe trace whatif`: `--fault crash: { node: node-2 } at 1:32.3`; undefined without any. */
export function describeChanges({ changes }: Pick<TraceHeader, 'changes'>): string | undefined {
  return changes?.map(({ atMs, what }) => `${what} at ${formatElapsed(atMs)}`).join(', then ');
}
