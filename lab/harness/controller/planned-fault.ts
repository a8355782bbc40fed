/** The faults of plans in a run: when each begins, what it does, and when it is over. */

import type { FrozenKindObserver } from '../../../faults/client-faults.ts';
import type { ClientWrite } from '../../../faults/client-write.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import { FaultReach } from '../../controller/fault-reach.ts';
import { noNewLeader, takeOverMs, takeOverRestMs } from '../../controller/leader-locks.ts';
import { PlannedFault, patterns } from '../../controller/patterns.ts';
import type { HiddenPlan, LagPlan, StalePlan, TestPlan, WritePlan } from '../../controller/plan.ts';
import type { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import type { ControllerReplicas } from './controller-replicas.ts';
import { type ControllerRecorder, controllerUser, outsideClients } from './run-recorder.ts';

/** The parts of a run that faults use. */
export interface DisturbedRun {
  readonly cluster: EphemeralCluster;
  readonly recorder: ControllerRecorder;
  readonly replicas: ControllerReplicas;
  /** Waits until nobody writes any more, longer where the objects are not as expected. */
  readonly comeToRest: () => Promise<boolean>;
  /** Waits until the controller has heard of something and sends no more requests, but not for ever. */
  readonly becomeIdle: (hasHeard?: () => boolean) => Promise<void>;
}

/** Prepares the fault of a plan, before the controller starts. A stale restart comes later: see `restartStale`. */
export function prepareFault(plan: TestPlan, run: DisturbedRun): PlannedFault {
  switch (plan.pattern) {
    case 'hidden':
      return new HiddenTransition(plan, run);
    case 'stale':
      return new PlannedFault();
    case 'replicas':
      return new SecondReplica(run);
    case 'lag':
      return new LaggingCache(plan, run);
    default:
      return new FaultAtWrite(plan, run);
  }
}

/** A second replica that runs from the beginning. Started late, it would find all work done. */
export class SecondReplica extends PlannedFault {
  readonly #run: DisturbedRun;

  constructor(run: DisturbedRun) {
    super();
    this.#run = run;
  }

  /** Starts it, and waits until both follow the cluster. */
  async start(): Promise<void> {
    const { replicas, recorder, becomeIdle } = this.#run;
    recorder.noteFault();
    // The next list or watch after this comes from the second one.
    await becomeIdle();
    replicas.start();
    await becomeIdle();
    this.isPlayed = true;
    if (!recorder.hasStarted) this.whyMissed = 'the second replica never read from the API server';
  }
}

/** A fault at one write of the controller. */
class FaultAtWrite extends PlannedFault {
  readonly #run: DisturbedRun;
  readonly #endSelection: () => void;

  constructor(plan: WritePlan, run: DisturbedRun) {
    super();
    this.#run = run;
    const { pattern, nth } = plan;
    const { error, isRejected } = patterns[pattern];
    const { clientFaults } = run.cluster;
    const selected = {
      client: outsideClients,
      nth,
      matches: (write: ClientWrite) =>
        plan.write === (isRejected ? run.recorder.describe(write) : run.recorder.describeDone(write)),
    };
    this.#endSelection =
      error === undefined
        ? clientFaults.withhold({
            ...selected,
            onDone: () => void this.#begin(pattern),
            onGone: () => {
              this.whyMissed = undefined;
            },
          })
        : clientFaults.failWrite({
            ...selected,
            error,
            isCarriedOut: !isRejected,
            onDone: () => {
              this.isPlayed = true;
              run.recorder.noteFault();
              run.recorder.watch.restart();
            },
          });
  }

  override end(): void {
    this.#endSelection();
  }

  async #begin(pattern: WritePlan['pattern']): Promise<void> {
    const { replicas, recorder } = this.#run;
    recorder.noteFault();
    this.isPlayed = true;
    this.isInForce = true;
    if (pattern === 'crash') {
      // Its connection closes as soon as it is dead.
      this.whyMissed = 'the process that sent this write was not killed';
      await replicas.restart();
    } else {
      const resume = await replicas.replace();
      const { watch } = recorder;
      const hasTakenOver = () => replicas.hasNewLeader() && watch.quietMs() >= takeOverRestMs;
      await watch.until(() => recorder.hasStarted && hasTakenOver(), takeOverMs);
      if (!replicas.hasNewLeader()) this.whyMissed = noNewLeader;
      this.#endSelection();
      resume();
      watch.restart();
    }
    this.isInForce = false;
  }
}

/** ms of real time that a change needs at most to get to the watches of the controller. */
const withholdMs = 5_000;

/** A change that the controller never sees. */
class HiddenTransition extends PlannedFault {
  readonly #plan: HiddenPlan;
  readonly #run: DisturbedRun;
  protected override readonly reach: FaultReach;
  #showAll = () => {};

  constructor(plan: HiddenPlan, run: DisturbedRun) {
    super();
    this.#plan = plan;
    this.#run = run;
    this.reach = new FaultReach(plan.name, 'withheld');
  }

  override beforeStep(step: number): void {
    const { from, resource } = this.#plan;
    const options = { isSkipped: true, observe: this.reach.observe };
    if (step !== from) return;
    this.#run.recorder.noteFault();
    this.#showAll = this.#run.cluster.clientFaults.freeze(outsideClients, resource, options);
  }

  override async afterStep(step: number): Promise<void> {
    // If the next step came at once, the controller might get both changes.
    if (step === this.#plan.from) await this.#run.recorder.watch.until(() => this.reach.isReached, withholdMs);
    if (step !== this.#plan.to) return;
    this.#showAll();
    this.#run.recorder.watch.restart();
    this.isPlayed = true;
  }

  override end(): void {
    this.#showAll();
  }
}

/** A cache that gets no events of a kind for a while, and then all of them in order. */
class LaggingCache extends PlannedFault {
  readonly #plan: LagPlan;
  readonly #run: DisturbedRun;
  #showAll = () => {};
  readonly #endSelection: () => void = () => {};

  constructor(plan: LagPlan, run: DisturbedRun) {
    super();
    this.#plan = plan;
    this.#run = run;
    if (!('write' in plan)) return;
    let selected: ClientWrite | undefined;
    this.#endSelection = run.cluster.clientFaults.failWrite({
      client: outsideClients,
      nth: plan.nth,
      matches: (write) => {
        selected = write;
        return run.recorder.describe(write) === plan.write;
      },
      error: undefined,
      isCarriedOut: false,
      onDone: () => {
        const { resource, namespace, name } = selected as ClientWrite;
        if (!this.#begin(resource, keyOf(namespace, name))) return;
        // What ends the run is thrown to the workload, too.
        this.#catchUp().catch(() => {});
      },
    });
  }

  override beforeStep(step: number): void {
    if (!('write' in this.#plan) && step === this.#plan.step) this.#begin(this.#plan.resource, this.#plan.name);
  }

  override async afterStep(step: number): Promise<void> {
    if (this.isInForce && !('write' in this.#plan) && step === this.#plan.step) await this.#catchUp();
  }

  override end(): void {
    this.#endSelection();
    this.#showAll();
  }

  /** Returns false where the cache is behind already: then this plan needs a run of its own. */
  #begin(resource: string, key: string): boolean {
    const { cluster, recorder } = this.#run;
    const { clientFaults } = cluster;
    if (clientFaults.frozenKind({ user: controllerUser, userAgent: '' }, resource) !== undefined) return false;
    const reach = new FaultReach(key, 'withheld');
    // The first change that does not come is that of the plan. The name of a new object may not be known yet.
    const observe: FrozenKindObserver = (event, includes) =>
      reach.observe(event, event === 'withheld' ? () => true : includes);
    this.reach = reach;
    this.#showAll = clientFaults.freeze(outsideClients, resource, { observe });
    recorder.noteFault();
    this.isPlayed = true;
    this.isInForce = true;
    return true;
  }

  /** Waits until the controller has done all that it does with the old objects, and shows it the rest. */
  async #catchUp(): Promise<void> {
    await this.#run.becomeIdle(() => this.reach?.isReached === true);
    this.#showAll();
    this.#run.recorder.watch.restart();
    this.isInForce = false;
  }
}

/** What a stale restart came to. */
interface StaleRestart {
  /** Whether the controller came to rest again. */
  readonly isSettled: boolean;
  /** Why the controller has made nothing of the old object; undefined where it could. */
  readonly missed: string | undefined;
}

/**
 * Restarts the controller with some kinds as they were after an earlier change, and shows it the present when it is idle.
 * Returns undefined where there was no such change.
 */
export async function restartStale(plan: StalePlan, run: DisturbedRun): Promise<StaleRestart | undefined> {
  const { cluster, recorder, replicas, comeToRest, becomeIdle } = run;
  const past = recorder.history.lastMomentOf(plan.key, plan.nth);
  if (past === undefined) return undefined;
  const { revision, objectKey } = past;
  const reach = new FaultReach(objectKey, 'old');
  const ends = plan.kinds.map((kind) => {
    const observe = kind === plan.resource ? reach.observe : undefined;
    return cluster.clientFaults.freeze(outsideClients, kind, { revision, ...(observe && { observe }) });
  });
  recorder.noteFault();
  await replicas.restart();
  await becomeIdle(() => reach.isReached);
  for (const end of ends) end();
  recorder.watch.restart();
  return { isSettled: await comeToRest(), missed: reach.missed };
}
