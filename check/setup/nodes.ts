/** The nodes of a check. They have room for all pods, so that no finding comes from a cluster that the team does not have. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { CheckCluster } from '../report/check-report.ts';
import { firstNodeLabel } from './played-objects.ts';

/** Two nodes in each of three zones: the smallest usual cluster in which a zone is more than a node. */
const usualCluster: CheckCluster = { nodes: 6, zones: 3 };

/** Returns the usual cluster, or a larger one if a workload needs a node for each pod, and one more for a rollout. */
export function clusterFor(workloads: readonly DeployedWorkload[]): CheckCluster {
  const apart = workloads.filter(({ pod: { spec } }) => {
    const terms = spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const hasHostPort = spec.containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort));
    return hasHostPort || terms.some(({ topologyKey }) => topologyKey === hostnameLabel);
  });
  return { ...usualCluster, nodes: Math.max(usualCluster.nodes, ...apart.map(({ replicas = 0 }) => replicas + 1)) };
}

/** Returns the names of the nodes. */
export function nodeNames({ nodes }: CheckCluster): string[] {
  return Array.from({ length: nodes }, (_, i) => `node-${i + 1}`);
}

/** Returns the zone of the node with this index. */
export function zoneOf({ zones }: CheckCluster, index: number): string {
  return `zone-${(index % zones) + 1}`;
}

/** Returns the groups of nodes. Two of them could run everything twice, so only rules leave a pod without a node. */
export function nodeGroupsFor(cluster: CheckCluster, workloads: readonly DeployedWorkload[]): NodeGroup[] {
  const amounts: Record<string, number> = { cpu: 4000, memory: 2 ** 33, pods: 110 };
  for (const { pod, replicas = 1 } of workloads) {
    const needs = { ...podRequests(pod), pods: 1 };
    for (const [name, amount] of Object.entries(needs)) amounts[name] = (amounts[name] ?? 0) + amount * (replicas + 1);
  }
  const { cpu = 0, pods = 0, 'ephemeral-storage': disk = 0, ...others } = amounts;
  const capacity = {
    ...Object.fromEntries(Object.entries(others).map(([name, amount]) => [name, String(Math.ceil(amount))])),
    cpu: String(Math.ceil(cpu / 1000)),
    // A node has addresses for that many.
    pods: String(Math.min(pods, 250)),
    ...(disk > 0 && { 'ephemeral-storage': String(disk + 2 ** 37) }),
  };
  const zones = nodeNames(cluster).map((_, i) => zoneOf(cluster, i));
  const first = { count: 1, capacity, zones: zones.slice(0, 1), labels: { [firstNodeLabel]: 'true' } };
  return cluster.nodes === 1 ? [first] : [first, { count: cluster.nodes - 1, capacity, zones: zones.slice(1) }];
}

const dumpedNodesMax = 12;

/** Returns the zones of a dump, and its nodes if they are few. More of them would only take longer. */
export function clusterLike(groups: readonly NodeGroup[]): Partial<CheckCluster> {
  const nodes = groups.reduce((sum, { count }) => sum + count, 0);
  if (nodes === 0) return {};
  const zones = Math.max(1, new Set(groups.flatMap((group) => group.zones ?? [])).size);
  return nodes > dumpedNodesMax ? { zones } : { nodes, zones };
}
