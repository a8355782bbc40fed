/** What `source-checks.ts` makes the code of an add-on call while it runs. */

import { AddonError } from '../../../protocol/addon-error.ts';
import { realChance, realClock } from './impure-names.ts';

/** The rounds of one loop from which it counts as endless, and the processor time, in s, for loops with slow rounds. */
export const loopLimits = { rounds: 5_000_000, seconds: 10 };

/** One run of a loop. */
export class Loop {
  #rounds = 0;
  #began: NodeJS.CpuUsage | undefined;

  tick(): void {
    if (++this.#rounds % 128 !== 0) return;
    // Processor time, since the wall clock also runs at a breakpoint.
    this.#began ??= process.cpuUsage();
    if (this.#rounds < loopLimits.rounds && process.cpuUsage(this.#began).user < loopLimits.seconds * 1e6) return;
    throw new AddonError(
      `this loop has not ended after ${this.#rounds.toLocaleString('en')} rounds`,
      'give it an end. No message arrives and no time passes within a step, so wait for them in a state',
      '',
      'give it an end. No message arrives and no time passes within a handler',
    );
  }
}

let isLoading = false;

/** Loads a module, which may set up its variables meanwhile. */
export function whileLoading<Result>(load: () => Result): Result {
  isLoading = true;
  try {
    return load();
  } finally {
    isLoading = false;
  }
}

/** Refuses the change of a module's variable. A method such as `add` changes only a collection. */
export function change(name: string, receiver: unknown): void {
  if (isLoading || !(Array.isArray(receiver) || receiver instanceof Map || receiver instanceof Set)) return;
  throw new AddonError(
    `changes "${name}", a variable of the module, which all replicas and all runs would share and no crash would reset`,
    'keep it in self.state',
  );
}

/** Refuses `Math.random()` and the time of `Date` while the module loads. No actor runs yet, so they are the real ones. */
export function sense(name: 'Math' | 'Date'): void {
  if (!isLoading) return;
  const what = name === 'Math' ? `Math.random ${realChance.why}` : `Date ${realClock.why}`;
  throw new AddonError(`${what}, while the module loads`, 'call it in an action, a guard or a delay');
}
