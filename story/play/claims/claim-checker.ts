/** Checks the claims of a story during its run: `always`, `sometimes` and `eventually`. */

import type { Expectation } from '../../format/condition.ts';
import { findCrash } from '../../invariants/cluster/crashes.ts';
import type { ObjectWrite } from '../../invariants/cluster/stored-objects.ts';
import type { CustomMeasure, ExpectationResult, SometimesResult } from '../../outcome.ts';
import { parseMs } from '../../value-formats.ts';
import { addToTimeline, type RunContext } from '../run-context.ts';
import { StoryError } from '../story-error.ts';
import { untilTrue } from '../waits.ts';
import { type AddonClaims, addonClaimsOf } from './addon-claims.ts';
import type { ConditionWatcher } from './condition-watcher.ts';
import { WatchedClaim } from './watched-claim.ts';
import { WatchedMeasure } from './watched-measure.ts';

/** How long an `eventually` claim must stay true, in ms. By then silent streams and dead nodes have been noticed. */
const stableMs = 60_000;
/** How long it may take to become true, by default. */
const defaultTimeout = '10m';

/** One call of `ClaimChecker.update`, with the writes that it read. */
export interface ClaimUpdate {
  /** ms since the epoch. */
  readonly atMs: number;
  readonly writes: readonly ObjectWrite[];
}

/** Checks all claims of a run. It only observes: the run is the same without it. */
export class ClaimChecker {
  /** Gets all updates, if it is set. */
  history: ClaimUpdate[] | undefined;
  private readonly context: RunContext;
  private readonly always: readonly WatchedClaim[];
  private readonly sometimes: readonly WatchedClaim[];
  private readonly eventually: readonly (readonly [Expectation, WatchedClaim])[];
  private measured: readonly WatchedMeasure[];
  private readonly ofAddons: AddonClaims | undefined;
  private watchers: readonly ConditionWatcher[];

  constructor(context: RunContext) {
    this.context = context;
    const added = context.cluster.spec.addons?.length ? addonClaimsOf(context) : undefined;
    this.ofAddons = added;
    const code = (reference: string) => added?.code.get(reference) ?? context.code(reference);
    // What etcd has committed stays true while no API server serves.
    const conditionContext = { ...context, code, isServed: () => true };
    const { always = [], sometimes = [], eventually = [], measure = [] } = context.story;
    const warn = (name: string, seen: string) => addToTimeline(context, 'bad', `no longer true: ${name}: ${seen}`);
    this.always = [...always, ...(added?.always ?? [])].map((claim) => new WatchedClaim(conditionContext, claim, warn));
    this.sometimes = sometimes.map((claim) => new WatchedClaim(conditionContext, claim));
    this.eventually = eventually.map((one) => {
      const { within, ...claim } = one;
      return [one, new WatchedClaim(conditionContext, claim)];
    });
    this.measured = [...measure, ...(added?.measure ?? [])].map((one) => new WatchedMeasure(conditionContext, one));
    const claims = [...this.always, ...this.sometimes, ...this.eventually.map(([, claim]) => claim)];
    this.watchers = [...claims, ...this.measured].map(({ watcher }) => watcher);
    if (added !== undefined && context.site === undefined)
      context.actors.follow((machine) => this.#handleStep(machine));
  }

  /** Replaces the measures by ones that have followed the run until now. */
  replaceMeasures(measures: readonly WatchedMeasure[]): void {
    const ofClaims = this.watchers.slice(0, this.watchers.length - this.measured.length);
    this.measured = measures;
    this.watchers = [...ofClaims, ...measures.map(({ watcher }) => watcher)];
  }

  /**
   * Reads what etcd has committed since, and evaluates claims again: after each write, and where time changes them.
   *
   * @throws StoryError the first time that the measure of an add-on fails
   */
  update(): void {
    this.#catchUp();
    for (const one of this.watchers) one.update();
    const failure = this.ofAddons?.takeFailure();
    if (failure !== undefined) throw new StoryError(failure);
  }

  /** An overlap of a millisecond between two replicas is a violation too. */
  #handleStep(machine: string): void {
    const following = this.watchers.filter((one) => one.follows(machine));
    if (following.length > 0) this.#catchUp();
    for (const one of following) one.handleStep();
  }

  /** Reads the writes since the last time, and lets the measures count the time since then. */
  #catchUp(): void {
    const stage = this.context;
    const writes: ObjectWrite[] | undefined = this.history && [];
    if (writes !== undefined) this.history?.push({ atMs: stage.engine.now(), writes });
    stage.etcd.read(stage.engine, (write) => {
      writes?.push(write);
      stage.view.handleWrite(write);
      stage.census.handleWrite(write);
      stage.assumptions.handleWrite(write);
      stage.warnings.clients.handleWrite(write, stage.engine.now());
      for (const one of this.watchers) one.handleWrite(write);
    });
    for (const one of this.measured) one.addElapsedTime();
  }

  /** Whether an `always` claim has been violated. */
  get hasViolation(): boolean {
    return this.always.some(({ violation }) => violation !== undefined);
  }

  /** Returns the results of the `always` claims; of a story that was stopped, only the violations. */
  checkAlways(isStopped: boolean): ExpectationResult[] {
    const results = this.always.map((claim) => this.#alwaysResult(claim));
    return isStopped ? results.filter(({ holds }, i) => !holds && this.always[i]?.violation !== undefined) : results;
  }

  /** Returns the first crash of a user's program as a failed claim, unless the story allows it. */
  checkCrashes(): ExpectationResult[] {
    const { warnings, faults, story } = this.context;
    const crash = findCrash(warnings.panics, faults, story);
    if (crash === undefined) return [];
    return [{ expected: crash.invariant, weight: 1, holds: false, seen: crash.what, atMs: crash.atMs }];
  }

  /**
   * Waits until each `eventually` claim has become true and stayed so, one after the other, and returns the results.
   */
  *checkingEventually(): Generator<number, ExpectationResult[]> {
    const stage = this.context;
    const results: ExpectationResult[] = [];
    for (const [{ within = defaultTimeout }, claim] of this.eventually) {
      yield* untilTrue(stage, () => this.#hasStayed(claim), parseMs(within) + stableMs);
      const { name, weight, seen, trueSinceMs } = claim;
      const atMs = (trueSinceMs ?? stage.engine.now()) - stage.startMs;
      const holds = this.#hasStayed(claim);
      if (holds) stage.warnings.addUnchecked(name, claim.whyUncheckedNow());
      results.push({ expected: name, weight, holds, seen, atMs, ...(!holds && claim.lostNow()) });
    }
    return results;
  }

  /** @throws StoryError if a claim has misspelled a machine or a state */
  checkActorsWereSeen(): void {
    const why = this.context.actors.findMisspelling();
    if (why !== undefined) throw new StoryError(`a claim has checked nothing: ${why}`);
  }

  /** Warns of the `always` and `sometimes` claims that have held without checking anything, at the end of a story. */
  warnOfUnchecked(): void {
    const held = [
      ...this.always.filter((claim) => this.#alwaysResult(claim).holds),
      ...this.sometimes.filter(({ firstTrue }) => firstTrue !== undefined),
    ];
    const { story, warnings } = this.context;
    // An add-on serves many stories, so the subject of its invariant may well be missing from this one.
    const ofAddons = this.always.slice(story.always?.length ?? 0);
    for (const claim of held) {
      const isNoTypo = ofAddons.includes(claim) || claim.evaluations === 0;
      warnings.addUnchecked(claim.name, claim.whyNeverChecked(), isNoTypo ? 'unchecked' : 'no-subject');
    }
  }

  /** Returns the results of the `sometimes` claims. */
  sometimesResults(): SometimesResult[] {
    const { startMs } = this.context;
    return this.sometimes.map(({ name, firstTrue, seen }) => {
      if (firstTrue === undefined) return { expected: name, seen };
      return { expected: name, seen: firstTrue.seen, atMs: firstTrue.atMs - startMs };
    });
  }

  /** Measures once more at the end, if requests are overdue: they count as failed now. */
  measureOverdue(): void {
    if (this.context.meter.hasOverdue(this.context)) for (const one of this.measured) one.evaluate(true);
  }

  /** Returns the values of the measures. */
  measures(): CustomMeasure[] {
    // The readings of an add-on may have changed since the last full second.
    for (const one of this.measured.slice(this.context.story.measure?.length ?? 0)) one.evaluate();
    return this.measured.flatMap(({ result }) => result ?? []);
  }

  #alwaysResult({ name, weight, violation, evaluations, firstTrue, seen }: WatchedClaim): ExpectationResult {
    const { startMs, engine } = this.context;
    const result = { expected: name, weight, holds: true, atMs: engine.now() - startMs };
    if (violation !== undefined) return { ...result, holds: false, ...violation, atMs: violation.atMs - startMs };
    if (evaluations === 0) return { ...result, seen: 'there was no point at which to check it' };
    if (firstTrue === undefined) return { ...result, holds: false, seen: `it never became true: ${seen}` };
    return { ...result, seen: `true at all ${evaluations.toLocaleString('en-US')} checks` };
  }

  /** The time counts from the end of the last fault at the earliest, since its effects may take a while to show. */
  #hasStayed({ trueSinceMs }: WatchedClaim): boolean {
    const { faultPhases, engine } = this.context;
    return trueSinceMs !== undefined && engine.now() - Math.max(trueSinceMs, faultPhases.endedAt ?? 0) >= stableMs;
  }
}
