/** Triggers the evaluation of a condition when its result may have changed. */

import type { ConditionDependencies } from '../../conditions/definition.ts';
import type { Phase } from '../../format/condition-fields.ts';
import type { ObjectWrite } from '../../invariants/cluster/stored-objects.ts';
import type { ConditionContext } from '../run-context.ts';

/** Watches one condition. */
export class ConditionWatcher {
  private readonly context: ConditionContext;
  private readonly dependencies: ConditionDependencies;
  private readonly phases: readonly Phase[];
  private readonly evaluate: () => void;
  private nextMs = 0;
  private lastPhase: Phase = 'before';
  private wasChanging = false;

  /** `during` has the phases in which results count; all by default. */
  constructor(
    context: ConditionContext,
    dependencies: ConditionDependencies,
    during: Phase | readonly Phase[] | undefined,
    evaluate: () => void,
  ) {
    this.context = context;
    this.dependencies = dependencies;
    this.phases = [during ?? []].flat();
    this.evaluate = evaluate;
  }

  /** Whether a result counts in the current phase. */
  get counts(): boolean {
    return this.phases.length === 0 || this.phases.includes(this.#phase) || this.#isChanging;
  }

  /** Evaluates the condition again if a write can change it. */
  handleWrite({ resource }: ObjectWrite): void {
    if (this.dependencies.concerns(resource)) this.evaluate();
  }

  follows(machine: string): boolean {
    return this.dependencies.follows?.(machine) === true;
  }

  /** Evaluates the condition again after a step of an actor that it follows. */
  handleStep(): void {
    this.evaluate();
  }

  /** Evaluates the condition again if enough time has passed, or a phase has begun in which nothing may be written. */
  update(): void {
    const now = this.context.engine.now();
    const phase = this.#phase;
    const isChanging = this.#isChanging;
    if (this.nextMs > now && phase === this.lastPhase && isChanging === this.wasChanging) return;
    this.wasChanging = isChanging;
    this.lastPhase = phase;
    this.evaluate();
    this.nextMs = now + this.dependencies.everyMs;
  }

  /** Whether results count during changes, and one is in progress. */
  get #isChanging(): boolean {
    return this.phases.includes('change') && this.context.changePeriods.isInProgress;
  }

  get #phase(): Phase {
    const { faultAt, healedAt } = this.context.faultPhases;
    if (faultAt === undefined) return 'before';
    return healedAt === undefined ? 'fault' : 'after';
  }
}
