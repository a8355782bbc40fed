/** Delta debugging: finds which parts of a story can be removed (ddmin, Zeller and Hildebrandt 2002). */

import type { Story } from '../../../story/format/story.ts';
import type { Oracle } from './oracle.ts';

/**
 * Simplifies as many parts of a story as possible: all at once, then halves, then fewer and fewer. `simplify` does so
 * for some parts of the original story.
 *
 * @throws BudgetExhausted
 */
export async function simplifyMost<Part>(
  oracle: Oracle,
  parts: readonly Part[],
  simplify: (story: Story, parts: readonly Part[]) => Story,
  isPatient = false,
): Promise<void> {
  const { story } = oracle.best.script;
  const simplified: Part[] = [];
  const remaining = [...parts];
  for (let size = remaining.length; size >= 1; size = Math.min(remaining.length, Math.floor(size / 2))) {
    let from = 0;
    while (from < remaining.length) {
      const offsets = Array.from({ length: Math.ceil((remaining.length - from) / size) }, (_, i) => from + i * size);
      const smaller = offsets.map((offset) =>
        simplify(story, [...simplified, ...remaining.slice(offset, offset + size)]),
      );
      const found = await oracle.first(smaller, isPatient);
      if (found === undefined) break;
      from = offsets[found] as number;
      simplified.push(...remaining.splice(from, size));
    }
  }
}

/**
 * Finds the simplest form of a story that still fails, by binary search. The forms are ordered, the simplest first.
 *
 * @throws BudgetExhausted
 */
export async function findSimplest(oracle: Oracle, forms: readonly Story[]): Promise<void> {
  let from = 0;
  let to = forms.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    const indexes = middle === from || from > 0 ? [middle] : [from, middle];
    const found = await oracle.first(indexes.map((index) => forms[index] as Story));
    if (found === undefined) from = middle + 1;
    else if (indexes[found] === from) return;
    else to = middle;
  }
}
