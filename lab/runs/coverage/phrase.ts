/** Texts that are put together word by word, at each step of a run. The same words give the same object, and no new string. */

export class Phrase {
  readonly text: string;
  /** How often it has occurred. Its user counts that. */
  occurrences = 0;
  #longer: Map<string, Phrase> | undefined;

  constructor(text = '') {
    this.text = text;
  }

  plus(word: string): Phrase {
    this.#longer ??= new Map();
    let longer = this.#longer.get(word);
    if (longer === undefined) {
      longer = new Phrase(this.text + word);
      this.#longer.set(word, longer);
    }
    return longer;
  }
}
