/** The share of the last few seconds that a live run has spent waiting for something. */

/** ms after which a moment counts half as much. */
const halfLifeMs = 1500;

/** A moving average of a wait that comes and goes. Its times are real ms. */
export class WaitShare {
  private isWaiting = false;
  private changedAt = 0;
  private shareThen = 0;

  set(isWaiting: boolean, now: number): void {
    this.shareThen = this.at(now);
    this.changedAt = now;
    this.isWaiting = isWaiting;
  }

  /** Returns the share, from 0 to 1. */
  at(now: number): number {
    const kept = 0.5 ** ((now - this.changedAt) / halfLifeMs);
    return this.shareThen * kept + (this.isWaiting ? 1 - kept : 0);
  }
}
