/** When a live run that has fallen behind skips ahead, so that its timestamps stay true. All times are in real ms. */

/** Timestamps have whole seconds. */
const lagMinMs = 500;
/** A skip visits every actor. It waits for so many times as much lag as the last one took. */
const lagPerCost = 15;

/** Why time is skipped. */
export type SkipReason = 'sleep' | 'lag' | 'earlier';

/** Skips the lag of a run, but not so often that a large run gets nothing else done. */
export class LagSkips {
  /** Returns whether lag is skipped now. Otherwise the run catches up by itself, and stays the same run. */
  isWanted: () => boolean = () => false;
  #wasWanted = false;
  #leastMs = lagMinMs;

  /** Calls `skip` if the run is far enough behind. `earlier` is lag from before skips were wanted, as that of a start. */
  check(behindMs: number, clock: { now(): number }, skip: (why: SkipReason) => void): void {
    const why = this.#wasWanted ? 'lag' : 'earlier';
    this.#wasWanted = this.isWanted();
    if (!this.#wasWanted || behindMs < this.#leastMs) return;
    const startedAt = clock.now();
    skip(why);
    // A single slow skip, as during a garbage collection, must not put off the next for long.
    this.#leastMs = Math.max(lagMinMs, Math.min(2 * this.#leastMs, (clock.now() - startedAt) * lagPerCost));
  }
}
