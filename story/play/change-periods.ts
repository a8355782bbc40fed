/** The periods in which the cluster carries out what a user has changed: a rollout, a drain, an upgrade. */

import { hasTerminatingPod, hasUnnoticedDamage, isRoutingBehind } from './cluster-lag.ts';
import type { FaultPhases } from './phase-times.ts';
import { ReadinessBaseline } from './readiness-baseline.ts';
import type { RunState } from './run-state.ts';

type PhaseContext = RunState & { readonly faultPhases: FaultPhases };

/** A change that can disturb traffic, from its command until the cluster has settled. Times are ms since the epoch. */
export interface ChangePeriod {
  /** What is done, as a noun: `rollout`, `drain`. */
  noun: string;
  /** The action of the step that makes it. The repetitions of a step have the same one. */
  readonly action: object;
  readonly beganAt: number;
  settledAt: number | undefined;
}

/** Where a second lies: during a change, or after one. Before the first change both are undefined. */
export interface ChangePosition {
  readonly during: ChangePeriod | undefined;
  readonly after: ChangePeriod | undefined;
}

/** A change whose effects may still come. */
interface OpenChange {
  readonly period: ChangePeriod;
  readonly baseline: ReadinessBaseline;
  /** For each of its commands: whether that still runs. */
  commands: (() => boolean)[];
}

/** Controllers react late: the deletion of a namespace begins after 5 s. A shorter calm is only a pause, in ms. */
const calmMs = 10_000;

/** Follows the changes of a run. It only observes: the run is the same without it. */
export class ChangePeriods {
  /** In the order in which they began. */
  readonly all: ChangePeriod[] = [];
  private readonly open = new Map<object, OpenChange>();
  private readonly context: () => PhaseContext;
  private last: OpenChange | undefined;

  constructor(context: () => PhaseContext) {
    this.context = context;
  }

  /** Whether a change has not settled yet. */
  get isInProgress(): boolean {
    return [...this.open.values()].some(({ period }) => period.settledAt === undefined);
  }

  /** Whether a change can still have effects. */
  get isOpen(): boolean {
    return this.open.size > 0;
  }

  /** Begins a change now. It lasts at least while `isRunning`. */
  begin(action: object, noun: string, isRunning: () => boolean): void {
    const context = this.context();
    context.faultPhases.dueAt = context.engine.now();
    const earlier = this.open.get(action);
    if (earlier !== undefined && earlier.period.settledAt === undefined) this.last = earlier;
    else {
      const period = { noun, action, beganAt: context.engine.now(), settledAt: undefined };
      this.last = { period, baseline: new ReadinessBaseline(context), commands: [] };
      this.all.push(period);
      this.open.set(action, this.last);
    }
    this.extendLast(isRunning);
  }

  /** Lets the change that began last go on while `isRunning`. */
  extendLast(isRunning: () => boolean): void {
    this.last?.commands.push(isRunning);
  }

  /** Checks which changes have settled. */
  update(): void {
    const context = this.context();
    const now = context.engine.now();
    let isClusterCalm: boolean | undefined;
    const isCalm = () => {
      isClusterCalm ??= !hasUnnoticedDamage(context) && !hasTerminatingPod(context) && !isRoutingBehind(context);
      return isClusterCalm;
    };
    for (const [action, change] of this.open) {
      const { period, baseline } = change;
      if ((period.noun === 'apply' || period.noun === 'patch') && change.commands.length > 0)
        if (baseline.hasNewTemplate()) period.noun = 'rollout';
      change.commands = change.commands.filter((isRunning) => isRunning());
      const isSettled = change.commands.length === 0 && context.isServed() && baseline.isRestored() && isCalm();
      period.settledAt = isSettled ? (period.settledAt ?? now) : undefined;
      if (now - (period.settledAt ?? now) >= calmMs) this.open.delete(action);
    }
  }
}

/**
 * Returns a function that finds the position of each second; call it with ascending ones. Of changes that overlap, the
 * later one counts.
 */
export function positionFinder(periods: readonly ChangePeriod[]): (second: number) => ChangePosition {
  const begun: ChangePeriod[] = [];
  let next = 0;
  let after: ChangePeriod | undefined;
  const nextUntil = (atMs: number) => ((periods[next]?.beganAt ?? atMs) < atMs ? periods[next] : undefined);
  return (second) => {
    for (let period = nextUntil(second + 1000); period !== undefined; period = nextUntil(second + 1000)) {
      begun.push(period);
      next++;
    }
    let last: ChangePeriod | undefined;
    for (let top = begun.at(-1); top?.settledAt !== undefined && top.settledAt <= second; top = begun.at(-1)) {
      if (top.settledAt > (last?.settledAt ?? 0)) last = top;
      begun.pop();
    }
    after = last ?? after;
    return { during: begun.at(-1), after };
  };
}
