/** A copy of the cluster on which placements are tried, with the cache and the filters of the scheduler itself. */

import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import {
  addPodToNode,
  makeCache,
  nodesInOrder,
  putNode,
  removeNode,
  removePodFromNode,
  type SchedulerCache,
} from '../../control-plane/scheduler/cache.ts';
import { deviceCycleOf } from '../../control-plane/scheduler/devices/device-cycle.ts';
import type { DeviceObjects } from '../../control-plane/scheduler/devices/device-objects.ts';
import type { NodeInfo, PodInfo } from '../../control-plane/scheduler/node-pods.ts';
import { makeOwners } from '../../control-plane/scheduler/owners.ts';
import {
  type FilterRefusal,
  type NodeFilter,
  type SchedulingContext,
  SchedulingError,
} from '../../control-plane/scheduler/plugin.ts';
import { type PodRequirements, podRequirementsOf } from '../../control-plane/scheduler/pod-requirements.ts';
import { preFilter, refusalOf } from '../../control-plane/scheduler/select-node.ts';
import type { StorageObjects } from '../../control-plane/scheduler/storage.ts';
import { addSlices, freeDevices, takeDevices } from './devices.ts';

/** A pod that looks for a place. Its key is unique in the snapshot. */
export interface Candidate {
  readonly key: string;
  readonly pod: Pod;
  readonly needs: PodRequirements;
}

/** A cluster that can be changed, and changed back. */
export interface Snapshot {
  readonly cache: SchedulerCache;
  readonly storage: StorageObjects;
  /** Undefined in a cluster without devices. */
  readonly devices: DeviceObjects | undefined;
  /** Where the last search ended: the next begins behind it. */
  last: number;
  /** What takes each change back. */
  readonly undo: (() => void)[];
}

/** The requirements of pods are parsed once: API objects never change. */
const parsed = new WeakMap<Pod, PodRequirements>();

/** Returns what the snapshot has to know of a pod. */
export function candidateOf(pod: Pod, key = objectKey(pod)): Candidate {
  const needs = parsed.get(pod) ?? podRequirementsOf(pod);
  parsed.set(pod, needs);
  return { key, pod, needs };
}

/** Makes a snapshot of nodes and the pods on them. */
export function makeSnapshot(
  nodes: Iterable<Node>,
  pods: Iterable<Pod>,
  namespaces: SchedulerCache['namespaceLabels'],
  storage: StorageObjects,
  devices?: DeviceObjects,
): Snapshot {
  const cache: SchedulerCache = { ...makeCache(), namespaceLabels: namespaces };
  const snapshot = { cache, storage, devices, last: 0, undo: [] };
  for (const node of nodes) putNode(cache, node);
  for (const pod of pods) {
    const node = pod.spec.nodeName || pod.status?.nominatedNodeName || '';
    if (cache.nodes.has(node)) addPodToNode(cache, infoOf(candidateOf(pod), node));
  }
  return snapshot;
}

function infoOf({ key, pod, needs }: Candidate, node: string): PodInfo {
  return { key, uid: pod.metadata.uid ?? '', pod, needs, node, isAssumed: true };
}

/** Takes back all changes after the first so many. */
export function revert({ undo }: Snapshot, length: number): void {
  while (undo.length > length) undo.pop()?.();
}

/** A node with its first pods and its devices. */
export interface NewNode {
  readonly node: Node;
  readonly pods?: readonly Candidate[];
  readonly slices?: readonly ResourceSlice[];
}

/** Adds a node, or replaces it, with more pods and devices on it. */
export function addNode(snapshot: Snapshot, { node, pods = [], slices = [] }: NewNode): void {
  const { cache, undo } = snapshot;
  const old = cache.nodes.get(node.metadata.name)?.node;
  putNode(cache, node);
  undo.push(() => (old === undefined ? removeNode(cache, node.metadata.name) : putNode(cache, old)));
  addSlices(snapshot, slices);
  for (const pod of pods) addPod(snapshot, pod, node.metadata.name);
}

/** Removes a node with its pods. */
export function takeNode(snapshot: Snapshot, name: string): void {
  const entry = snapshot.cache.nodes.get(name);
  if (entry?.node === undefined) return;
  const { node } = entry;
  for (const pod of [...entry.pods.values()]) takePod(snapshot, pod);
  removeNode(snapshot.cache, name);
  snapshot.undo.push(() => putNode(snapshot.cache, node));
}

/** Places a pod on a node on which it fits, and gives it the devices that it claims. */
export function placePod(snapshot: Snapshot, candidate: Candidate, node: string): void {
  addPod(snapshot, candidate, node);
  const cycle = candidate.pod.spec.resourceClaims?.length ? deviceCycleOf(contextOf(snapshot, candidate)) : undefined;
  if (cycle !== undefined) takeDevices(snapshot, cycle, candidate.pod, snapshot.cache.nodes.get(node)?.node as Node);
}

function addPod({ cache, undo }: Snapshot, pod: Candidate, node: string): void {
  const info = infoOf(pod, node);
  addPodToNode(cache, info);
  undo.push(() => removePodFromNode(cache, info));
}

/** Takes a pod from its node. */
export function takePod(snapshot: Snapshot, pod: PodInfo): void {
  const { cache, undo } = snapshot;
  removePodFromNode(cache, pod);
  undo.push(() => addPodToNode(cache, pod));
  freeDevices(snapshot, pod.pod);
}

function contextOf({ cache, storage, devices }: Snapshot, { pod, needs }: Candidate): SchedulingContext {
  const rest = { services: [], owners: makeOwners(), hardPodAffinityWeight: 1 };
  return { pod, needs, cache, storage, ...rest, ...(devices !== undefined && { devices }) };
}

function filtersFor(snapshot: Snapshot, candidate: Candidate): NodeFilter[] {
  nodesInOrder(snapshot.cache);
  const filters = preFilter(contextOf(snapshot, candidate));
  return snapshot.devices === undefined ? filters : filters.map(refusingOnError);
}

/** Returns a filter that refuses a node which it cannot judge, as where a selector of devices fails. */
function refusingOnError(filter: NodeFilter): NodeFilter {
  return (node, place) => {
    try {
      return filter(node, place);
    } catch (error) {
      if (!(error instanceof SchedulingError)) throw error;
      return { plugin: 'DynamicResources', reasons: [error.message], isResolvable: false };
    }
  };
}

/** Returns why a pod does not fit on a node; undefined if it fits. */
export function refusalOn(snapshot: Snapshot, pod: Candidate, node: string): FilterRefusal | undefined {
  return refusalOf(filtersFor(snapshot, pod), snapshot.cache.nodes.get(node) as NodeInfo);
}

/** Where pods found a place in earlier looks, by UID. They are tried there first, so that results stay the same. */
export interface PlacementHints {
  last: Map<string, string>;
  next: Map<string, string>;
}

/** Places a pod where it was the last time, or on the first node that it fits on. Returns the node's name. */
export function placeAgain(
  snapshot: Snapshot,
  pod: Candidate,
  hints: PlacementHints,
  isAcceptable: (name: string) => boolean = () => true,
): string | undefined {
  const uid = pod.pod.metadata.uid ?? pod.key;
  const hint = hints.next.get(uid) ?? hints.last.get(uid) ?? '';
  const isFree =
    snapshot.cache.nodes.get(hint)?.node !== undefined &&
    isAcceptable(hint) &&
    refusalOn(snapshot, pod, hint) === undefined;
  if (isFree) placePod(snapshot, pod, hint);
  const node = isFree ? hint : placeSomewhere(snapshot, pod, isAcceptable);
  if (node !== undefined) hints.next.set(uid, node);
  return node;
}

/** Places a pod on the first node that it fits on, behind that of the last pod. Returns the node's name. */
export function placeSomewhere(
  snapshot: Snapshot,
  pod: Candidate,
  isAcceptable: (name: string) => boolean = () => true,
): string | undefined {
  const filters = filtersFor(snapshot, pod);
  const nodes = [...snapshot.cache.nodes.values()].filter(({ node }) => node !== undefined);
  for (let i = 0; i < nodes.length; i++) {
    const place = (snapshot.last + 1 + i) % nodes.length;
    const node = nodes[place] as NodeInfo;
    if (node.isCordoned || !isAcceptable(node.name) || refusalOf(filters, node) !== undefined) continue;
    snapshot.last = place;
    placePod(snapshot, pod, node.name);
    return node.name;
  }
  return undefined;
}
