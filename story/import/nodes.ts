/** The nodes of an imported cluster: like the recorded ones, or as many as the pods need. */

import { defaultCapacity, type NodeGroup } from '../../cluster/cluster-spec.ts';
import { ownField } from '../../protocol/copy-object.ts';
import { amountsOf, podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { PodChange } from './pod-changes.ts';

type ResourceAmounts = Record<string, number>;

/** Node sizes to choose from: the smallest on which every pod fits, and with which there are not too many nodes. */
const nodeSizes = [
  defaultCapacity,
  { ...defaultCapacity, cpu: '8', memory: '32Gi' },
  { ...defaultCapacity, cpu: '16', memory: '64Gi' },
  { ...defaultCapacity, cpu: '32', memory: '128Gi' },
  { ...defaultCapacity, cpu: '64', memory: '256Gi' },
  { ...defaultCapacity, cpu: '128', memory: '1Ti' },
];
const nodesMax = 100;
/** The largest cluster that Kubernetes supports. If somebody asked for a billion pods, most of them found no node. */
const largestCluster = 5_000;
/** The utilization of nodes at the peak: a rollout runs some pods twice, and pods do not fill nodes without gaps. */
const targetUtilization = 0.7;

/** What the command line says about the nodes. */
export interface ImportNodeOptions {
  readonly count?: number;
  readonly capacity?: Readonly<Record<string, string>>;
}

/** The resources that pods request which can run on the same nodes. */
interface NodeDemand {
  readonly labels: Readonly<Record<string, string>>;
  /** The highest sum of requests, by resource; below it, the largest request of a single pod. */
  readonly peak: ResourceAmounts;
  readonly largest: ResourceAmounts;
  /** How many pods need a node of their own each. */
  readonly apart: number;
}

const zoneKey = 'topology.kubernetes.io/zone';
const hostKey = 'kubernetes.io/hostname';

/** Returns groups of nodes that have room for all pods at all times, and the labels that pods require. */
export function nodeGroupsFor(changes: readonly PodChange[], { count, capacity }: ImportNodeOptions): NodeGroup[] {
  const demands = groupDemands(changes);
  const groups = demands.map((demand): NodeGroup => {
    const { peak, largest, apart } = demand;
    const { [zoneKey]: zone, ...labels } = demand.labels;
    const sizes = capacity === undefined ? nodeSizes : [{ ...defaultCapacity, ...capacity }];
    const fits = sizes.map((size) => ({ size, nodes: Math.max(apart, countNodesFor(amountsOf(size), peak, largest)) }));
    const { size, nodes } = fits.find((one) => one.nodes <= nodesMax) ?? (fits.at(-1) as (typeof fits)[0]);
    const nodeCount = count === undefined ? nodes : Math.max(1, Math.round(count / demands.length));
    const extendedResources = extendedResourcesPerNode(peak, largest, nodeCount);
    const isDefault = size === defaultCapacity && Object.keys(extendedResources).length === 0;
    return {
      count: Number.isFinite(nodeCount) ? Math.min(nodeCount, largestCluster) : 1,
      ...(!isDefault && { capacity: { ...(size !== defaultCapacity && size), ...extendedResources } }),
      ...(Object.keys(labels).length > 0 && { labels }),
      ...(zone !== undefined && { zones: [zone] }),
    };
  });
  return groups.length === 0 ? [{ count: count ?? 1, ...(capacity && { capacity }) }] : groups;
}

/** Returns how many nodes are needed; Infinity where the largest pod does not fit on such a node. */
function countNodesFor(size: ResourceAmounts, peak: ResourceAmounts, largest: ResourceAmounts): number {
  const standardResources = Object.keys(peak).filter((resource) => resource in defaultCapacity);
  if (standardResources.some((resource) => (largest[resource] ?? 0) > (size[resource] ?? 0) * 0.95))
    return Number.POSITIVE_INFINITY;
  const shares = standardResources.map(
    (resource) => (peak[resource] ?? 0) / ((size[resource] ?? 1) * targetUtilization),
  );
  return Math.max(1, Math.ceil(Math.max(0, ...shares)));
}

/** Returns how much of the other resources, such as GPUs, each node needs. */
function extendedResourcesPerNode(
  peak: ResourceAmounts,
  largest: ResourceAmounts,
  nodes: number,
): Record<string, string> {
  const names = Object.keys(peak).filter(
    (resource) => !(resource in defaultCapacity) && Number.isFinite(largest[resource]),
  );
  const each = (name: string) =>
    Math.max(largest[name] ?? 0, Math.ceil((peak[name] ?? 0) / (nodes * targetUtilization)));
  return Object.fromEntries(names.map((name) => [name, String(each(name))]));
}

function groupDemands(changes: readonly PodChange[]): NodeDemand[] {
  const byLabels = new Map<string, { labels: Record<string, string>; changes: PodChange[] }>();
  const all = commonLabels(changes);
  for (const change of changes) {
    const labels = all ?? requiredLabelsOf(change);
    const key = JSON.stringify(Object.entries(labels).sort());
    const group = byLabels.get(key) ?? { labels, changes: [] };
    byLabels.set(key, group);
    group.changes.push(change);
  }
  return [...byLabels.values()].map(({ labels, changes }) => ({ labels, ...peakDemandOf(changes) }));
}

/** Returns one set of labels for all nodes; undefined where two pods require different values of a label. */
function commonLabels(changes: readonly PodChange[]): Record<string, string> | undefined {
  const joint: Record<string, string> = {};
  for (const change of changes) {
    for (const [key, value] of Object.entries(requiredLabelsOf(change))) {
      if ((ownField(joint, key) ?? value) !== value) return undefined;
      joint[key] = value;
    }
  }
  return joint;
}

/** Returns the node labels that a pod requires, by its node selector and by the first term of its node affinity. */
export function requiredLabelsOf({ template: { spec } }: Pick<PodChange, 'template'>): Record<string, string> {
  const [term] = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const fromAffinity = (term?.matchExpressions ?? []).flatMap(({ key, operator, values = [] }): [string, string][] => {
    if (operator === 'In') return [[key, values[0] ?? '']];
    return operator === 'Exists' ? [[key, '']] : [];
  });
  return { ...Object.fromEntries(fromAffinity), ...spec.nodeSelector };
}

function peakDemandOf(changes: readonly PodChange[]): Omit<NodeDemand, 'labels'> {
  const sum: ResourceAmounts = {};
  const peak: ResourceAmounts = {};
  const largest: ResourceAmounts = {};
  let apart = 0;
  for (const { change, template } of changes) {
    if (exclusiveTopologyKeys(template).includes(hostKey)) apart = Math.max(apart, change);
    const requests: ResourceAmounts = { ...podRequests(template as never), pods: 1 };
    for (const [resource, amount] of Object.entries(requests)) {
      sum[resource] = (sum[resource] ?? 0) + change * amount;
      peak[resource] = Math.max(peak[resource] ?? 0, sum[resource]);
      largest[resource] = Math.max(largest[resource] ?? 0, amount);
    }
  }
  return { peak, largest, apart };
}

/** Returns the topology keys of which pods of a template must not share a value, such as hosts or zones. */
function exclusiveTopologyKeys({ spec }: PodChange['template']): string[] {
  const antiAffinityTerms = spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const spreadConstraints = (spec.topologySpreadConstraints ?? []).filter(
    (one) => one.whenUnsatisfiable === 'DoNotSchedule',
  );
  return [...antiAffinityTerms, ...spreadConstraints].map(({ topologyKey }) => topologyKey);
}

/** Returns whether pods require different zones. Without zones such pods cannot be scheduled. */
export function needZones(changes: readonly PodChange[]): boolean {
  return changes.some(({ template }) => exclusiveTopologyKeys(template).includes(zoneKey));
}
