/** The faults of plans in a run: when each begins, what it does, and when it is over. */

import type { FrozenKindObserver } from '../../../faults/client-faults.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import { FaultReach } from '../fault-reach.ts';
import { leadersOf, noNewLeader, takeOverMs, takeOverRestMs } from '../leader-locks.ts';
import type { HiddenPlan, LagPlan, StalePlan, TestPlan, WritePlan } from '../plan.ts';
import { awaited, type CatchUp, type TrialDriver, type Wait } from './driver.ts';

/** The fault of a plan in one run. Its functions are called as the run gets there. */
export abstract class PlannedFault<Plan extends TestPlan = TestPlan> {
  readonly plan: Plan;
  /** Whether the fault was injected. */
  isPlayed = false;
  /** Whether it has begun and is not over. */
  isInForce = false;
  protected readonly driver: TrialDriver;
  /** What the controller learns of the object that the fault is about. */
  protected reach: FaultReach | undefined;
  /** Why the fault has not reached the controller, where `reach` does not tell. */
  protected whyMissed: string | undefined;

  constructor(plan: Plan, driver: TrialDriver) {
    this.plan = plan;
    this.driver = driver;
  }

  /** Why it was injected and has not reached the controller; undefined where it has. */
  get missed(): string | undefined {
    return this.whyMissed ?? this.reach?.missed;
  }

  beforeWorkload?(): Wait;
  beforeStep?(step: number): void;
  afterStep?(step: number): Wait;
  afterWorkload?(): Wait;

  /** Ends the fault. The controller gets a while to react. */
  protected readonly finish = (): void => {
    if (this.isInForce) this.driver.noteActivity();
    this.isInForce = false;
  };
}

/** Prepares the fault of a plan. */
export function prepareFault(plan: TestPlan, driver: TrialDriver): PlannedFault {
  switch (plan.pattern) {
    case 'hidden':
      return new HiddenTransition(plan, driver);
    case 'stale':
      return new StaleRestart(plan, driver);
    case 'replicas':
      return new SecondReplica(plan, driver);
    case 'lag':
      return new LaggingCache(plan, driver);
    default:
      return new FaultAtWrite(plan, driver);
  }
}

/** A second replica that runs from the beginning. Started late, it would find all work done. */
class SecondReplica extends PlannedFault {
  override *beforeWorkload(): Wait {
    this.driver.noteFault();
    if (!(yield* awaited(this.driver.addReplica())))
      this.whyMissed = 'the second replica never read from the API server';
    this.isPlayed = true;
  }
}

/** An error, a crash or a lost lease at one write of the controller. */
class FaultAtWrite extends PlannedFault<WritePlan> {
  readonly #release = this.driver.atWrite(
    this.plan,
    () => this.#begin(),
    () => {
      this.whyMissed = undefined;
    },
  );

  #begin(): void {
    this.isPlayed = true;
    this.driver.noteFault();
    this.driver.noteActivity();
    if (this.plan.pattern === 'crash') this.#crash();
    if (this.plan.pattern === 'lease') this.#pauseLeader();
  }

  #crash(): void {
    // Its connection closes as soon as it is dead.
    this.whyMissed = 'the process that sent this write was not killed';
    const restarting = this.driver.restart();
    this.isInForce = restarting !== undefined;
    void restarting?.then(this.finish);
  }

  /** Pauses the leader until another replica has taken over and done its work. */
  #pauseLeader(): void {
    const { driver } = this;
    const oldLeaders = leadersOf(driver.locks());
    const hasNewLeader = () => leadersOf(driver.locks()).some((leader) => !oldLeaders.includes(leader));
    const hasTakenOver = () => driver.hasReplacementStarted() && driver.quietMs() >= takeOverRestMs && hasNewLeader();
    const resume = driver.replace();
    this.isInForce = true;
    driver.when(hasTakenOver, takeOverMs, () => {
      if (!hasNewLeader()) this.whyMissed = noNewLeader;
      this.#release();
      resume();
      this.finish();
    });
  }
}

/** The controller never sees one change of an object: its watch brings nothing until the next change, and then expires. */
class HiddenTransition extends PlannedFault<HiddenPlan> {
  protected override readonly reach = new FaultReach(this.plan.name, 'withheld');
  #showAll: ((onOver: () => void) => void) | undefined;

  override beforeStep(step: number): void {
    if (step !== this.plan.from) return;
    this.driver.noteFault();
    this.#showAll = this.driver.hideChanges(this.plan.resource, this.reach.observe);
  }

  override *afterStep(step: number): Wait {
    const { driver, plan, reach } = this;
    // If the next step came at once, the controller might get both changes.
    if (step === plan.from) yield* awaited(driver.until(() => reach.isReached, driver.limits.withholdMs));
    if (step !== plan.to) return;
    this.isPlayed = true;
    this.isInForce = reach.isReached;
    this.#showAll?.(this.finish);
  }
}

/** A cache that gets no events of a kind for a while, and then all of them in order. */
class LaggingCache extends PlannedFault<LagPlan> {
  #catchUp: CatchUp | undefined;
  readonly #hasHeard = () => this.reach?.isReached === true;

  constructor(plan: LagPlan, driver: TrialDriver) {
    super(plan, driver);
    if (!('write' in plan)) return;
    driver.atWrite(plan, ({ resource, namespace, name }) => {
      this.#begin(resource, keyOf(namespace, name));
      // What ends the run is thrown to the workload, too.
      this.#catchUp?.(this.#hasHeard)?.catch(() => {});
    });
  }

  override beforeStep(step: number): void {
    if (!('write' in this.plan) && step === this.plan.step) this.#begin(this.plan.resource, this.plan.name);
  }

  override *afterStep(step: number): Wait {
    if (!('write' in this.plan) && step === this.plan.step) yield* awaited(this.#catchUp?.(this.#hasHeard));
  }

  #begin(resource: string, key: string): void {
    const reach = new FaultReach(key, 'withheld');
    // The first change that does not come is that of the plan. The name of a new object may not be known yet.
    const observe: FrozenKindObserver = (event, includes) =>
      reach.observe(event, event === 'withheld' ? () => true : includes);
    this.#catchUp = this.driver.delayChanges(resource, observe, this.finish);
    // Where the cache is behind already, this plan needs a run of its own.
    if (this.#catchUp === undefined) return;
    this.reach = reach;
    this.isPlayed = true;
    this.isInForce = true;
    this.driver.noteFault();
  }
}

/** The controller restarts with some kinds as they were after an earlier change, and sees the present when it is idle. */
class StaleRestart extends PlannedFault<StalePlan> {
  override *afterWorkload(): Wait {
    const { driver, plan } = this;
    const past = driver.history.lastMomentOf(plan.key, plan.nth);
    if (past === undefined) return;
    const reach = new FaultReach(past.objectKey, 'old');
    const showPresent = driver.showPast(plan, past.revision, reach.observe);
    this.isPlayed = true;
    driver.noteFault();
    yield* awaited(driver.restart());
    yield* awaited(driver.becomeIdle(() => reach.isReached));
    this.whyMissed = reach.missed;
    showPresent();
    driver.noteActivity();
  }
}
