/** Asks about what no run settles: how long a program takes to exit, where a pod lands, and which labels machines get. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { matchesRequired, nodeAffinityOf } from '../../protocol/kubernetes/selectors/node-terms.ts';
import type { Node, Pod } from '../../protocol/objects.ts';
import { toleratesCordon } from '../../story/actions/drain.ts';
import { addsNodes, drainTimeoutsMs } from '../../story/actions/rotate.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import type { ClusterProblem, CopyRun } from './copy-run.ts';
import { type PlannedPool, poolWith } from './pools.ts';
import { graceMsOf, nodesOfPods } from './workload-facts.ts';

/** Returns a question for each workload whose grace period is longer than a drain may take. */
export function findSlowExits(run: CopyRun, pools: readonly PlannedPool[]): ClusterProblem[] {
  const limitOf = ({ spec }: Pod) =>
    drainTimeoutsMs[poolWith(pools, spec.nodeName)?.strategy ?? 'drain'] ?? Number.POSITIVE_INFINITY;
  return evictedWorkloads(run.rehearsal.copy).flatMap((workload): ClusterProblem[] => {
    const slow = workload.pods.filter((pod) => graceMsOf(pod) > limitOf(pod));
    const [pod] = slow;
    if (pod === undefined) return [];
    const caveat = {
      asks: 'exit-time',
      question: `Does ${pod.metadata.name} exit within the ${formatMs(limitOf(pod))} that a drain may take?`,
      advice: 'If it may not, let it finish its work before the upgrade.',
    };
    const cause = `its grace period is ${formatMs(graceMsOf(pod))}`;
    return [{ code: 'blocked', workload, run, places: nodesOfPods(slow), cause, caveat }];
  });
}

/** Returns a question for each workload whose pods can return to a drained node, unless a run has `seen` that. */
export function findReturningPods(
  run: CopyRun,
  pools: readonly PlannedPool[],
  seen: readonly ClusterProblem[],
): ClusterProblem[] {
  const returned = new Set(seen.flatMap(({ workload, blocker }) => (blocker?.cause === 'returns' ? workload : [])));
  return evictedWorkloads(run.rehearsal.copy).flatMap((workload): ClusterProblem[] => {
    const pods = workload.pods.filter((pod) => toleratesCordon(pod) && poolWith(pools, pod.spec.nodeName));
    if (pods.length === 0 || workload.kind === 'Pod' || returned.has(workload)) return [];
    const caveat = {
      asks: 'cordon',
      question: 'Does your upgrade wait until the node is empty? EKS does, and fails if a pod comes back.',
      advice: 'Let it tolerate only the taints that it needs, and not node.kubernetes.io/unschedulable.',
    };
    const cause = 'it tolerates the cordon, and can come back';
    return [{ code: 'blocked', workload, run, places: nodesOfPods(pods), cause, caveat }];
  });
}

/** Returns a question for each workload that fits no node without the labels that only a part of a pool has. */
export function findLostLabels(run: CopyRun, pools: readonly PlannedPool[]): ClusterProblem[] {
  const isUneven = (key: string, pool: readonly Node[]) =>
    new Set(pool.map(({ metadata }) => metadata.labels?.[key])).size > 1;
  return labelNeedsOf(run.rehearsal.copy, pools, isUneven).map(({ workload, label }) => ({
    code: 'no-room',
    workload,
    run,
    places: nodesOfPods(workload.pods),
    cause: `it needs ${label}, which only some nodes of the pool have`,
    caveat: {
      asks: 'node-label',
      question: 'Do new machines get that label? One that was set by hand is lost.',
      advice: "Put the label into a pool's configuration, or its pods will stay Pending.",
    },
  }));
}

/** Returns the workloads that fit no node if new machines lack some custom labels, each with one of those labels. */
export function labelNeedsOf(
  copy: SimulatedCopy,
  pools: readonly PlannedPool[],
  isLost: (key: string, pool: readonly Node[]) => boolean,
): { workload: CopiedWorkload; label: string }[] {
  const after = new Map(copy.nodes);
  for (const pool of pools.filter(addsNodes)) {
    const nodes = pool.nodes.flatMap((name) => copy.nodes.get(name) ?? []);
    const keys = new Set(nodes.flatMap(({ metadata }) => Object.keys(metadata.labels ?? {})));
    const lost = [...keys].filter((key) => !isProvided(copy, pool, key) && isLost(key, nodes));
    for (const node of nodes) after.set(node.metadata.name, withoutLabels(node, lost));
  }
  return evictedWorkloads(copy).flatMap((workload) => {
    const [label] = workload.pods.flatMap((pod) => missedLabelOf(pod, copy.nodes, after) ?? []);
    return label === undefined ? [] : { workload, label };
  });
}

function missedLabelOf(pod: Pod, before: SimulatedCopy['nodes'], after: SimulatedCopy['nodes']): string | undefined {
  const affinity = nodeAffinityOf(pod);
  const fits = (node: Node) => matchesRequired(affinity, node);
  const node = before.get(pod.spec.nodeName ?? '');
  if (node === undefined || !fits(node) || [...after.values()].some(fits)) return undefined;
  const kept = after.get(node.metadata.name)?.metadata.labels ?? {};
  const lost = Object.entries(node.metadata.labels ?? {}).filter(([key]) => !(key in kept));
  return (lost.find(([key]) => !fits(withoutLabels(node, [key]))) ?? lost[0])?.join('=');
}

/** The prefixes of the labels that the kubelet, a cloud or Karpenter sets on each machine. */
const providedPrefixes = [
  'kubernetes.io',
  'beta.kubernetes.io',
  'node.kubernetes.io',
  'topology.kubernetes.io',
  'failure-domain.beta.kubernetes.io',
  'cloud.google.com',
  'eks.amazonaws.com',
  'kubernetes.azure.com',
  'karpenter.sh',
  'karpenter.k8s.aws',
  'kops.k8s.io',
];

function isProvided({ dump }: SimulatedCopy, { name }: PlannedPool, key: string): boolean {
  const template = valueAt(dump.find('NodePool', '', name), 'spec.template');
  const requirements = valueAt(template, 'spec.requirements');
  return (
    providedPrefixes.includes(key.split('/')[0] ?? '') ||
    Object.keys(valueAt(template, 'metadata.labels') ?? {}).includes(key) ||
    (Array.isArray(requirements) && requirements.some((one) => valueAt(one, 'key') === key))
  );
}

function withoutLabels(node: Node, keys: readonly string[]): Node {
  const kept = Object.entries(node.metadata.labels ?? {}).filter(([key]) => !keys.includes(key));
  return withMeta(node, { labels: Object.fromEntries(kept) });
}

function evictedWorkloads({ workloads }: SimulatedCopy): CopiedWorkload[] {
  return workloads.filter(({ kind }) => kind !== 'DaemonSet');
}
