/** Spelling correction for mistyped words. */

/** The longest word that is corrected: the number of steps grows with the lengths of both words. */
const maxLength = 300;

/** Returns the known word with the fewest edits, at most a third of the length; undefined if none is close. */
export function closestWord(word: string, candidates: Iterable<string>): string | undefined {
  if (word.length > maxLength) return undefined;
  let best: string | undefined;
  let fewest = Math.max(1, Math.ceil(word.length / 3)) + 1;
  const letters = word.toLowerCase();
  for (const candidate of candidates) {
    // There are at least as many edits as one word has more letters than the other.
    if (Math.abs(candidate.length - word.length) >= fewest) continue;
    const edits = editsBetween(letters, candidate.toLowerCase());
    if (edits < fewest) {
      best = candidate;
      fewest = edits;
    }
  }
  return best;
}

/** Returns the number of insertions, deletions, replacements and swaps of neighbouring letters between two words. */
export function editsBetween(a: string, b: string): number {
  let above: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = Number(row[j - 1]) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? Number(above[j - 2]) + 1 : replaced;
      next.push(Math.min(replaced, swapped, Number(row[j]) + 1, Number(next[j - 1]) + 1));
    }
    above = row;
    row = next;
  }
  return Number(row[b.length]);
}
