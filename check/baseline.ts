/** Starts an application and sends it requests while nothing happens. Only one that works can be judged. */

import type { Manifest } from '../cluster/manifests/manifests.ts';
import type { Application, Guesses } from '../lab/application/application.ts';
import { allowedStartMs, startMsOf } from '../lab/application/play/guesses.ts';
import { type DeployedWorkload, objectNameOf, targetPortOf } from '../lab/application/play/workloads.ts';
import { formatMs } from '../lab/story/value-formats.ts';
import type { FlowResult, Trial } from '../lab/trial/run-trial.ts';
import type { Service } from '../protocol/objects.ts';
import type { Obstacle } from './report/check-report.ts';
import { podsOf, referenceTo } from './scenarios/scenario.ts';
import { BrokenRun, hasOnlyTimedOut, type ScenarioPlayer } from './scenarios/scenario-player.ts';
import { chainOf, type Flow } from './setup/flows.ts';
import { type CheckedApplication, type Plot, TestBed } from './setup/test-bed.ts';

/** Finds the Services that select no pods beside a workload of their name that no Service selects: a mistyped label. */
export function findStrayServices(manifests: readonly Manifest[], { workloads, services }: Application): Obstacle[] {
  const selected = new Set(services.flatMap((service) => service.workloads));
  const placeOf = ({ namespace, name }: { namespace: string; name: string }) => `${namespace}/${name}`;
  const lonely = new Set(workloads.filter(({ name }) => !selected.has(name)).map(({ object }) => placeOf(object)));
  for (const { object } of services) lonely.delete(placeOf(object));
  return manifests
    .filter((one) => one.kind.kind === 'Service' && (one.object as Service).spec?.selector !== undefined)
    .filter((one) => lonely.has(placeOf(objectNameOf(one))))
    .map(({ object, locate }) => ({
      what: `the Service ${object.metadata.name} selects no pods, not even those of the workload with its name`,
      fix: "correct its selector, or the labels of the workload's pods",
      position: locate('spec.selector'),
    }));
}

/** What has come of a start. */
export interface Start {
  /** When all programs serve, in ms since the start. */
  readonly readyMs: number;
  /** Why workloads did not get ready, by their names. */
  readonly stuck: ReadonlyMap<string, Obstacle>;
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
  const stuck = new Map<string, Obstacle>();
  for (const workload of trial.passed ? [] : bed.workloads) {
    const reason = whyNotReady(workload, trial);
    const { position } = workload.manifest;
    if (reason !== undefined) stuck.set(workload.name, { ...reason, position, story: bed.write(plot, seed) });
  }
  if (!trial.passed && stuck.size === 0) throw new BrokenRun({ bed, plot }, trial);
  // Fixes add pods and probes, and other seeds have other times.
  const startMs = Math.max(0, ...bed.workloads.map((workload) => startMsOf(workload, guesses)));
  return { readyMs: Math.ceil((trial.virtualMs * 1.25 + startMs + 5000) / 5000) * 5000, stuck, trial };
}

function whyNotReady(workload: DeployedWorkload, trial: Trial): Pick<Obstacle, 'what' | 'fix'> | undefined {
  const { name, main, startupMs = 0, replicas } = workload;
  const pods = podsOf(workload, trial.pods ?? []);
  const pod = pods.find(({ isReady }) => !isReady);
  if (pods.length < (replicas ?? 0))
    return {
      what: `${name} gets only ${pods.length} of its ${replicas} pods`,
      fix: 'check its ResourceQuota, LimitRange and pod security level; the story shows the refusal',
    };
  if (pod === undefined) return undefined;
  const allowedMs = allowedStartMs(main);
  if (pod.restarts > 0 && startupMs > allowedMs) {
    const what = `${name} takes ${formatMs(startupMs)} to start, but its probes kill it after about ${formatMs(allowedMs)}`;
    return { what, fix: 'give it a startup probe that allows its start' };
  }
  const fix =
    pod.node === undefined
      ? 'relax its affinity, or pass more --nodes or --zones'
      : 'check the ports of its probes, and the objects that it refers to';
  return { what: `${name} never gets ready: ${pod.status}${pod.message === undefined ? '' : `, ${pod.message}`}`, fix };
}

/** Returns the flows that fail while nothing happens, although their callers work. */
export async function findFailingFlows(
  bed: TestBed,
  player: ScenarioPlayer,
  seed: number,
): Promise<Map<Flow, Obstacle>> {
  const { flows, readyMs } = bed.checked;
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
    first.map((flow) => [flow, { ...whyFailing(bed, flow, resultOf(flow)), story: bed.write(plot, seed) }]),
  );
}

function whyFailing(bed: TestBed, { service, call, entry, workloads }: Flow, result: FlowResult | undefined): Obstacle {
  const port = call?.port ?? entry.port;
  const who = `${call === undefined ? 'visitors' : call.from} cannot reach ${service}:${port}`;
  const behind = bed.workloads.find(({ name, replicas }) => workloads.includes(name) && replicas !== 0);
  const { object } = bed.checked.application.services.find(({ name }) => name === service) ?? {};
  const manifest = bed.objects.find((one) => one.kind.kind === 'Service' && one.object.metadata.name === object?.name);
  const position = manifest && { position: manifest.position };
  if (manifest === undefined || behind === undefined)
    return {
      what: `${who}: the Service has no pods`,
      fix: "correct its selector, or the workload's labels or replicas",
      ...position,
    };
  const served = manifest.object as Service;
  if (served.spec.clusterIP !== 'None' && !served.spec.ports?.some((one) => one.port === port))
    return {
      what: `${who}: the Service has no such port`,
      fix: 'correct the port of the Service or of the call',
      ...position,
    };
  const target = targetPortOf(served, port, behind.pod);
  const declared = (behind.main.ports ?? []).map(({ containerPort }) => containerPort);
  if (target === undefined || (declared.length > 0 && !declared.includes(target))) {
    const what = `${who}: the Service leads to ${target === undefined ? 'a named port' : `port ${target}`}, which ${behind.name} does not declare`;
    return { what, fix: 'correct targetPort, or the ports of the container', ...position };
  }
  const [cause] = Object.keys({ ...result?.errors, ...result?.waits });
  const hasPolicies = bed.objects.some(({ kind }) => kind.kind === 'NetworkPolicy');
  const fix = hasPolicies ? 'check that the NetworkPolicies allow this call, and DNS' : 'watch the story to see why';
  return { what: cause === undefined ? who : `${who} (${cause})`, fix, ...position };
}
