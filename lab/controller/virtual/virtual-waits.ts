/** The waits of a run in virtual time: for a controller that is idle, and until everything has come to rest. */

import type { Engine } from '../../../engine/engine.ts';
import { compareObjects } from '../differences.ts';
import { restlessWrites } from '../judge.ts';
import type { Reference } from '../learn.ts';
import { stableObjects } from '../stable-objects.ts';
import { TrialError } from '../trial-error.ts';
import type { ClusterWatch } from './cluster-watch.ts';
import type { VirtualController } from './virtual-controller.ts';

// All times are ms of virtual time.
const defaultSettleMs = 3_000;
/** Where the objects are not as expected, a run goes on for so long without a write, or for five times as long as usual. */
const [leastPatienceMs, patienceFactor] = [60_000, 5];
const restTimeoutMs = 600_000;
/** A controller that never stops sending requests counts as idle after this time. */
const busyMsMax = 30_000;
/** A controller that has sent no request for so long after its first list has started. */
const startRestMs = 500;
/** A controller that writes so often after the last step of an undisturbed run does not come to rest. */
const undisturbedWritesMax = 2_000;

/** Waits in the runs of one trial. Each wait throws a TrialError where the run cannot go on. */
export class VirtualWaits {
  readonly #engine: Engine;
  readonly #watch: ClusterWatch;
  readonly #controller: VirtualController;
  readonly #settleMs: number;
  readonly #patienceMs: number;
  /** Whether an undisturbed run waits as long as one that differs. A program may have timers that nobody knows of. */
  readonly #learnsPatiently: boolean;
  /** What belongs to the plan that is played. */
  #reference: Reference | undefined;
  #isInForce = () => false;
  /** When the objects were compared with the reference last, and whether they were equal. */
  private compared = { writtenMs: Number.NaN, isEqual: false };

  constructor(
    engine: Engine,
    watch: ClusterWatch,
    controller: VirtualController,
    test: { readonly controller: object; readonly settleMs?: number },
  ) {
    this.#engine = engine;
    this.#watch = watch;
    this.#controller = controller;
    this.#settleMs = test.settleMs ?? defaultSettleMs;
    this.#patienceMs = Math.max(leastPatienceMs, patienceFactor * this.#settleMs);
    this.#learnsPatiently = 'program' in test.controller;
  }

  /** Begins the run of a plan. `isInForce` returns whether its fault has begun and is not over. */
  expect(reference: Reference, isInForce: () => boolean): void {
    this.#reference = reference;
    this.#isInForce = isInForce;
  }

  /** Lets time pass until a condition holds. Returns false when the time is over. */
  until(holds: () => boolean, withinMs: number): boolean {
    return this.#watch.until(() => {
      if (this.#controller.isBroken) throw new TrialError('the controller keeps exiting');
      return holds();
    }, withinMs);
  }

  /** Waits until the replica that was just started follows the cluster. One that never does is cut short. */
  awaitStart(): void {
    const controller = this.#controller;
    const before = controller.startedReplicas;
    this.until(() => controller.startedReplicas > before, busyMsMax);
    this.#awaitSilence(startRestMs, this.#settleMs);
  }

  /** Waits until a controller that was restarted has heard of something and sends no more requests, but not for ever. */
  becomeIdle(hasHeard: () => boolean): void {
    this.until(() => this.#controller.startedReplicas > 0 && hasHeard(), busyMsMax);
    // Many controllers try again after as long as `settleMs`.
    this.#awaitSilence(1.5 * this.#settleMs, Math.max(busyMsMax, 2 * this.#settleMs));
  }

  /** Returns whether nothing has happened for so long that nothing will: only where a fault may be the reason. */
  hasGivenUp(): boolean {
    return this.#reference !== undefined && this.#watch.quietMs() >= this.#patienceMs && !this.#isInForce();
  }

  /**
   * Lets time pass until nobody writes any more, longer where the objects are not as expected. A controller that writes
   * without end is cut short: each old object would otherwise cost minutes.
   */
  comeToRest(): boolean {
    const { writes } = this.#controller;
    const reference = this.#reference;
    const lastWrite = writes.length + (reference === undefined ? undisturbedWritesMax : restlessWrites(reference));
    const isAtRest = () => {
      const quietMs = this.#watch.quietMs();
      if (this.#isInForce() || this.#controller.startedReplicas === 0) return false;
      return quietMs >= this.#settleMs && (quietMs >= this.#patienceMs || this.#isAsExpected());
    };
    const isRestless = () => writes.length > lastWrite;
    return this.until(() => isRestless() || isAtRest(), restTimeoutMs + this.#patienceMs) && !isRestless();
  }

  #awaitSilence(ms: number, withinMs: number): void {
    this.until(() => this.#engine.now() - this.#controller.lastRequestMs >= ms, withinMs);
  }

  #isAsExpected(): boolean {
    const reference = this.#reference;
    const { lastWriteMs, etcd } = this.#watch;
    if (reference === undefined) return !this.#learnsPatiently;
    if (this.compared.writtenMs !== lastWriteMs) {
      const isEqual = compareObjects(reference.run.objects, stableObjects(etcd.objects), reference.masked).length === 0;
      this.compared = { writtenMs: lastWriteMs, isEqual };
    }
    return this.compared.isEqual;
  }
}
