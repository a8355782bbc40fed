/** Compares what happened in two runs, line by line. */

import type { TrackLine } from '../snapshot/cluster-change.ts';
import type { MovedSentence } from '../snapshot/page-messages.ts';

/** The same sentence at a time that differs by less, in ms, has not moved. */
const sameMs = 50;
/** The sentences that are told, the earliest first. */
const movedMax = 500;

/** Returns the sentences that stand at another time in the second run, or in only one of them. */
export function movedSentences(before: readonly TrackLine[], after: readonly TrackLine[], fromMs: number) {
  const all = [
    ...before.map((line) => ({ ...line, isChanged: false })),
    ...after.map((line) => ({ ...line, isChanged: true })),
  ].filter(({ atMs }) => atMs >= fromMs);
  const byText = Map.groupBy(all, ({ text }) => text);
  const moved = [...byText.values()].flatMap(pairUp);
  return moved.sort((a, b) => firstOf(a) - firstOf(b)).slice(0, movedMax);
}

interface ComparedLine extends TrackLine {
  /** Whether it is of the second run. */
  readonly isChanged: boolean;
}

/** Pairs the occurrences of one sentence, the nearest first. A fault is an input, so it never moves. */
function pairUp(lines: readonly ComparedLine[]): MovedSentence[] {
  const sorted = lines.toSorted((a, b) => a.atMs - b.atMs);
  const neighbours = sorted
    .slice(1)
    .map((later, i) => ({ earlier: sorted[i]!, later, gapMs: later.atMs - sorted[i]!.atMs }))
    .filter(({ earlier, later }) => earlier.isChanged !== later.isChanged)
    .filter(({ later, gapMs }) => gapMs < sameMs || later.weight !== 'fault')
    .sort((a, b) => a.gapMs - b.gapMs);
  const left = new Set(sorted);
  const moved: MovedSentence[] = [];
  for (const { earlier, later, gapMs } of neighbours) {
    if (!left.has(earlier) || !left.has(later)) continue;
    left.delete(earlier);
    left.delete(later);
    if (gapMs >= sameMs) moved.push({ ...placeOf(earlier), ...placeOf(later) });
  }
  return [...moved, ...[...left].map(placeOf)];
}

function placeOf({ text, atMs, isChanged }: ComparedLine): MovedSentence {
  return isChanged ? { text, afterMs: atMs } : { text, beforeMs: atMs };
}

function firstOf({ beforeMs = Number.POSITIVE_INFINITY, afterMs = Number.POSITIVE_INFINITY }: MovedSentence): number {
  return Math.min(beforeMs, afterMs);
}
