/** Measures for how long a container's threads really compute without a pause. That never repeats, so no actor may read it. */

import type { Thread } from '../../../kernel/processes/process-table.ts';
import type { Computation, ComputingMeter } from '../../process/computations.ts';

/** Its fields are private, so whatever lists the state of an actor sees nothing of it. */
export class ThreadMeter implements ComputingMeter {
  readonly #running = new WeakMap<Thread, { readonly pauseCount: number; readonly ms: number }>();
  #longest: Computation | undefined;

  add(thread: Thread, cpuMs: number): void {
    const { pauseCount, process } = thread;
    const before = this.#running.get(thread);
    const ms = cpuMs + (before?.pauseCount === pauseCount ? before.ms : 0);
    this.#running.set(thread, { pauseCount, ms });
    if (ms > (this.#longest?.ms ?? 0)) this.#longest = { executable: process.executable, ms };
  }

  takeLongest(): Computation | undefined {
    const longest = this.#longest;
    this.#longest = undefined;
    return longest;
  }
}
