/** What scenarios have in common: their runs, the first steps of those, and which workloads can share a run. */

import type { Deployment } from '../../protocol/objects.ts';
import { chainOf, type Flow } from '../../story/application/play/flows.ts';
import { lacksReadiness, launchMsOf, startMsOf } from '../../story/application/play/guesses.ts';
import { balancerLagMs } from '../../story/application/play/pod-balancers.ts';
import { type DeployedWorkload, objectNameOf } from '../../story/application/play/workloads.ts';
import type { Step } from '../../story/format/step.ts';
import type { PodSummary } from '../../story/outcome.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { Plot, TestBed } from '../setup/test-bed.ts';

/** Plans the runs in which something happens to each of some workloads. `pods` are those of the ready cluster. */
export type Scenario = (
  bed: TestBed,
  workloads: readonly DeployedWorkload[],
  pods: readonly PodSummary[],
) => ScenarioRun[];

/** A story, and how to read it. */
export interface ScenarioRun {
  readonly bed: TestBed;
  readonly plot: Plot;
  readonly subjects: readonly DeployedWorkload[];
  readonly flows: readonly Flow[];
  /** Requests per second, in each flow. */
  readonly rate: number;
  /** The nodes that die or are drained. */
  readonly nodes?: readonly string[];
  /** Whether clients come through the cloud balancer of their entry, if it has one. */
  readonly usesBalancer?: boolean;
}

/** Requests per second. Gaps of a rollout can be shorter than a second. */
export const usualRate = 5;
/** Traffic runs this long before the fault, so that connections are open; in ms. */
export const warmUpMs = 3000;
/** The harsh guess of how long proxies take to follow an endpoint, in ms: between ingress-nginx and Traefik. */
export const routeLagMs = 2000;

/** Returns a run whose steps begin after the warm-up. */
export function runOf(
  bed: TestBed,
  name: string,
  { story, ...run }: Omit<ScenarioRun, 'bed' | 'plot'> & { story: readonly Step[] },
): ScenarioRun {
  const { readyMs } = bed.checked;
  const traffic = run.flows.map((flow) => ({
    ...bed.trafficOf(flow, run.rate, run.usesBalancer),
    from: formatMs(readyMs),
  }));
  return { ...run, bed, plot: { name, traffic, story: [{ at: formatMs(readyMs + warmUpMs) }, ...story] } };
}

/** Returns the step that makes routes follow late, if that is guessed. */
export function routeLag({ guesses }: TestBed): Step[] {
  if (guesses === 'kind') return [];
  const to = { component: 'kube-proxy', node: { pick: 'all' } };
  const say = `Routes follow the endpoints ${formatMs(routeLagMs)} late, as those of many proxies do.`;
  return [{ say, slow: { from: { component: 'kube-apiserver' }, to, by: formatMs(routeLagMs) } }];
}

/** Splits workloads into groups in which none is on the way to another. Each group needs only one run. */
export function independentGroups(bed: TestBed, workloads: readonly DeployedWorkload[]): DeployedWorkload[][] {
  const groups: { members: DeployedWorkload[]; onTheWay: Set<string> }[] = [];
  for (const workload of workloads) {
    const way = bed.flowsTo(workload).flatMap((flow) => chainOf(flow).flatMap((one) => one.workloads));
    const isFree = ({ members, onTheWay }: (typeof groups)[number]) =>
      !onTheWay.has(workload.name) && !members.some(({ name }) => way.includes(name));
    const group = groups.find(isFree) ?? { members: [], onTheWay: new Set<string>() };
    if (group.members.length === 0) groups.push(group);
    group.members.push(workload);
    for (const name of way) group.onTheWay.add(name);
  }
  return groups.map(({ members }) => members);
}

/** Returns the flows that end at some workloads. */
export function flowsTo(bed: TestBed, workloads: readonly DeployedWorkload[]): Flow[] {
  return [...new Set(workloads.flatMap((workload) => bed.flowsTo(workload)))];
}

/** Returns these flows and those on the way to them, which tell whose failure it is when several fail at once. */
export function flowsUpTo(bed: TestBed, workloads: readonly DeployedWorkload[]): Flow[] {
  return [...new Set(flowsTo(bed, workloads).flatMap(chainOf))];
}

/** Returns the name of a workload in a story: `shop/deployment/web`. */
export function referenceTo({ manifest }: DeployedWorkload): string {
  const { kind, namespace, name } = objectNameOf(manifest);
  return `${namespace}/${kind.toLowerCase()}/${name}`;
}

/** Returns the pods of a workload. */
export function podsOf(workload: DeployedWorkload, pods: readonly PodSummary[]): PodSummary[] {
  const reference = referenceTo(workload);
  return pods.filter(({ owner }) => owner === reference);
}

/** Returns those of some pods that the Service at the end of a flow selects, if they are of its workloads. */
export function podsBehind(flow: Flow, pods: readonly PodSummary[]): PodSummary[] {
  return pods.filter(({ name }) => flow.pods?.includes(name) ?? true);
}

/** Returns more ms than it takes to replace one pod of a workload. */
export function replacementMs(bed: TestBed, workload: DeployedWorkload): number {
  const { containers, terminationGracePeriodSeconds = 30 } = workload.pod.spec;
  const probes = containers.flatMap(({ startupProbe, readinessProbe }) => [startupProbe ?? [], readinessProbe ?? []]);
  const probeSeconds = probes
    .flat()
    .map(
      ({ initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 }) =>
        initialDelaySeconds + periodSeconds * successThreshold,
    )
    .reduce((sum, seconds) => sum + seconds, 0);
  const { minReadySeconds = 0 } = (workload.manifest.object as Deployment).spec;
  const isSlow = workload.onSigterm === 'ignore' || containers.some(({ lifecycle }) => lifecycle?.preStop);
  const stopSeconds = isSlow ? terminationGracePeriodSeconds : 0;
  const stopMs = Math.max(stopSeconds * 1000, workload.shutdown?.ms ?? 0);
  const startMs = launchMsOf(workload, bed.guesses) + startMsOf(workload, bed.guesses);
  return startMs + stopMs + (probeSeconds + minReadySeconds + 30) * 1000;
}

/** Returns how long a workload's pods are ready before they listen, in ms. */
export function readyEarlyMs({ guesses }: TestBed, workload: DeployedWorkload): number {
  return lacksReadiness(workload) ? startMsOf(workload, guesses) : 0;
}

/** Returns the steps that wait until workloads are ready, at most `withinMs`, and then until their programs serve. */
export function untilServing(bed: TestBed, workloads: readonly DeployedWorkload[], withinMs: number): Step[] {
  const startMs = Math.max(...workloads.map((workload) => readyEarlyMs(bed, workload)));
  // A gRPC client that was refused waits about half as long again before it connects.
  const callers = flowsTo(bed, workloads).some(({ call }) => call?.protocol === 'grpc');
  const lagMs = Math.max(...workloads.map((workload) => balancerLagMs(workload, bed.checked.application)));
  const settleMs = startMs * (callers ? 1.6 : 1) + (bed.guesses === 'kind' ? 6000 : 10_000 + lagMs);
  return [
    { after: '2s', when: { ready: workloads.map(referenceTo) }, within: formatMs(withinMs) },
    { after: formatMs(Math.ceil(settleMs / 1000) * 1000) },
  ];
}
