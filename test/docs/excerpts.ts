/** Compares what a page shows of an output with the output itself, and chooses the same excerpt from a new one. */

/** Alone in a line it stands for any lines; within a line, for any text. */
const omission = '...';
/** A renewed excerpt omits more new lines in a row than these. */
const mostAddedLines = 3;
/** Added to the likeness of a pair of lines that directly follows another pair. */
const neighbourBonus = 1;
const isOmission = (line: string) => line.trim() === omission;

/** Splits an output into lines, without empty ones at its ends. */
export function linesOf(output: string): string[] {
  const text = output.replace(/^\s*\n/, '').trimEnd();
  return text === '' ? [] : text.split('\n').map((line) => line.trimEnd());
}

/** Returns whether an output is exactly as shown, apart from the omissions. */
export function isExcerpt(shown: readonly string[], printed: readonly string[]): boolean {
  // The places in the output at which the lines so far can end.
  let ends = [0];
  for (const line of shown) {
    const [first] = ends;
    if (first === undefined) return false;
    ends = isOmission(line)
      ? Array.from({ length: printed.length - first + 1 }, (_, i) => first + i)
      : ends.filter((at) => matchesLine(line, printed[at])).map((at) => at + 1);
  }
  return ends.includes(printed.length);
}

/**
 * Returns whether an output of a live cluster has the shown lines in the same order, with any others between them.
 * Numbers, generated names and column widths may differ, since they change from run to run.
 */
export function isLiveExcerpt(shown: readonly string[], printed: readonly string[]): boolean {
  const wanted = shown.map(withoutFigures).filter((line) => line !== '');
  return isExcerpt([omission, ...wanted.flatMap((line) => [line, omission])], printed.map(withoutFigures));
}

function matchesLine(shown: string, printed: string | undefined): boolean {
  if (printed === undefined) return false;
  if (!shown.includes(omission)) return shown === printed;
  const parts = shown.split(omission).map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join('.*')}$`).test(printed);
}

/** Replaces the numbers, durations, fault ids and the random endings of names. A number within a name stays. */
function withoutFigures(line: string): string {
  return line
    .replaceAll(/-[0-9a-f]{6}\b|-[bcdfghj-np-tv-z24-9]{5,10}\b/g, '-0')
    .replaceAll(/(?<![\w-])(\d+[hm])+\d+s\b/g, '0s')
    .replaceAll(/(?<![\w-])[+-]?\d+([.,]\d+)*/g, '0')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/**
 * Returns the lines of an output that correspond to the shown ones, with the same omissions.
 *
 * @throws Error when half of the shown lines have no counterpart in the output: that needs a person
 */
export function renewExcerpt(shown: readonly string[], printed: readonly string[]): string[] {
  const places = align(shown, printed);
  const excerpt: string[] = [];
  let next = 0;
  let omitted: string | undefined;
  const skipTo = (at: number) => {
    const isShort = omitted === undefined && at - next <= mostAddedLines;
    if (at > next) excerpt.push(...(isShort ? printed.slice(next, at) : [omitted ?? omission]));
    omitted = undefined;
  };
  for (const [i, line] of shown.entries()) {
    const at = places.get(i);
    if (isOmission(line)) omitted = line;
    if (at === undefined) continue;
    skipTo(at);
    excerpt.push(renewLine(line, printed[at] as string));
    next = at + 1;
  }
  skipTo(printed.length);
  return excerpt;
}

/** Like `renewExcerpt`, for a live cluster: it adds no lines, and keeps those in which only figures differ. */
export function renewLiveExcerpt(shown: readonly string[], printed: readonly string[]): string[] {
  const places = align(shown, printed);
  return shown.flatMap((line, i) => {
    if (isOmission(line) || isLiveExcerpt([line], printed)) return [line];
    const at = places.get(i);
    return at === undefined ? [] : [renewLine(line, printed[at] as string)];
  });
}

/** Returns a printed line, cut at the same width if the shown one was cut. */
function renewLine(shown: string, printed: string): string {
  if (matchesLine(shown, printed)) return shown;
  const isCut = shown.endsWith(omission) && printed.length > shown.length;
  return isCut ? printed.slice(0, shown.length - omission.length) + omission : printed;
}

/**
 * Pairs shown lines with printed ones, in order, so that the pairs are most alike. Neighbours stay together if they
 * can: a row must not be taken from another table. Returns indexes.
 */
function align(shown: readonly string[], printed: readonly string[]): Map<number, number> {
  const table = () => Array.from({ length: shown.length + 1 }, () => new Array<number>(printed.length + 1).fill(-1));
  // The best score of all lines from i and j on; and the best one that pairs i with j, or -1.
  const best = table();
  const withPair = table();
  const bestFrom = (i: number, j: number) => Math.max(best[i]?.[j] ?? 0, 0);
  const paired = (i: number, j: number) => withPair[i]?.[j] ?? -1;
  const pairedAsNeighbour = (i: number, j: number) =>
    paired(i, j) > 0 && shown[i] !== '' && shown[i - 1] !== '' ? paired(i, j) + neighbourBonus : -1;
  for (const [i, line] of [...shown.entries()].reverse())
    for (let j = printed.length - 1; j >= 0; j--) {
      const likeness = isOmission(line) ? 0 : likenessOf(line, printed[j] as string);
      const rest = Math.max(bestFrom(i + 1, j + 1), pairedAsNeighbour(i + 1, j + 1));
      if (likeness > 0) (withPair[i] as number[])[j] = likeness + rest;
      (best[i] as number[])[j] = Math.max(paired(i, j), bestFrom(i + 1, j), bestFrom(i, j + 1));
    }
  const places = new Map<number, number>();
  for (let i = 0, j = 0; i < shown.length && j < printed.length;) {
    const score = places.get(i - 1) === j - 1 ? Math.max(paired(i, j), pairedAsNeighbour(i, j)) : paired(i, j);
    if (score >= bestFrom(i, j)) places.set(i++, j++);
    else if (bestFrom(i + 1, j) === bestFrom(i, j)) i++;
    else j++;
  }
  const lines = shown.filter((line) => !isOmission(line));
  if (places.size * 2 <= lines.length)
    throw new Error(`expected\n${shown.join('\n')}\n\nbut it printed\n${printed.join('\n')}`);
  return places;
}

/** From 0 for unrelated lines to 2 for the same. Empty lines count little, so that they pull no others along. */
function likenessOf(shown: string, printed: string): number {
  if (shown === '' || printed === '') return shown === printed ? 0.01 : 0;
  if (matchesLine(shown, printed)) return 2;
  const renewed = renewLine(shown, printed);
  const inWords = sharedWords(withoutFigures(shown), withoutFigures(renewed));
  return inWords < 0.4 ? 0 : inWords + sharedWords(shown, renewed) / 2;
}

function sharedWords(a: string, b: string): number {
  const first = new Set(a.trim().split(/\s+/));
  const second = new Set(b.trim().split(/\s+/));
  return (2 * [...first].filter((word) => second.has(word)).length) / (first.size + second.size);
}
