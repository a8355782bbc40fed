/** Groups the nodes of a dump: the machines of a node pool become one group, whose size is one number. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { withoutTrailing } from '../../protocol/cut-text.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Node } from '../../protocol/objects.ts';
import { compareTexts } from '../../protocol/texts.ts';
import type { Step } from '../format/step.ts';

/** Labels with the name of a node's pool, by which clouds and tools mark their machines. */
export const poolLabels: readonly string[] = [
  'cloud.google.com/gke-nodepool',
  'eks.amazonaws.com/nodegroup',
  'alpha.eksctl.io/nodegroup-name',
  'kubernetes.azure.com/agentpool',
  'karpenter.sh/nodepool',
  'doks.digitalocean.com/node-pool',
  'kops.k8s.io/instancegroup',
  'troupe/node-group',
];

/** A node, and the group of one that is like it. */
export interface PoolMember {
  readonly node: Node;
  readonly group: NodeGroup;
}

/** The groups, the steps that cordon nodes, and the labels that are left out, with the number of their nodes. */
export interface NodePools {
  readonly groups: readonly NodeGroup[];
  readonly steps: readonly Step[];
  readonly droppedLabels: ReadonlyMap<string, number>;
}

const defaultPrefix = 'node-';

/** Machines of one type differ by a few KiB. */
const sizeTolerance = 0.02;

/** Groups nodes. `selectedLabels` has the label keys that pods ask for: all nodes of a group have the same values of these. */
export function groupIntoPools(
  recorded: readonly PoolMember[],
  selectedLabels: ReadonlySet<string>,
  cordonTime: string,
): NodePools {
  const { members, droppedLabels } = withoutMachineLabels(recorded, selectedLabels);
  const alike = new Map<string, PoolMember[][]>();
  for (const member of members.sort((a, b) => memoryOf(a.group) - memoryOf(b.group))) {
    const key = keyOf(member);
    const groups = alike.get(key) ?? [];
    alike.set(key, groups);
    const last = groups.at(-1);
    if (last?.[0] !== undefined && isSameSize(last[0].group, member.group)) last.push(member);
    else groups.push([member]);
  }
  const pools = [...alike.values()].flat().sort((a, b) => compareTexts(titleOf(a), titleOf(b)) || b.length - a.length);
  return { groups: pools.map(mergePool), steps: cordonSteps(pools, cordonTime), droppedLabels };
}

function titleOf([first]: readonly PoolMember[]): string {
  return first === undefined ? '' : prefixOf(first);
}

const isCordoned = ({ node }: PoolMember) => node.spec?.unschedulable === true;

/** Returns the name of a node's pool; empty without one. */
export function poolOf({ node }: Pick<PoolMember, 'node'>): string {
  const { labels = {} } = node.metadata;
  return poolLabels.flatMap((key) => labels[key] || []).at(0) ?? '';
}

/** Returns the beginning of the names of a pool's nodes. Cordoned ones have names of their own. */
function prefixOf(member: PoolMember): string {
  return prefixOfPool(poolOf(member)) + (isCordoned(member) ? 'cordoned-' : '');
}

/** Returns a valid prefix of node names for a pool. */
export function prefixOfPool(label: string): string {
  const name = label
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-/, '')
    .slice(0, 40);
  // The machines of the control plane are called master-0 and so on.
  const pool = name === 'master' ? 'master-pool' : withoutTrailing(name, '-') || 'node';
  return `${pool}-`;
}

/** Returns what all nodes of a group have in common, but for their sizes and zones. */
function keyOf(member: PoolMember): string {
  const { capacity = {}, labels = {}, taints = [], zones } = member.group;
  const { memory: _memory, 'ephemeral-storage': _storage, ...exact } = capacity;
  const sorted = [exact, labels].map((map) => Object.entries(map).sort(([a], [b]) => compareTexts(a, b)));
  const taintTexts = taints.map(({ key, value, effect }) => `${key}=${value ?? ''}:${effect}`).sort();
  return JSON.stringify([poolOf(member), isCordoned(member), sorted, taintTexts, zones !== undefined]);
}

function memoryOf({ capacity }: NodeGroup): number {
  return amountsOf({ memory: capacity?.memory ?? '0' }).memory ?? 0;
}

function isSameSize(one: NodeGroup, other: NodeGroup): boolean {
  return ['memory', 'ephemeral-storage'].every((resource) => {
    const [a = 0, b = 0] = [one, other].map(
      ({ capacity }) => amountsOf({ [resource]: capacity?.[resource] ?? '0' })[resource],
    );
    return Math.abs(a - b) <= sizeTolerance * Math.max(a, b);
  });
}

/**
 * Removes labels that tell the machines of a pool apart, such as `alpha.eksctl.io/instance-id`, where no pod asks for
 * them. Nodes without a pool keep the labels that some of them share.
 */
function withoutMachineLabels(recorded: readonly PoolMember[], selectedLabels: ReadonlySet<string>) {
  const pools = new Map<string, PoolMember[]>();
  for (const member of recorded) {
    const pool = pools.get(poolOf(member)) ?? [];
    pools.set(poolOf(member), pool);
    pool.push(member);
  }
  const droppedLabels = new Map<string, number>();
  const members = [...pools].flatMap(([name, pool]) => {
    const dropped = differingLabels(pool, name !== '').filter((key) => !selectedLabels.has(key));
    return pool.map(({ node, group }): PoolMember => {
      const { labels = {}, ...rest } = group;
      for (const key of dropped) if (key in labels) droppedLabels.set(key, (droppedLabels.get(key) ?? 0) + 1);
      const kept = Object.entries(labels).filter(([key]) => !dropped.includes(key));
      return { node, group: { ...rest, ...(kept.length > 0 && { labels: Object.fromEntries(kept) }) } };
    });
  });
  return { members, droppedLabels };
}

function differingLabels(nodes: readonly PoolMember[], isPool: boolean): string[] {
  const values = new Map<string, string[]>();
  for (const { group } of nodes)
    for (const [key, value] of Object.entries(group.labels ?? {}))
      if (!values.get(key)?.push(value)) values.set(key, [value]);
  return [...values].flatMap(([key, all]) => {
    const count = new Set(all).size;
    const differs =
      isPool || /zone/.test(key) ? count > 1 || all.length < nodes.length : count > 1 && count === all.length;
    return differs ? [key] : [];
  });
}

function mergePool(members: readonly PoolMember[]): NodeGroup {
  const [smallest] = members as readonly [PoolMember];
  const zones = zonesInTurn(members.flatMap(({ group }) => group.zones ?? []));
  const { count: _count, zones: _zones, ...rest } = smallest.group;
  const prefix = prefixOf(smallest);
  return {
    count: members.length,
    ...(prefix !== defaultPrefix && { prefix }),
    ...rest,
    ...(zones.length > 0 && { zones }),
  };
}

/** Returns the shortest list of zones that gives each of them its share of the nodes when it is taken in turn. */
export function zonesInTurn(all: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const zone of [...all].sort()) counts.set(zone, (counts.get(zone) ?? 0) + 1);
  const bySize = [...counts].sort(([, a], [, b]) => b - a);
  const most = bySize[0]?.[1] ?? 0;
  if (most - (bySize.at(-1)?.[1] ?? 0) <= 1) return bySize.map(([zone]) => zone);
  // Each zone's nodes are spread evenly over the list, so that a smaller pool has nearly the same shares.
  return bySize
    .flatMap(([zone, count]) => Array.from({ length: count }, (_, i) => ({ zone, place: (i + 0.5) / count })))
    .sort((a, b) => a.place - b.place)
    .map(({ zone }) => zone);
}

/** Returns the steps that cordon all nodes of the groups that were cordoned. */
function cordonSteps(pools: readonly PoolMember[][], at: string): Step[] {
  const numbers = new Map<string, number>();
  return pools.flatMap((members) => {
    const prefix = titleOf(members);
    const first = numbers.get(prefix) ?? 0;
    numbers.set(prefix, first + members.length);
    if (members[0] === undefined || !isCordoned(members[0])) return [];
    return members.map((_, place): Step => ({ at, cordon: `${prefix}${first + place + 1}` }));
  });
}
