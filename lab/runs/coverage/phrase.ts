/** Texts that are put together word by word, at each step of a run. The same words give the same object, and no new string. */

export class Phrase {
  readonly text: string;
  /** How often it has occurred. Its user counts that. */
  occurrences = 0;
  #longer: Map<string, Phrase> | undefined;
  /** Most phrases go on as they did last time, and to compare one word costs less than a look-up. */
  #lastWord: string | undefined;
  #last: Phrase = this;

  constructor(text = '') {
    this.text = text;
  }

  plus(word: string): Phrase {
    if (word === this.#lastWord) return this.#last;
    this.#longer ??= new Map();
    this.#lastWord = word;
    this.#last = this.#longer.getOrInsertComputed(word, () => new Phrase(this.text + word));
    return this.#last;
  }
}
