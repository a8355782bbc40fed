/** Notices that this process has not run: its machine slept, or it was stopped. */

import type { Clock } from './clock.ts';

/** ms of real time from which a sleep is skipped. A shorter one is simulated afterwards, which takes a few seconds. */
export const longSleepMs = 60_000;
/** ms by which the time of day must have moved ahead of the monotonic clock to matter. */
const jumpMinMs = 250;

/** What has happened since the last look, in ms of real time. */
export interface TimeAway {
  /** By how much the time of day has jumped ahead. On Linux the monotonic clock stands still during a sleep. */
  readonly jumpedMs: number;
  /** The length of a long sleep, whether the monotonic clock has counted it or not; otherwise 0. */
  readonly sleptMs: number;
}

/** Compares the clocks of a process between two looks. A running process looks at least every few seconds. */
export class SleepWatch {
  readonly #clock: Pick<Clock, 'now'> & Partial<Pick<Clock, 'wall'>>;
  #lookedAt: number;
  /** How far the time of day is ahead of the monotonic clock. It stays when the time of day is set back. */
  #wallOffsetMs: number;

  constructor(clock: Pick<Clock, 'now'> & Partial<Pick<Clock, 'wall'>>) {
    this.#clock = clock;
    this.#lookedAt = clock.now();
    this.#wallOffsetMs = this.#wallOffsetAt(this.#lookedAt);
  }

  look(): TimeAway {
    const now = this.#clock.now();
    const aheadMs = this.#wallOffsetAt(now) - this.#wallOffsetMs;
    const jumpedMs = aheadMs < jumpMinMs ? 0 : aheadMs;
    const passedMs = now - this.#lookedAt + jumpedMs;
    this.#wallOffsetMs += jumpedMs;
    this.#lookedAt = now;
    return { jumpedMs, sleptMs: passedMs < longSleepMs ? 0 : passedMs };
  }

  #wallOffsetAt(now: number): number {
    return (this.#clock.wall?.() ?? now) - now;
  }
}
