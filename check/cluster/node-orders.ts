/** Providers choose the order of the nodes. These are the orders that a check plays, so that nothing passes by luck. */

import { objectKey } from '../../protocol/kubernetes/meta.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { Node, Pod } from '../../protocol/objects.ts';
import { compareTexts } from '../../protocol/texts.ts';
import { nodeBootMs } from '../../story/actions/rotate.ts';
import { isControlPlane, zoneOfNode } from '../dump/copied-nodes.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { type SimulatedCopy, titleOf } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { clusterProblems } from '../report/check-report.ts';
import { budgetsFor, podsUnder } from './budgets.ts';
import type { ClusterProblem, CopyRun } from './copy-run.ts';
import { type ReadyNeed, readyPodsOf, vitalNodes } from './needs.ts';
import type { PlannedPool } from './pools.ts';
import { disksOf, nodesOfPods, startMsOf } from './workload-facts.ts';

/**
 * Sorts the nodes of each pool by what runs on them, and not by their names. After the control plane, those come first
 * on which the most depends.
 */
export function inFirstOrder(
  copy: SimulatedCopy,
  pools: readonly PlannedPool[],
  needs: readonly ReadyNeed[],
): PlannedPool[] {
  const vital = Map.groupBy(needs.flatMap(vitalNodes), (node) => node);
  const tenants = new Map<string | undefined, string[]>();
  for (const workload of copy.workloads)
    for (const pod of workload.pods) appendTo(tenants, pod.spec.nodeName, `${titleOf(workload)} ${wasPodReady(pod)}`);
  const describe = (name: string) => {
    const node = copy.nodes.get(name) as Node;
    const { taints, unschedulable } = node.spec ?? {};
    const contents = JSON.stringify([
      tenants.get(name)?.sort(),
      zoneOfNode(node),
      node.status?.allocatable,
      taints,
      unschedulable,
    ]);
    const weight = (vital.get(name)?.length ?? 0) + (isControlPlane(node) ? needs.length + 1 : 0);
    return { name, weight, contents };
  };
  return pools.map((pool) => {
    if (pool.strategy === 'drain') return pool;
    const sorted = pool.nodes.map(describe).sort((a, b) => b.weight - a.weight || compareTexts(a.contents, b.contents));
    return { ...pool, nodes: sorted.map(({ name }) => name) };
  });
}

/** A short rotation in which the nodes of each need follow one another. It is judged only for these needs. */
export interface FurtherOrder {
  readonly needs: ReadyNeed[];
  readonly pools: PlannedPool[];
}

/** A run costs more the larger the cluster is, so this number ÷ its pods limits the further orders. */
const podOrdersMax = 6000;

/** Plans the worst order for each need that has passed the first run, but might not pass in another. */
export function planFurtherOrders(
  first: CopyRun,
  pools: readonly PlannedPool[],
  needs: readonly ReadyNeed[],
  problems: readonly ClusterProblem[],
): { orders: FurtherOrder[]; unordered: CopiedWorkload[] } {
  const orders: FurtherOrder[] = [];
  const { waiting } = first;
  for (const need of pools[0]?.strategy === 'drain' ? [] : needs) {
    if (need.mayRestart || need.caveat || hasFailed(need, problems) || isGuarded(first, need)) continue;
    const chain = shortestChainOf(need, pools);
    const hasWaited = need.workloads.some((one) => waiting.includes(one));
    if (chain.length > 0 && (hasWaited || mayOutrun(first.rehearsal.copy, chain, need))) addChain(orders, need, chain);
  }
  const left = orders.splice(Math.max(3, Math.floor(podOrdersMax / first.rehearsal.copy.pods.length)));
  return { orders, unordered: left.flatMap((order) => order.needs).flatMap(({ workloads }) => workloads) };
}

/** Returns whether a budget keeps enough pods ready in any order. */
export function isGuarded({ rehearsal: { copy }, history }: CopyRun, need: ReadyNeed): boolean {
  const ready = readyPodsOf(need);
  return budgetsFor(copy, need.workloads[0] as CopiedWorkload).some((budget) => {
    const selected = podsUnder(copy, budget);
    const allowed = history.allowed?.get(objectKey(budget)) ?? Number.POSITIVE_INFINITY;
    return ready.every((pod) => selected.includes(pod)) && ready.length - allowed >= need.least;
  });
}

function hasFailed(need: ReadyNeed, problems: readonly ClusterProblem[]): boolean {
  return problems.some(
    ({ workload, code, caveat }) =>
      !caveat &&
      need.workloads.includes(workload) &&
      clusterProblems.indexOf(code) <= clusterProblems.indexOf(need.code),
  );
}

/** Returns the fewest nodes without which a need is not met, in their pools. A single node has no order. */
function shortestChainOf(need: ReadyNeed, pools: readonly PlannedPool[]): PlannedPool[] {
  const ready = readyPodsOf(need);
  const byNode = Map.groupBy(ready, ({ spec }: Pod) => spec.nodeName);
  const countOn = (node: string) => byNode.get(node)?.length ?? 0;
  const chain: string[] = [];
  let left = ready.length;
  for (const node of pools.flatMap(({ nodes }) => nodes).sort((a, b) => countOn(b) - countOn(a))) {
    if (left < need.least) break;
    chain.push(node);
    left -= countOn(node);
  }
  if (left >= need.least || chain.length === 1) return [];
  return pools
    .map((pool) => ({ ...pool, nodes: chain.filter((node) => pool.nodes.includes(node)) }))
    .filter(({ nodes }) => nodes.length > 0);
}

/** What scheduling can add to the start of a pod, and what the move of a disk can, in ms. */
const schedulingMs = 10_000;
const diskMoveMs = 60_000;

/** Returns whether the last drain of a chain may begin before the first new pod is ready. A boot lies between two drains. */
function mayOutrun(copy: SimulatedCopy, chain: readonly PlannedPool[], { workloads }: ReadyNeed): boolean {
  const drains = chain.reduce((sum, { nodes, surge }) => sum + Math.ceil(nodes.length / (surge || 1)), 0);
  return workloads.some((one) => {
    const startMs = startMsOf(one) + schedulingMs + (disksOf(copy, one).length > 0 ? diskMoveMs : 0);
    // A StatefulSet may start its pods one after the other.
    return startMs * (one.kind === 'StatefulSet' ? one.pods.length : 1) > (drains - 1) * nodeBootMs;
  });
}

/** Needs share a run if their pods have no node in common, or are on the very same nodes. */
function addChain(orders: FurtherOrder[], need: ReadyNeed, chain: readonly PlannedPool[]): void {
  const nodesOf = (one: ReadyNeed) => nodesOfPods(readyPodsOf(one));
  const placesOf = (one: ReadyNeed) =>
    `${one.least} ${readyPodsOf(one)
      .map(({ spec }) => spec.nodeName)
      .sort()}`;
  const same = orders.find(({ needs }) => needs.some((one) => placesOf(one) === placesOf(need)));
  const apart = orders.find(({ needs }) => !needs.flatMap(nodesOf).some((node) => nodesOf(need).includes(node)));
  const order = same ?? apart ?? { needs: [], pools: [] };
  if (order.needs.length === 0) orders.push(order);
  if (order !== same) order.pools.push(...chain);
  order.needs.push(need);
}
