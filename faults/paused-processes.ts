/** Processes that one or several faults pause. Each process resumes when the last of its pauses has ended. */

import type { Engine } from '../engine/engine.ts';

/** A duration in ms that is longer than any run, for a pause without an end. */
export const foreverMs = 10 * 365 * 86_400_000;

/** The pauses of one host. */
export class PausedProcesses {
  private readonly engine: Engine;
  /** When each pause of a process ends, in ms since the Unix epoch of the run. */
  private readonly ends = new Map<string, Map<object, number>>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /** Pauses processes for `ms`. Returns the addresses of those that are alive, and a function that ends the pause. */
  pause(addresses: readonly string[], ms: number): { met: string[]; end: () => void } {
    const pauseKey = {};
    const met = addresses.filter((address) => this.engine.pause(address, ms));
    const endsAtMs = this.engine.now() + ms;
    for (const address of met) {
      const ends = this.ends.get(address) ?? new Map<object, number>();
      this.ends.set(address, ends.set(pauseKey, endsAtMs));
    }
    const end = () => {
      for (const address of met) this.#end(address, pauseKey);
    };
    return { met, end };
  }

  #end(address: string, pauseKey: object): void {
    const ends = this.ends.get(address);
    if (!ends?.delete(pauseKey)) return;
    if (ends.size === 0) this.ends.delete(address);
    this.engine.resume(address, Math.max(0, ...[...ends.values()].map((endsAtMs) => endsAtMs - this.engine.now())));
  }
}
