/** Keeps the recent values of something, since components may act on an outdated one. */

/**
 * After this time every watch has delivered a change, or its client has noticed the silence and listed again. In ms.
 */
export const watchDelayMaxMs = 60_000;

/** Values by key, each with the time since which it was valid. */
export class RecentValues {
  private readonly values = new Map<string, { atMs: number; value: number }[]>();

  /** Records the value from now on. */
  set(key: string, value: number, atMs: number): void {
    const known = this.values.get(key);
    if (known === undefined) this.values.set(key, [{ atMs, value }]);
    else if (known.at(-1)?.value !== value) known.push({ atMs, value });
  }

  /** Removes a key. */
  delete(key: string): void {
    this.values.delete(key);
  }

  /** Returns the largest value that a component may know now; undefined where there never was one. */
  largest(key: string, atMs: number): number | undefined {
    const seen = this.#seen(key, atMs);
    return seen && Math.max(...seen);
  }

  /** Returns the smallest value that a component may know now; undefined where there never was one. */
  smallest(key: string, atMs: number): number | undefined {
    const seen = this.#seen(key, atMs);
    return seen && Math.min(...seen);
  }

  #seen(key: string, atMs: number): number[] | undefined {
    const known = this.values.get(key);
    if (known === undefined) return undefined;
    // Values replaced longer ago are outdated for everyone.
    while (known.length > 1 && atMs - (known[1]?.atMs ?? 0) > watchDelayMaxMs) known.shift();
    return known.map(({ value }) => value);
  }
}
