/** The scenarios in which machines lose power without a word: one node, and all nodes of a zone. */

import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { Step } from '../../story/format/step.ts';
import type { PodSummary } from '../../story/outcome.ts';
import { formatMs } from '../../story/value-formats.ts';
import { nodeNames, zoneOf } from '../setup/nodes.ts';
import type { TestBed } from '../setup/test-bed.ts';
import {
  flowsUpTo,
  podsBehind,
  podsOf,
  replacementMs,
  runOf,
  type Scenario,
  type ScenarioRun,
  untilServing,
  warmUpMs,
} from './scenario.ts';

/** How long Services with other pods are watched, in ms after the death. */
export const watchedMs = 120_000;
/** The pods of a dead node are evicted this many ms after `watchedMs`, at the latest. */
const evictedMs = 240_000;
/** Outages of minutes need few requests. */
const rate = 0.5;
/** At that rate it takes this long until each pod of a caller has its connections, in ms since the traffic began. */
export const deathMs = 15_000;

/** Each node that has a pod dies, in a run of its own. */
export const node: Scenario = (bed, workloads, pods) =>
  nodeNames(bed.checked.cluster).flatMap((name) => runsWithout(bed, `${name} dies`, [name], workloads, pods));

/** Each zone fails. For a single pod that is the same as a dead node. */
export const zone: Scenario = (bed, workloads, pods) => {
  const { cluster } = bed.checked;
  if (cluster.zones < 2 || cluster.nodes <= cluster.zones) return [];
  const several = workloads
    .filter((one) => new Set(podsOf(one, pods).map(({ node }) => node)).size > 1)
    .filter((one) => bed.flowsTo(one).every((flow) => flow.pods?.length !== 1));
  return Array.from({ length: cluster.zones }, (_, i) => zoneOf(cluster, i)).flatMap((name) => {
    const nodes = nodeNames(cluster).filter((_, i) => zoneOf(cluster, i) === name);
    // What a zone costs a workload with pods elsewhere, its nodes have shown.
    const inside = several.filter((one) => isWhollyOn(bed, one, nodes, pods));
    return runsWithout(bed, `${name} fails`, nodes, inside, pods);
  });
};

/** Returns whether these nodes have all pods of one of a workload's Services. */
export function isWhollyOn(
  bed: TestBed,
  workload: DeployedWorkload,
  nodes: readonly string[],
  pods: readonly PodSummary[],
): boolean {
  return bed
    .flowsTo(workload)
    .some((flow) =>
      bed.workloads
        .filter(({ name }) => flow.workloads.includes(name))
        .every((one) => podsBehind(flow, podsOf(one, pods)).every(({ node = '' }) => nodes.includes(node))),
    );
}

function runsWithout(
  bed: TestBed,
  name: string,
  nodes: readonly string[],
  workloads: readonly DeployedWorkload[],
  pods: readonly PodSummary[],
): ScenarioRun[] {
  const survivor = nodeNames(bed.checked.cluster).find((one) => !nodes.includes(one));
  const isHit = (one: DeployedWorkload) => podsOf(one, pods).some(({ node = '' }) => nodes.includes(node));
  const subjects = workloads.filter((one) => isHit(one) && bed.flowsTo(one).length > 0);
  if (subjects.length === 0 || survivor === undefined) return [];
  const gone = subjects.filter((one) => isWhollyOn(bed, one, nodes, pods));
  const story = [
    { after: formatMs(deathMs - warmUpMs) },
    ...nodes.map((node): Step => ({ say: `${node} loses power.`, crash: { node } })),
    { after: formatMs(watchedMs) },
    ...untilReplaced(bed, gone),
  ];
  const run = runOf(bed, name, { subjects, flows: flowsUpTo(bed, subjects), rate, nodes, story });
  const lasting = new Set(flowsUpTo(bed, gone).map((flow) => flow.name));
  const until = formatMs(bed.checked.readyMs + deathMs + watchedMs);
  // Clients come through a load balancer that avoids dead nodes. Each caller opens its connections before the fault.
  const traffic = run.plot.traffic.map((plan) => ({
    ...plan,
    node: survivor,
    ...(!lasting.has(plan.name) && { until }),
  }));
  return [{ ...run, plot: { ...run.plot, traffic } }];
}

function untilReplaced(bed: TestBed, gone: readonly DeployedWorkload[]): Step[] {
  if (gone.length === 0) return [];
  const replacedMs = Math.max(...gone.map((one) => replacementMs(bed, one)));
  return untilServing(bed, gone, evictedMs + replacedMs);
}
