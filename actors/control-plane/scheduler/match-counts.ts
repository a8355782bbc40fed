/**
 * The number of pods that match a condition, by node. They are counted once and then updated with every added or
 * removed pod.
 */

import { matchesPod, type NamespaceLabels, type PodMatch } from './affinity.ts';
import { labelOf, type NodeInfo, type PodInfo } from './node-pods.ts';

/** The number of pods that match all conditions. Nodes and label values without such a pod are left out. */
export interface MatchCount {
  readonly id: string;
  /** A label, as `key=value`, that every matching pod has, or '' if there is none. */
  readonly handle: string;
  readonly matches: readonly PodMatch[];
  /** Whether terminating pods are ignored, as for spreading. */
  readonly skipsDeleting: boolean;
  readonly byNode: Map<string, number>;
  /** The same by value of a node label, for each label that was requested. Nodes without the label are under ''. */
  readonly byTopology: Map<string, Map<string, number>>;
  /** The same by the place of a known node in the order of the search, if that was requested. */
  byPlace?: Map<number, number> | undefined;
}

/** All counts. The least recently used ones are dropped. */
export interface MatchCounts {
  /** By the only namespace of the conditions, so that a pod is compared with few of them. Others are under ''. */
  readonly byNamespace: Map<string, NamespaceCounts>;
  /** The pods by each of their labels, as `key=value`, so that a new count does not look at all pods. */
  readonly podsByLabel: Map<string, Set<PodInfo>>;
}

/** The counts of one namespace. */
interface NamespaceCounts {
  /** By id. The most recently used one is last. */
  readonly byId: Map<string, MatchCount>;
  /** By handle and then by id. A pod is compared with the counts for its labels, and with those without a handle. */
  readonly byHandle: Map<string, Map<string, MatchCount>>;
}

/** The data from which pods are counted. */
export interface CountQuery {
  readonly pods: ReadonlyMap<string, PodInfo>;
  readonly nodes: ReadonlyMap<string, NodeInfo>;
  readonly namespaceLabels: NamespaceLabels;
}

/** The most counts that are kept for one namespace. */
const countsMax = 1024;

/** Makes an empty table of counts. */
export function makeMatchCounts(): MatchCounts {
  return { byNamespace: new Map(), podsByLabel: new Map() };
}

/** Returns the count for these conditions. If it does not exist yet, the pods are counted. */
export function matchCountFor(
  tallies: MatchCounts,
  matches: readonly PodMatch[],
  skipsDeleting: boolean,
  counted: CountQuery,
): MatchCount {
  const scope = openScope(tallies, scopeOf(matches));
  const id = `${skipsDeleting ? 'live ' : ''}${matches.map((match) => match.id).join(' & ')}`;
  const known = scope.byId.get(id);
  if (known !== undefined) {
    scope.byId.delete(id);
    scope.byId.set(id, known);
    return known;
  }
  const handle = handleOf(matches);
  const tally: MatchCount = {
    id,
    handle,
    matches,
    skipsDeleting,
    byNode: new Map(),
    byTopology: new Map(),
    byPlace: undefined,
  };
  const pods = handle === '' ? counted.pods.values() : (tallies.podsByLabel.get(handle) ?? []);
  for (const pod of pods) count(tally, pod, 1, counted);
  store(scope, tally);
  if (scope.byId.size > countsMax) dropOldest(scope);
  return tally;
}

function openScope({ byNamespace }: MatchCounts, name: string): NamespaceCounts {
  return byNamespace.getOrInsertComputed(name, () => ({ byId: new Map(), byHandle: new Map() }));
}

/** Returns the label of the first equality requirement. Any one is sufficient, since a pod must match them all. */
function handleOf(matches: readonly PodMatch[]): string {
  for (const { selector } of matches) {
    for (const { key, operator, values } of selector.requirements) {
      if (operator === '=' || operator === '==') return labelText(key, values[0] ?? '');
    }
  }
  return '';
}

function labelText(key: string, value: string): string {
  return `${key}=${value}`;
}

function store({ byId, byHandle }: NamespaceCounts, tally: MatchCount): void {
  byId.set(tally.id, tally);
  const withHandle = byHandle.get(tally.handle);
  if (withHandle === undefined) byHandle.set(tally.handle, new Map([[tally.id, tally]]));
  else withHandle.set(tally.id, tally);
}

/** Returns a count by value of a node label. */
export function byTopologyOf(tally: MatchCount, label: string, counted: CountQuery): ReadonlyMap<string, number> {
  const known = tally.byTopology.get(label);
  if (known !== undefined) return known;
  const counts = new Map<string, number>();
  for (const [node, amount] of tally.byNode) addTo(counts, valueAt(node, label, counted), amount);
  tally.byTopology.set(label, counts);
  return counts;
}

/** Returns a count by the places of nodes, which must be up to date. */
export function byPlaceOf(tally: MatchCount, counted: CountQuery): ReadonlyMap<number, number> {
  if (tally.byPlace !== undefined) return tally.byPlace;
  tally.byPlace = new Map();
  for (const [node, amount] of tally.byNode) addAtPlace(tally.byPlace, counted.nodes.get(node), amount);
  return tally.byPlace;
}

function addAtPlace(counts: Map<number, number>, entry: NodeInfo | undefined, amount: number): void {
  if (entry?.node !== undefined) addTo(counts, entry.place, amount);
}

/** Updates the counts for a pod that was added to its node (1) or removed from it (-1). */
export function countPod(tallies: MatchCounts, pod: PodInfo, sign: 1 | -1, counted: CountQuery): void {
  const { namespace = '', labels = {} } = pod.pod.metadata;
  const texts: string[] = [];
  for (const key in labels) texts.push(labelText(key, labels[key] as string));
  for (const text of texts) indexPod(tallies.podsByLabel, text, pod, sign);
  for (const name of [namespace, '']) {
    const scope = tallies.byNamespace.get(name);
    if (scope === undefined) continue;
    for (const handle of ['', ...texts]) {
      for (const tally of scope.byHandle.get(handle)?.values() ?? []) count(tally, pod, sign, counted);
    }
  }
}

function indexPod(podsByLabel: Map<string, Set<PodInfo>>, label: string, pod: PodInfo, sign: 1 | -1): void {
  const pods = podsByLabel.get(label);
  if (sign === 1) {
    if (pods === undefined) podsByLabel.set(label, new Set([pod]));
    else pods.add(pod);
  } else if (pods?.delete(pod) && pods.size === 0) podsByLabel.delete(label);
}

/** Drops the counts that depend on the labels of namespaces. */
export function dropNamespaceSelectorCounts(tallies: MatchCounts): void {
  tallies.byNamespace.delete('');
}

/** Drops the values that depend on the set of nodes and their labels. */
export function dropTopologyCounts(tallies: MatchCounts): void {
  for (const { byId } of tallies.byNamespace.values()) {
    for (const tally of byId.values()) {
      tally.byTopology.clear();
      tally.byPlace = undefined;
    }
  }
}

function scopeOf(matches: readonly PodMatch[]): string {
  const [first] = matches;
  if (first === undefined || first.namespaceSelector !== undefined || first.namespaces.length !== 1) return '';
  const [namespace = ''] = first.namespaces;
  const isSame = (match: PodMatch) =>
    match.namespaceSelector === undefined && match.namespaces.length === 1 && match.namespaces[0] === namespace;
  return matches.every(isSame) ? namespace : '';
}

function count(tally: MatchCount, { pod, node }: PodInfo, sign: 1 | -1, counted: CountQuery): void {
  if (tally.skipsDeleting && pod.metadata.deletionTimestamp !== undefined) return;
  for (const match of tally.matches) if (!matchesPod(match, pod, counted.namespaceLabels)) return;
  addTo(tally.byNode, node, sign);
  if (tally.byPlace !== undefined) addAtPlace(tally.byPlace, counted.nodes.get(node), sign);
  for (const [label, counts] of tally.byTopology) addTo(counts, valueAt(node, label, counted), sign);
}

function valueAt(node: string, label: string, { nodes }: CountQuery): string {
  const entry = nodes.get(node);
  return entry === undefined ? '' : (labelOf(entry, label) ?? '');
}

function addTo<Key>(counts: Map<Key, number>, key: Key, amount: number): void {
  const sum = (counts.get(key) ?? 0) + amount;
  if (sum === 0) counts.delete(key);
  else counts.set(key, sum);
}

function dropOldest({ byId, byHandle }: NamespaceCounts): void {
  for (const { id, handle } of byId.values()) {
    byId.delete(id);
    const filed = byHandle.get(handle);
    if (filed?.delete(id) && filed.size === 0) byHandle.delete(handle);
    return;
  }
}
