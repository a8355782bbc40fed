/** The driver of a trial on a live cluster, whose controller is a real process. Its clock has real time. */

import type { FrozenKindObserver } from '../../../faults/client-faults.ts';
import type { ClientWrite } from '../../../faults/client-write.ts';
import type { Message } from '../../../protocol/message.ts';
import type { RequestRefused } from '../../../protocol/messages/api.ts';
import { errorStatusOf } from '../../../protocol/rest/status-error.ts';
import type { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import { patterns } from '../patterns.ts';
import type { StalePlan } from '../plan.ts';
import { noRequest } from '../replica-start.ts';
import type { CatchUp, PlanAtWrite, TrialDriver, TrialLimits } from '../trial/driver.ts';
import { TrialError, UnfairTrialError } from '../trial-error.ts';
import { describeRejection, userMessage } from '../user-message.ts';
import type { UserWrite } from '../workload.ts';
import type { WorkloadConditions } from '../workload-conditions.ts';
import type { ControllerReplicas } from './controller-replicas.ts';
import type { ControllerTest } from './controller-test.ts';
import { type ControllerRecorder, controllerUser, outsideClients } from './run-recorder.ts';

const restTimeoutMs = 60_000;
const idleFactor = 1.5;

/** The parts of a live run. */
export interface LiveTrialParts {
  readonly test: ControllerTest;
  readonly cluster: EphemeralCluster;
  readonly recorder: ControllerRecorder;
  readonly conditions: WorkloadConditions;
  readonly replicas: ControllerReplicas;
  /** Ends the run early. */
  readonly signal: AbortSignal;
}

/** Injects faults in the gateway, which sees each request of the controller. */
export class LiveDriver implements TrialDriver {
  readonly speed;
  readonly objects;
  readonly history;
  readonly #run: LiveTrialParts;
  readonly #recorder: ControllerRecorder;
  /** The functions that end the faults of the gateway. */
  readonly #ends: (() => void)[] = [];

  constructor(run: LiveTrialParts) {
    this.#run = run;
    this.#recorder = run.recorder;
    this.speed = run.test.speed;
    this.objects = run.cluster.etcd.objects;
    this.history = run.recorder.history;
  }

  get limits(): TrialLimits {
    const { longestPauseMs } = this.#recorder.watch;
    return {
      restMs: restOf(this.#run.test, longestPauseMs),
      patienceMs: patienceOf(this.#run.test, longestPauseMs),
      restTimeoutMs,
      withholdMs: 5_000,
      undisturbedWritesMax: Number.POSITIVE_INFINITY,
    };
  }

  get lastWriteAt(): number {
    return this.#recorder.watch.lastWriteAt;
  }

  get writeCount(): number {
    return this.#recorder.writeCount;
  }

  readonly hasStarted = () => this.#recorder.hasStarted;
  readonly whyNotStarted = () => noRequest;
  readonly hasReplacementStarted = this.hasStarted;
  readonly noteActivity = () => this.#recorder.watch.restart();
  readonly noteFault = () => this.#recorder.noteFault();
  readonly locks = () => this.#recorder.locks();
  readonly restart = () => this.#run.replicas.restart();
  readonly replace = () => this.#run.replicas.replace();
  readonly follow: TrialDriver['follow'] = (when) => () => this.#run.conditions.evaluate(when);

  /** Returns 0 until the controller has started. */
  quietMs(): number {
    const quietMs = this.#recorder.watch.quietMs();
    return this.hasStarted() ? quietMs : 0;
  }

  pass(ms: number): Promise<boolean> {
    const { engine } = this.#run.cluster.live;
    const endMs = engine.now() + ms;
    return this.#poll(() => engine.now() >= endMs, ms / this.speed + restTimeoutMs);
  }

  until(holds: () => boolean, withinMs: number): Promise<boolean> {
    return this.#poll(() => {
      // This reads the new writes, and notes pods that start or end.
      this.quietMs();
      return holds();
    }, withinMs);
  }

  when(holds: () => boolean, withinMs: number, then: () => void): void {
    void this.#recorder.watch.until(holds, withinMs).then(then);
  }

  async becomeIdle(hasHeard: () => boolean = () => true): Promise<void> {
    const { settleMs, patienceMs } = this.#run.test;
    await this.#poll(this.hasStarted, restTimeoutMs);
    await this.#poll(() => hasHeard() || this.#recorder.idleMs >= patienceMs, restTimeoutMs);
    // Many controllers try again after as long as `--settle`.
    await this.#poll(() => this.#recorder.idleMs >= idleFactor * settleMs, patienceMs);
  }

  async write(write: UserWrite, step: string): Promise<void> {
    const { gateway, live } = this.#run.cluster;
    const { type, body } = userMessage(write);
    const rejection = await gateway.client.request<Message>(live.cluster.apiserver, type, body).then(
      (reply) =>
        reply.type === 'request.succeeded'
          ? undefined
          : describeRejection(write, errorStatusOf(reply as RequestRefused)),
      ({ message }: Error) => message,
    );
    if (rejection !== undefined)
      throw new TrialError(`${step}: ${rejection}`, { step, seen: `rejected: ${rejection}` });
    this.#run.conditions.noteWrite(write);
  }

  async addReplica(): Promise<boolean> {
    // The next list or watch after this comes from the second one.
    await this.becomeIdle();
    this.#run.replicas.start();
    await this.becomeIdle();
    return this.hasStarted();
  }

  atWrite(plan: PlanAtWrite, onWrite: (write: ClientWrite) => void, onGone = () => {}): () => void {
    const { clientFaults } = this.#run.cluster;
    const { error, isRejected } = patterns[plan.pattern];
    const isBefore = isRejected === true || plan.pattern === 'lag';
    let last: ClientWrite | undefined;
    const selected = {
      client: outsideClients,
      nth: plan.nth,
      matches: (write: ClientWrite) => {
        last = write;
        return plan.write === (isBefore ? this.#recorder.describe(write) : this.#recorder.describeDone(write));
      },
      onDone: () => onWrite(last as ClientWrite),
    };
    return this.#keep(
      isBefore || error !== undefined
        ? clientFaults.failWrite({ ...selected, error, isCarriedOut: !isBefore })
        : clientFaults.withhold({ ...selected, onGone }),
    );
  }

  delayChanges(resource: string, observe: FrozenKindObserver, onOver: () => void): CatchUp | undefined {
    const { clientFaults } = this.#run.cluster;
    if (clientFaults.frozenKind({ user: controllerUser, userAgent: '' }, resource) !== undefined) return undefined;
    const showAll = this.#keep(clientFaults.freeze(outsideClients, resource, { observe }));
    return async (hasHeard) => {
      await this.becomeIdle(hasHeard);
      showAll();
      onOver();
    };
  }

  hideChanges(resource: string, observe: FrozenKindObserver): (onOver: () => void) => void {
    const { clientFaults } = this.#run.cluster;
    const showAll = this.#keep(clientFaults.freeze(outsideClients, resource, { isSkipped: true, observe }));
    return (onOver) => {
      showAll();
      onOver();
    };
  }

  showPast({ kinds, resource }: StalePlan, revision: number, observe: FrozenKindObserver): () => void {
    const { clientFaults } = this.#run.cluster;
    const ends = kinds.map((kind) =>
      clientFaults.freeze(outsideClients, kind, { revision, ...(kind === resource && { observe }) }),
    );
    return this.#keep(() => {
      for (const end of ends) end();
    });
  }

  /** Ends what is left of the faults. */
  end(): void {
    for (const end of this.#ends) end();
  }

  #keep(end: () => void): () => void {
    this.#ends.push(end);
    return end;
  }

  #poll(holds: () => boolean, withinMs: number): Promise<boolean> {
    const { signal, replicas } = this.#run;
    return this.#recorder.watch.until(() => {
      if (signal.aborted) throw new TrialError('the run was interrupted');
      if (replicas.isWithoutPort)
        throw new UnfairTrialError('two replicas listen on the same port: make the controller listen on port 0');
      if (replicas.isBroken) throw new TrialError('the controller keeps exiting');
      return holds();
    }, withinMs);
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
