/** Plays each rerun once for all symptoms, until they have cost what they may. */

import type { PlayedRerun, RerunPlan, Reruns } from './reruns.ts';

/** How many times the cost of a run its reruns may cost together, unless the user asks for more. */
const costFactor = 5;
/** What it costs to start Troupe for a run, in messages. Reruns do not pay that again. */
const startCost = 15_000;

export interface RerunLimits {
  readonly isUnlimited?: boolean;
  /** Called before each rerun, with its number. */
  readonly onRerun?: (plan: RerunPlan, number: number) => void;
}

export class RerunBudget {
  readonly reruns: Reruns;
  readonly #untilMs: number;
  readonly #limits: RerunLimits;
  readonly #played = new Map<string, PlayedRerun | undefined>();
  #left: number;

  /** Each rerun plays until `untilMs`. */
  constructor(reruns: Reruns, untilMs: number, limits: RerunLimits) {
    const { facts, cost } = reruns.recorded;
    this.reruns = reruns;
    this.#untilMs = untilMs;
    this.#limits = limits;
    this.#left = limits.isUnlimited ? Infinity : costFactor * (facts.messageCount + startCost) - cost;
  }

  get isUnlimited(): boolean {
    return this.#left === Infinity;
  }

  /** Returns undefined for a rerun that cannot be played, or after which less than `spare` whole runs would be left. */
  play(plan: RerunPlan, spare = 0): PlayedRerun | undefined {
    const { candidates, recorded } = this.reruns;
    const key = [plan.change, ...plan.without.map((one) => candidates.indexOf(one)).sort()].join();
    if (this.#played.has(key)) return this.#played.get(key);
    const wholeRun = recorded.facts.messageCount;
    if (this.#left < (1 + spare) * wholeRun || (plan.change && !this.reruns.canMake(plan.change))) return undefined;
    this.#limits.onRerun?.(plan, this.#played.size + 1);
    const played = this.reruns.play(plan, this.#untilMs);
    this.#played.set(key, played);
    this.#left -= played?.cost ?? wholeRun;
    return played;
  }
}
