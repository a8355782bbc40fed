/** Folds warnings that repeat while nothing else happens. */

import { plural } from '../../protocol/text/counts.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { TimelineLine } from '../timeline/timeline-grouping.ts';

/** What differs between the tries of a controller: a generated name in quotes, and the marks of counted Events. */
const varying = /-[bcdfghjklmnpqrstvwxz2456789]{5}"|\(combined from similar events\): | \(x\d{1,9} over \w{1,12}\)$/g;

/** Passes lines on, but each warning only once, followed by the number of its repetitions. */
export class RepeatedLines {
  readonly #print: (line: TimelineLine) => void;
  readonly #seen = new Set<string>();
  #folded: { readonly first: TimelineLine; count: number; untilMs: number } | undefined;

  constructor(print: (line: TimelineLine) => void) {
    this.#print = print;
  }

  add(line: TimelineLine): void {
    const key = `${line.who} ${line.text.replace(varying, '')}`;
    if (line.weight === 'bad' && this.#seen.has(key)) {
      this.#folded ??= { first: line, count: 0, untilMs: 0 };
      this.#folded.count += line.count;
      this.#folded.untilMs = line.atMs;
      return;
    }
    this.flush();
    if (line.weight === 'bad') this.#seen.add(key);
    else this.#seen.clear();
    this.#print(line);
  }

  flush(): void {
    if (this.#folded === undefined) return;
    const { first, count, untilMs } = this.#folded;
    const text = `(${plural(count, 'more warning', 'more warnings')} as above, until ${formatElapsed(untilMs)})`;
    this.#print(count === first.count ? first : { ...first, text });
    this.#folded = undefined;
  }
}
