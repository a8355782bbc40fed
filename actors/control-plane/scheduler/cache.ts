/** The scheduler's cache of nodes and their pods, including assumed ones. Each change updates it incrementally. */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { appendTo } from '../../../protocol/multimap.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import type { PodMatch } from './affinity.ts';
import { dataDiffers, isWeightChanged } from './cluster-events.ts';
import { type ImageNodes, updateImages } from './image-nodes.ts';
import { zoneLabel } from './labels.ts';
import {
  byPlaceOf,
  byTopologyOf,
  countPod,
  dropNamespaceSelectorCounts,
  dropTopologyCounts,
  type MatchCounts,
  makeMatchCounts,
  matchCountFor,
} from './match-counts.ts';
import {
  addToNodeInfo,
  clearNodeInfo,
  labelOf,
  makeNodeInfo,
  type NodeInfo,
  type PodInfo,
  removeFromNodeInfo,
  updateNodeInfo,
} from './node-pods.ts';
import { makeNodeTable, writeRow } from './node-table.ts';
import { type PodRequirements, podRequirementsOf } from './pod-requirements.ts';

/** The data that filters and scores use. */
export interface SchedulerCache {
  readonly nodes: Map<string, NodeInfo>;
  /** The known nodes, taken from each zone in turn. Undefined when the order must be computed again. */
  order: NodeInfo[] | undefined;
  /** The amounts of the nodes in `order`. */
  table: Float64Array;
  readonly pods: Map<string, PodInfo>;
  /** The pods with inter-pod affinity terms, which can affect other pods. */
  readonly podsWithTerms: Map<string, PodInfo>;
  readonly tallies: MatchCounts;
  readonly namespaceLabels: Map<string, Readonly<Record<string, string>>>;
  readonly imageNodes: ImageNodes;
  readonly traits: ClusterTraits;
  /** The values of node labels, for each label that was requested. */
  readonly topologies: Map<string, Topology>;
}

/** The values of a label on the known nodes. */
export interface Topology {
  readonly values: readonly string[];
  /** For each node in the order of the search, the place of its value in `values`; -1 for a node without the label. */
  readonly valueIndexes: Int32Array;
  /** The number of different values. The absence of the label is one. */
  readonly size: number;
}

/** The number of nodes with properties that keep pods away. If it is 0, the filter is skipped. */
export interface ClusterTraits {
  cordons: number;
  hardTaints: number;
  softTaints: number;
}

/** Makes an empty cache. */
export function makeCache(): SchedulerCache {
  return {
    nodes: new Map(),
    order: undefined,
    table: new Float64Array(),
    pods: new Map(),
    podsWithTerms: new Map(),
    tallies: makeMatchCounts(),
    namespaceLabels: new Map(),
    imageNodes: new Map(),
    traits: { cordons: 0, hardTaints: 0, softTaints: 0 },
    topologies: new Map(),
  };
}

/** Adds or updates a node. */
export function putNode(cache: SchedulerCache, node: Node): NodeInfo {
  const entry = nodeInfoFor(cache, node.metadata.name);
  const old = entry.node;
  if (old === undefined || dataDiffers(old.metadata.labels, node.metadata.labels)) resetTopology(cache);
  countNode(cache, entry, -1);
  updateImages(cache.imageNodes, entry, node);
  updateNodeInfo(entry, node);
  countNode(cache, entry, 1);
  updateRow(cache, entry);
  return entry;
}

/** Removes a node. Its pods stay in the cache until their deletion is reported. */
export function removeNode(cache: SchedulerCache, name: string): void {
  const entry = cache.nodes.get(name);
  if (entry === undefined) return;
  resetTopology(cache);
  countNode(cache, entry, -1);
  updateImages(cache.imageNodes, entry, undefined);
  clearNodeInfo(entry);
  if (entry.pods.size === 0) cache.nodes.delete(name);
}

function nodeInfoFor(cache: SchedulerCache, name: string): NodeInfo {
  return cache.nodes.getOrInsertComputed(name, () => makeNodeInfo(name));
}

/** Updates the amounts of a node in the table, unless all are written anew before the next search. */
function updateRow({ order, table }: SchedulerCache, entry: NodeInfo): void {
  if (order !== undefined && entry.node !== undefined) writeRow(table, entry);
}

/** Clears the data that depends on the set of nodes and their labels. */
function resetTopology(cache: SchedulerCache): void {
  cache.order = undefined;
  cache.topologies.clear();
  dropTopologyCounts(cache.tallies);
}

function countNode(cache: SchedulerCache, entry: NodeInfo, sign: 1 | -1): void {
  const { traits } = cache;
  if (entry.isCordoned) traits.cordons += sign;
  if (entry.hardTaints.length > 0) traits.hardTaints += sign;
  if (entry.softTaints.length > 0) traits.softTaints += sign;
}

/** Adds or updates a pod that the API server shows on a node. This confirms an assumed pod. */
export function putPod(cache: SchedulerCache, pod: Pod): void {
  const key = objectKey(pod);
  const old = cache.pods.get(key);
  const node = pod.spec.nodeName ?? '';
  if (old !== undefined && old.node === node && old.uid === pod.metadata.uid && !isWeightChanged(old.pod, pod)) {
    old.pod = pod;
    old.isAssumed = false;
    return;
  }
  if (old !== undefined) removePod(cache, key);
  addPodToNode(cache, { key, uid: pod.metadata.uid ?? '', pod, needs: podRequirementsOf(pod), node, isAssumed: false });
}

/** Adds a pod to a node before the API server has confirmed the binding. */
export function assumePod(cache: SchedulerCache, pod: Pod, needs: PodRequirements, node: string): void {
  addPodToNode(cache, { key: objectKey(pod), uid: pod.metadata.uid ?? '', pod, needs, node, isAssumed: true });
}

/** Removes a pod from its node, and returns it. */
export function removePod(cache: SchedulerCache, key: string): PodInfo | undefined {
  const pod = cache.pods.get(key);
  if (pod === undefined) return undefined;
  removePodFromNode(cache, pod);
  const entry = cache.nodes.get(pod.node);
  if (entry !== undefined && entry.node === undefined && entry.pods.size === 0) cache.nodes.delete(pod.node);
  return pod;
}

/** Adds a pod to its node. Together with `removePodFromNode`, this also serves to evaluate hypothetical placements. */
export function addPodToNode(cache: SchedulerCache, pod: PodInfo): void {
  cache.pods.set(pod.key, pod);
  const { near, apart, preferred } = pod.needs.affinity;
  if (near.length + apart.length + preferred.length > 0) cache.podsWithTerms.set(pod.key, pod);
  const entry = nodeInfoFor(cache, pod.node);
  addToNodeInfo(entry, pod);
  updateRow(cache, entry);
  countPod(cache.tallies, pod, 1, cache);
}

/** Removes a pod from its node. */
export function removePodFromNode(cache: SchedulerCache, pod: PodInfo): void {
  cache.pods.delete(pod.key);
  cache.podsWithTerms.delete(pod.key);
  const entry = cache.nodes.get(pod.node);
  if (entry !== undefined) {
    removeFromNodeInfo(entry, pod);
    updateRow(cache, entry);
  }
  countPod(cache.tallies, pod, -1, cache);
}

/** Updates the labels of a namespace. They are undefined if it was deleted. */
export function putNamespace(
  cache: SchedulerCache,
  name: string,
  labels: Readonly<Record<string, string>> | undefined,
): void {
  if (labels === undefined) cache.namespaceLabels.delete(name);
  else cache.namespaceLabels.set(name, labels);
  dropNamespaceSelectorCounts(cache.tallies);
}

/** Counts the pods that match all conditions, by node. */
export function countMatching(
  cache: SchedulerCache,
  matches: readonly PodMatch[],
  skipsDeleting: boolean,
): ReadonlyMap<string, number> {
  return matchCountFor(cache.tallies, matches, skipsDeleting, cache).byNode;
}

/** Counts the pods that match all conditions, by value of a node label. Nodes without the label have the value ''. */
export function countByTopology(
  cache: SchedulerCache,
  matches: readonly PodMatch[],
  skipsDeleting: boolean,
  label: string,
): ReadonlyMap<string, number> {
  return byTopologyOf(matchCountFor(cache.tallies, matches, skipsDeleting, cache), label, cache);
}

/** Counts the pods that match all conditions, by the place of their node in the order of the search. */
export function countByPlace(
  cache: SchedulerCache,
  matches: readonly PodMatch[],
  skipsDeleting: boolean,
): ReadonlyMap<number, number> {
  nodesInOrder(cache);
  return byPlaceOf(matchCountFor(cache.tallies, matches, skipsDeleting, cache), cache);
}

/** Returns the values of a label on the known nodes. */
export function topologyOf(cache: SchedulerCache, label: string): Topology {
  const known = cache.topologies.get(label);
  if (known !== undefined) return known;
  const places = new Map<string, number>();
  const valueIndexes = Int32Array.from(nodesInOrder(cache), (entry) => {
    const value = labelOf(entry, label);
    if (value === undefined) return -1;
    if (!places.has(value)) places.set(value, places.size);
    return places.get(value) as number;
  });
  const values = [...places.keys()];
  const topology = { values, valueIndexes, size: values.length + (valueIndexes.includes(-1) ? 1 : 0) };
  cache.topologies.set(label, topology);
  return topology;
}

/**
 * Returns the known nodes in the order of the search. It takes a node of each zone in turn, so that any section spans
 * the zones.
 */
export function nodesInOrder(cache: SchedulerCache): readonly NodeInfo[] {
  if (cache.order === undefined) {
    cache.order = interleave(cache.nodes.values());
    cache.table = makeNodeTable(cache.order);
  }
  return cache.order;
}

/** Returns the amounts of the known nodes. Those of a node begin at its `row`. */
export function nodeTable(cache: SchedulerCache): Float64Array {
  nodesInOrder(cache);
  return cache.table;
}

function interleave(nodes: Iterable<NodeInfo>): NodeInfo[] {
  const zones = new Map<string, NodeInfo[]>();
  let count = 0;
  for (const entry of nodes) {
    if (entry.node === undefined) continue;
    const zone = zoneOf(entry.node);
    appendTo(zones, zone, entry);
    count += 1;
  }
  const order: NodeInfo[] = [];
  for (let turn = 0; order.length < count; turn++) {
    for (const there of zones.values()) {
      const entry = there[turn];
      if (entry !== undefined) order.push(entry);
    }
  }
  return order;
}

function zoneOf(node: Node): string {
  const labels = node.metadata.labels;
  return `${labels?.['topology.kubernetes.io/region'] ?? ''}:${labels?.[zoneLabel] ?? ''}`;
}
