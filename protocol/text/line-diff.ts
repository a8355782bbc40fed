/** Compares two texts line by line, and writes the difference as `diff -u` does. */

import { type StructuredPatchHunk, structuredPatch } from 'diff';

/** A line that both texts have, or one of them. */
export interface ComparedLine {
  readonly sign: ' ' | '-' | '+';
  readonly text: string;
}

/** Returns the difference of two texts; empty if there is none. */
export function unifiedDiff(before: string, after: string, from: string, to: string, contextLines = 3): string {
  if (before === after) return '';
  const range = (start: number, length: number) => (length === 1 ? start : `${start - Number(length === 0)},${length}`);
  const hunks = hunksOf(before, after, contextLines).flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
    `@@ -${range(oldStart, oldLines)} +${range(newStart, newLines)} @@`,
    ...lines,
  ]);
  return [`--- ${from}`, `+++ ${to}`, ...hunks, ''].join('\n');
}

/** Returns the changes with one line around them, each with the number of its first line in the old text. */
export function shortHunks(before: string, after: string): { line: number; lines: ComparedLine[] }[] {
  return hunksOf(before, after, 1).map(({ oldStart, lines }) => ({
    line: oldStart,
    lines: lines.map((line) => ({ sign: line[0] as ComparedLine['sign'], text: line.slice(1) })),
  }));
}

/** The time grows with the square of the changed lines. Beyond this number, all lines count as changed. */
const changesMax = 5000;

function hunksOf(before: string, after: string, context: number): StructuredPatchHunk[] {
  const [left = [], right = []] = [before, after].map((text) =>
    text === '' ? [] : text.replace(/\n$/, '').split('\n'),
  );
  const textOf = (lines: string[]) => lines.map((line) => `${line}\n`).join('');
  const patch = structuredPatch('', '', textOf(left), textOf(right), '', '', { context, maxEditLength: changesMax });
  if (patch !== undefined) return patch.hunks;
  const lines = [...left.map((line) => `-${line}`), ...right.map((line) => `+${line}`)];
  return [{ oldStart: 1, oldLines: left.length, newStart: 1, newLines: right.length, lines }];
}
