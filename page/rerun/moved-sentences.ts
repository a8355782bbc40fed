/** Compares what happened in two runs, sentence by sentence. */

import { appendTo } from '../../protocol/multimap.ts';
import type { TrackLine } from '../snapshot/cluster-change.ts';
import type { MovedSentence } from '../snapshot/page-messages.ts';

/** The same sentence at a time that differs by less, in ms, has not moved. */
const sameMs = 50;
/** The sentences that are told, the earliest first. */
const movedMax = 500;

/** Returns the sentences that stand at another time in the second run, or in only one of them. */
export function movedSentences(before: readonly TrackLine[], after: readonly TrackLine[], fromMs: number) {
  const moved: MovedSentence[] = [];
  const later = byText(after, fromMs);
  for (const [text, times] of byText(before, fromMs)) {
    const newTimes = later.get(text) ?? [];
    later.delete(text);
    for (let i = 0; i < Math.max(times.length, newTimes.length); i++) {
      const beforeMs = times[i];
      const afterMs = newTimes[i];
      if (beforeMs !== undefined && afterMs !== undefined && Math.abs(beforeMs - afterMs) < sameMs) continue;
      moved.push({ text, ...(beforeMs !== undefined && { beforeMs }), ...(afterMs !== undefined && { afterMs }) });
    }
  }
  for (const [text, times] of later) moved.push(...times.map((afterMs) => ({ text, afterMs })));
  return moved.sort((a, b) => firstOf(a) - firstOf(b)).slice(0, movedMax);
}

function firstOf({ beforeMs = Number.POSITIVE_INFINITY, afterMs = Number.POSITIVE_INFINITY }: MovedSentence): number {
  return Math.min(beforeMs, afterMs);
}

function byText(lines: readonly TrackLine[], fromMs: number): Map<string, number[]> {
  const times = new Map<string, number[]>();
  for (const { atMs, text } of lines) {
    if (atMs < fromMs) continue;
    appendTo(times, text, atMs);
  }
  return times;
}
