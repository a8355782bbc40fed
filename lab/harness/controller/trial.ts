/** Plays a workload with a controller on a fresh live cluster, undisturbed or with the faults of plans. */

import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Message } from '../../../protocol/message.ts';
import type { RequestRefused } from '../../../protocol/messages/api.ts';
import { errorStatusOf } from '../../../protocol/rest/status-error.ts';
import { expandVariables } from '../../controller/controller-command.ts';
import { endsMax } from '../../controller/controller-output.ts';
import { failureCauses } from '../../controller/failure-causes.ts';
import { judgeRun } from '../../controller/judge.ts';
import type { PlannedFault } from '../../controller/patterns.ts';
import { planName, type StalePlan, type TestPlan } from '../../controller/plan.ts';
import type { PassedHandler } from '../../controller/play.ts';
import type { RecordedRun, StuckStep } from '../../controller/recorded-run.ts';
import { stuckError, TrialError, UnfairTrialError } from '../../controller/trial-error.ts';
import { describeRejection, isGone, stuckDeletion, userMessage, writtenKinds } from '../../controller/user-message.ts';
import type { UserWrite, Workload, WorkloadStep } from '../../controller/workload.ts';
import { WorkloadConditions } from '../../controller/workload-conditions.ts';
import { describeCondition } from '../../story/conditions/conditions.ts';
import { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import { AttachedController } from './attached-controller.ts';
import { ControllerProcess } from './controller-process.ts';
import { ControllerReplicas } from './controller-replicas.ts';
import type { ControllerTest, RunRequest } from './controller-test.ts';
import { hasCounters } from './go-coverage.ts';
import { accountFolder, isIsolated } from './isolated-process.ts';
import { prepareFault, restartStale, SecondReplica } from './planned-fault.ts';
import { ControllerRecorder, controllerUser } from './run-recorder.ts';
import { restTimeoutMs, TrialWaits } from './trial-waits.ts';

/** Plays one run. `signal` ends it early. `onPassed` is called with each plan of several that the run has passed. */
export async function playRun(
  test: ControllerTest,
  request: RunRequest,
  signal: AbortSignal,
  onPassed: PassedHandler = () => {},
): Promise<RecordedRun> {
  const { workload, speed, command } = test;
  const { seed, record, log, counters } = request;
  const cluster = await EphemeralCluster.start({
    spec: workload.cluster,
    seed,
    speed,
    warn: () => {},
    tokens: [{ token: accountToken, user: { name: controllerUser, groups: ['system:masters'] } }],
    ...(record !== undefined && { record: { path: record, level: 'messages' } }),
  });
  if (log !== undefined) writeFileSync(log, '');
  const folder = mkdtempSync(join(tmpdir(), 'troupe-controller-'));
  const removeFolder = () => rmSync(folder, { recursive: true, force: true });
  // Ctrl-C ends the process in the middle of a run.
  process.once('exit', removeFolder);
  try {
    const kubeconfig = 'restart' in command ? command.kubeconfig : join(folder, 'kubeconfig');
    await cluster.writeKubeconfig(kubeconfig, controllerUser);
    const env = environmentOf(cluster, kubeconfig);
    return await new ControllerTrial(test, request.plans, cluster, { env, log, counters }, signal, onPassed).play();
  } finally {
    await cluster.stop();
    process.off('exit', removeFolder);
    removeFolder();
  }
}

/** What the processes of a controller get in one run. */
interface ProcessSettings {
  readonly env: Readonly<Record<string, string>>;
  /** The file for their output. */
  readonly log: string | undefined;
  readonly counters: string | undefined;
}

/** A run on a cluster that has just started. */
class ControllerTrial {
  readonly #test: ControllerTest;
  readonly #plans: readonly TestPlan[];
  readonly #cluster: EphemeralCluster;
  readonly #signal: AbortSignal;
  readonly #onPassed: PassedHandler;
  readonly #recorder: ControllerRecorder;
  readonly #conditions: WorkloadConditions;
  readonly #replicas: ControllerReplicas;
  readonly #waits: TrialWaits;
  /** The names of the plans that have left all as it should be. */
  readonly #passed: string[] = [];
  /** Why faults have not reached the controller, by the names of their plans. */
  readonly #missed: Record<string, string> = {};
  readonly #faults: PlannedFault[] = [];
  #isRestartPlayed = false;
  readonly #counters: string | undefined;

  constructor(
    test: ControllerTest,
    plans: readonly TestPlan[],
    cluster: EphemeralCluster,
    { env, log, counters }: ProcessSettings,
    signal: AbortSignal,
    onPassed: PassedHandler,
  ) {
    this.#test = test;
    this.#plans = plans;
    this.#cluster = cluster;
    this.#signal = signal;
    this.#onPassed = onPassed;
    this.#counters = counters;
    this.#conditions = new WorkloadConditions(cluster.live.engine, cluster.etcd, test.workload);
    this.#recorder = new ControllerRecorder(cluster, test, () => this.#conditions.checkAlways());
    const { command } = test;
    this.#replicas = new ControllerReplicas(cluster, this.#recorder, (onEnd) =>
      'restart' in command
        ? new AttachedController(command.restart, env, () => void this.#replicas.freeLock())
        : new ControllerProcess(
            {
              ...command,
              env: {
                ...env,
                ...expandVariables(command.env, env),
                ...(counters !== undefined && { GOCOVERDIR: counters }),
              },
            },
            // Some controllers end at each error, and are started again.
            { allowedEnds: endsMax + plans.length, onEnd, log, onLine: (line) => this.#recorder.noteOutput(line) },
          ),
    );
    this.#waits = new TrialWaits(test, cluster.etcd, this.#recorder, this.#replicas, signal, this.#faults);
  }

  async play(): Promise<RecordedRun> {
    const end = () => this.#replicas.end();
    this.#signal.addEventListener('abort', end);
    try {
      const run = await this.#playRecorded();
      // A program writes its counters only if it ends by itself.
      if (this.#counters !== undefined && hasCounters(this.#counters)) await this.#replicas.finish();
      return run;
    } finally {
      end();
      this.#signal.removeEventListener('abort', end);
    }
  }

  async #playRecorded(): Promise<RecordedRun> {
    let problem: Pick<RecordedRun, 'problem' | 'isUnfair'> = {};
    let stuck: StuckStep | undefined;
    let isSettled = false;
    try {
      isSettled = await this.#playAll();
    } catch (error) {
      if (!(error instanceof TrialError)) throw error;
      // What happens after the fault is the controller's doing, and is judged.
      const isUnfair = error instanceof UnfairTrialError;
      if (!this.#wasDisturbed || isUnfair) problem = { problem: error.message, ...(isUnfair && { isUnfair }) };
      else stuck = error.stuck;
    } finally {
      for (const fault of this.#faults) fault.end?.();
    }
    const run = this.#record({ isSettled, ...problem, ...(stuck !== undefined && { stuck }) });
    this.#recorder.detach();
    if (isSettled || this.#plans.length > 0) return run;
    return { ...run, causes: failureCauses(this.#cluster.etcd.objects, this.#test.workload) };
  }

  /** Whether the fault of a plan came about. */
  get #wasDisturbed(): boolean {
    return this.#isRestartPlayed || this.#faults.some(({ isPlayed }) => isPlayed);
  }

  #record(outcome: Pick<RecordedRun, 'isSettled' | 'problem' | 'stuck'>): RecordedRun {
    return this.#recorder.end({
      ...outcome,
      isPlayed: this.#wasDisturbed || this.#plans.length === 0,
      isBroken: this.#replicas.isBroken,
      lastLines: this.#replicas.lastLines,
      brokenClaims: this.#conditions.brokenClaims(),
      passed: this.#passed,
      missed: this.#missed,
    });
  }

  async #playAll(): Promise<boolean> {
    const { first, steps } = this.#test.workload;
    await this.#write(first);
    await this.#waits.until(() => this.#isServed(), restTimeoutMs, 'the kinds in --crds are not served');
    for (const plan of this.#plans) this.#faults.push(prepareFault(plan, this.#disturbedRun));
    this.#replicas.start();
    for (const fault of this.#faults) if (fault instanceof SecondReplica) await fault.start();
    for (const [i, step] of steps.entries()) await this.#playStep(step, i);
    const isSettled = await this.#waits.comeToRest();
    if (this.#plans[0]?.pattern === 'stale') return this.#playStale(this.#plans as readonly StalePlan[]);
    const isRight = this.#isRight(isSettled);
    for (const [i, plan] of this.#plans.entries()) {
      const { isPlayed, missed } = this.#faults[i] as PlannedFault;
      if (isPlayed && missed !== undefined) this.#missed[planName(plan)] = missed;
      if (isPlayed && isRight) this.#passed.push(planName(plan));
    }
    return isSettled;
  }

  /** Returns whether the run is now as the undisturbed ones are at the end. */
  #isRight(isSettled: boolean): boolean {
    const { reference } = this.#test;
    return reference !== undefined && judgeRun(reference, this.#record({ isSettled })).length === 0;
  }

  /** Plays stale restarts one after the other, as long as each leaves the cluster as it is without a fault. */
  async #playStale(plans: readonly StalePlan[]): Promise<boolean> {
    for (const plan of plans) {
      this.#isRestartPlayed = false;
      const restart = await restartStale(plan, this.#disturbedRun);
      if (restart === undefined) return true;
      const { isSettled, missed } = restart;
      this.#isRestartPlayed = true;
      if (missed !== undefined) this.#missed[planName(plan)] = missed;
      if (!this.#isRight(isSettled)) return isSettled;
      this.#passed.push(planName(plan));
      this.#onPassed(planName(plan), this.#record({ isSettled }));
    }
    return true;
  }

  get #disturbedRun() {
    return {
      cluster: this.#cluster,
      recorder: this.#recorder,
      replicas: this.#replicas,
      comeToRest: () => this.#waits.comeToRest(),
      becomeIdle: (hasHeard?: () => boolean) => this.#waits.becomeIdle(hasHeard),
    };
  }

  async #playStep({ when, afterMs, withinMs, writes }: WorkloadStep, i: number): Promise<void> {
    const { engine } = this.#cluster.live;
    const { speed } = this.#test;
    const startMs = engine.now();
    await this.#waits.until(
      () => engine.now() >= startMs + afterMs,
      afterMs / speed + restTimeoutMs,
      `step ${i + 1} never started`,
    );
    if (when !== undefined) {
      let seen = '';
      // With a fault the condition may never hold. The workload goes on when nothing happens any more.
      const giveUpMs = this.#plans.length === 0 ? Number.POSITIVE_INFINITY : this.#waits.patienceMs;
      const holds = () => {
        const quietMs = this.#waits.quietMs();
        const result = this.#conditions.evaluate(when);
        seen = result.seen;
        return result.holds || (quietMs >= giveUpMs && !this.#faults.some(({ isInForce }) => isInForce));
      };
      const step = `step ${i + 1}`;
      await this.#waits.until(holds, withinMs / speed, () => ({ step, seen: `${describeCondition(when)}: ${seen}` }));
    }
    for (const fault of this.#faults) fault.beforeStep?.(i);
    await this.#write(writes, `step ${i + 1}`);
    for (const fault of this.#faults) await fault.afterStep?.(i);
    for (const write of writes) if (write.verb === 'delete') await this.#waitForDeletion(write, withinMs / speed, i);
  }

  async #waitForDeletion(write: UserWrite, timeoutMs: number, step: number): Promise<void> {
    const isDeleted = () => isGone(this.#cluster.etcd.objects, write);
    const isOver = () => {
      const quietMs = this.#waits.quietMs();
      return isDeleted() || (this.#plans.length > 0 && quietMs >= this.#waits.patienceMs);
    };
    await this.#waits.until(isOver, timeoutMs, () => stuckDeletion(write, step));
    if (!isDeleted()) throw stuckError(stuckDeletion(write, step));
  }

  async #write(writes: Workload['first'], step = '--crds'): Promise<void> {
    for (const write of writes) {
      try {
        await performUserWrite(this.#cluster, write);
      } catch (error) {
        const { message } = error as Error;
        throw new TrialError(`${step}: ${message}`, { step, seen: `rejected: ${message}` });
      }
      this.#conditions.noteWrite(write);
    }
    this.#recorder.watch.restart();
  }

  /** Returns whether all kinds of the workload are served. */
  #isServed(): boolean {
    const { kinds } = this.#cluster.gateway;
    return writtenKinds(this.#test.workload).every(
      ({ group, version, resource }) => kinds.find(group, version, resource) !== undefined,
    );
  }
}

/** Does one write. @throws Error with the message of the API server */
async function performUserWrite({ gateway, live }: EphemeralCluster, write: UserWrite): Promise<void> {
  const { type, body } = userMessage(write);
  const reply = await gateway.client.request<Message>(live.cluster.apiserver, type, body);
  if (reply.type === 'request.succeeded') return;
  const rejection = describeRejection(write, errorStatusOf(reply as RequestRefused));
  if (rejection !== undefined) throw new Error(rejection);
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
