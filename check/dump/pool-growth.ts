/** Finds out by how many nodes a pool can grow, from what Karpenter or the cluster autoscaler shows. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ConfigMap, Node, Pod } from '../../protocol/objects.ts';
import type { ClusterDump } from './cluster-dump.ts';
import { providerOf } from './node-providers.ts';

/** The ConfigMap in kube-system in which the cluster autoscaler lists its node groups. */
export const autoscalerStatus = 'cluster-autoscaler-status';

/** Returns how many nodes each pool can add. `pools` has their nodes, by name. */
export function growthOf(dump: ClusterDump, pools: ReadonlyMap<string, readonly Node[]>): Map<string, number> {
  // A cloud's group has the name of its pool among other words: eks-general-3ac1, gke-prod-general-8f2e-grp.
  const longestFirst = [...pools.keys()].sort((a, b) => b.length - a.length);
  const sizes = new Map<string | undefined, number>();
  for (const [group, max] of autoscaledGroups(dump)) {
    const pool = longestFirst.find((name) => `-${group.replace(/[/.]/g, '-')}-`.includes(`-${name}-`));
    sizes.set(pool, (sizes.get(pool) ?? 0) + max);
  }
  return new Map(
    [...pools].map(([name, nodes]) => {
      const provider = providerOf(nodes[0]);
      const size = provider === 'Fargate' ? Number.POSITIVE_INFINITY : (sizes.get(name) ?? 0);
      const room = provider === 'Karpenter' ? roomBelowLimits(dump, name, nodes) : size - nodes.length;
      // No rehearsal needs more than each zone taking over the whole pool.
      return [name, Math.max(0, Math.min(room, 3 * nodes.length + 3))];
    }),
  );
}

/** Returns whether a cluster autoscaler runs whose node groups the dump does not show. */
export function hasUnknownAutoscaler(dump: ClusterDump): boolean {
  return autoscalersOf(dump).length > 0 && autoscaledGroups(dump).size === 0;
}

function autoscalersOf(dump: ClusterDump) {
  return dump
    .all<Pod>('Pod')
    .flatMap(({ spec }) => spec?.containers?.filter(({ image }) => image?.includes('cluster-autoscaler')) ?? []);
}

/** Returns the maximum size of each group. The status is YAML since 1.30, and was text with the same words before. */
function autoscaledGroups(dump: ClusterDump): Map<string, number> {
  const groups = new Map<string, number>();
  for (const { command = [], args = [] } of autoscalersOf(dump))
    for (const [, max, name = ''] of [...command, ...args].join(' ').matchAll(/--nodes[= ]\d+:(\d+):(\S+)/g))
      groups.set(name, Number(max));
  const { status = '' } = dump.find<ConfigMap>('ConfigMap', 'kube-system', autoscalerStatus)?.data ?? {};
  const sizes = [...status.matchAll(/maxSize[=:] ?(\d+)/g)];
  for (const [i, [, name = '']] of [...status.matchAll(/\bname: +(\S+)/gi)].entries())
    groups.set(name, Number(sizes[i]?.[1] ?? 0));
  return groups;
}

function roomBelowLimits(dump: ClusterDump, name: string, nodes: readonly Node[]): number {
  const limits = Object.entries(valueAt(dump.find('NodePool', '', name), 'spec.limits') ?? {});
  const rooms = limits.map(([resource, limit]) => {
    const amountOf = (amount: unknown) => amountsOf({ [resource]: String(amount) })[resource] ?? 0;
    const sizes = nodes.map(({ status }) => (resource === 'nodes' ? 1 : amountOf(status?.capacity?.[resource] ?? 0)));
    const left = amountOf(limit) - sizes.reduce((sum, size) => sum + size, 0);
    return Math.max(...sizes) === 0 ? Number.POSITIVE_INFINITY : Math.floor(left / Math.max(...sizes));
  });
  return Math.min(...rooms);
}
