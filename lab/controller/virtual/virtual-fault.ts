/** The faults of plans in virtual time. */

import type { FaultHandle } from '../../../engine/core/faults.ts';
import { type ErrorSubject, statusOf } from '../../../faults/api-errors.ts';
import { isAbout, mayBeStale } from '../../../faults/client-faults.ts';
import { writeOf } from '../../../faults/client-write.ts';
import { keyOf, objectKey } from '../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../protocol/message.ts';
import type { KubernetesList, ObjectChanged, ObjectList, RequestSucceeded } from '../../../protocol/messages/api.ts';
import { FaultReach } from '../fault-reach.ts';
import { leadersOf, noNewLeader, takeOverMs, takeOverRestMs } from '../leader-locks.ts';
import { PlannedFault, patterns } from '../patterns.ts';
import type { HiddenPlan, LagPlan, StalePlan, TestPlan, WritePlan } from '../plan.ts';
import { TrialError } from '../trial-error.ts';
import { formatNumbered, type NumberedWrite, numberWrites } from '../write-difference.ts';
import { stepMs } from './cluster-watch.ts';
import { listKey, refusal, refusedWatch } from './virtual-controller.ts';
import type { VirtualRun, VirtualTrial } from './virtual-trial.ts';

/** A moment of the undisturbed run, by what has come before it. */
export interface RunMoment {
  /** How many steps of the workload have written. */
  readonly steps: number;
  /** How many requests the controller has sent to write something. */
  readonly requests: number;
}

/** Returns whether the fault of a plan begins after a moment, so that the run is undisturbed until then. */
export function beginsAfter(plan: TestPlan, { steps, requests }: RunMoment, undisturbed: VirtualRun): boolean {
  switch (plan.pattern) {
    case 'replicas':
      return steps === 0 && requests === 0;
    case 'stale':
      return true;
    case 'hidden':
      return steps <= plan.from;
    default:
      if (!('write' in plan)) return steps <= plan.step;
      return requests < (requestOf(plan, undisturbed) ?? Number.POSITIVE_INFINITY);
  }
}

/** Prepares the fault of a plan. `undisturbed` says which request the plan's write is. */
export function prepareVirtualFault(plan: TestPlan, trial: VirtualTrial, undisturbed: VirtualRun): PlannedFault {
  switch (plan.pattern) {
    case 'replicas':
      trial.noteFault();
      trial.controller.start();
      trial.waits.awaitStart();
      return Object.assign(new PlannedFault(), { isPlayed: true });
    case 'stale':
      return new StaleRestart(plan, trial);
    case 'hidden':
      return new HiddenTransition(plan, trial);
    case 'lag':
      return new LaggingCache(plan, trial, 'write' in plan ? requestOf(plan, undisturbed) : undefined);
    default:
      return new FaultAtRequest(plan, trial, requestOf(plan, undisturbed));
  }
}

/** Returns the number of the request of a plan's write; undefined where the undisturbed run has no such write. */
function requestOf(plan: NumberedWrite, { writes, requests }: VirtualRun): number | undefined {
  const place = numberWrites(writes).findIndex((write) => formatNumbered(write) === formatNumbered(plan));
  return requests[place];
}

/** A fault at one write of the controller. */
class FaultAtRequest extends PlannedFault {
  readonly #trial: VirtualTrial;

  constructor({ pattern }: WritePlan, trial: VirtualTrial, selected: number | undefined) {
    super();
    this.#trial = trial;
    const { controller, watch } = trial;
    const { error, isRejected } = patterns[pattern];
    if (selected === undefined) return;
    controller.fault = (message, isSent, number) => {
      // An error comes with the request, a crash and a pause come with the response.
      if (number !== selected || this.isPlayed || isSent !== (error !== undefined)) return 'pass';
      this.isPlayed = true;
      trial.noteFault();
      watch.noteActivity();
      if (error !== undefined) {
        if (!isRejected) controller.carryOut(message);
        return refusal(statusOf(error, undefined, writeOf(message.type, message.body as object) as ErrorSubject));
      }
      if (pattern === 'lease') this.#pauseLeader();
      else controller.restart();
      return pattern === 'lease' ? 'pass' : 'drop';
    };
  }

  /** Pauses the leader until another replica has taken over and done its work. */
  #pauseLeader(): void {
    const { controller, engine, cluster, watch } = this.#trial;
    const oldLeaders = leadersOf(controller.locks());
    const hasNewLeader = () => leadersOf(controller.locks()).some((leader) => !oldLeaders.includes(leader));
    const resume = controller.replace();
    const endMs = engine.now() + takeOverMs;
    const check = () => {
      const isDone = controller.startedReplicas > 1 && watch.quietMs() >= takeOverRestMs && hasNewLeader();
      if (!isDone && engine.now() < endMs) return engine.after(stepMs, cluster.apiserver, check);
      if (!hasNewLeader()) this.whyMissed = noNewLeader;
      resume();
      watch.noteActivity();
      this.isInForce = false;
    };
    this.isInForce = true;
    engine.after(stepMs, cluster.apiserver, check);
  }
}

/** ms of virtual time that a cache is behind. */
const lagMs = 30_000;

/** The informer of a kind gets its changes late, and in order. */
class LaggingCache extends PlannedFault {
  readonly #plan: LagPlan;
  readonly #trial: VirtualTrial;
  /** The kind that is behind. */
  #resource = '';

  /** `selected` is the number of the request of the plan's write, if it has one. */
  constructor(plan: LagPlan, trial: VirtualTrial, selected: number | undefined) {
    super();
    this.#plan = plan;
    this.#trial = trial;
    trial.controller.fault = (message, isSent, number) => {
      if (isSent && this.isInForce && this.reach !== undefined) observeRequest(this.reach, this.#resource, message);
      const isSelected = isSent && !this.isPlayed && number !== undefined && number === selected;
      const write = isSelected ? writeOf(message.type, message.body as object) : undefined;
      if (write !== undefined) this.#begin(write.resource, keyOf(write.namespace, write.name));
      return 'pass';
    };
  }

  override beforeStep(step: number): void {
    if (!('write' in this.#plan) && step === this.#plan.step) this.#begin(this.#plan.resource, this.#plan.name);
  }

  #begin(resource: string, key: string): void {
    const { controller, engine, cluster, watch } = this.#trial;
    const reach = new FaultReach(key, 'withheld');
    this.#resource = resource;
    this.reach = reach;
    this.isPlayed = true;
    this.isInForce = true;
    this.#trial.noteFault();
    // The first change that does not come is that of the plan. The name of a new object may not be known yet.
    const hold = engine.intercept(controller.holdChanges([resource], () => reach.observe('withheld', () => true)));
    engine.after(lagMs, cluster.apiserver, () => {
      hold.heal();
      this.isInForce = false;
      watch.noteActivity();
    });
  }
}

/** At the end, the controller restarts with old objects. */
class StaleRestart extends PlannedFault {
  readonly #plan: StalePlan;
  readonly #trial: VirtualTrial;

  constructor(plan: StalePlan, trial: VirtualTrial) {
    super();
    this.#plan = plan;
    this.#trial = trial;
  }

  override afterWorkload(): boolean {
    const { controller, engine, watch, waits } = this.#trial;
    const { key, nth, kinds, resource } = this.#plan;
    const past = watch.history.lastMomentOf(key, nth);
    if (past === undefined) return true;
    // After a restart it asks for the same lists as before.
    const asked = [...controller.cacheLists].filter(([, list]) => kinds.includes(list.resource));
    const lists = new Map(asked.map(([name, list]) => [name, this.#listAt(list, past.revision)]));
    const reach = new FaultReach(past.objectKey, 'old');
    controller.fault = (message, isSent) => {
      if (!isSent) return 'pass';
      const body = message.body as ObjectList['body'];
      const list = message.type === 'object.list' && mayBeStale(body) ? lists.get(listKey(body)) : undefined;
      if (list === undefined) {
        observeRequest(reach, resource, message);
        return 'pass';
      }
      const { items } = list.object as unknown as KubernetesList;
      if (body.resource === resource) reach.observe('old', (old) => items.some((item) => objectKey(item) === old));
      return { answer: { type: 'request.succeeded', body: list } };
    };
    const hold = engine.intercept(controller.holdChanges(kinds));
    this.isPlayed = true;
    this.#trial.noteFault();
    controller.restart();
    waits.becomeIdle(() => reach.isReached);
    this.whyMissed = reach.missed;
    controller.fault = () => 'pass';
    hold.heal();
    watch.noteActivity();
    return waits.comeToRest();
  }

  /** Returns the response to a list as it was at a revision, in one page. */
  #listAt({ limit, ...list }: ObjectList['body'], revision: number): RequestSucceeded['body'] {
    const body = { ...list, resourceVersion: String(revision), resourceVersionMatch: 'Exact' };
    const reply = this.#trial.ask('object.list', body);
    if (reply.type === 'request.succeeded') return (reply as RequestSucceeded).body;
    throw new TrialError(`the old version of ${list.resource} can no longer be listed`);
  }
}

/** ms of virtual time that a change needs at most to get to a watch, and an informer to open its watch again. */
const [withholdMs, reopenMs] = [1_000, 30_000];

/** The controller never sees one change of an object: its watch brings nothing until the next change, and then expires. */
class HiddenTransition extends PlannedFault {
  readonly #plan: HiddenPlan;
  readonly #trial: VirtualTrial;
  protected override readonly reach: FaultReach;
  #hold: FaultHandle | undefined;

  constructor(plan: HiddenPlan, trial: VirtualTrial) {
    super();
    this.#plan = plan;
    this.#trial = trial;
    this.reach = new FaultReach(plan.name, 'withheld');
  }

  override beforeStep(step: number): void {
    const { controller, engine } = this.#trial;
    const { from, resource } = this.#plan;
    if (step !== from) return;
    this.#trial.noteFault();
    controller.fault = (message, isSent) => {
      if (isSent) observeRequest(this.reach, resource, message);
      return 'pass';
    };
    const observe = ({ type, body }: Message) => {
      const { object } = (body ?? {}) as ObjectChanged['body'];
      if (type === 'object.changed') this.reach.observe('withheld', (key) => key === objectKey(object));
    };
    this.#hold = engine.intercept(controller.holdChanges([resource], observe));
  }

  override afterStep(step: number): void {
    const { controller, engine, cluster, watch, waits } = this.#trial;
    const { from, to, resource } = this.#plan;
    if (step === from) waits.until(() => this.reach.isReached, withholdMs);
    if (step !== to) return;
    watch.read();
    const { revision } = watch.etcd.log;
    const end = () => {
      if (this.isInForce) watch.noteActivity();
      this.isInForce = false;
    };
    this.isPlayed = true;
    this.isInForce = this.reach.isReached;
    // The informer opens its watch again, from a version that is too old, and lists the objects as they are now.
    controller.fault = ({ type, body }, isSent) => {
      const read = body as ObjectList['body'];
      if (!isSent || type !== 'object.watch' || read.resource !== resource) return 'pass';
      const version = Number(read.resourceVersion ?? 0);
      if (version > 0 && version < revision) return refusedWatch(expired);
      end();
      return 'pass';
    };
    controller.resetStreams();
    this.#hold?.heal();
    engine.after(reopenMs, cluster.apiserver, end);
  }
}

/** Tells a fault about a resource what the controller asks the API server itself. */
function observeRequest(reach: FaultReach, resource: string, { type, body }: Message): void {
  const request = body as ObjectList['body'];
  if (request.resource !== resource || (type === 'object.list' && mayBeStale(request))) return;
  const write = writeOf(type, request);
  // A watch without a version begins with all present objects.
  const isRead = type === 'object.watch' ? Number(request.resourceVersion ?? 0) === 0 : write === undefined;
  if (write !== undefined) reach.observe('write', isAbout(write));
  else if (isRead) reach.observe('present', isAbout(request));
}

const expired = failure.expired('too old resource version');
