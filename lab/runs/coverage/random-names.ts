/** Finds the random names in texts: many different words of one length, after the same beginning. */

/** Replaces random names by `#`, once it has seen enough of them. */
export class RandomNameFilter {
  readonly #wordsMax: number;
  /** The words by their length and what is before them. */
  readonly #words = new Map<string, Set<string>>();
  /** By their owners, and then by the texts. */
  readonly #reduced = new Map<string, Map<string, string>>();

  constructor(wordsMax: number) {
    this.#wordsMax = wordsMax;
  }

  /** Learns a text, and returns it without the names. Texts of different owners have nothing to do with each other. */
  reduce(owner: string, text: string): string {
    const known = this.#reduced.get(owner)?.get(text);
    if (known !== undefined) return known;
    const reduced = text
      .split(/(\w+)/)
      .reduce((start, part, i) => start + (i % 2 === 1 && this.#isName(`${owner} ${start}`, part) ? '#' : part));
    this.#reduced.getOrInsertComputed(owner, () => new Map()).set(text, reduced);
    return reduced;
  }

  #isName(start: string, word: string): boolean {
    const words = this.#words.getOrInsertComputed(`${word.length} ${start}`, () => new Set<string>());
    if (words.size <= this.#wordsMax && words.add(word).size > this.#wordsMax) this.#reduced.clear();
    return words.size > this.#wordsMax;
  }
}
