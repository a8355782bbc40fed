/** How far a live run on several hosts may go: by their shared clock, and by the time that the others have reached. */

/** A clock that the runs of several hosts follow. Its times are in ms since the Unix epoch. */
export interface SharedClock {
  /** The time that it shows now. */
  readonly nowMs: number;
  readonly speed: number;
  /** Whether it is kept ahead of the run, which therefore goes as fast as it can. */
  readonly isMax?: boolean | undefined;
  /** The time at which it stops, if it does. The run pauses when it has got there. */
  readonly untilMs?: number;
  /** Called when the run has paused at `untilMs`, or later if it was past that time already. */
  readonly onPause?: () => void;
}

/** A limit, in ms since the Unix epoch. */
export interface HostsLimit {
  /** The run may reach this time at any speed. */
  readonly freeUntilMs: number;
  /** It may go on to this time at about real time, at which the real latency between hosts is not magnified. */
  readonly untilMs: number;
}

/** µs of the run per ms of real time beyond the free part: a little more than real time, so that lag is made up. */
const usPerMs = 1250;

/** A limit as a function of real time. Times of the run are in µs. */
export class TimeLimit {
  readonly #freeUs: number;
  readonly #untilUs: number;
  readonly #fromUs: number;
  readonly #setAt: number;

  /** `fromUs` is the time that was due at the real time `now`. */
  constructor({ freeUntilMs, untilMs }: HostsLimit, epochMs: number, fromUs: number, now: number) {
    this.#untilUs = Math.round((untilMs - epochMs) * 1000);
    this.#freeUs = Math.round((freeUntilMs - epochMs) * 1000);
    this.#fromUs = fromUs;
    this.#setAt = now;
  }

  /** Returns how far the run may be at a real time. */
  usAt(now: number): number {
    return Math.min(this.#untilUs, Math.max(this.#freeUs, this.#fromUs + Math.floor((now - this.#setAt) * usPerMs)));
  }

  /** Returns the ms of real time until the run may reach a time; Infinity if that takes a new limit. */
  waitMsFor(us: number, now: number): number {
    if (us > this.#untilUs) return Number.POSITIVE_INFINITY;
    return us <= this.#freeUs ? 0 : (us - this.#fromUs) / usPerMs - (now - this.#setAt);
  }
}
