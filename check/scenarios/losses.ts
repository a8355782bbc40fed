/** Reads what a run has cost each of its workloads. Where several fail at once, a failure belongs to the first on its way. */

import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import { chainOf, type Flow } from '../../story/application/play/flows.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { PodSummary } from '../../story/outcome.ts';
import { hasFailed } from '../../story/verdict.ts';
import type { ScenarioName } from '../report/check-report.ts';
import { isDeath, noticedMs } from '../report/dead-nodes.ts';
import { deathMs, watchedMs } from './dead-machines.ts';
import { podsBehind, podsOf, readyEarlyMs, type ScenarioRun } from './scenario.ts';

/** What a scenario has cost the requests that need a workload. */
export interface Loss {
  /** Failed requests ÷ their rate. */
  readonly seconds: number;
  /** Whether its Service had no ready pod at some time. */
  readonly wasEmpty: boolean;
  /** Whether its pods were not replaced, or not moved, when the run gave up. */
  readonly isUnfinished: boolean;
  /** Whether callers still used a dead pod at the end, although the Service had others. */
  readonly isStuck: boolean;
  /** After a death: the seconds that it lost until it had recovered, which `seconds` leaves out. */
  readonly untilNoticed?: number | undefined;
  /** Why a new pod did not get ready. */
  readonly message: string | undefined;
  /** The flow that lost most, and its run. */
  readonly flow: Flow | undefined;
  readonly run: ScenarioRun;
}

/** Returns whether a loss counts. A single request does not: one can be on its way just when a connection closes. */
export function isSignificant(loss: Loss | undefined): loss is Loss {
  return loss !== undefined && (loss.isUnfinished || Math.round(loss.seconds * loss.run.rate) > 1);
}

/** Returns the larger of two losses. */
export function worseOf(a: Loss | undefined, b: Loss): Loss {
  const sizeOf = ({ seconds, isUnfinished, wasEmpty }: Loss) =>
    seconds + (isUnfinished ? 1e6 : 0) + (wasEmpty ? 1e-3 : 0);
  const worse = a !== undefined && sizeOf(a) >= sizeOf(b) ? a : b;
  const early = [a?.untilNoticed ?? [], b.untilNoticed ?? []].flat();
  return early.length === 0 ? worse : { ...worse, untilNoticed: Math.max(...early) };
}

/** Failures this close to those of a caller may be the caller's: requests wait that long. In seconds. */
const nearSeconds = 7;

/** Returns the loss of one subject of a run. */
export function lossOf(scenario: ScenarioName, run: ScenarioRun, trial: Trial, workload: DeployedWorkload): Loss {
  const pods = podsOf(workload, trial.pods ?? []);
  const base: Loss = {
    seconds: 0,
    wasEmpty: false,
    isUnfinished: hasFailed(trial) && isUnfinished(scenario, run, workload, pods),
    isStuck: false,
    message: pods.find(({ message }) => message !== undefined)?.message,
    flow: undefined,
    run,
  };
  const flows = run.flows.filter(({ workloads }) => workloads.includes(workload.name));
  const losses = flows.map((flow) => ({
    ...base,
    ...lossOfFlow(scenario, run, trial, flow, readyEarlyMs(run.bed, workload)),
    flow,
  }));
  return losses.reduce<Loss | undefined>(worseOf, undefined) ?? base;
}

function lossOfFlow(scenario: ScenarioName, run: ScenarioRun, trial: Trial, flow: Flow, earlyMs: number) {
  const { readyMs, application } = run.bed.checked;
  const lostIn = ({ name }: Flow) => trial.measures.traffic.find((one) => one.name === name)?.lost ?? [];
  const upstream = new Set(
    chainOf(flow)
      .slice(0, -1)
      .flatMap(lostIn)
      .map(([second]) => second),
  );
  const isOfCaller = (second: number) =>
    Array.from({ length: 2 * nearSeconds + 1 }, (_, i) => second - nearSeconds + i).some((near) => upstream.has(near));
  const { namespace, name } = application.services.find((one) => one.name === flow.service)?.object ?? {};
  const gaps = (trial.endpointGaps ?? []).filter(
    ({ service, fromMs }) => service === `${namespace}/${name}` && fromMs >= readyMs,
  );
  const faultSecond = (readyMs + deathMs) / 1000;
  // A dead pod is in the Service until Kubernetes notices.
  const isInGap = (second: number) =>
    gaps.some(
      ({ fromMs, untilMs = Number.POSITIVE_INFINITY }) =>
        second >= (isDeath(scenario) ? 0 : fromMs / 1000 - 1) && second <= (untilMs + earlyMs) / 1000 + 1,
    );
  const wasEmpty = gaps.length > 0;
  const [firstSecond, lastSecond] =
    isDeath(scenario) && !wasEmpty ? [noticedMs / 1000, watchedMs / 1000] : [-Infinity, Infinity];
  const own = lostIn(flow).filter(
    ([second]) =>
      second - faultSecond >= firstSecond &&
      second - faultSecond <= lastSecond &&
      (isInGap(second) || !isOfCaller(second)),
  );
  const seconds = own.reduce((sum, [, count]) => sum + count, 0) / run.rate;
  // A drain has too few requests to tell a short gap from that of a caller.
  if (scenario === 'drain' && !wasEmpty && upstream.size > 0) return { seconds: 0, wasEmpty, isStuck: false };
  if (!isDeath(scenario) || wasEmpty) return { seconds, wasEmpty, isStuck: false };
  // Clients that have recovered by the end were only late in giving up their connections.
  const isFailing = own.some(([second]) => second - faultSecond >= lastSecond - 15);
  const isMultiplexed = flow.call?.protocol === 'grpc' || flow.call?.client?.http2 === true;
  const hasRecovered = lostIn(flow).every(([second]) => second - faultSecond < lastSecond - 15);
  const untilNoticed = hasRecovered ? lostIn(flow).reduce((sum, [, count]) => sum + count, 0) / run.rate : undefined;
  return { seconds: isFailing ? seconds : 0, wasEmpty, isStuck: isFailing && isMultiplexed, untilNoticed };
}

/** Returns whether a story gave up waiting for a workload with these pods. */
function isUnfinished(
  scenario: ScenarioName,
  run: ScenarioRun,
  workload: DeployedWorkload,
  pods: readonly PodSummary[],
): boolean {
  const ready = pods.filter(({ isReady }) => isReady);
  // Of a StatefulSet with all pods on the dead nodes, or a Deployment with a disk, no pod comes back.
  if (isDeath(scenario))
    return ready.length === 0 || run.bed.flowsTo(workload).some((flow) => podsBehind(flow, ready).length === 0);
  const isOld = ({ createdMs }: PodSummary) => createdMs < run.bed.checked.readyMs;
  if (scenario !== 'pod' && pods.some(isOld)) return true;
  return ready.length < Math.max(pods.length, workload.replicas ?? 0);
}
