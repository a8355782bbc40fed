/** What a story has changed in the cluster, as labels for the track. */

import type { TrackLine } from '../../snapshot/cluster-change.ts';

export type TrackLabel = Pick<TrackLine, 'atMs' | 'text'>;

/** Matches the command of an edit. The other acts of a story end faults, start traffic or report progress. */
const editCommand = /^(?:kubectl|helm|join|place|play|remove|resize|rotate|upgrade) /;
/** Edits within this time share a label, in ms. */
const togetherMs = 500;

/** Returns the edits among the sentences of a run. */
export function editsOf(lines: readonly TrackLine[]): TrackLabel[] {
  const labels: { atMs: number; text: string }[] = [];
  for (const { atMs, weight, text } of lines) {
    if (weight !== 'act' || !editCommand.test(text)) continue;
    const command = text.replace(/^kubectl /, '');
    const last = labels.at(-1);
    if (last === undefined || atMs - last.atMs >= togetherMs) labels.push({ atMs, text: command });
    else last.text += `; ${command}`;
  }
  return labels;
}
