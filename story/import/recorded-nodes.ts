/** The nodes of an import: the recorded ones, which join and leave as they did, or as many as the pods need. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Node } from '../../protocol/objects.ts';
import type { Step } from '../format/step.ts';
import { selectedNodeLabels, staticPodRequests } from './dump.ts';
import { groupIntoPools } from './node-pools.ts';
import { type ImportNodeOptions, needZones, nodeGroupsFor } from './nodes.ts';
import type { PodChange } from './pod-changes.ts';
import type { ImportedRecording, RecordedNode } from './recording.ts';

/** The nodes with which a story's cluster begins, and the steps that change them. */
export interface RecordedNodes {
  readonly groups: readonly NodeGroup[];
  readonly zones?: readonly string[];
  readonly steps: readonly Step[];
  /** Whether the nodes are like those of the recording. */
  readonly areRecorded: boolean;
}

/** Nodes first seen within this time, in ms, existed when the recording began. */
const initialNodesMs = 2_000;

/** When nodes that took no new pods are cordoned: they have registered, and nothing is applied yet. */
export const cordonTime = '15s';

/** Chooses the nodes. `at` converts a time of the recording into one of the story. */
export function recordedNodesOf(
  recording: ImportedRecording,
  changes: readonly PodChange[],
  options: ImportNodeOptions,
  at: (atMs: number) => string,
): RecordedNodes {
  if (recording.nodes.size > 0 && options.count === undefined && options.capacity === undefined) {
    const workers = playedNodes(recording);
    if (workers.length > 0 && recording.isDump) return nodesOfDump(recording, workers);
    if (workers.length > 0) return replayNodes(workers, recording.fromMs + initialNodesMs, at);
  }
  const zones = needZones(changes) ? { zones: ['zone-a', 'zone-b', 'zone-c'] } : {};
  return { groups: nodeGroupsFor(changes, options), ...zones, steps: [], areRecorded: false };
}

/** Returns the nodes that take part. All others are named as left out. */
function playedNodes({ nodes, skipped, fromMs, toMs }: ImportedRecording): RecordedNode[] {
  return [...nodes.values()].filter(({ node }) => {
    // In a recording, a node that was down at the end may have run pods before.
    const isDown = fromMs === toMs && !wasReady(node);
    const why = isControlPlaneOnly(node)
      ? 'because the control plane runs on separate machines here'
      : isDown
        ? 'because it was not ready'
        : '';
    if (why !== '') skipped.add(why, `Node ${node.metadata.name}`);
    return why === '';
  });
}

function nodesOfDump(recording: ImportedRecording, workers: readonly RecordedNode[]): RecordedNodes {
  const { versions, skipped } = recording;
  const taken = staticPodRequests(recording);
  const members = workers.map(({ node }) => ({
    node,
    group: withLessRoom(nodeGroupOf(node), taken.get(node.metadata.name)),
  }));
  const { groups, steps, droppedLabels } = groupIntoPools(members, selectedNodeLabels(versions), cordonTime);
  for (const [key, count] of droppedLabels)
    skipped.add('because they differ between the nodes of a group, and no pod selects them', `labels ${key}`, count);
  return { groups, steps, areRecorded: true };
}

/** Returns a group whose nodes lack what others take of them. */
function withLessRoom(group: NodeGroup, taken: Readonly<Record<string, number>> = {}): NodeGroup {
  const { capacity } = group;
  if (capacity === undefined || Object.keys(taken).length === 0) return group;
  const left = Object.entries(capacity).map(([name, size]): [string, string] => {
    const used = taken[name] ?? 0;
    const rest = Math.max(0, (amountsOf({ [name]: size })[name] ?? 0) - used);
    if (used === 0) return [name, size];
    return [name, name === 'cpu' ? `${rest}m` : name === 'memory' ? `${Math.floor(rest / 1024)}Ki` : String(rest)];
  });
  return { ...group, capacity: Object.fromEntries(left) };
}

function replayNodes(workers: readonly RecordedNode[], untilMs: number, at: (atMs: number) => string): RecordedNodes {
  const groupKey = (one: RecordedNode) => JSON.stringify(nodeGroupOf(one.node));
  const first = workers.filter(({ fromMs }) => fromMs <= untilMs).sort((a, b) => (groupKey(a) < groupKey(b) ? -1 : 1));
  const later = workers.filter(({ fromMs }) => fromMs > untilMs).sort((a, b) => a.fromMs - b.fromMs);
  // Nodes are numbered in the order in which they join.
  const joins = later.map(({ node, fromMs }) => ({ atMs: fromMs, steps: [{ join: nodeGroupOf(node) }] }));
  const removals = [...first, ...later].flatMap(({ untilMs }, i) => {
    const name = `node-${i + 1}`;
    return untilMs === undefined
      ? []
      : [{ atMs: untilMs, steps: [{ crash: { node: name } }, { delete: `node/${name}` }] }];
  });
  const cordons = first.flatMap(({ node }, i): Step[] =>
    node.spec?.unschedulable === true ? [{ at: cordonTime, cordon: `node-${i + 1}` }] : [],
  );
  const changes = [...joins, ...removals].sort((a, b) => a.atMs - b.atMs);
  const steps = changes.flatMap(({ atMs, steps }) => steps.map((step): Step => ({ at: at(atMs), ...step })));
  return {
    groups: mergeGroups(first.map(({ node }) => nodeGroupOf(node))),
    steps: [...cordons, ...steps],
    areRecorded: true,
  };
}

/** Merges adjacent groups that are alike. */
function mergeGroups(groups: readonly NodeGroup[]): NodeGroup[] {
  const all: NodeGroup[] = [];
  for (const group of groups) {
    const last = all.at(-1);
    const isLike = last !== undefined && JSON.stringify({ ...last, count: 1 }) === JSON.stringify(group);
    if (isLike) all[all.length - 1] = { ...last, count: last.count + 1 };
    else all.push(group);
  }
  return all;
}

const zoneKey = 'topology.kubernetes.io/zone';
const controlPlaneKeys: readonly string[] = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];

/** What each kubelet here keeps free, as `--eviction-hard=memory.available<100Mi`. */
const reservedMemory = 100 * 2 ** 20;

/** Returns a group of one node that is like a recorded node. */
function nodeGroupOf(node: Node): NodeGroup {
  const { metadata, spec } = node;
  const { [zoneKey]: zone, ...labels } = metadata.labels ?? {};
  const own = Object.entries(labels).filter(([key]) => !/^(beta\.)?kubernetes\.io\/|^failure-domain\.beta/.test(key));
  const taints = (spec?.taints ?? []).filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
  const capacity = capacityOf(node);
  return {
    count: 1,
    ...(capacity.length > 0 && { capacity: Object.fromEntries(capacity) }),
    ...(own.length > 0 && { labels: Object.fromEntries(own) }),
    ...(taints.length > 0 && { taints: taints as NonNullable<NodeGroup['taints']> }),
    ...(zone !== undefined && { zones: [zone] }),
  };
}

/** Returns the capacity with which pods can use as much as on the recorded node, whatever it reserves for itself. */
function capacityOf({ status }: Node): [string, string][] {
  const { capacity = {}, allocatable = {} } = status ?? {};
  return Object.entries(capacity).flatMap(([name, amount]): [string, string][] => {
    const usable = allocatable[name];
    const isReserved = usable !== undefined && name !== 'ephemeral-storage' && name !== 'memory';
    const size = name === 'memory' ? memoryFor(amount, usable) : isReserved ? usable : amount;
    return String(size) === '0' ? [] : [[name, String(size)]];
  });
}

function memoryFor(capacity: string, usable: string | undefined): string {
  const bytesOf = (memory: string) => amountsOf({ memory }).memory ?? 0;
  if (usable === undefined || bytesOf(usable) + reservedMemory >= bytesOf(capacity)) return capacity;
  return `${Math.floor((bytesOf(usable) + reservedMemory) / 1024)}Ki`;
}

/** Returns whether a node only runs the control plane. On a small cluster it may run pods of users too. */
function isControlPlaneOnly({ metadata, spec }: Node): boolean {
  const isControlPlane = controlPlaneKeys.some((key) => key in (metadata.labels ?? {}));
  return isControlPlane && (spec?.taints ?? []).some(({ key }) => controlPlaneKeys.includes(key));
}

/** Returns whether a node was ready, as far as its status says so. */
export function wasReady({ status }: Node): boolean {
  return (status?.conditions ?? []).every(({ type, status }) => type !== 'Ready' || status === 'True');
}
