/** Compares two texts line by line, and writes the difference as `diff -u` does. */

/** A line that both texts have, or one of them. */
export interface ComparedLine {
  readonly sign: ' ' | '-' | '+';
  readonly text: string;
}

/** Returns the difference of two texts; empty if there is none. */
export function unifiedDiff(before: string, after: string, from: string, to: string, contextLines = 3): string {
  if (before === after) return '';
  const lines = compareLines(linesOf(before), linesOf(after));
  const hunks = hunksOf(lines, contextLines).map(([start, end]) => formatHunk(lines, start, end));
  return `--- ${from}\n+++ ${to}\n${hunks.join('')}`;
}

/** Returns the changes with one line around them, each with the number of its first line in the old text. */
export function shortHunks(before: string, after: string): { line: number; lines: ComparedLine[] }[] {
  const lines = compareLines(linesOf(before), linesOf(after));
  return hunksOf(lines, 1).map(([start, end]) => ({
    line: 1 + lines.slice(0, start).filter(({ sign }) => sign !== '+').length,
    lines: lines.slice(start, end),
  }));
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function compareLines(before: readonly string[], after: readonly string[]): ComparedLine[] {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  let end = 0;
  while (end < before.length - start && end < after.length - start && before.at(-1 - end) === after.at(-1 - end)) end++;
  const same = (text: string): ComparedLine => ({ sign: ' ', text });
  const left = before.slice(start, before.length - end);
  const right = after.slice(start, after.length - end);
  return [
    ...before.slice(0, start).map(same),
    ...compareMiddle(left, right),
    ...before.slice(before.length - end).map(same),
  ];
}

/** The comparison takes time and memory for each pair of lines. Beyond this number, all lines count as changed. */
const pairsMax = 50_000_000;

/** Finds the longest common lines. */
function compareMiddle(left: readonly string[], right: readonly string[]): ComparedLine[] {
  if (left.length * right.length > pairsMax)
    return [
      ...left.map((text): ComparedLine => ({ sign: '-', text })),
      ...right.map((text): ComparedLine => ({ sign: '+', text })),
    ];
  const width = right.length + 1;
  const longest = new Uint32Array((left.length + 1) * width);
  for (let i = left.length - 1; i >= 0; i--) {
    for (let j = right.length - 1; j >= 0; j--) {
      const at = i * width + j;
      longest[at] =
        left[i] === right[j] ? longest[at + width + 1]! + 1 : Math.max(longest[at + width]!, longest[at + 1]!);
    }
  }
  const lines: ComparedLine[] = [];
  let i = 0;
  let j = 0;
  while (i < left.length || j < right.length) {
    const at = i * width + j;
    if (i < left.length && j < right.length && left[i] === right[j]) {
      lines.push({ sign: ' ', text: left[i++]! });
      j++;
    } else if (i < left.length && (j === right.length || longest[at + width]! >= longest[at + 1]!))
      lines.push({ sign: '-', text: left[i++]! });
    else lines.push({ sign: '+', text: right[j++]! });
  }
  return lines;
}

/** Returns where the changes are, with the lines around them. */
function hunksOf(lines: readonly ComparedLine[], contextLines: number): [start: number, end: number][] {
  const hunks: [number, number][] = [];
  for (const [i, { sign }] of lines.entries()) {
    if (sign === ' ') continue;
    const last = hunks.at(-1);
    const start = Math.max(0, i - contextLines);
    const end = Math.min(lines.length, i + contextLines + 1);
    if (last !== undefined && start <= last[1]) last[1] = end;
    else hunks.push([start, end]);
  }
  return hunks;
}

function formatHunk(lines: readonly ComparedLine[], start: number, end: number): string {
  const range = (other: '-' | '+') => {
    const count = (part: readonly ComparedLine[]) => part.filter(({ sign }) => sign !== other).length;
    const length = count(lines.slice(start, end));
    const first = count(lines.slice(0, start)) + (length === 0 ? 0 : 1);
    return length === 1 ? `${first}` : `${first},${length}`;
  };
  const body = lines.slice(start, end).map(({ sign, text }) => `${sign}${text}\n`);
  return `@@ -${range('+')} +${range('-')} @@\n${body.join('')}`;
}
