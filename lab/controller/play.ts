/** Plays the plans of a controller's test, several at a time. A plan that finds an error is confirmed. */

import { type ControllerError, commonErrors, errorSignature, judgeRun } from './judge.ts';
import type { Reference } from './learn.ts';
import { bugPatterns, patterns } from './patterns.ts';
import { planName, type TestPlan } from './plan.ts';
import type { RecordedRun } from './recorded-run.ts';

/** The result of a plan. `unsure`: an error came, but not each time. */
export interface PlanResult {
  readonly plan: TestPlan;
  readonly verdict: 'passed' | 'failed' | 'unsure' | 'not played';
  readonly errors: readonly ControllerError[];
  /** Whether the errors come without a fault, too. */
  readonly isNatural?: true;
  /** The name of an earlier plan that has found the same errors. Then one run was enough. */
  readonly sameAs?: string;
  /** Why it was not played. */
  readonly reason?: string;
  /** The last run. */
  readonly run: RecordedRun;
}

/** Called when a run has passed one of its plans and goes on with the next one. */
export type PassedHandler = (planName: string, run: RecordedRun) => void;

/** Plays plans that share a run on a fresh cluster. `attempt` counts from 0. */
export type PlayRun = (plans: readonly TestPlan[], attempt: number, onPassed: PassedHandler) => Promise<RecordedRun>;

/** What playing plans needs. */
export interface PlayOptions {
  /** Returns what undisturbed runs end with. */
  readonly reference: () => Reference;
  /** Plays another undisturbed run, so that `reference` knows more of what differs by itself. */
  readonly learnMore: () => Promise<void>;
  readonly jobs: number;
  /** Whether `playRun` can play several plans in one run. */
  readonly sharesRuns: boolean;
  /** Whether a plan gives the same run each time. Then one run is enough. */
  readonly isRepeatable?: boolean;
  readonly signal: AbortSignal;
  readonly playRun: PlayRun;
  readonly onResult: (result: PlanResult) => void;
}

/** How many plans share a run, where their pattern allows it. */
const sharedFaults = 6;
/** How often an error must come to count. */
const confirmingRuns = 3;

/** Plays the plans. Resolves when all are done, or when the signal has come. */
export async function playPlans(plans: readonly TestPlan[], options: PlayOptions): Promise<void> {
  const { jobs, signal, sharesRuns } = options;
  const player = new PlanPlayer(options);
  const remaining = sharesRuns ? groupPlans(plans, jobs) : plans.map((plan) => [plan]);
  let active = 0;
  const waiting: (() => void)[] = [];
  const playRemaining = async () => {
    while (!signal.aborted) {
      const group = remaining.shift();
      if (group === undefined) {
        if (active === 0) return;
        // What others play may leave more to be played.
        await new Promise<void>((resume) => waiting.push(resume));
        continue;
      }
      active++;
      try {
        remaining.unshift(...(await player.play(group)));
      } finally {
        active--;
        for (const resume of waiting.splice(0)) resume();
      }
    }
  };
  await Promise.all(Array.from({ length: jobs }, playRemaining));
}

/**
 * Groups the plans that share a run: stale restarts come one after the other, with a part for each job, and lagging caches
 * and failed writes together. All others have a run of their own.
 */
function groupPlans(plans: readonly TestPlan[], jobs: number): (readonly TestPlan[])[] {
  return bugPatterns.flatMap((pattern) => {
    const all = plans.filter((plan) => plan.pattern === pattern);
    if (pattern === 'stale') return deal(all, Math.min(jobs, all.length));
    return patterns[pattern].sharesRuns ? deal(all, Math.ceil(all.length / sharedFaults)) : all.map((plan) => [plan]);
  });
}

/** Deals plans out to a number of groups, so that those of a group are far from each other. */
function deal(plans: readonly TestPlan[], groups: number): (readonly TestPlan[])[] {
  return Array.from({ length: groups }, (_, group) => plans.filter((__, i) => i % groups === group));
}

/** Plays groups of plans, and remembers the errors that were found. */
class PlanPlayer {
  readonly #options: PlayOptions;
  /** The first plan that has found some errors, by their signature. */
  readonly #found = new Map<string, string>();

  constructor(options: PlayOptions) {
    this.#options = options;
  }

  /** Plays a group. Returns the groups that are still to be played, so that each plan gets its result. */
  async play(group: readonly TestPlan[]): Promise<(readonly TestPlan[])[]> {
    const reported = new Set<TestPlan>();
    const reportPassed = (name: string, run: RecordedRun) => {
      const plan = group.find((one) => planName(one) === name);
      if (plan === undefined || reported.has(plan)) return;
      reported.add(plan);
      this.#report(withoutErrors(plan, run));
    };
    const run = await this.#options.playRun(group, 0, reportPassed);
    for (const name of run.passed) reportPassed(name, run);
    const passed = [...reported];
    const left = group.filter((plan) => !passed.includes(plan));
    const [first, ...others] = left;
    if (first === undefined) return [];
    if (group.length === 1 || first.pattern === 'stale') {
      this.#report(await this.#confirm(first, run));
      return others.length > 0 ? [others] : [];
    }
    // The writes of these did not come, as the other faults have changed the run.
    if (passed.length > 0) return [left];
    return isMeaningful(run) ? deal(left, 2) : left.map((plan) => [plan]);
  }

  #report(result: PlanResult): void {
    if (!this.#options.signal.aborted) this.#options.onResult(result);
  }

  /** Plays a plan again until its result is sure. */
  async #confirm(plan: TestPlan, played: RecordedRun): Promise<PlanResult> {
    const { signal, playRun, learnMore, isRepeatable = false } = this.#options;
    // Its moment may come in another run.
    const isTriedAgain = !isRepeatable && !isMeaningful(played) && played.isUnfair !== true && !signal.aborted;
    let attempt = isTriedAgain ? 1 : 0;
    const first = isTriedAgain ? await playRun([plan], attempt, () => {}) : played;
    if (!isMeaningful(first)) return notPlayed(plan, first, first.problem ?? missingMoment(plan));
    const runs = [first];
    let errors = this.#errorsOf(runs);
    if (errors.length === 0) return withoutErrors(plan, first);
    const sameAs = this.#found.get(signatureOf(plan, errors));
    if (sameAs !== undefined) return { plan, verdict: 'failed', errors, sameAs, run: first };
    const firstErrors = errors;
    let run = first;
    while (!isRepeatable && errors.length > 0 && runs.length < confirmingRuns && !signal.aborted) {
      run = await playRun([plan], ++attempt, () => {});
      runs.push(run);
      errors = this.#errorsOf(runs);
    }
    // Whether it comes each time or not: it may come without a fault now and then.
    if (!signal.aborted) await learnMore();
    errors = errors.length === 0 ? errors : this.#errorsOf(runs);
    if (errors.length === 0) {
      const isNatural = this.#errorsOf([first]).length === 0;
      return { plan, verdict: 'unsure', errors: firstErrors, run, ...(isNatural && { isNatural }) };
    }
    this.#found.set(signatureOf(plan, errors), planName(plan));
    return { plan, verdict: 'failed', errors, run };
  }

  /** Returns the errors that all runs of a plan have. */
  #errorsOf(runs: readonly RecordedRun[]): readonly ControllerError[] {
    const reference = this.#options.reference();
    return commonErrors(runs.map((run) => (isMeaningful(run) ? judgeRun(reference, run) : [])));
  }
}

/** Returns the result of a plan that has found nothing. It has passed only if its fault has reached the controller. */
function withoutErrors(plan: TestPlan, run: RecordedRun): PlanResult {
  const reason = run.missed?.[planName(plan)];
  return reason === undefined ? { plan, verdict: 'passed', errors: [], run } : notPlayed(plan, run, reason);
}

function notPlayed(plan: TestPlan, run: RecordedRun, reason: string): PlanResult {
  return { plan, verdict: 'not played', errors: [], reason, run };
}

/** Says which moment a plan has waited for in vain. */
function missingMoment(plan: TestPlan): string {
  return 'write' in plan ? 'this write never happened' : 'the run never reached its injection point';
}

/** Returns whether a run says something about the controller. */
function isMeaningful({ isPlayed, problem }: RecordedRun): boolean {
  return isPlayed && problem === undefined;
}

/** Returns a text that is the same for plans that may well have found the same bug. */
function signatureOf(plan: TestPlan, errors: readonly ControllerError[]): string {
  const kind = plan.pattern === 'stale' ? plan.kinds.join() : '';
  return `${plan.pattern} ${kind}\n${errorSignature(errors)}`;
}
