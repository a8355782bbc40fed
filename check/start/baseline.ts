/** Starts an application and sends it requests while nothing happens. Only one that works can be judged. */

import type { FlowResult, Trial } from '../../lab/runs/trial/run-trial.ts';
import type { Service } from '../../protocol/objects.ts';
import type { Guesses } from '../../story/application/application.ts';
import { chainOf, type Flow } from '../../story/application/play/flows.ts';
import { allowedStartMs, startMsOf } from '../../story/application/play/guesses.ts';
import { mayListen } from '../../story/application/play/programs.ts';
import { type DeployedWorkload, targetPortOf } from '../../story/application/play/workloads.ts';
import { formatMs } from '../../story/value-formats.ts';
import { hasFailed } from '../../story/verdict.ts';
import type { Obstacle } from '../report/check-report.ts';
import { podsOf, referenceTo } from '../scenarios/scenario.ts';
import { BrokenRun, hasOnlyTimedOut, type ScenarioPlayer } from '../scenarios/scenario-player.ts';
import { type CheckedApplication, type Plot, TestBed } from '../setup/test-bed.ts';

/** Why a workload, or a Service with it, does not work while nothing happens. */
export interface Failure extends Obstacle {
  readonly workload: string;
  /** Whether the manifests are known to be the cause. Otherwise, it may be something that a check cannot play. */
  readonly isMistake: boolean;
  readonly kind: 'refused-pods' | 'killed' | 'not-ready' | 'no-pods' | 'service-port' | 'pod-port' | 'unreachable';
  /** Set if the answer to this decides whether it is a mistake. */
  readonly question?: string;
}

/** What has come of a start. */
export interface Start {
  /** When all programs serve, in ms since the start. */
  readonly readyMs: number;
  /** Why workloads did not get ready, by their names. */
  readonly stuck: ReadonlyMap<string, Failure>;
  readonly trial: Trial;
}

/** Starts an application under the harsh guesses, with which that takes longest. @throws BrokenRun */
export async function start(checked: CheckedApplication, player: ScenarioPlayer, seed: number): Promise<Start> {
  const guesses: Guesses = 'harsh';
  const bed = new TestBed(checked, guesses);
  const plot: Plot = {
    name: 'the application starts',
    traffic: [],
    story: [{ when: { ready: bed.workloads.map(referenceTo) }, within: '15m' }],
  };
  const trial = await player.play(bed.jobOf(plot, false), seed);
  if (!hasOnlyTimedOut(trial)) throw new BrokenRun({ bed, plot }, trial);
  const stuck = new Map<string, Failure>();
  for (const workload of hasFailed(trial) ? bed.workloads : []) {
    const reason = whyNotReady(workload, trial);
    const { position } = workload.manifest;
    if (reason !== undefined)
      stuck.set(workload.name, { ...reason, workload: workload.name, position, story: bed.write(plot, seed) });
  }
  if (hasFailed(trial) && stuck.size === 0) throw new BrokenRun({ bed, plot }, trial);
  // Fixes add pods and probes, and other seeds have other times.
  const startMs = Math.max(0, ...bed.workloads.map((workload) => startMsOf(workload, guesses)));
  return { readyMs: Math.ceil((trial.virtualMs * 1.25 + startMs + 5000) / 5000) * 5000, stuck, trial };
}

function whyNotReady(
  workload: DeployedWorkload,
  trial: Trial,
): Pick<Failure, 'kind' | 'what' | 'fix' | 'isMistake'> | undefined {
  const { name, main, startupMs = 0, replicas } = workload;
  const pods = podsOf(workload, trial.pods ?? []);
  const pod = pods.find(({ isReady }) => !isReady);
  if (pods.length < (replicas ?? 0))
    return {
      kind: 'refused-pods',
      what: `${name} gets only ${pods.length} of its ${replicas} pods`,
      fix: 'check its ResourceQuota, LimitRange and pod security level; the story shows the refusal',
      isMistake: true,
    };
  if (pod === undefined) return undefined;
  const allowedMs = allowedStartMs(main);
  if (pod.restarts > 0 && startupMs > allowedMs) {
    const what = `${name} takes ${formatMs(startupMs)} to start, but its probes kill it after about ${formatMs(allowedMs)}`;
    return { kind: 'killed', what, fix: 'give it a startup probe that allows its start', isMistake: true };
  }
  const fix =
    pod.node === undefined
      ? 'relax its affinity, or pass more --nodes or --zones'
      : 'check the ports of its probes, and the objects that it refers to';
  return {
    kind: 'not-ready',
    what: `${name} never gets ready: ${pod.status}${pod.message === undefined ? '' : `. ${pod.message}`}`,
    fix,
    isMistake: false,
  };
}

/** Returns the flows that fail while nothing happens, although their callers work. */
export async function findFailingFlows(
  bed: TestBed,
  player: ScenarioPlayer,
  seed: number,
): Promise<Map<Flow, Failure>> {
  const { flows, readyMs } = bed.checked;
  if (flows.length === 0) return new Map();
  const plot: Plot = {
    name: 'nothing happens',
    traffic: flows.map((flow) => ({ ...bed.trafficOf(flow, 1), from: formatMs(readyMs) })),
    story: [{ at: formatMs(readyMs + 15_000) }],
    expect: [{ traffic: { success: '100%' } }],
  };
  const trial = await player.play(bed.jobOf(plot), seed);
  if (trial.pods === undefined) throw new BrokenRun({ bed, plot }, trial);
  const resultOf = ({ name }: Flow) => trial.measures.traffic.find((one) => one.name === name);
  const fails = (flow: Flow) => resultOf(flow)?.success !== 1;
  const first = flows.filter((flow) => chainOf(flow).find(fails) === flow);
  return new Map(
    first.map((flow) => [
      flow,
      { ...whyFailing(bed, flow, resultOf(flow)), workload: flow.workloads[0] ?? '', story: bed.write(plot, seed) },
    ]),
  );
}

function whyFailing(
  bed: TestBed,
  { service, call, entry, workloads }: Flow,
  result: FlowResult | undefined,
): Omit<Failure, 'workload'> {
  const port = call?.port ?? entry.port;
  const who = `${call === undefined ? 'clients' : call.from} cannot reach ${service}:${port}`;
  const behind = bed.workloads.find(({ name, replicas }) => workloads.includes(name) && replicas !== 0);
  const { object } = bed.checked.application.services.find(({ name }) => name === service) ?? {};
  const manifest = bed.objects.find((one) => one.kind.kind === 'Service' && one.object.metadata.name === object?.name);
  const position = manifest && { position: manifest.position };
  if (manifest === undefined || behind === undefined)
    return {
      kind: 'no-pods',
      what: `${workloads[0]} is scaled to zero, so ${who}`,
      fix: 'give it a replica if it is needed, or else accept the finding',
      isMistake: true,
      question: `Is ${workloads[0]} switched off on purpose, or does something else scale it up?`,
      ...position,
    };
  const served = manifest.object as Service;
  if (served.spec.clusterIP !== 'None' && !served.spec.ports?.some((one) => one.port === port))
    return {
      kind: 'service-port',
      what: `${who}: the Service has no such port`,
      fix: 'correct the port of the Service or of the call',
      isMistake: true,
      ...position,
    };
  const target = targetPortOf(served, port, behind.pod);
  if (target === undefined) {
    const what = `${who}: the Service leads to a named port, which ${behind.name} does not declare`;
    return {
      kind: 'pod-port',
      what,
      fix: 'correct targetPort, or the ports of the container',
      isMistake: true,
      ...position,
    };
  }
  if (!mayListen(behind, target))
    return {
      kind: 'pod-port',
      what: `${who} unless ${behind.name} listens on port ${target}, which it does not declare`,
      fix: 'declare the port if it listens there, or else correct targetPort',
      isMistake: true,
      question: `Does ${behind.name} listen on port ${target}?`,
      ...position,
    };
  const [cause] = Object.keys({ ...result?.errors, ...result?.waits });
  const hasPolicies = bed.objects.some(({ kind }) => kind.kind === 'NetworkPolicy');
  const fix = hasPolicies ? 'check that the NetworkPolicies allow this call, and DNS' : 'watch the story to see why';
  return {
    kind: 'unreachable',
    what: cause === undefined ? who : `${who} (${cause})`,
    fix,
    isMistake: hasPolicies,
    ...position,
  };
}
