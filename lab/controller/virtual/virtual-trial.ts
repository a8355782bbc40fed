/** Plays a workload with a controller in virtual time, undisturbed and then with the faults of plans. */

import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import type { ClusterSpec } from '../../../cluster/cluster-spec.ts';
import { componentsOf } from '../../../cluster/components.ts';
import { SavedState } from '../../../cluster/saved-state.ts';
import { setUpCluster } from '../../../cluster/set-up.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import { Engine } from '../../../engine/engine.ts';
import type { ExternalActor } from '../../../engine/external-actor.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { Message } from '../../../protocol/message.ts';
import type { RequestRefused } from '../../../protocol/messages/api.ts';
import type { Node } from '../../../protocol/objects.ts';
import { clientAddress } from '../../../protocol/subjects.ts';
import { EtcdView } from '../../invariants/cluster/etcd-view.ts';
import { describeCondition } from '../../story/conditions/conditions.ts';
import { failureCauses } from '../failure-causes.ts';
import type { Reference } from '../learn.ts';
import type { PlannedFault } from '../patterns.ts';
import { planName, type TestPlan } from '../plan.ts';
import type { RecordedRun, StuckStep } from '../recorded-run.ts';
import { stableObjects } from '../stable-objects.ts';
import { stuckError, TrialError } from '../trial-error.ts';
import { describeRejection, isGone, stuckDeletion, userMessage, writtenKinds } from '../user-message.ts';
import type { UserWrite, Workload, WorkloadStep } from '../workload.ts';
import { findDifference } from '../write-difference.ts';
import { ClusterWatch } from './cluster-watch.ts';
import type { ControllerFunction } from './controller-function.ts';
import { FunctionLauncher } from './launcher.ts';
import { type ControllerProgram, ProgramLauncher } from './program-launcher.ts';
import { VirtualController } from './virtual-controller.ts';
import { beginsAfter, prepareVirtualFault, type RunMoment } from './virtual-fault.ts';
import { VirtualWaits } from './virtual-waits.ts';

/** What all runs of a test have in common. */
export interface VirtualTest {
  readonly controller: ControllerFunction | ControllerProgram;
  readonly workload: Workload;
  /** The fields that may differ. */
  readonly ignored: readonly string[];
  /** ms of virtual time without a write after which a run has come to rest. */
  readonly settleMs?: number;
}

/** A recorded run that is the same each time. */
export interface VirtualRun extends RecordedRun {
  /** The number of the request of each write, among all that the controller has sent to write something. */
  readonly requests: readonly number[];
  /** The hash of all messages. */
  readonly fingerprint: string;
  /** All that the controller has logged. */
  readonly output: readonly string[];
  /** The resources that it has asked for in any way. */
  readonly usedKinds: readonly string[];
}

/** ms of virtual time. */
const readyTimeoutMs = 60_000;

/** Returns the recorder for a run that has not begun. */
export type RecorderMaker = (engine: Engine, cluster: ClusterSpec) => Recorder;

/** A moment of the undisturbed run, to which the runs of plans go back. */
interface SavedMoment extends RunMoment {
  /** The stage that comes next. */
  readonly stage: number;
  readonly state: SavedState;
}

/**
 * All runs with one seed. They share a cluster: the undisturbed run comes first, and each plan goes on from a moment of it
 * before its fault.
 *
 * What belongs to the state of a run is not `#private`, so that it can be saved.
 */
export class VirtualTrial {
  readonly engine: Engine;
  readonly cluster: Cluster;
  readonly controller: VirtualController;
  readonly watch: ClusterWatch;
  readonly waits: VirtualWaits;
  readonly test: VirtualTest;
  private readonly user: ExternalActor;
  /** How many steps of the workload have written. */
  private steps = 0;
  /** When the fault began, and how many writes were noted before it. */
  private faultStart: { readonly atMs: number; readonly notes: number } | undefined;
  /** The stages of a run: each writes something, and waits until the next one may write. */
  readonly #stages: readonly (() => void)[];
  readonly #moments: SavedMoment[] = [];
  readonly #constants: readonly object[];
  readonly #seed: number;
  #undisturbed: VirtualRun | undefined;
  /** What belongs to the plan that is played. */
  #reference: Reference | undefined;
  #fault: PlannedFault | undefined;
  #isSettled = false;

  /** `makeRecorder` returns what records the run from its beginning. */
  constructor(test: VirtualTest, seed: number, makeRecorder?: RecorderMaker) {
    const { controller, workload, ignored } = test;
    this.test = test;
    this.#seed = seed;
    const etcd = new EtcdView();
    const launcher =
      'program' in controller ? new ProgramLauncher(controller, etcd.objects) : new FunctionLauncher(controller);
    const cluster = clusterOf(test);
    const definitions = [...componentsOf(cluster.addons).definitions, ...launcher.definitions];
    this.#constants = [...definitions, test];
    this.engine = new Engine({ seed, definitions });
    if (makeRecorder !== undefined) this.engine.record(makeRecorder(this.engine, cluster));
    this.watch = new ClusterWatch(this.engine, etcd, workload, ignored);
    this.cluster = setUpCluster(this.engine, { cluster, isSupervised: false });
    const address = clientAddress(cluster.name, 'workload');
    this.user = this.engine.addExternalActor(address, undefined, { machine: externalMachine });
    this.controller = new VirtualController(this.cluster, launcher, this.watch);
    this.waits = new VirtualWaits(this.engine, this.watch, this.controller, test);
    const [first, ...others] = workload.steps;
    this.#stages = [
      () => {
        this.controller.start();
        this.waits.awaitStart();
        this.#waitFor(first, 0);
      },
      ...workload.steps.map((step, i) => () => {
        this.#writeAll(step, i);
        this.#waitFor(others[i], i + 1);
      }),
    ];
  }

  /** The run without a fault. */
  get undisturbed(): VirtualRun {
    this.#undisturbed ??= this.#record(() => {
      this.#bringUp();
      this.#save(0);
      for (const [i, play] of this.#stages.entries()) {
        play();
        this.#save(i + 1);
      }
    });
    return this.#undisturbed;
  }

  /** Plays the run with the fault of a plan. */
  play(plan: TestPlan, reference: Reference): VirtualRun {
    const { state, stage } = this.#momentBefore(plan);
    state.restore();
    return this.#playFrom(stage, plan, reference, this.undisturbed);
  }

  /** Plays the same run as `play`, but from its very beginning and on a new cluster, so that it can be recorded. */
  playAnew(plan: TestPlan, reference: Reference, makeRecorder: RecorderMaker): VirtualRun {
    const { stage } = this.#momentBefore(plan);
    const trial = new VirtualTrial(this.test, this.#seed, makeRecorder);
    trial.#bringUp();
    for (const play of trial.#stages.slice(0, stage)) play();
    return trial.#playFrom(stage, plan, reference, this.undisturbed);
  }

  /** Notes that the fault begins. What the controller writes from now on may differ because of it. */
  noteFault(): void {
    this.faultStart = { atMs: this.engine.now(), notes: this.watch.notes.notes.length };
  }

  /** Sends a request as the user, and lets time pass until its answer. */
  ask(type: string, body: object): Message {
    const number = this.user.request<Message>(this.cluster.apiserver, type, body);
    let reply: Message | undefined;
    this.engine.runUntil(() => {
      reply = this.user.takeReceived().find(({ request }) => request === number);
      return reply !== undefined;
    });
    if (reply === undefined) throw new TrialError('the API server did not respond');
    return reply;
  }

  #momentBefore(plan: TestPlan): SavedMoment {
    const { undisturbed } = this;
    return this.#moments.findLast((one) => beginsAfter(plan, one, undisturbed)) as SavedMoment;
  }

  #playFrom(stage: number, plan: TestPlan, reference: Reference, undisturbed: VirtualRun): VirtualRun {
    this.#reference = reference;
    this.#isSettled = true;
    const run = this.#record(() => {
      this.#fault = undefined;
      this.waits.expect(reference, () => this.#fault?.isInForce === true);
      this.#fault = prepareVirtualFault(plan, this, undisturbed);
      for (const play of this.#stages.slice(stage)) play();
      this.#isSettled = this.#fault.afterWorkload?.() ?? this.#isSettled;
    });
    const missed = this.#fault?.missed;
    return missed === undefined ? run : { ...run, missed: { [planName(plan)]: missed } };
  }

  /** Saves the state before a stage, where that is possible. */
  #save(stage: number): void {
    // The plans of a program need no confirming runs with other seeds.
    if (!this.controller.canBeSaved || ('program' in this.test.controller && this.#seed > 1)) return;
    const state = new SavedState([this], this.#constants);
    this.#moments.push({ stage, steps: this.steps, requests: this.controller.requestCount, state });
  }

  #record(play: () => void): VirtualRun {
    let problem: string | undefined;
    let stuck: StuckStep | undefined;
    try {
      play();
    } catch (error) {
      if (!(error instanceof TrialError)) throw error;
      this.#isSettled = false;
      // What happens after the fault is the controller's doing, and is judged.
      if (this.#fault?.isPlayed === true) stuck = error.stuck;
      else problem = error.message;
    }
    const { watch, controller, faultStart } = this;
    const { etcd, history, changes } = watch;
    const [reference, isSettled] = [this.#reference, this.#isSettled];
    watch.read();
    const { notes } = watch.notes;
    const difference = reference && faultStart && findDifference(reference, notes, faultStart.notes);
    return {
      ...controller.launcher.read(this.cluster, watch.lastWriteMs, faultStart?.atMs),
      writes: [...controller.writes],
      requests: [...controller.requests],
      objects: stableObjects(etcd.objects),
      creations: { ...history.creations },
      versions: history.versionsOf(controller.readKinds),
      cachedKinds: controller.cachedKinds,
      usedKinds: [...controller.usedKinds],
      electsLeader: controller.locks().length > 0,
      longestPauseMs: watch.longestPauseMs,
      brokenClaims: watch.conditions.brokenClaims(),
      isSettled,
      isPlayed: reference === undefined || this.#fault?.isPlayed === true,
      isBroken: controller.isBroken,
      passed: [],
      fingerprint: this.engine.fingerprint(),
      leftOut: controller.leftOut,
      lostStatuses: controller.lostStatuses,
      ...(reference === undefined && { noted: [...notes] }),
      ...(difference !== undefined && { difference }),
      ...(stuck !== undefined && { stuck }),
      ...(problem !== undefined && { problem }),
      ...(!isSettled && { lastChange: changes.last() }),
      ...(!isSettled && reference === undefined && { causes: failureCauses(etcd.objects, this.test.workload) }),
    };
  }

  /** Waits for the cluster, and writes what is there before the controller. */
  #bringUp(): void {
    const { workload } = this.test;
    const nodes = workload.cluster.nodes.length;
    const areReady = () => {
      const all = [...this.watch.etcd.objects.of<Node>('nodes').values()];
      return all.length === nodes && all.every(isReady);
    };
    if (!this.waits.until(areReady, readyTimeoutMs)) throw new TrialError('the nodes did not become Ready');
    if (!this.waits.until(() => this.#isUp(), readyTimeoutMs)) throw new TrialError('the cluster did not come up');
    this.controller.launcher.prepare?.(this.cluster, (type, body) => this.ask(type, body));
    for (const write of workload.first) this.#write(write, '--crds');
    if (!this.waits.until(() => this.#isServed(), readyTimeoutMs)) throw new TrialError('the kinds are not served');
  }

  /** Waits until a step may write. After the last one, waits until the cluster is at rest. */
  #waitFor(step: WorkloadStep | undefined, i: number): void {
    if (step === undefined) {
      this.#isSettled = this.waits.comeToRest();
      return;
    }
    const { when, afterMs, withinMs } = step;
    this.engine.runFor(afterMs);
    if (when === undefined) return;
    const condition = describeCondition(when);
    let [revision, result] = [0, { holds: false, seen: '' }];
    const holds = () => {
      if (revision !== this.watch.etcd.log.revision) result = this.watch.conditions.evaluate(when);
      revision = this.watch.etcd.log.revision;
      return result.holds || this.waits.hasGivenUp();
    };
    if (!this.waits.until(holds, withinMs))
      throw stuckError({ step: `step ${i + 1}`, seen: `${condition}: ${result.seen}` });
  }

  #writeAll({ withinMs, writes }: WorkloadStep, i: number): void {
    this.#fault?.beforeStep?.(i);
    for (const write of writes) this.#write(write, `step ${i + 1}`);
    this.steps++;
    this.#fault?.afterStep?.(i);
    this.watch.noteActivity();
    for (const write of writes) if (write.verb === 'delete') this.#waitForDeletion(write, withinMs, i);
  }

  #waitForDeletion(write: UserWrite, withinMs: number, step: number): void {
    const isDeleted = () => isGone(this.watch.etcd.objects, write);
    this.waits.until(() => isDeleted() || this.waits.hasGivenUp(), withinMs);
    if (!isDeleted()) throw stuckError(stuckDeletion(write, step));
  }

  #write(write: UserWrite, step: string): void {
    const { type, body } = userMessage(write);
    const reply = this.ask(type, body);
    const isDone = reply.type === 'request.succeeded';
    const rejection = isDone ? undefined : describeRejection(write, (reply as RequestRefused).body.status);
    if (rejection !== undefined) throw new TrialError(rejection, { step, seen: `rejected: ${rejection}` });
    this.watch.conditions.noteWrite(write);
  }

  /** Returns whether the cluster has made all that every namespace has. */
  #isUp(): boolean {
    const { objects } = this.watch.etcd;
    return (
      objects.of('configmaps').has('default/kube-root-ca.crt') && objects.of('serviceaccounts').has('default/default')
    );
  }

  /** Returns whether the API server serves all kinds of the workload. */
  #isServed(): boolean {
    const kinds = new Set(writtenKinds(this.test.workload).map(groupResource));
    return [...kinds].every((resource) => this.ask('object.list', { resource, limit: 1 }).type === 'request.succeeded');
  }
}

/** Returns the cluster with the controller's module. Its etcd is never compacted, so that the past can be listed. */
function clusterOf({ controller, workload: { cluster } }: VirtualTest): ClusterSpec {
  const { settings, addons = [] } = cluster;
  const apiserver = { 'etcd-compaction-interval': '0', ...settings['kube-apiserver'] };
  return {
    ...cluster,
    settings: { ...settings, 'kube-apiserver': apiserver },
    ...('program' in controller && { addons: [...addons, controller.module] }),
  };
}
