/** Plays each rerun once for all symptoms, until they have cost what they may. */

import type { PlayedRerun, RerunPlan, Reruns } from './reruns.ts';

/** How many whole runs the reruns may cost together, unless the user asks for more: enough for one proof with two seeds. */
const runsMax = 2.05;
/** What they may cost besides, in messages. Reruns do not start Troupe again, which is most of a short run. */
const spareCost = 60_000;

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
    this.reruns = reruns;
    this.#untilMs = untilMs;
    this.#limits = limits;
    this.#left = limits.isUnlimited ? Infinity : runsMax * reruns.recorded.facts.cost + spareCost;
  }

  get isUnlimited(): boolean {
    return this.#left === Infinity;
  }

  /** Returns whether so many whole runs are left. */
  allows(runCount: number): boolean {
    return this.#left >= runCount * this.reruns.recorded.facts.cost;
  }

  /** Takes the cost of a rerun, which is a whole run if an actor has failed in it. */
  pay(played: PlayedRerun | undefined): void {
    this.#left -= played?.cost ?? this.reruns.recorded.facts.cost;
  }

  /** Returns undefined for a rerun that cannot be played, or after which less than `spare` whole runs would be left. */
  play(plan: RerunPlan, spare = 0): PlayedRerun | undefined {
    const { candidates } = this.reruns;
    const key = [plan.change, ...plan.without.map((one) => candidates.indexOf(one)).sort()].join();
    if (this.#played.has(key)) return this.#played.get(key);
    if (!this.allows(1 + spare) || (plan.change && !this.reruns.canMake(plan.change))) return undefined;
    this.#limits.onRerun?.(plan, this.#played.size + 1);
    const played = this.reruns.play(plan, this.#untilMs);
    this.#played.set(key, played);
    this.pay(played);
    return played;
  }
}
