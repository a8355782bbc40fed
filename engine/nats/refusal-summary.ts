/**
 * The refusals of a NATS server, summed up for people. After a reconnection a server may refuse each subscription of a
 * host by itself.
 */

import type { Clock } from '../event-loop/clock.ts';

/** How long refusals of one kind are collected. */
const collectMs = 500;
/** How long further refusals of that kind are not reported. */
const repeatMs = 60_000;

interface Refusals {
  count: number;
  cancel: (() => void) | undefined;
  reportedAt: number;
}

/** Counts refusals by kind, and reports them in sums. */
export class RefusalSummary {
  readonly #refusals = new Map<string, Refusals>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Adds a refusal. `report` of the first one is called with the number of those that were collected. */
  add(kind: string, report: (count: number) => void): void {
    const refusals = this.#refusals.get(kind) ?? { count: 0, cancel: undefined, reportedAt: Number.NEGATIVE_INFINITY };
    this.#refusals.set(kind, refusals);
    refusals.count++;
    const waitMs = Math.max(collectMs, refusals.reportedAt + repeatMs - this.#clock.now());
    refusals.cancel ??= this.#clock.wait(waitMs, () => {
      const { count } = refusals;
      Object.assign(refusals, { count: 0, cancel: undefined, reportedAt: this.#clock.now() });
      report(count);
    });
  }

  close(): void {
    for (const { cancel } of this.#refusals.values()) cancel?.();
  }
}
