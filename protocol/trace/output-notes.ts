/** The log lines in which a container notes what its command has printed, for readers of traces. They change nothing in a run. */

import type { Self } from '../actor.ts';

/** The text of these lines. */
export const outputNote = 'printed';

/** The fields of a line. */
export type OutputNote = { readonly stream: 'stdout' | 'stderr'; readonly text: string };

export function noteOutput(self: Pick<Self, 'log'>, note: OutputNote): void {
  self.log('debug', outputNote, note);
}
