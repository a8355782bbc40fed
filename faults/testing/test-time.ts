/** A clock for tests that stands in for real time and calls timers as it passes. */

import type { TimeSource } from '../../engine/event-loop/pace.ts';

/** A clock that only moves when a test moves it. */
export class TestTime implements TimeSource {
  #ms = 500;
  readonly #timers = new Set<{ at: number; call: () => void }>();

  now(): number {
    return this.#ms;
  }

  wait(ms: number, call: () => void): () => void {
    const timer = { at: this.#ms + ms, call };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  yield(call: () => void): () => void {
    return this.wait(0, call);
  }

  /** Advances the clock by `ms`, and calls each timer at its time. */
  advance(ms: number): void {
    const end = this.#ms + ms;
    for (;;) {
      const [next] = [...this.#timers].sort((a, b) => a.at - b.at);
      if (next === undefined || next.at > end) break;
      this.#timers.delete(next);
      this.#ms = Math.max(this.#ms, next.at);
      next.call();
    }
    this.#ms = end;
  }

  /** Advances the clock by `ms` without calling any timer, as while a process is stopped. */
  jump(ms: number): void {
    this.#ms += ms;
  }
}
