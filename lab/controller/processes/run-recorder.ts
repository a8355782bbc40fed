/** Records what a controller and everybody else write in a run. */

import { type ClientWrite, revisionOfUpdate } from '../../../faults/client-write.ts';
import type { ObjectWrite } from '../../../story/invariants/cluster/stored-objects.ts';
import type { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import { QuietWatch } from '../cluster/quiet-cluster.ts';
import { type LeaderLock, leaderLocks, leaseResource } from '../leader-locks.ts';
import type { Reference } from '../learn.ts';
import { connectionError, errorRestMs, loggedError } from '../logged-error.ts';
import { LostStatuses } from '../lost-status.ts';
import { ObjectChanges } from '../object-changes.ts';
import { ObjectHistory } from '../object-history.ts';
import type { RecordedRun } from '../recorded-run.ts';
import { ReplicaStart } from '../replica-start.ts';
import { stableObjects } from '../stable-objects.ts';
import { renameWrite } from '../varying-names.ts';
import type { Workload } from '../workload.ts';
import { WriteDescriptions } from '../write-descriptions.ts';
import { findDifference } from '../write-difference.ts';
import { WriteNotes } from '../write-notes.ts';
import { PacedClock } from './paced-clock.ts';

/** The user of the controller in the cluster. */
export const controllerUser = 'controller-under-test';
/**
 * All clients outside the cluster of a run, as faults name them. They belong to the controller: some have a service account
 * for each of several controllers in one process.
 */
export const outsideClients = '*';

/** The part of a recording that the run itself knows. */
type RunOutcome = Pick<
  RecordedRun,
  | 'isSettled'
  | 'isPlayed'
  | 'missed'
  | 'isBroken'
  | 'lastLines'
  | 'problem'
  | 'isUnfair'
  | 'stuck'
  | 'brokenClaims'
  | 'uncheckedClaims'
  | 'passed'
>;

/** What a recording needs to know of the test. */
interface RecordingOptions {
  readonly workload: Workload;
  /** ms without a write after which none is expected any more. */
  readonly patienceMs: number;
  /** How much faster than the clock the cluster runs. */
  readonly speed: number;
  /** The fields that may differ: a write that changes nothing else does not count. */
  readonly ignored: readonly string[];
  /** What the undisturbed runs had; absent in those. */
  readonly reference?: Reference;
}

/** Records one run. */
export class ControllerRecorder {
  readonly watch: QuietWatch;
  readonly history: ObjectHistory;
  /** Leases that the controller has written: `namespace/name`. */
  readonly #leases = new Set<string>();
  readonly #cluster: EphemeralCluster;
  readonly #changes: ObjectChanges;
  readonly #writes: string[] = [];
  /** The revisions of updates and patches. The object may have changed again when their answer comes. */
  readonly #revisions = new WeakMap<ClientWrite, number>();
  readonly #clock: PacedClock;
  #lastRequestAt = 0;
  #lastError = { text: '', at: 0 };
  #firstError: string | undefined;
  readonly #lostStatuses: LostStatuses;
  readonly #descriptions: WriteDescriptions;
  readonly #reference: Reference | undefined;
  readonly #notes: WriteNotes;
  /** How many writes were noted before the last fault; undefined without one. */
  #notesBeforeFault: number | undefined;
  readonly #readKinds = new Set<string>();
  readonly #cachedKinds = new Set<string>();
  readonly #patienceMs: number;
  #start = new ReplicaStart();

  /** `onWrite` is called after each write of anybody. */
  constructor(cluster: EphemeralCluster, options: RecordingOptions, onWrite: (write: ObjectWrite) => void) {
    const { workload, patienceMs, ignored, speed, reference } = options;
    this.history = new ObjectHistory(workload);
    this.#patienceMs = patienceMs;
    this.#cluster = cluster;
    this.#clock = new PacedClock(cluster.live.engine, speed);
    this.#reference = reference;
    this.#notes = new WriteNotes(() => this.#clock.now());
    this.#lostStatuses = new LostStatuses(cluster.etcd.objects);
    this.#changes = new ObjectChanges(ignored);
    const handleWrite = (write: ObjectWrite) => {
      const counts = this.history.note(write);
      this.#notes.noteStored(write);
      onWrite(write);
      return counts && this.#changes.note(write);
    };
    this.watch = new QuietWatch(cluster, handleWrite, this.#clock);
    this.#descriptions = new WriteDescriptions(cluster.etcd.objects, this.history, () => this.watch.read());
    cluster.clientFaults.listingClient = outsideClients;
    cluster.clientFaults.onRequest = (_, resource) => {
      if (resource === leaseResource) return;
      this.#lastRequestAt = this.#clock.now();
      this.#notes.heard.noteActivity();
      if (this.#start.noteRequest(this.#lastRequestAt)) this.watch.restart();
    };
    cluster.clientFaults.onReply = (_, write, body, reply) => {
      const revision = revisionOfUpdate(write, reply);
      if (revision !== undefined) this.#revisions.set(write, revision);
      this.#lostStatuses.note(write, body, reply);
      this.#notes.noteReply(write, reply);
    };
    cluster.clientFaults.onEvents = (_, resource, messages) => this.#notes.heard.noteEvents(resource, messages);
    cluster.clientFaults.onRead = (_, resource, mayBeStale) => this.#noteRead(resource, mayBeStale);
    cluster.clientFaults.onWrite = (_, write) => {
      const text = this.describeDone(write);
      if (text === undefined) return;
      this.#writes.push(text);
      this.#notes.noteDone(write, text);
    };
  }

  /** Notes that a fault begins. What the controller writes from now on may differ because of it. */
  noteFault(): void {
    this.#notesBeforeFault = this.#notes.notes.length;
  }

  /** How many writes of the controller have counted. */
  get writeCount(): number {
    return this.#writes.length;
  }

  /** ms since the last request of the controller. Those for leases do not count. */
  get idleMs(): number {
    return this.#clock.now() - this.#lastRequestAt;
  }

  /** Whether the controller has begun to work since it was started last. */
  get hasStarted(): boolean {
    return this.#start.hasStarted(this.#clock.now(), this.#readKinds.size > 0 ? this.#patienceMs : 0);
  }

  /** Notes that the controller is started. */
  noteStart(): void {
    this.#start = new ReplicaStart();
    this.#notes.heard.noteStart();
    this.watch.restart();
  }

  /** Notes a line that the controller prints. */
  noteOutput(line: string): void {
    this.#firstError ??= loggedError(line);
    const text = connectionError(line);
    if (text !== undefined && this.watch.quietMs() >= errorRestMs) this.#lastError = { text, at: this.#clock.now() };
  }

  /** Describes a write of the controller, the same in every run. Returns undefined for one that does not count. */
  describe(write: ClientWrite): string | undefined {
    const { resource, namespace, name } = write;
    if (resource === leaseResource) this.#leases.add(`${namespace}/${name}`);
    const text = this.#descriptions.describe(write);
    return text && renameWrite(text, this.#reference?.varyingNames ?? []);
  }

  /** Describes a write that has just been done. Returns undefined also for one that has changed ignored fields alone. */
  describeDone(write: ClientWrite): string | undefined {
    const text = this.describe(write);
    this.watch.read();
    const revision = this.#revisions.get(write);
    return revision === undefined || this.#changes.counts(revision) ? text : undefined;
  }

  /** Returns the locks of the controller's leader election. */
  locks(): LeaderLock[] {
    return leaderLocks(this.#cluster.etcd.objects, this.#leases);
  }

  /** Notes no more writes: the controller is told to end. */
  detach(): void {
    this.#cluster.clientFaults.onWrite = undefined;
  }

  /** Returns the recording until now. */
  end(outcome: RunOutcome): RecordedRun {
    this.watch.read();
    const { text, at } = this.#lastError;
    const { notes } = this.#notes;
    const difference =
      this.#reference === undefined || this.#notesBeforeFault === undefined
        ? undefined
        : findDifference(this.#reference, notes, this.#notesBeforeFault);
    return {
      ...outcome,
      ...(at > this.watch.lastWriteAt && { connectionError: text }),
      ...(!outcome.isSettled && { lastChange: this.#changes.last() }),
      writes: this.#writes,
      ...(this.#reference === undefined && { noted: notes }),
      ...(difference !== undefined && { difference }),
      objects: stableObjects(this.#cluster.etcd.objects),
      systemObjects: [...this.history.systemObjects],
      creations: this.history.creations,
      versions: this.history.versionsOf(this.#readKinds),
      cachedKinds: [...this.#cachedKinds].sort(),
      electsLeader: this.locks().length > 0,
      longestPauseMs: this.watch.longestPauseMs,
      leftOut: this.#descriptions.leftOut,
      lostStatuses: this.#lostStatuses.describe(),
      ...(this.#firstError !== undefined && { firstError: this.#firstError }),
    };
  }

  #noteRead(resource: string, mayBeStale: boolean): void {
    this.#readKinds.add(resource);
    if (mayBeStale) {
      this.#cachedKinds.add(resource);
      this.#notes.heard.noteList();
    }
    if (this.#start.noteList(resource)) this.watch.restart();
  }
}
