/** When a live run tells its user that it cannot keep up. All times are in real ms. */

const lagMinMs = 1000;
const reportIntervalMs = 10_000;

/** Reports lag from time to time. */
export class LagReports {
  readonly #report: (behindMs: number) => void;
  /** Until a run that started behind the clock has caught up: how far behind it was when that was last checked. */
  #catchingUp: { readonly at: number; readonly behindMs: number } | undefined;
  #reportedAt = Number.NEGATIVE_INFINITY;

  constructor(report: (behindMs: number) => void) {
    this.#report = report;
  }

  /** Sets the lag that a run begins with. It is no news while the run gains on the clock. */
  expect(at: number, behindMs: number): void {
    this.#catchingUp = behindMs > 0 ? { at, behindMs } : undefined;
  }

  check(now: number, behindMs: number): void {
    if (behindMs < lagMinMs || now - this.#reportedAt < reportIntervalMs) return;
    const before = this.#catchingUp;
    if (before !== undefined) {
      if (now - before.at < reportIntervalMs) return;
      this.expect(now, behindMs);
      if (before.behindMs - behindMs >= lagMinMs) return;
    }
    this.#reportedAt = now;
    this.#report(behindMs);
  }
}
