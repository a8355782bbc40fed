/** Plays trials in virtual time: the undisturbed one first, and each plan from a checkpoint of it. */

import { externalMachine } from '../../../cluster/cluster-part.ts';
import type { ClusterSpec } from '../../../cluster/cluster-spec.ts';
import { componentsOf } from '../../../cluster/components.ts';
import { setUpCluster } from '../../../cluster/set-up.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import { Engine } from '../../../engine/engine.ts';
import type { RunCheckpoint } from '../../../engine/input-replay.ts';
import { defaultEpochMs } from '../../../engine/options.ts';
import { SavedState } from '../../../engine/saved-state.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { Node } from '../../../protocol/objects.ts';
import { clientAddress } from '../../../protocol/subjects.ts';
import { EtcdView } from '../../../story/invariants/cluster/etcd-view.ts';
import { failureCauses } from '../failure-causes.ts';
import { type Reference, renameRun } from '../learn.ts';
import { planName, type TestPlan } from '../plan.ts';
import type { RecordedRun } from '../recorded-run.ts';
import { stableObjects } from '../stable-objects.ts';
import { playVirtual } from '../trial/driver.ts';
import { ControllerTrial } from '../trial/trial.ts';
import { endByError, type TrialEnd, TrialError } from '../trial-error.ts';
import { writtenKinds } from '../user-message.ts';
import { renameWrite } from '../varying-names.ts';
import type { Workload } from '../workload.ts';
import { findDifference, formatNumbered, numberWrites } from '../write-difference.ts';
import { ClusterWatch } from './cluster-watch.ts';
import type { ControllerFunction } from './controller-function.ts';
import { FunctionLauncher, type Launcher } from './launcher.ts';
import { PodLauncher } from './pod-launcher.ts';
import { ProgramLauncher } from './program-launcher.ts';
import type { ControllerProgram } from './program-log.ts';
import { VirtualController } from './virtual-controller.ts';
import { VirtualDriver, type VirtualParts } from './virtual-driver.ts';
import { validFromMs } from './webhook-secrets.ts';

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
const dayMs = 86_400_000;

/** Returns the recorder for a run that has not begun. */
export type RecorderMaker = (engine: Engine, cluster: ClusterSpec) => Recorder;

/** A moment of the undisturbed run, to which the runs of plans go back. */
interface Checkpoint {
  /** The stage that comes next. */
  readonly stage: number;
  /** How many requests the controller has sent to write something. */
  readonly requests: number;
  readonly state: SavedState;
}

/** One run. */
interface DrivenTrial {
  readonly driver: VirtualDriver;
  readonly trial: ControllerTrial;
  readonly reference?: Reference;
}

/**
 * All runs with one seed. They share a cluster: the undisturbed run comes first, and each plan goes on from a checkpoint of it
 * before its fault.
 */
export class VirtualTrial {
  readonly test: VirtualTest;
  /** All state of a run can be reached from here. */
  readonly #parts: VirtualParts & { readonly engine: Engine };
  readonly #checkpoints: Checkpoint[] = [];
  readonly #constants: readonly object[];
  readonly #seed: number;
  #undisturbed: VirtualRun | undefined;

  /** `makeRecorder` returns what records the run from its beginning. */
  constructor(test: VirtualTest, seed: number, makeRecorder?: RecorderMaker) {
    const { controller, workload, ignored } = test;
    this.test = test;
    this.#seed = seed;
    const etcd = new EtcdView();
    const launcher = launcherOf(controller, etcd, () => this.#parts.watch.read());
    const spec = clusterOf(test);
    const definitions = [...componentsOf(spec.addons).definitions, ...launcher.definitions];
    this.#constants = [...definitions, test];
    const engine = new Engine({ seed, definitions, ...beginningOf(test) });
    if (makeRecorder !== undefined) engine.record(makeRecorder(engine, spec));
    const watch = new ClusterWatch(engine, etcd, workload, ignored);
    const cluster = setUpCluster(engine, { cluster: spec, isSupervised: false });
    const user = engine.addExternalActor(clientAddress(spec.name, 'workload'), undefined, { machine: externalMachine });
    this.#parts = { engine, cluster, watch, user, controller: new VirtualController(cluster, launcher, watch) };
  }

  /** The run without a fault. */
  get undisturbed(): VirtualRun {
    this.#undisturbed ??= this.#record(this.#withoutFault(), (run) => {
      this.#bringUp(run.driver);
      this.#save(0);
      for (let stage = 0; stage <= this.test.workload.steps.length; stage++) {
        playStage(run, stage);
        this.#save(stage + 1);
      }
    });
    return this.#undisturbed;
  }

  /** Plays the run with the fault of a plan. */
  play(plan: TestPlan, reference: Reference): VirtualRun {
    const request = this.#requestOf(plan, reference);
    const { state, stage } = this.#checkpointBefore(plan, request);
    state.restore();
    return this.#playFrom(stage, plan, reference, request);
  }

  /** Plays the same run as `play`, but from its very beginning and on a new cluster, so that it can be recorded. Returns its end. */
  playAnew(plan: TestPlan, reference: Reference, makeRecorder: RecorderMaker): RunCheckpoint {
    const request = this.#requestOf(plan, reference);
    const { stage } = this.#checkpointBefore(plan, request);
    const anew = new VirtualTrial(this.test, this.#seed, makeRecorder);
    const run = anew.#withoutFault();
    anew.#bringUp(run.driver);
    for (let i = 0; i < stage; i++) playStage(run, i);
    anew.#playFrom(stage, plan, reference, request);
    return anew.#parts.engine.checkpoint();
  }

  #withoutFault(): DrivenTrial {
    const { controller, workload, settleMs } = this.test;
    // A program may have timers that nobody knows of.
    const driver = new VirtualDriver(this.#parts, { settleMs, isPatient: 'program' in controller });
    return { driver, trial: new ControllerTrial(driver, workload) };
  }

  /** Returns the number of the request of a plan's write; undefined where the undisturbed run has no such write. */
  #requestOf(plan: TestPlan, { varyingNames }: Reference): number | undefined {
    const { writes, requests } = renameRun(this.undisturbed, varyingNames);
    if (!('write' in plan)) return undefined;
    return requests[numberWrites(writes).findIndex((write) => formatNumbered(write) === formatNumbered(plan))];
  }

  #checkpointBefore(plan: TestPlan, request: number | undefined): Checkpoint {
    return this.#checkpoints.findLast((one) => beginsAfter(plan, one, request)) as Checkpoint;
  }

  #playFrom(first: number, plan: TestPlan, reference: Reference, request: number | undefined): VirtualRun {
    const { workload, settleMs } = this.test;
    const driver = new VirtualDriver(this.#parts, { settleMs, request });
    const trial = new ControllerTrial(driver, workload, [plan], reference);
    return this.#record({ driver, trial, reference }, (run) => {
      playVirtual(trial.begin());
      for (let stage = first; stage <= workload.steps.length; stage++) playStage(run, stage);
      for (const fault of trial.faults) playVirtual(trial.playAfterWorkload(fault));
    });
  }

  /** Saves the state before a stage, where that is possible. */
  #save(stage: number): void {
    const { controller } = this.#parts;
    // The plans of a program need no confirming runs with other seeds.
    if (!controller.canBeSaved || ('program' in this.test.controller && this.#seed > 1)) return;
    const state = new SavedState([this.#parts], this.#constants);
    this.#checkpoints.push({ stage, requests: controller.requestCount, state });
  }

  #record(run: DrivenTrial, play: (run: DrivenTrial) => void): VirtualRun {
    const { driver, trial, reference } = run;
    const [fault] = trial.faults;
    let end: TrialEnd;
    try {
      play(run);
      end = { isSettled: trial.isSettled };
    } catch (error) {
      end = endByError(error, fault?.isPlayed === true);
    }
    const { engine, cluster, watch, controller } = this.#parts;
    const { etcd, history, changes } = watch;
    const { faultStart } = driver;
    watch.read();
    const { notes } = watch.notes;
    const difference = reference && faultStart && findDifference(reference, notes, faultStart.notes);
    return {
      ...controller.launcher.read(cluster, watch.lastWriteMs, faultStart?.atMs),
      ...end,
      writes: controller.writes.map((write) => renameWrite(write, reference?.varyingNames ?? [])),
      requests: [...controller.requests],
      objects: stableObjects(etcd.objects),
      systemObjects: [...history.systemObjects],
      creations: { ...history.creations },
      versions: history.versionsOf(controller.readKinds),
      cachedKinds: controller.cachedKinds,
      usedKinds: [...controller.usedKinds],
      electsLeader: controller.locks().length > 0,
      longestPauseMs: watch.longestPauseMs,
      brokenClaims: watch.conditions.brokenClaims(),
      isPlayed: fault?.isPlayed ?? true,
      isBroken: controller.isBroken,
      passed: [],
      fingerprint: engine.fingerprint(),
      leftOut: controller.leftOut,
      lostStatuses: controller.lostStatuses,
      ...(reference === undefined && { noted: [...notes], uncheckedClaims: watch.conditions.uncheckedClaims() }),
      ...(difference !== undefined && { difference }),
      ...(fault?.missed !== undefined && { missed: { [planName(fault.plan)]: fault.missed } }),
      ...(!end.isSettled && { lastChange: changes.last() }),
      ...(!end.isSettled && reference === undefined && { causes: failureCauses(etcd.objects, this.test.workload) }),
    };
  }

  /** Waits for the cluster, and writes what is there before the controller. */
  #bringUp(driver: VirtualDriver): void {
    const { workload } = this.test;
    const { cluster, controller } = this.#parts;
    const { objects } = driver;
    const areReady = () => {
      const all = [...objects.of<Node>('nodes').values()];
      return all.length === workload.cluster.nodes.length && all.every(isReady);
    };
    // Every namespace has these.
    const isUp = () =>
      objects.of('configmaps').has('default/kube-root-ca.crt') && objects.of('serviceaccounts').has('default/default');
    const isServed = () =>
      [...new Set(writtenKinds(workload).map(groupResource))].every(
        (resource) => driver.ask('object.list', { resource, limit: 1 }).type === 'request.succeeded',
      );
    if (!driver.until(areReady, readyTimeoutMs)) throw new TrialError('the nodes did not become Ready');
    if (!driver.until(isUp, readyTimeoutMs)) throw new TrialError('the cluster did not come up');
    controller.launcher.prepare?.(cluster, (type, body) => driver.ask(type, body));
    for (const write of workload.first) driver.write(write, '--crds');
    if (!driver.until(isServed, readyTimeoutMs)) throw new TrialError('the kinds are not served');
  }
}

function launcherOf(controller: VirtualTest['controller'], { objects }: EtcdView, read: () => void): Launcher {
  if (!('program' in controller)) return new FunctionLauncher(controller);
  const { installation } = controller;
  return installation
    ? new PodLauncher(controller, installation, objects, read)
    : new ProgramLauncher(controller, objects);
}

/** A run begins on the day after a chart has made its certificates, if that is later than usual. */
function beginningOf({ workload: { manifests } }: VirtualTest): { readonly epochMs?: number } {
  const fromMs = validFromMs(manifests?.objects.map(({ object }) => object) ?? []);
  return fromMs < defaultEpochMs ? {} : { epochMs: (Math.floor(fromMs / dayMs) + 1) * dayMs };
}

/** The controller starts with the first stage. */
function playStage({ driver, trial }: DrivenTrial, stage: number): void {
  if (stage === 0) driver.addReplica();
  playVirtual(trial.playStage(stage));
}

/** Returns whether the fault of a plan begins after a checkpoint, so that the run is undisturbed until then. */
function beginsAfter(plan: TestPlan, { stage, requests }: Checkpoint, request: number | undefined): boolean {
  const steps = Math.max(0, stage - 1);
  switch (plan.pattern) {
    case 'replicas':
      return steps === 0 && requests === 0;
    case 'stale':
      return true;
    case 'hidden':
      return steps <= plan.from;
    default:
      if (!('write' in plan)) return steps <= plan.step;
      return requests < (request ?? Number.POSITIVE_INFINITY);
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
