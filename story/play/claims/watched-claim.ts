/** One claim during a run: whether it holds, since when, and what was observed when it did not. */

import {
  conditionDependencies,
  describeCondition,
  evaluateCondition,
  fetchResults,
  lostBy,
  whyUnchecked,
} from '../../conditions/conditions.ts';
import type { Claim, Condition } from '../../format/condition.ts';
import type { ConditionResult } from '../../invariants/condition-result.ts';
import type { ExpectationResult } from '../../outcome.ts';
import type { ConditionContext } from '../run-context.ts';
import { ConditionWatcher } from './condition-watcher.ts';

/** An observation with its time. */
export interface TimedObservation {
  /** ms since the Unix epoch. */
  readonly atMs: number;
  readonly seen: string;
}

/** Called when a claim no longer holds, with what was observed instead. */
type BrokenClaimListener = (name: string, seen: string) => void;

/** Follows one claim. */
export class WatchedClaim {
  /** The text of the claim. */
  readonly name: string;
  readonly weight: number;
  readonly watcher: ConditionWatcher;
  /** How often it was evaluated in a phase that counts. */
  evaluations = 0;
  /** When it first held, in a phase that counts. */
  firstTrue: TimedObservation | undefined;
  /** When it first stopped holding, in a phase that counts. */
  violation: (TimedObservation & Pick<ExpectationResult, 'lost' | 'asks'>) | undefined;
  /** Since when it has held without a break, in ms since the epoch; undefined while it does not. */
  trueSinceMs: number | undefined;
  private latest: ConditionResult = { holds: false, seen: 'not checked yet' };
  private readonly context: ConditionContext;
  private readonly condition: Condition;
  private wasEverTrue = false;
  /** Why it has checked nothing whenever it held in a phase that counts; undefined once it has seen something. */
  private unchecked: string | undefined = 'the run never was in its phase';

  private readonly warn: BrokenClaimListener | undefined;

  /** `warn` is called the first time that the claim stops holding. */
  constructor(context: ConditionContext, { say, during, weight = 1, ...condition }: Claim, warn?: BrokenClaimListener) {
    this.context = context;
    this.warn = warn;
    this.weight = weight;
    this.name = say ?? describeCondition(condition);
    this.condition = condition;
    this.watcher = new ConditionWatcher(context, conditionDependencies(context, condition), during, () =>
      this.#evaluate(),
    );
  }

  /** What the last evaluation observed. */
  get seen(): string {
    return this.latest.seen;
  }

  /** Returns the failed requests that it counts now. */
  lostNow(): Pick<ExpectationResult, 'lost'> {
    return lostBy(this.context, this.condition, true);
  }

  /**
   * Returns why it has checked nothing in the whole run. It looks once more: an object that the API server has refused
   * joins the census without a write, so the claim may not have been evaluated since.
   */
  whyNeverChecked(): string | undefined {
    const holdsNow = this.latest.holds && this.watcher.counts;
    return this.unchecked !== undefined && holdsNow ? this.whyUncheckedNow() : this.unchecked;
  }

  /** Returns why it checks nothing now, while it holds. */
  whyUncheckedNow(): string | undefined {
    return whyUnchecked(this.context, this.condition, true);
  }

  #evaluate(): void {
    const outlook = this.context;
    const condition = this.condition;
    const atMs = outlook.engine.now();
    fetchResults(outlook, condition, 'claim');
    this.latest = evaluateCondition(outlook, condition, 0, true);
    const { holds } = this.latest;
    if (holds) this.trueSinceMs ??= atMs;
    else this.trueSinceMs = undefined;
    if (this.watcher.counts) this.#count(holds, atMs);
    this.wasEverTrue ||= holds;
  }

  /** A claim need not hold from the beginning: it is violated only after it has held once. */
  #count(holds: boolean, atMs: number): void {
    this.evaluations++;
    if (holds && this.unchecked !== undefined) this.unchecked = this.whyUncheckedNow();
    if (holds) this.firstTrue ??= { atMs, seen: this.seen };
    else if (this.wasEverTrue && this.violation === undefined) {
      this.violation = { atMs, seen: this.seen, ...this.lostNow() };
      this.warn?.(this.name, this.seen);
    }
  }
}
