/** Plays a trial with a real process on a fresh live cluster, and records it. */

import { randomUUID } from 'node:crypto';
import { closeSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openOutput } from '../../../cluster/files/output-file.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';
import { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import { expandVariables } from '../controller-command.ts';
import { endsMax } from '../controller-output.ts';
import { failureCauses } from '../failure-causes.ts';
import { judgeRun } from '../judge.ts';
import { planName, type TestPlan } from '../plan.ts';
import type { PassedHandler } from '../play.ts';
import type { RecordedRun } from '../recorded-run.ts';
import { playLive } from '../trial/driver.ts';
import type { PlannedFault } from '../trial/planned-fault.ts';
import { ControllerTrial } from '../trial/trial.ts';
import { endByError, type TrialEnd, TrialError } from '../trial-error.ts';
import { writtenKinds } from '../user-message.ts';
import { WorkloadConditions } from '../workload-conditions.ts';
import { AttachedController } from './attached-controller.ts';
import { ControllerProcess } from './controller-process.ts';
import { ControllerReplicas } from './controller-replicas.ts';
import type { ControllerTest, RunRequest } from './controller-test.ts';
import { hasCounters } from './go-coverage.ts';
import { accountFolder, isIsolated } from './isolated-process.ts';
import { LiveDriver, type LiveTrialParts } from './live-driver.ts';
import { ControllerRecorder, controllerUser } from './run-recorder.ts';

/** Plays one run. `signal` ends it early. `onPassed` is called with each plan of several that the run has passed. */
export async function playRun(
  test: ControllerTest,
  request: RunRequest,
  signal: AbortSignal,
  onPassed: PassedHandler = () => {},
): Promise<RecordedRun> {
  const { workload, speed, command } = test;
  const { plans, seed, record, log, counters } = request;
  const cluster = await EphemeralCluster.start({
    spec: workload.cluster,
    seed,
    speed,
    warn: () => {},
    tokens: [{ token: accountToken, user: { name: controllerUser, groups: ['system:masters'] } }],
    ...(record !== undefined && { record: { path: record, level: 'messages' } }),
  });
  if (log !== undefined) closeSync(openOutput(log, outputKinds.programLog, 'anew'));
  const folder = mkdtempSync(join(tmpdir(), 'troupe-controller-'));
  const removeFolder = () => rmSync(folder, { recursive: true, force: true });
  // Ctrl-C ends the process in the middle of a run.
  process.once('exit', removeFolder);
  try {
    const kubeconfig = 'restart' in command ? command.kubeconfig : join(folder, 'kubeconfig');
    await cluster.writeKubeconfig(kubeconfig, controllerUser);
    const conditions = new WorkloadConditions(cluster.live.engine, cluster.etcd, workload);
    const recorder = new ControllerRecorder(cluster, test, (write) => conditions.handleWrite(write));
    const replicas = makeReplicas(test, request, cluster, recorder, environmentOf(cluster, kubeconfig));
    const end = () => replicas.end();
    signal.addEventListener('abort', end);
    try {
      const run = await new LiveTrial(
        { test, cluster, recorder, conditions, replicas, signal },
        plans,
        onPassed,
      ).play();
      // A program writes its counters only if it ends by itself.
      if (counters !== undefined && hasCounters(counters)) await replicas.finish();
      return run;
    } finally {
      end();
      signal.removeEventListener('abort', end);
    }
  } finally {
    await cluster.stop();
    process.off('exit', removeFolder);
    removeFolder();
  }
}

/** `env` has the variables that lead to the cluster. */
function makeReplicas(
  { command }: ControllerTest,
  { plans, log, counters }: RunRequest,
  cluster: EphemeralCluster,
  recorder: ControllerRecorder,
  env: Readonly<Record<string, string>>,
): ControllerReplicas {
  const replicas: ControllerReplicas = new ControllerReplicas(cluster, recorder, (onEnd) => {
    if ('restart' in command) return new AttachedController(command.restart, env, () => void replicas.freeLock());
    const all = {
      ...env,
      ...expandVariables(command.env, env),
      ...(counters !== undefined && { GOCOVERDIR: counters }),
    };
    return new ControllerProcess(
      { ...command, env: all },
      // Some controllers end at each error, and are started again.
      { allowedEnds: endsMax + plans.length, onEnd, log, onLine: (line) => recorder.noteOutput(line) },
    );
  });
  return replicas;
}

/** A run on a cluster that has just started. Several plans may share it. */
class LiveTrial {
  readonly #run: LiveTrialParts;
  readonly #plans: readonly TestPlan[];
  readonly #onPassed: PassedHandler;
  readonly #driver: LiveDriver;
  /** The names of the plans that have left all as it should be. */
  readonly #passed: string[] = [];
  /** Why faults have not reached the controller, by the names of their plans. */
  readonly #missed: Record<string, string> = {};
  /** Returns whether the fault of a plan came about. */
  #wasDisturbed = () => false;

  constructor(run: LiveTrialParts, plans: readonly TestPlan[], onPassed: PassedHandler) {
    this.#run = run;
    this.#plans = plans;
    this.#onPassed = onPassed;
    this.#driver = new LiveDriver(run);
  }

  async play(): Promise<RecordedRun> {
    const { test, cluster, recorder } = this.#run;
    const end = await this.#playAll()
      .then(
        (isSettled) => ({ isSettled }),
        (error) => endByError(error, this.#wasDisturbed()),
      )
      .finally(() => this.#driver.end());
    const run = this.#record(end);
    recorder.detach();
    if (end.isSettled || this.#plans.length > 0) return run;
    return { ...run, causes: failureCauses(cluster.etcd.objects, test.workload) };
  }

  #record(end: TrialEnd): RecordedRun {
    const { recorder, replicas, conditions } = this.#run;
    return recorder.end({
      ...end,
      isPlayed: this.#wasDisturbed() || this.#plans.length === 0,
      isBroken: replicas.isBroken,
      lastLines: replicas.lastLines,
      brokenClaims: conditions.brokenClaims(),
      uncheckedClaims: conditions.uncheckedClaims(),
      passed: this.#passed,
      missed: this.#missed,
    });
  }

  /** Returns whether the cluster has come to rest. */
  async #playAll(): Promise<boolean> {
    const { workload, reference } = this.#run.test;
    const driver = this.#driver;
    for (const write of workload.first) await driver.write(write, '--crds');
    if (!(await driver.until(() => this.#isServed(), driver.limits.restTimeoutMs)))
      throw new TrialError('the kinds in --crds are not served');
    const trial = new ControllerTrial(driver, workload, this.#plans, reference);
    this.#wasDisturbed = () => trial.faults.some(({ isPlayed }) => isPlayed);
    this.#run.replicas.start();
    await playLive(trial.begin());
    for (let stage = 0; stage <= workload.steps.length; stage++) await playLive(trial.playStage(stage));
    if (this.#plans[0]?.pattern === 'stale') return this.#playStale(trial);
    const isRight = this.#isRight(trial.isSettled);
    for (const fault of trial.faults) if (fault.isPlayed) this.#noteResult(fault, isRight);
    return trial.isSettled;
  }

  /** Plays stale restarts one after the other, as long as each leaves the cluster as it is without a fault. */
  async #playStale(trial: ControllerTrial): Promise<boolean> {
    for (const fault of trial.faults) {
      // A restart counts only when it is over.
      this.#wasDisturbed = () => false;
      await playLive(trial.playAfterWorkload(fault));
      if (!fault.isPlayed) return true;
      this.#wasDisturbed = () => true;
      const { isSettled } = trial;
      const isRight = this.#isRight(isSettled);
      this.#noteResult(fault, isRight);
      if (!isRight) return isSettled;
      this.#onPassed(planName(fault.plan), this.#record({ isSettled }));
    }
    return true;
  }

  #noteResult({ plan, missed }: PlannedFault, isRight: boolean): void {
    if (missed !== undefined) this.#missed[planName(plan)] = missed;
    if (isRight) this.#passed.push(planName(plan));
  }

  /** Returns whether the run is now as the undisturbed ones are at the end. */
  #isRight(isSettled: boolean): boolean {
    const { reference } = this.#run.test;
    return reference !== undefined && judgeRun(reference, this.#record({ isSettled })).length === 0;
  }

  /** Returns whether all kinds of the workload are served. */
  #isServed(): boolean {
    const { cluster, test } = this.#run;
    return writtenKinds(test.workload).every(
      ({ group, version, resource }) => cluster.gateway.kinds.find(group, version, resource) !== undefined,
    );
  }
}

/** The token of the controller's user, in the clusters of this process. */
const accountToken = randomUUID();

/**
 * Returns the variables that lead to a cluster. In a process with files of its own, the controller also finds what a pod
 * has: its account, and the address of the API server.
 */
function environmentOf({ access }: EphemeralCluster, kubeconfig: string): Readonly<Record<string, string>> {
  if (!isIsolated()) return { KUBECONFIG: kubeconfig };
  mkdirSync(accountFolder, { recursive: true });
  const files = { namespace: 'default', token: accountToken, 'ca.crt': access.ca };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(accountFolder, name), text);
  const { hostname, port } = new URL(access.url);
  return { KUBECONFIG: kubeconfig, KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
}
