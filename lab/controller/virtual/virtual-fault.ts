/** The faults of plans in virtual time. */

import { type ErrorSubject, statusOf } from '../../../deploy/faults/api-errors.ts';
import { writeOf } from '../../../deploy/faults/client-write.ts';
import type { FakeAnswer } from '../../../engine/core/faults.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectGet, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { Status } from '../../../protocol/objects.ts';
import { FaultReach } from '../fault-reach.ts';
import { PlannedFault, patterns } from '../patterns.ts';
import type { HiddenPlan, LagPlan, StalePlan, TestPlan, WritePlan } from '../plan.ts';
import { formatNumbered, type NumberedWrite, numberWrites } from '../write-difference.ts';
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
      trial.controller.start();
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
  constructor({ pattern }: WritePlan, trial: VirtualTrial, selected: number | undefined) {
    super();
    const { controller, engine, cluster } = trial;
    const { error, isRejected } = patterns[pattern];
    if (selected === undefined) return;
    controller.fault = (message, isSent, number) => {
      // A crash comes with the answer, all others come with the request.
      if (number !== selected || this.isPlayed || isSent !== (pattern !== 'crash')) return 'pass';
      this.isPlayed = true;
      trial.noteActivity();
      if (error === undefined) {
        this.isInForce = true;
        controller.restart(() => {
          this.isInForce = false;
          trial.noteActivity();
        });
        return 'drop';
      }
      const { type, body } = message;
      // Carried out all the same: somebody else sends it in its place.
      if (!isRejected) engine.after(0, cluster.apiserver, () => engine.inject(cluster.apiserver, type, body));
      return refusal(statusOf(error, undefined, body as ErrorSubject));
    };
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
      const { resource } = (message.body ?? {}) as { readonly resource?: string };
      if (isSent && this.reach !== undefined && resource === this.#resource) observeRequest(this.reach, message);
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
    const { controller, engine, cluster } = this.#trial;
    this.#resource = resource;
    this.reach = new FaultReach(key, 'withheld');
    this.reach.observe('withheld', () => true);
    this.isPlayed = true;
    this.isInForce = true;
    const hold = engine.intercept(controller.holdChanges([resource]));
    engine.after(lagMs, cluster.apiserver, () => {
      hold.heal();
      this.isInForce = false;
      this.#trial.noteActivity();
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
    const { controller, history, engine } = this.#trial;
    const { key, nth, kinds } = this.#plan;
    const stale = this.#plan.resource;
    const past = history.lastMomentOf(key, nth);
    if (past === undefined) return true;
    const lists = new Map(kinds.map((resource) => [resource, this.#listAt(resource, past.revision)]));
    const reach = new FaultReach(past.objectKey, 'old');
    controller.fault = (message, isSent) => {
      const { resource = '' } = (message.body ?? {}) as { readonly resource?: string };
      const list = isSent && message.type === 'object.list' ? lists.get(resource) : undefined;
      if (isSent && resource === stale) observeRequest(reach, message);
      return list === undefined ? 'pass' : { answer: { type: 'request.succeeded', body: list } };
    };
    const hold = engine.intercept(controller.holdChanges(kinds));
    controller.restart();
    this.#trial.noteActivity();
    this.#trial.comeToRest(false);
    this.isPlayed = true;
    this.whyMissed = reach.missed;
    controller.fault = () => 'pass';
    hold.heal();
    this.#trial.noteActivity();
    return this.#trial.comeToRest();
  }

  /** Returns the answer to a list of all objects as they were at a revision. */
  #listAt(resource: string, revision: number): RequestSucceeded['body'] {
    const body = { resource, resourceVersion: String(revision), resourceVersionMatch: 'Exact' };
    return this.#trial.ask('object.list', body).body as RequestSucceeded['body'];
  }
}

/** The controller never sees one change of an object: its informer has no watch until the next change. */
class HiddenTransition extends PlannedFault {
  readonly #plan: HiddenPlan;
  readonly #trial: VirtualTrial;
  protected override readonly reach: FaultReach;

  constructor(plan: HiddenPlan, trial: VirtualTrial) {
    super();
    this.#plan = plan;
    this.#trial = trial;
    this.reach = new FaultReach(plan.name, 'withheld');
  }

  override beforeStep(step: number): void {
    const { controller } = this.#trial;
    if (step !== this.#plan.from) return;
    controller.fault = (message, isSent) => {
      const { resource = '' } = (message.body ?? {}) as { readonly resource?: string };
      if (isSent && resource === this.#plan.resource) observeRequest(this.reach, message);
      return isSent && this.#isRead(message) ? 'drop' : 'pass';
    };
    controller.resetStreams();
  }

  override afterStep(step: number): void {
    const { controller } = this.#trial;
    // Its informer, which watches all objects of this kind, has no watch now.
    if (step === this.#plan.from) this.reach.observe('withheld', () => true);
    if (step !== this.#plan.to) return;
    this.isPlayed = true;
    this.isInForce = true;
    // The informer opens its watch again, from a version that is too old, and lists the objects as they are now.
    controller.fault = (message, isSent) => {
      if (!isSent || !this.isInForce || message.type !== 'object.watch' || !this.#isRead(message)) return 'pass';
      this.isInForce = false;
      this.#trial.noteActivity();
      return { ...refusal(expired), last: { type: 'object.changed', body: { type: 'ERROR', object: expired } } };
    };
    controller.resetStreams();
  }

  /** Returns whether a message lists or watches the kind of the object. */
  #isRead({ type, body }: Message): boolean {
    const isRead = type === 'object.watch' || type === 'object.list';
    return isRead && (body as { readonly resource: string }).resource === this.#plan.resource;
  }
}

/** Tells what a request of the controller means for a fault. Only the informers list. */
function observeRequest(reach: FaultReach, { type, body }: Message): void {
  const { namespace, name = '' } = body as Partial<ObjectGet['body']>;
  const isAbout = (key: string) => key === keyOf(namespace, name);
  if (type === 'object.list') reach.observe('old', () => true);
  else if (type === 'object.get') reach.observe('present', isAbout);
  else if (writeOf(type, body as object) !== undefined) reach.observe('write', isAbout);
}

const expired = failure.expired('too old resource version');

function refusal(status: Status): FakeAnswer {
  return { answer: { type: 'request.refused', body: { status } } };
}
