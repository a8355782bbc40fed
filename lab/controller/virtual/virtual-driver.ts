/** The driver of a trial in virtual time, which passes during each call that waits. */

import type { Cluster } from '../../../cluster/cluster.ts';
import type { ExternalActor } from '../../../engine/external-actor.ts';
import { type ErrorSubject, statusOf } from '../../../faults/api-errors.ts';
import { type FrozenKindObserver, isAbout, mayBeStale } from '../../../faults/client-faults.ts';
import { type ClientWrite, writeOf } from '../../../faults/client-write.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../protocol/message.ts';
import type {
  KubernetesList,
  ObjectChanged,
  ObjectList,
  RequestRefused,
  RequestSucceeded,
} from '../../../protocol/messages/api.ts';
import { maxRequestMs } from '../../../protocol/rest/api-core.ts';
import { patterns } from '../patterns.ts';
import type { StalePlan } from '../plan.ts';
import { noRequest } from '../replica-start.ts';
import type { CatchUp, PlanAtWrite, TrialDriver, TrialLimits } from '../trial/driver.ts';
import { TrialError } from '../trial-error.ts';
import { describeRejection, userMessage } from '../user-message.ts';
import type { UserWrite } from '../workload.ts';
import { type ClusterWatch, stepMs } from './cluster-watch.ts';
import { listKey, refusal, refusedWatch, type VirtualController } from './virtual-controller.ts';

/** The shortest idle timeout: a run whose objects are not as expected ends after this long without a write. */
const leastPatienceMs = 60_000;
/** The idle timeout is also at least this many times the usual duration. */
const patienceFactor = 5;
/** A controller that never stops sending requests counts as idle after this time. */
const busyMsMax = 30_000;
/** A controller that has sent no request for so long after its first list has started. */
const startRestMs = 500;
/** How long a cache is behind. */
const lagMs = 30_000;
/** How long the pods of a controller may take to become Ready. */
const podTimeoutMs = 180_000;
/** How often a user retries a write meanwhile. */
const retryMs = 1_000;
/** How long an informer needs at most to open its watch again. */
const reopenMs = 30_000;

/** What the runs of one seed share. */
export interface VirtualParts {
  readonly cluster: Cluster;
  readonly controller: VirtualController;
  readonly watch: ClusterWatch;
  readonly user: ExternalActor;
}

/** What belongs to one run. */
interface DriverOptions {
  /** The time without a write after which a run has come to rest. */
  readonly settleMs?: number | undefined;
  /** Whether it waits as long as a run that differs, even if all is as expected. */
  readonly isPatient?: boolean;
  /** The number of the request of the plan's write, if the undisturbed run has one. */
  readonly request?: number | undefined;
}

/** Injects faults into the messages of the controller. */
export class VirtualDriver implements TrialDriver {
  readonly speed = 1;
  readonly limits: TrialLimits;
  readonly objects;
  readonly history;
  /** When the fault began, and how many writes were noted before it. */
  faultStart: { readonly atMs: number; readonly notes: number } | undefined;
  readonly #cluster: Cluster;
  readonly #controller: VirtualController;
  readonly #watch: ClusterWatch;
  readonly #user: ExternalActor;
  readonly #settleMs: number;
  readonly #request: number | undefined;
  /** Whether the user waits for a write, which a webhook in a paused pod can hold up. */
  #isWriting = false;

  constructor(
    { cluster, controller, watch, user }: VirtualParts,
    { settleMs = 3_000, isPatient, request }: DriverOptions,
  ) {
    this.#cluster = cluster;
    this.#controller = controller;
    this.#watch = watch;
    this.#user = user;
    this.#settleMs = settleMs;
    this.#request = request;
    this.objects = watch.etcd.objects;
    this.history = watch.history;
    const patienceMs = Math.max(leastPatienceMs, patienceFactor * settleMs);
    this.limits = {
      restMs: isPatient ? patienceMs : settleMs,
      patienceMs,
      restTimeoutMs: 600_000 + patienceMs,
      withholdMs: 1_000,
      undisturbedWritesMax: 2_000,
    };
  }

  get lastWriteAt(): number {
    return this.#watch.lastWriteMs;
  }

  get writeCount(): number {
    return this.#controller.writes.length;
  }

  readonly hasStarted = () => this.#controller.startedReplicas > 0 && this.#controller.whyNotUp === undefined;
  readonly whyNotStarted = () => this.#controller.whyNotUp ?? noRequest;
  readonly hasReplacementStarted = () => this.#controller.startedReplicas > 1;
  readonly noteActivity = () => this.#watch.noteActivity();
  readonly locks = () => this.#controller.locks();
  readonly restart = () => void this.#controller.restart();
  readonly replace = () => this.#controller.replace();

  /** A condition is evaluated again only after a write. */
  readonly follow: TrialDriver['follow'] = (when) => {
    const { etcd, conditions } = this.#watch;
    let revision = 0;
    let result = { holds: false, seen: '' };
    return () => {
      if (revision !== etcd.log.revision) result = conditions.evaluate(when);
      revision = etcd.log.revision;
      return result;
    };
  };

  /** Returns 0 while the controller cannot work, or the user waits for a write. */
  quietMs(): number {
    this.#watch.read();
    if (this.#controller.whyNotUp !== undefined || this.#isWriting)
      this.#watch.lastWriteMs = this.#cluster.engine.now();
    return this.#watch.quietMs();
  }

  noteFault(): void {
    this.faultStart = { atMs: this.#cluster.engine.now(), notes: this.#watch.notes.notes.length };
  }

  pass(ms: number): boolean {
    this.#watch.timers.run(ms);
    return true;
  }

  until(holds: () => boolean, withinMs: number): boolean {
    return this.#watch.until(() => {
      if (this.#controller.isBroken) throw new TrialError('the controller keeps exiting');
      return holds();
    }, withinMs);
  }

  /** The time in which the user waits for a write does not count. */
  when(holds: () => boolean, withinMs: number, then: () => void): void {
    const { engine } = this.#cluster;
    let endMs = engine.now() + withinMs;
    const check = (): void => {
      if (this.#isWriting) endMs += stepMs;
      if (holds() || engine.now() >= endMs) then();
      else this.#after(stepMs, check);
    };
    this.#after(stepMs, check);
  }

  becomeIdle(hasHeard: () => boolean): void {
    this.until(() => this.hasStarted() && hasHeard(), busyMsMax);
    // Many controllers try again after as long as `settleMs`.
    this.#awaitSilence(1.5 * this.#settleMs, Math.max(busyMsMax, 2 * this.#settleMs));
  }

  /** Sends a request as the user, and lets time pass until its answer. */
  ask(type: string, body: object): Message {
    const number = this.#user.request<Message>(this.#cluster.apiserver, type, body);
    let reply: Message | undefined;
    this.#watch.timers.run(maxRequestMs, () => {
      reply ??= this.#user.takeReceived().find(({ request }) => request === number);
      return reply !== undefined;
    });
    if (reply === undefined) throw new TrialError('the API server did not respond');
    return reply;
  }

  write(write: UserWrite, step: string): void {
    const { type, body } = userMessage(write);
    this.#isWriting = true;
    let reply = this.ask(type, body);
    // While a webhook's pod starts again, users try again too.
    const endMs = this.#cluster.engine.now() + podTimeoutMs;
    while (isWebhookDown(reply) && this.#cluster.engine.now() < endMs) {
      this.pass(retryMs);
      this.noteActivity();
      reply = this.ask(type, body);
    }
    this.#isWriting = false;
    const isDone = reply.type === 'request.succeeded';
    const rejection = isDone ? undefined : describeRejection(write, (reply as RequestRefused).body.status);
    if (rejection !== undefined) throw new TrialError(rejection, { step, seen: `rejected: ${rejection}` });
    this.#watch.conditions.noteWrite(write);
  }

  /** A replica that never follows the cluster is cut short. */
  addReplica(): boolean {
    const controller = this.#controller;
    const { pods } = controller.launcher;
    const isFirst = !controller.isLaunched;
    const before = controller.listingReplicas;
    controller.start();
    if (isFirst && pods !== undefined) {
      for (const write of pods.manifests) this.write(write, '--manifests');
      if (!this.until(() => controller.whyNotUp === undefined, podTimeoutMs))
        throw new TrialError(this.whyNotStarted());
    }
    this.until(() => controller.listingReplicas > before, busyMsMax);
    this.#awaitSilence(startRestMs, this.#settleMs);
    return isFirst || this.hasReplacementStarted();
  }

  atWrite({ pattern }: PlanAtWrite, onWrite: (write: ClientWrite) => void, onGone = () => {}): () => void {
    const controller = this.#controller;
    const { error, isRejected } = patterns[pattern];
    let write: ClientWrite | undefined;
    controller.fault = (message, isSent, number) => {
      if (number === undefined || number !== this.#request) return 'pass';
      if (isSent) write = writeOf(message.type, message.body as object);
      // An error and a lag come with the request, a crash and a pause come with the response.
      if (isSent !== (error !== undefined || pattern === 'lag')) return 'pass';
      controller.fault = () => 'pass';
      onWrite(write as ClientWrite);
      if (pattern === 'crash') onGone();
      if (error === undefined) return pattern === 'crash' ? 'drop' : 'pass';
      if (!isRejected) controller.carryOut(message);
      return refusal(statusOf(error, undefined, write as ErrorSubject));
    };
    // A paused process reads its response when it resumes.
    return () => {};
  }

  delayChanges(resource: string, observe: FrozenKindObserver, onOver: () => void): CatchUp {
    this.#observeRequests(resource, observe);
    const hold = this.#hold([resource], () => observe('withheld', () => true));
    this.#after(lagMs, () => {
      this.#controller.fault = () => 'pass';
      hold.heal();
      onOver();
    });
    return () => undefined;
  }

  hideChanges(resource: string, observe: FrozenKindObserver): (onOver: () => void) => void {
    this.#observeRequests(resource, observe);
    const hold = this.#hold([resource], ({ type, body }) => {
      const { object } = (body ?? {}) as ObjectChanged['body'];
      if (type === 'object.changed') observe('withheld', (key) => key === objectKey(object));
    });
    return (onOver) => {
      this.#watch.read();
      const { revision } = this.#watch.etcd.log;
      // The informer opens its watch again, from a version that is too old, and lists the objects as they are now.
      this.#controller.fault = ({ type, body }, isSent) => {
        const read = body as ObjectList['body'];
        if (!isSent || type !== 'object.watch' || read.resource !== resource) return 'pass';
        const version = Number(read.resourceVersion ?? 0);
        if (version > 0 && version < revision) return refusedWatch(failure.expired('too old resource version'));
        onOver();
        return 'pass';
      };
      this.#controller.resetStreams();
      hold.heal();
      this.#after(reopenMs, onOver);
    };
  }

  showPast({ kinds, resource }: StalePlan, revision: number, observe: FrozenKindObserver): () => void {
    const controller = this.#controller;
    // After a restart it asks for the same lists as before.
    const asked = [...controller.cacheLists].filter(([, list]) => kinds.includes(list.resource));
    const lists = new Map(asked.map(([name, list]) => [name, this.#listAt(list, revision)]));
    controller.fault = (message, isSent) => {
      if (!isSent) return 'pass';
      const body = message.body as ObjectList['body'];
      const list = message.type === 'object.list' && mayBeStale(body) ? lists.get(listKey(body)) : undefined;
      if (list === undefined) {
        observeRequest(observe, resource, message);
        return 'pass';
      }
      const { items } = list.object as unknown as KubernetesList;
      if (body.resource === resource) observe('old', (old) => items.some((item) => objectKey(item) === old));
      return { answer: { type: 'request.succeeded', body: list } };
    };
    const hold = this.#hold(kinds);
    return () => {
      controller.fault = () => 'pass';
      hold.heal();
    };
  }

  /** Returns the response to a list as it was at a revision, in one page. */
  #listAt({ limit, ...list }: ObjectList['body'], revision: number): RequestSucceeded['body'] {
    const body = { ...list, resourceVersion: String(revision), resourceVersionMatch: 'Exact' };
    const reply = this.ask('object.list', body);
    if (reply.type === 'request.succeeded') return (reply as RequestSucceeded).body;
    throw new TrialError(`the old version of ${list.resource} can no longer be listed`);
  }

  #observeRequests(resource: string, observe: FrozenKindObserver): void {
    this.#controller.fault = (message, isSent) => {
      if (isSent) observeRequest(observe, resource, message);
      return 'pass';
    };
  }

  #hold(resources: readonly string[], onHeld?: (message: Message) => void) {
    return this.#cluster.engine.intercept(this.#controller.holdChanges(resources, onHeld));
  }

  #after(ms: number, act: () => void): void {
    this.#watch.timers.after(ms, act);
  }

  #awaitSilence(ms: number, withinMs: number): void {
    this.until(() => this.#cluster.engine.now() - this.#controller.lastRequestMs >= ms, withinMs);
  }
}

/** Returns whether a write has failed because a webhook did not answer. */
function isWebhookDown({ type, body }: Message): boolean {
  const { code, message = '' } = type === 'request.refused' ? (body as RequestRefused['body']).status : {};
  return code === 500 && /failed calling webhook|conversion webhook for/.test(message);
}

/** Tells a fault about a resource what the controller asks the API server itself. */
function observeRequest(observe: FrozenKindObserver, resource: string, { type, body }: Message): void {
  const request = body as ObjectList['body'];
  if (request.resource !== resource || (type === 'object.list' && mayBeStale(request))) return;
  const write = writeOf(type, request);
  // A watch without a version begins with all present objects.
  const isRead = type === 'object.watch' ? Number(request.resourceVersion ?? 0) === 0 : write === undefined;
  if (write !== undefined) observe('write', isAbout(write));
  else if (isRead) observe('present', isAbout(request));
}
