/** Plays a workload with a controller, undisturbed or with the faults of plans, live or in virtual time. */

import { describeCondition } from '../../../story/conditions/conditions.ts';
import { restlessWrites } from '../judge.ts';
import { findMismatches, type Reference } from '../learn.ts';
import type { TestPlan } from '../plan.ts';
import { stableObjects } from '../stable-objects.ts';
import { stuckError, TrialError } from '../trial-error.ts';
import { isGone, stuckDeletion } from '../user-message.ts';
import type { Workload, WorkloadStep } from '../workload.ts';
import { awaited, type TrialDriver, type Wait } from './driver.ts';
import { type PlannedFault, prepareFault } from './planned-fault.ts';

/** One run. Each wait throws a TrialError where the run cannot go on. */
export class ControllerTrial {
  readonly faults: readonly PlannedFault[];
  /** False once the cluster has failed to come to rest. */
  isSettled = true;
  readonly #driver: TrialDriver;
  readonly #steps: Workload['steps'];
  readonly #reference: Reference | undefined;
  /** When the objects were compared with the reference last, and whether they were equal. */
  #compared = { writtenAt: Number.NaN, isEqual: false };

  /** Prepares the faults. An undisturbed run has no plans and no reference. */
  constructor(driver: TrialDriver, { steps }: Workload, plans: readonly TestPlan[] = [], reference?: Reference) {
    this.#driver = driver;
    this.#steps = steps;
    this.#reference = reference;
    this.faults = plans.map((plan) => prepareFault(plan, driver));
  }

  /** Injects the faults that are there from the beginning. */
  *begin(): Wait {
    for (const fault of this.faults) yield* fault.beforeWorkload?.() ?? [];
  }

  /**
   * Plays a stage: the writes of a step, and the wait until the next one may write. Stage 0 only waits, and the last one
   * waits until the cluster is at rest. In virtual time, a run can be saved between two stages.
   */
  *playStage(stage: number): Wait {
    const written = this.#steps[stage - 1];
    const next = this.#steps[stage];
    if (written !== undefined) yield* this.#writeAll(written, stage - 1);
    yield* next === undefined ? this.#comeToRest() : this.#waitFor(next, `step ${stage + 1}`);
  }

  /** Injects a fault if it follows the workload, and then waits until the cluster is at rest again. */
  *playAfterWorkload(fault: PlannedFault): Wait {
    if (fault.afterWorkload === undefined) return;
    yield* fault.afterWorkload();
    if (fault.isPlayed) yield* this.#comeToRest();
    else this.isSettled = true;
  }

  *#waitFor({ when, afterMs, withinMs }: WorkloadStep, step: string): Wait {
    if (!(yield* awaited(this.#driver.pass(afterMs)))) throw new TrialError(`${step} never started`);
    if (when === undefined) return;
    const evaluate = this.#driver.follow(when);
    if (!(yield* this.#untilGivenUp(() => evaluate().holds, withinMs)))
      throw stuckError({ step, seen: `${describeCondition(when)}: ${evaluate().seen}` });
  }

  *#writeAll({ withinMs, writes }: WorkloadStep, i: number): Wait {
    const driver = this.#driver;
    for (const fault of this.faults) fault.beforeStep?.(i);
    for (const write of writes) yield* awaited(driver.write(write, `step ${i + 1}`));
    for (const fault of this.faults) yield* fault.afterStep?.(i) ?? [];
    driver.noteActivity();
    for (const write of writes.filter(({ verb }) => verb === 'delete')) {
      const isDeleted = () => isGone(driver.objects, write);
      yield* this.#untilGivenUp(isDeleted, withinMs);
      if (!isDeleted()) throw stuckError(stuckDeletion(write, i));
    }
  }

  /** With a fault a condition may never hold, so the wait also ends when nothing happens any more. */
  #untilGivenUp(holds: () => boolean, withinMs: number): Wait<boolean> {
    const driver = this.#driver;
    const hasGivenUp = () => this.faults.length > 0 && driver.quietMs() >= driver.limits.patienceMs && !this.#isInForce;
    return awaited(driver.until(() => holds() || hasGivenUp(), withinMs / driver.speed));
  }

  /**
   * Waits until nobody writes any more, longer where the objects are not as expected. A controller that writes without end
   * is cut short: each old object would otherwise cost minutes.
   */
  *#comeToRest(): Wait {
    const driver = this.#driver;
    const writesMax = this.#reference ? restlessWrites(this.#reference) : driver.limits.undisturbedWritesMax;
    const lastWrite = driver.writeCount + writesMax;
    const isRestless = () => driver.writeCount > lastWrite;
    const isAtRest = () => {
      const quietMs = driver.quietMs();
      const { restMs, patienceMs } = driver.limits;
      if (this.#isInForce || !driver.hasStarted()) return false;
      return quietMs >= restMs && (quietMs >= patienceMs || this.#isAsExpected());
    };
    const isOver = yield* awaited(driver.until(() => isRestless() || isAtRest(), driver.limits.restTimeoutMs));
    if (!isOver && !driver.hasStarted()) throw stuckError({ step: 'the end', seen: driver.whyNotStarted() });
    this.isSettled = isOver && !isRestless();
  }

  get #isInForce(): boolean {
    return this.faults.some(({ isInForce }) => isInForce);
  }

  #isAsExpected(): boolean {
    if (this.#reference === undefined) return true;
    const { lastWriteAt, objects, history } = this.#driver;
    if (this.#compared.writtenAt !== lastWriteAt) {
      const now = { objects: stableObjects(objects), systemObjects: [...history.systemObjects] };
      const isEqual = findMismatches(this.#reference, now).length === 0;
      this.#compared = { writtenAt: lastWriteAt, isEqual };
    }
    return this.#compared.isEqual;
  }
}
