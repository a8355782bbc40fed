/** A map that forgets old entries, for streams of millions of records. */

/** Keeps at least the given number of the latest entries, and at most twice as many. */
export class RecentMap<K, V> {
  readonly #entriesMin: number;
  #young = new Map<K, V>();
  #old = new Map<K, V>();

  constructor(entriesMin = 250_000) {
    this.#entriesMin = entriesMin;
  }

  get(key: K): V | undefined {
    return this.#young.get(key) ?? this.#old.get(key);
  }

  delete(key: K): void {
    if (!this.#young.delete(key)) this.#old.delete(key);
  }

  clear(): void {
    this.#young.clear();
    this.#old.clear();
  }

  set(key: K, value: V): void {
    this.#young.set(key, value);
    if (this.#young.size < this.#entriesMin) return;
    this.#old = this.#young;
    this.#young = new Map();
  }
}
