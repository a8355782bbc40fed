/** Ends a fault of a cluster that runs now, as `troupe fault heal` does. */

import type { ShownFault } from '../../snapshot/cluster-change.ts';
import { isReadOnly, request, run } from '../viewer.ts';

/** Returns whether the viewer can end a fault: it is in force in a cluster that runs now. */
export function canEndFault({ toMs, healId }: ShownFault): boolean {
  return toMs === undefined && healId !== undefined && run.value?.source === 'live' && !isReadOnly.value;
}

/** Returns the command that ends a fault. */
export function endCommand({ healId = '' }: ShownFault): string {
  return `troupe fault heal ${healId}`;
}

/** Ends a fault. Returns why that was not possible; empty when it was. */
export async function endFault({ healId = '' }: ShownFault): Promise<string> {
  const answer = (await request({ do: 'heal', ids: [healId] })) as {
    error?: string;
    what?: string;
    unknown?: readonly string[];
  };
  return answer.error ?? answer.what ?? (answer.unknown?.includes(healId) ? 'It has already ended.' : '');
}
