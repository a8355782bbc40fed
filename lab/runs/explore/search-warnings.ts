/** Collects the warnings of all runs of a search. Those that differ only in names and numbers are one. */

import type { RunWarning } from '../../../story/outcome.ts';
import { patternOf } from '../trial/reasons.ts';

export interface SearchWarning extends RunWarning {
  /** In how many runs it came. */
  times: number;
  /** The story of the first of them, unless that had no faults. */
  readonly file: string | undefined;
}

export class SearchWarnings {
  readonly #byKey = new Map<string, SearchWarning>();

  get all(): SearchWarning[] {
    return [...this.#byKey.values()];
  }

  /** Adds the warnings of a run. If one is new, `keep` stores its story. Returns whether it did. */
  add(warnings: readonly RunWarning[] = [], keep?: () => string): boolean {
    let file: string | undefined;
    // The `end` of these stories is the search's own, and only says how long they last at least.
    const telling = warnings.filter(({ name }) => name !== 'late-end');
    for (const [key, warning] of new Map(telling.map((one) => [keyOf(one), one]))) {
      const known = this.#byKey.get(key);
      if (known === undefined) file ??= keep?.();
      if (known === undefined) this.#byKey.set(key, { ...warning, times: 1, file });
      else known.times++;
    }
    return file !== undefined;
  }
}

/** Two claims may differ only in a number. The text of an outage lists its faults, and its last sentence says why it is no finding. */
function keyOf({ name, text }: RunWarning): string {
  if (name === 'no-subject' || name === 'unchecked') return text;
  return `${name} ${patternOf(name === 'outage' ? text.slice(text.lastIndexOf('. ')) : text)}`;
}
