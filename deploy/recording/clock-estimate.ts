/** Estimates how far the clock of a host's engine is ahead of the own clock, from the times in the host's answers. */

/** How many answers count. Old ones do not, since the engine's clock may be set, or lag. */
const samplesMax = 8;

/** An estimate that improves with every answer. */
export class ClockEstimate {
  #offsets: number[] = [];

  /** Adds an answer: the host's clock, the own clock at the request, and how long the answer took, in ms. */
  add(atMs: number, askedAtMs: number, tookMs: number): void {
    if (Number.isFinite(atMs)) this.#offsets = [...this.#offsets, atMs - (askedAtMs + tookMs / 2)].slice(-samplesMax);
  }

  /**
   * Returns how far the host's clock is ahead, in ms. An engine's clock stands still while nothing happens, and an
   * answer may be late. Both make the clock seem to be behind, so the largest offset is the most accurate.
   */
  get offsetMs(): number {
    return this.#offsets.length === 0 ? 0 : Math.max(...this.#offsets);
  }
}
