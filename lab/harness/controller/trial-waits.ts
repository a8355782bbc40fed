/** The waits of a run: for a condition, for a controller that is idle, and until everything has come to rest. */

import { compareObjects } from '../../controller/differences.ts';
import { restlessWrites } from '../../controller/judge.ts';
import type { PlannedFault } from '../../controller/patterns.ts';
import type { StuckStep } from '../../controller/recorded-run.ts';
import { stableObjects } from '../../controller/stable-objects.ts';
import { stuckError, TrialError, UnfairTrialError } from '../../controller/trial-error.ts';
import type { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import type { ControllerReplicas } from './controller-replicas.ts';
import type { ControllerTest } from './controller-test.ts';
import type { ControllerRecorder } from './run-recorder.ts';

/** ms of real time that a controller has to come to rest. */
export const restTimeoutMs = 60_000;
const idleFactor = 1.5;

/** Waits in one run. Each wait throws a TrialError where the run cannot go on. */
export class TrialWaits {
  readonly #test: ControllerTest;
  readonly #etcd: EphemeralCluster['etcd'];
  readonly #recorder: ControllerRecorder;
  readonly #replicas: ControllerReplicas;
  readonly #signal: AbortSignal;
  readonly #faults: readonly PlannedFault[];
  /** When the objects were compared with the reference last, and whether they were equal. */
  #compared = { writtenAt: 0, isEqual: false };

  constructor(
    test: ControllerTest,
    etcd: EphemeralCluster['etcd'],
    recorder: ControllerRecorder,
    replicas: ControllerReplicas,
    signal: AbortSignal,
    faults: readonly PlannedFault[],
  ) {
    this.#test = test;
    this.#etcd = etcd;
    this.#recorder = recorder;
    this.#replicas = replicas;
    this.#signal = signal;
    this.#faults = faults;
  }

  /** Waits until something holds. `why` says what was waited for in vain. */
  async until(holds: () => boolean, timeoutMs: number, why: string | (() => StuckStep)): Promise<void> {
    if (await this.#recorder.watch.until(() => this.#isOver() || holds(), timeoutMs)) return;
    throw typeof why === 'string' ? new TrialError(why) : stuckError(why());
  }

  /** The time after which nobody writes any more. */
  get patienceMs(): number {
    return patienceOf(this.#test, this.#recorder.watch.longestPauseMs);
  }

  /** Returns how long nobody has written; 0 until the controller has read something. */
  quietMs(): number {
    const quietMs = this.#recorder.watch.quietMs();
    return this.#recorder.hasStarted ? quietMs : 0;
  }

  /**
   * Waits until a controller that has just started sends no more requests, at first also until it has heard of something.
   * One that asks again and again is cut short.
   */
  async becomeIdle(hasHeard: () => boolean = () => true): Promise<void> {
    const { settleMs, patienceMs } = this.#test;
    const { watch } = this.#recorder;
    await watch.until(() => this.#isOver() || this.#recorder.hasStarted, restTimeoutMs);
    const isDone = () => hasHeard() || this.#recorder.idleMs >= patienceMs;
    await watch.until(() => this.#isOver() || isDone(), restTimeoutMs);
    // Many controllers try again after as long as `--settle`.
    await watch.until(() => this.#isOver() || this.#recorder.idleMs >= idleFactor * settleMs, patienceMs);
  }

  /** Waits until nobody writes any more: shortly where all objects are as expected, and longer where they differ. */
  async comeToRest(): Promise<boolean> {
    const { watch } = this.#recorder;
    this.#recorder.noteRest();
    const isAtRest = () => {
      if (!this.#recorder.hasStarted || this.#faults.some(({ isInForce }) => isInForce)) return false;
      const quietMs = watch.quietMs();
      return (
        quietMs >= restOf(this.#test, watch.longestPauseMs) && (quietMs >= this.patienceMs || this.#isAsExpected())
      );
    };
    let isRestless = false;
    const isOver = () => {
      isRestless = this.#isRestless();
      return this.#isOver() || isRestless || isAtRest();
    };
    return (await watch.until(isOver, restTimeoutMs)) && !isRestless;
  }

  /** Returns whether the controller writes without end. */
  #isRestless(): boolean {
    const { reference } = this.#test;
    return reference !== undefined && this.#recorder.writesSinceRest > restlessWrites(reference);
  }

  #isAsExpected(): boolean {
    const { reference } = this.#test;
    if (reference === undefined) return true;
    const { lastWriteAt } = this.#recorder.watch;
    if (this.#compared.writtenAt !== lastWriteAt) {
      const objects = stableObjects(this.#etcd.objects);
      const isEqual = compareObjects(reference.run.objects, objects, reference.masked).length === 0;
      this.#compared = { writtenAt: lastWriteAt, isEqual };
    }
    return this.#compared.isEqual;
  }

  /** Throws where the run cannot go on. */
  #isOver(): boolean {
    if (this.#signal.aborted) throw new TrialError('the run was interrupted');
    if (this.#replicas.isWithoutPort)
      throw new UnfairTrialError('two replicas listen on the same port: make the controller listen on port 0');
    if (this.#replicas.isBroken) throw new TrialError('the controller keeps exiting');
    return false;
  }
}

/** What a test knows of its controller's pauses. All times are ms of real time without a write. */
interface RestOptions {
  readonly settleMs: number;
  /** After this, nobody writes any more, unless the controller is known to pause longer. */
  readonly patienceMs: number;
  /** Absent in undisturbed runs. */
  readonly reference?: { readonly longestPauseMs: number };
}

/** A controller may pause so much longer than the longest time without a write in an undisturbed run. */
const pauseFactor = 2;
/** The longest patience that comes from that. */
const patienceMsMax = 30_000;
/** The least rest of a run with a fault. */
const leastRestMs = 400;

/**
 * Returns the time after which nobody writes any more. A controller that waits without a fault, such as for a database that
 * does not answer, waits as long with one. `longestPauseMs` is that of the run itself until now.
 */
export function patienceOf({ patienceMs, reference }: RestOptions, longestPauseMs: number): number {
  return Math.max(patienceMs, Math.min(patienceMsMax, pauseFactor * (reference?.longestPauseMs ?? longestPauseMs)));
}

/** Returns the time after which a run is over if all objects are as expected. */
function restOf(options: RestOptions, longestPauseMs: number): number {
  const { settleMs, reference } = options;
  // All later runs are compared with the undisturbed ones, so those take their time.
  if (reference === undefined) return patienceOf(options, longestPauseMs);
  return Math.min(settleMs, Math.max(leastRestMs, pauseFactor * reference.longestPauseMs));
}
