/**
 * The counter of dropped envelopes: it counts all of them by reason, reports the first at once and later ones in sums.
 * Those of an outage are reported when it is over.
 */

/** The reasons why envelopes are dropped. */
export type LossReason =
  /** There was no connection to NATS. */
  | 'disconnected'
  /** The connection was lost before the server had taken them: they may have arrived or not. */
  | 'connection lost'
  /** This host was not sure that it still owned its actors. */
  | 'fenced off'
  /** More data was waiting to be sent than is allowed. */
  | 'too much under way'
  /** An envelope was larger than can be sent. */
  | 'too large'
  /** The body could not be encoded, or the address was no valid subject. */
  | 'cannot be sent'
  /** The server does not permit it. */
  | 'not permitted'
  /** A received frame was damaged or of another version. Counts frames, since their contents are unknown. */
  | 'damaged'
  /** A fragment of a large frame was lost. Counts frames. */
  | 'incomplete'
  /** More arrived than the engine could process. Counts frames. */
  | 'engine behind';

/** A report of losses. */
export interface LossReport {
  readonly reason: LossReason;
  /** How many there were since the last report. */
  readonly count: number;
  /** One of the losses, or its cause. */
  readonly example: string;
}

/** ms between two reports of one reason. */
const reportIntervalMs = 5_000;

interface Tally {
  total: number;
  untold: number;
  example: string;
  toldAt: number;
}

/** Counts losses by reason and reports them. */
export class LossCounter {
  readonly #report: (loss: LossReport) => void;
  readonly #isHeld: (reason: LossReason) => boolean;
  readonly #now: () => number;
  readonly #tallies = new Map<LossReason, Tally>();

  /** Reasons for which `isHeld` returns true are not reported yet. */
  constructor(report: (loss: LossReport) => void, isHeld: (reason: LossReason) => boolean, now: () => number) {
    this.#report = report;
    this.#isHeld = isHeld;
    this.#now = now;
  }

  /** How many were dropped, by reason. */
  get counts(): Partial<Record<LossReason, number>> {
    return Object.fromEntries([...this.#tallies].map(([reason, { total }]) => [reason, total]));
  }

  add(reason: LossReason, count: number, example: string): void {
    if (count === 0) return;
    const tally = this.#tallies.get(reason) ?? { total: 0, untold: 0, example, toldAt: Number.NEGATIVE_INFINITY };
    this.#tallies.set(reason, tally);
    tally.total += count;
    tally.untold += count;
    tally.example = example;
    this.#reportWhenDue(reason, tally);
  }

  /** Returns how many were dropped for these reasons and not reported, and reports them no more. */
  take(reasons: readonly LossReason[]): number {
    let taken = 0;
    for (const reason of reasons) {
      const tally = this.#tallies.get(reason);
      taken += tally?.untold ?? 0;
      if (tally !== undefined) tally.untold = 0;
    }
    return taken;
  }

  /** Reports what is due; called regularly. */
  reportDue(): void {
    for (const [reason, tally] of this.#tallies) this.#reportWhenDue(reason, tally);
  }

  #reportWhenDue(reason: LossReason, tally: Tally): void {
    if (this.#isHeld(reason)) return;
    const now = this.#now();
    if (tally.untold === 0 || now - tally.toldAt < reportIntervalMs) return;
    const { untold, example } = tally;
    tally.untold = 0;
    tally.toldAt = now;
    this.#report({ reason, count: untold, example });
  }
}
