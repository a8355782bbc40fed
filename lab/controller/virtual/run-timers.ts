/** The timers of a test in virtual time. They fire between two events, so a trace has what they do as inputs. */

import type { Engine } from '../../../engine/engine.ts';

/** Lets the time of one run pass. */
export class RunTimers {
  /** In the order in which they are due; the times are µs since the beginning. */
  private timers: readonly { readonly atUs: number; readonly act: () => void }[] = [];
  readonly #engine: Engine;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  after(ms: number, act: () => void): void {
    this.timers = [...this.timers, { atUs: this.#usAfter(ms), act }].sort((a, b) => a.atUs - b.atUs);
  }

  /** Runs for some ms, or until a condition holds, which is checked after every event. */
  run(ms: number, isDone: () => boolean = () => false): void {
    const endUs = this.#usAfter(ms);
    for (;;) {
      const { timers } = this;
      const [next, ...later] = timers;
      const nowUs = this.#usAfter(0);
      if (next !== undefined && next.atUs <= nowUs) {
        this.timers = later;
        next.act();
      } else if (isDone() || nowUs >= endUs) return;
      else {
        const withinMs = (Math.min(endUs, next?.atUs ?? endUs) - nowUs) / 1000;
        this.#engine.runUntil(() => this.timers !== timers || isDone(), { withinMs });
      }
    }
  }

  #usAfter(ms: number): number {
    return Math.round((this.#engine.now() - this.#engine.epochMs + ms) * 1000);
  }
}
