/** The scheduler's data about one node: its resources, and what its pods use, including assumed ones. */

import { ownField } from '../../../protocol/copy-object.ts';
import { amountsOf } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isHardTaint } from '../../../protocol/kubernetes/selectors/tolerations.ts';
import type { Node, Pod, Taint } from '../../../protocol/objects.ts';
import { hostnameLabel, zoneLabel } from './labels.ts';
import { addAmounts, noAmounts, type PodRequirements, type ResourceTotals, totalsOf } from './pod-requirements.ts';

/** A pod on a node. */
export interface PodInfo {
  readonly key: string;
  readonly uid: string;
  pod: Pod;
  readonly needs: PodRequirements;
  readonly node: string;
  /** Whether this scheduler placed the pod here and the API server has not confirmed it yet. */
  isAssumed: boolean;
}

/** A node with its pods. `node` is undefined if pods are bound to it but the node itself is unknown. */
export interface NodeInfo {
  readonly name: string;
  /** The node's place in the order of the search. Only a known node has one. */
  place: number;
  node: Node | undefined;
  /** The two labels used for spreading, stored separately because they are read most often. */
  hostname: string | undefined;
  zone: string | undefined;
  allocatable: ResourceTotals;
  maxPods: number;
  readonly requested: ResourceTotals;
  nonZeroMilliCpu: number;
  nonZeroMemory: number;
  readonly pods: Map<string, PodInfo>;
  /** The used addresses by `protocol/port`, and how often each is used. */
  readonly ports: Map<string, Map<string, number>>;
  isCordoned: boolean;
  /** The taints that keep pods away (NoSchedule, NoExecute), and those that only lower the score. */
  hardTaints: readonly Taint[];
  softTaints: readonly Taint[];
}

const noTaints: readonly Taint[] = [];

/** Makes the entry of a node of which only the name is known. */
export function makeNodeInfo(name: string): NodeInfo {
  return {
    name,
    place: -1,
    node: undefined,
    hostname: undefined,
    zone: undefined,
    allocatable: noAmounts(),
    maxPods: 0,
    requested: noAmounts(),
    nonZeroMilliCpu: 0,
    nonZeroMemory: 0,
    pods: new Map(),
    ports: new Map(),
    isCordoned: false,
    hardTaints: noTaints,
    softTaints: noTaints,
  };
}

/** Updates the entry with the latest version of the node. */
export function updateNodeInfo(entry: NodeInfo, node: Node): void {
  const old = entry.node;
  entry.node = node;
  entry.hostname = node.metadata.labels?.[hostnameLabel];
  entry.zone = node.metadata.labels?.[zoneLabel];
  if (old === undefined || old.status?.allocatable !== node.status?.allocatable) {
    entry.allocatable = totalsOf(amountsOf(node.status?.allocatable));
    entry.maxPods = Number(node.status?.allocatable?.pods ?? 0);
  }
  entry.isCordoned = node.spec?.unschedulable === true;
  const taints = node.spec?.taints ?? noTaints;
  entry.hardTaints = taints.length === 0 ? noTaints : taints.filter(isHardTaint);
  entry.softTaints = taints.length === 0 ? noTaints : taints.filter((taint) => !isHardTaint(taint));
}

/** Removes the node from its entry. Its pods stay. */
export function clearNodeInfo(entry: NodeInfo): void {
  entry.node = undefined;
  entry.hostname = undefined;
  entry.zone = undefined;
  entry.isCordoned = false;
  entry.hardTaints = noTaints;
  entry.softTaints = noTaints;
}

/** Returns the value of a node label, or undefined if the node is unknown or lacks the label. */
export function labelOf(entry: NodeInfo, key: string): string | undefined {
  if (key === hostnameLabel) return entry.hostname;
  if (key === zoneLabel) return entry.zone;
  return ownField(entry.node?.metadata.labels, key);
}

/** Adds a pod to a node, and updates the used resources. */
export function addToNodeInfo(entry: NodeInfo, pod: PodInfo): void {
  entry.pods.set(pod.key, pod);
  addRequests(entry, pod.needs, 1);
}

/** Removes a pod from a node, and updates the used resources. */
export function removeFromNodeInfo(entry: NodeInfo, pod: PodInfo): void {
  if (entry.pods.delete(pod.key)) addRequests(entry, pod.needs, -1);
}

function addRequests(entry: NodeInfo, needs: PodRequirements, sign: 1 | -1): void {
  addAmounts(entry.requested, needs.requests, sign);
  entry.nonZeroMilliCpu += sign * needs.nonZeroMilliCpu;
  entry.nonZeroMemory += sign * needs.nonZeroMemory;
  for (const { ip, protocol, port } of needs.hostPorts) {
    const key = `${protocol}/${port}`;
    const taken = entry.ports.get(key) ?? new Map<string, number>();
    const count = (taken.get(ip) ?? 0) + sign;
    if (count > 0) taken.set(ip, count);
    else taken.delete(ip);
    if (taken.size > 0) entry.ports.set(key, taken);
    else entry.ports.delete(key);
  }
}
