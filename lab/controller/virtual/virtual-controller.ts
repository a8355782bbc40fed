/** The controller of a run in virtual time: its replicas, and what they read and write. */

import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import { newestRevision } from '../../../deploy/live/newest-revision.ts';
import type { FakeAnswer, MessageFault, MessageVerdict } from '../../../engine/core/faults.ts';
import type { ExternalActor } from '../../../engine/external-actor.ts';
import { mayBeStale, streamingListRefusal } from '../../../faults/client-faults.ts';
import { type ClientWrite, hasChanged, revisionOfUpdate, writeOf } from '../../../faults/client-write.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectCreate, ObjectList, ObjectWatch } from '../../../protocol/messages/api.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import type { Status } from '../../../protocol/objects.ts';
import { clientAddress } from '../../../protocol/subjects.ts';
import { endsMax } from '../controller-output.ts';
import { type LeaderLock, leaderLocks, leadersOf, leaseResource } from '../leader-locks.ts';
import { LostStatuses } from '../lost-status.ts';
import { isLeaderLock } from '../observed-objects.ts';
import { ReplicaStart } from '../replica-start.ts';
import { WriteDescriptions } from '../write-descriptions.ts';
import type { ClusterWatch } from './cluster-watch.ts';
import type { Launcher } from './launcher.ts';

/** A request of the controller that writes something. */
interface SentWrite {
  readonly write: ClientWrite;
  readonly body: object;
  /** Its number among all of them, from 1. */
  readonly number: number;
  /** The newest revision before it. */
  readonly revision: number;
}

/** Decides what happens to a message from or to the controller. `write` is the number of its write, if it is one. */
export type ControllerFault = (message: Message, isSent: boolean, write: number | undefined) => MessageVerdict;

/** ms of virtual time until a process that has ended is started again. */
const restartMs = 1_000;
/** A process that lists nothing within this time of its first request has no informers. */
const listWithinMs = 30_000;
/** How long an election may take. Not every Lease is a lock, so there may be none. */
const electionMs = 60_000;
/** Longer than any run. */
const pauseMs = 86_400_000;

/** Follows the controller of a run. What belongs to the state of the run is not `#private`, so that it can be saved. */
export class VirtualController {
  /** Its writes in order. Those that changed nothing are left out. */
  readonly writes: string[] = [];
  /** The number of the request of each write. */
  readonly requests: number[] = [];
  /** How many requests it has sent to write something. */
  requestCount = 0;
  /** When it has last asked for anything but a Lease. */
  lastRequestMs = 0;
  /** The resources that it has asked for in any way. */
  readonly usedKinds = new Set<string>();
  /** Those that it has listed or watched. */
  readonly readKinds = new Set<string>();
  /** The lists with which it has filled its caches, by `listKey`. */
  readonly cacheLists = new Map<string, ObjectList['body']>();
  /** Decides on its messages. */
  fault: ControllerFault = () => 'pass';
  readonly launcher: Launcher;
  readonly #cluster: Cluster;
  readonly #watch: ClusterWatch;
  readonly #lostStatuses: LostStatuses;
  readonly #descriptions: WriteDescriptions;
  /** The addresses of its processes, and what each has read since it was started last. */
  private readonly replicas = new Map<string, ReplicaStart>();
  /** Sends the writes whose responses a fault replaces. */
  private readonly proxy: ExternalActor;
  private readonly pending = new Map<string, SentWrite>();
  /** The resource of each watch, by its reader and its stream. */
  private readonly watches = new Map<string, string>();
  /** The Leases that it has written: `namespace/name`. */
  private readonly leases = new Set<string>();
  private exits = 0;
  /** How many replicas the test has started. The first may stand for several pods. */
  private starts = 0;
  /** The replica that is about to get the response to a write, while a fault decides on that. */
  private answered: string | undefined;
  /** Until when a new leader is waited for, after the test has taken the lock away. */
  private leaderDueMs = 0;

  constructor(cluster: Cluster, launcher: Launcher, watch: ClusterWatch) {
    const { engine, spec } = cluster;
    this.#cluster = cluster;
    this.launcher = launcher;
    this.#watch = watch;
    this.#descriptions = new WriteDescriptions(watch.etcd.objects, watch.history, () => watch.read());
    this.#lostStatuses = new LostStatuses(watch.etcd.objects);
    this.proxy = engine.addExternalActor(clientAddress(spec.name, 'proxy'), undefined, { machine: externalMachine });
    launcher.pods?.follow(cluster, (address) => this.#noteStart(address));
    engine.intercept((message, { receiver }) => this.#decide(message, receiver));
    engine.record({
      delivered: (message, receiver) => {
        const resource = message.type === 'object.changed' ? this.#watchedBy(message, receiver) : undefined;
        if (resource !== undefined) watch.notes.heard.noteEvents(resource, [message]);
      },
    });
  }

  /** Whether its state can be saved now. */
  get canBeSaved(): boolean {
    return [...this.replicas.keys()].every((address) => this.launcher.canBeSaved(this.#cluster, address));
  }

  /** How many replicas have begun to work since they were started last. */
  get startedReplicas(): number {
    const graceMs = this.readKinds.size > 0 ? listWithinMs : 0;
    return [...this.replicas.values()].filter((start) => start.hasStarted(this.#cluster.engine.now(), graceMs)).length;
  }

  /** Says why it cannot work yet, whatever it has read; undefined if it can. */
  get whyNotUp(): string | undefined {
    if (this.launcher.pods?.areReady(this.#cluster) === false) return "the controller's pods are not Ready";
    return this.#cluster.engine.now() < this.leaderDueMs
      ? 'no replica of the controller has become the leader'
      : undefined;
  }

  /** Whether the test has started a replica. */
  get isLaunched(): boolean {
    return this.starts > 0;
  }

  /** How many replicas have listed or watched something. */
  get listingReplicas(): number {
    return [...this.replicas.values()].filter(({ hasListed }) => hasListed).length;
  }

  /** Whether it exits by itself again and again. */
  get isBroken(): boolean {
    return this.exits > endsMax;
  }

  /** The resources that it reads from a cache. */
  get cachedKinds(): string[] {
    return [...new Set([...this.cacheLists.values()].map(({ resource }) => resource))].sort();
  }

  /** Its writes that have no plans, as their objects are not compared. */
  get leftOut(): readonly string[] {
    return this.#descriptions.leftOut;
  }

  /** Its writes of a status that have no effect, and why. */
  get lostStatuses(): readonly string[] {
    return this.#lostStatuses.describe();
  }

  /** Returns the locks of its leader election. */
  locks(): LeaderLock[] {
    return leaderLocks(this.#watch.etcd.objects, this.leases);
  }

  /** Starts one more replica. */
  start(): void {
    const replica = this.starts++;
    const address = this.launcher.addressOf?.(this.#cluster, replica);
    if (address !== undefined) this.#noteStart(address);
    this.launcher.start(this.#cluster, replica);
    this.#watch.noteActivity();
  }

  /** Kills the replica whose write is being answered, or else all. They start again a moment later. */
  restart(): void {
    for (const address of this.answered === undefined ? [...this.replicas.keys()] : [this.answered])
      this.#end(address, 'killed');
  }

  /**
   * Pauses the replica whose write is being answered, and starts another, which gets the lock. Returns a function that
   * lets the first go on.
   */
  replace(): () => void {
    const { engine } = this.#cluster;
    const address = this.answered ?? '';
    this.launcher.note(this.#cluster, address, 'paused');
    engine.pause(address, pauseMs);
    this.#freeLocks();
    this.#watch.timers.after(restartMs, () => this.start());
    return () => {
      this.launcher.note(this.#cluster, address, 'resumed');
      engine.resume(address);
    };
  }

  /** Carries out a write in the controller's name. The controller never gets the response. */
  carryOut({ type, body }: Message): void {
    this.#watch.timers.after(0, () => void this.proxy.request<Message>(this.#cluster.apiserver, type, body));
  }

  /**
   * Returns a fault that keeps its caches of some resources as they are. `onHeld` is called with each message of a watch.
   *
   * A watch that is silent for long breaks, so the lists that follow are held back, too.
   */
  holdChanges(resources: readonly string[], onHeld: (message: Message) => void = () => {}): MessageFault {
    return (message, { receiver }) => {
      if (message.type === 'object.list' && this.#replicaOf(message.from) !== undefined) {
        const list = message.body as ObjectList['body'];
        return resources.includes(list.resource) && mayBeStale(list) ? 'hold' : 'pass';
      }
      if (message.type === 'watch.opened' || !resources.includes(this.#watchedBy(message, receiver) ?? ''))
        return 'pass';
      onHeld(message);
      return 'hold';
    };
  }

  /** Breaks its watches. Its informers open them again. */
  resetStreams(): void {
    this.#cluster.engine.resetStreams({ a: [...this.replicas.keys()].map((process) => ({ process })), b: ['*'] });
  }

  #noteStart(address: string): void {
    this.replicas.set(address, new ReplicaStart());
    this.#watch.notes.heard.noteStart();
  }

  #end(address: string, how: 'killed' | 'exited', reason?: string): void {
    const { launcher } = this;
    // A container repeats that it has exited until its runtime reaps it.
    if (launcher.pods?.isRunning(address) === false) return;
    launcher.note(this.#cluster, address, how, reason);
    if (how === 'killed' || launcher.pods === undefined) this.#cluster.engine.crash(address);
    this.replicas.set(address, new ReplicaStart());
    // As if the lock had expired: the next process need not wait.
    if (how === 'killed' || this.replicas.size === 1) this.#freeLocks();
    if (how === 'exited') this.exits++;
    if (this.isBroken || launcher.startAgain === undefined) return;
    this.#watch.timers.after(restartMs, () => {
      launcher.startAgain?.(this.#cluster, address);
      this.#watch.notes.heard.noteStart();
    });
  }

  #freeLocks(): void {
    const { engine, apiserver } = this.#cluster;
    this.#watch.timers.after(0, () => {
      const locks = this.locks();
      // A standby has read its objects long before, so only the lock tells that it has taken over.
      if (this.launcher.pods !== undefined && leadersOf(locks).length > 0) this.leaderDueMs = engine.now() + electionMs;
      for (const { target } of locks) engine.inject(apiserver, 'object.delete', target);
    });
  }

  /** Returns the replica that an actor belongs to. */
  #replicaOf(address: string): string | undefined {
    for (const process of this.replicas.keys())
      if (address === process || address.startsWith(`${process}.`)) return process;
    return address === this.proxy.address ? address : undefined;
  }

  /** Returns the resource of the watch that a message belongs to. */
  #watchedBy({ stream }: Message, receiver: string): string | undefined {
    return stream === 0 ? undefined : this.watches.get(`${receiver} ${stream}`);
  }

  #decide(message: Message, receiver: string): MessageVerdict {
    const sender = this.#replicaOf(message.from);
    if (sender !== undefined) return this.#decideOnSent(message, sender);
    const replica = this.#replicaOf(receiver);
    if (replica === undefined) return 'pass';
    const key = `${receiver} ${message.request}`;
    const sent = this.pending.get(key);
    if (sent === undefined || message.request === 0) return this.fault(message, false, undefined);
    this.pending.delete(key);
    this.#noteReply(sent, message);
    this.answered = replica;
    const verdict = this.fault(message, false, sent.number);
    this.answered = undefined;
    return verdict;
  }

  #decideOnSent(message: Message, replica: string): MessageVerdict {
    const { type, from, stream } = message;
    if (type === 'process.exited') this.#end(replica, 'exited', (message as ProcessExited).body.reason);
    if (!type.startsWith('object.')) return 'pass';
    const body = message.body as ObjectList['body'] & ObjectWatch['body'];
    const { resource } = body;
    // As without the feature WatchList, the controller has to list: only a list from a cache can be stale.
    if (body.sendInitialEvents === true) return refusedWatch(streamingListRefusal);
    this.usedKinds.add(resource);
    if (resource !== leaseResource) {
      this.lastRequestMs = this.#cluster.engine.now();
      this.#watch.notes.heard.noteActivity();
      if (this.replicas.get(replica)?.noteRequest(this.lastRequestMs)) this.#watch.noteActivity();
    }
    if (type === 'object.watch') this.watches.set(`${from} ${stream}`, resource);
    if (type === 'object.list' && mayBeStale(body)) {
      this.cacheLists.set(listKey(body), body);
      this.#watch.notes.heard.noteList();
    }
    if (type === 'object.watch' || type === 'object.list') this.#noteRead(resource, replica);
    return this.fault(message, true, this.#noteRequest(message));
  }

  #noteRead(resource: string, replica: string): void {
    this.readKinds.add(resource);
    if (this.replicas.get(replica)?.noteList(resource)) this.#watch.noteActivity();
  }

  /** Returns the number of a write. A request that is sent again keeps its number. */
  #noteRequest({ type, body, from, request }: Message): number | undefined {
    const write = request === 0 ? undefined : writeOf(type, body as object);
    if (write === undefined) return undefined;
    if (write.resource === leaseResource) this.leases.add(`${write.namespace}/${write.name}`);
    const key = `${from} ${request}`;
    const known = this.pending.get(key);
    if (known !== undefined) return known.number;
    this.requestCount++;
    this.pending.set(key, {
      write,
      body: body as object,
      number: this.requestCount,
      revision: newestRevision(this.#cluster),
    });
    return this.requestCount;
  }

  #noteReply({ write, body, number, revision }: SentWrite, reply: Message): void {
    const { notes, changes } = this.#watch;
    this.#lostStatuses.note(write, body, reply);
    if (!hasChanged(write, reply, revision)) return;
    notes.noteReply(write, reply);
    if (
      write.verb === 'create' &&
      (write.resource === leaseResource || isLeaderLock((body as ObjectCreate['body']).object))
    )
      this.leaderDueMs = 0;
    const text = this.#descriptions.describe(write);
    const written = revisionOfUpdate(write, reply);
    if (text === undefined || (written !== undefined && !changes.counts(written))) return;
    this.writes.push(text);
    this.requests.push(number);
    notes.noteDone(write, text);
  }
}

/** Returns a text that is the same for the lists of the same objects. */
export function listKey({ resource, version, namespace, labelSelector, fieldSelector }: ObjectList['body']): string {
  return JSON.stringify([resource, version, namespace, labelSelector, fieldSelector]);
}

/** Returns the answer of an API server that refuses a request. */
export function refusal(status: Status): FakeAnswer {
  return { answer: { type: 'request.refused', body: { status } } };
}

/** Returns the answer of an API server that refuses a watch. */
export function refusedWatch(status: Status): FakeAnswer {
  return { ...refusal(status), last: { type: 'object.changed', body: { type: 'ERROR', object: status } } };
}
