/** The node that each group would add, with the pods that run on every new node. */

import { isMirror } from '../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { CloudNodeGroupStatus as NodeGroup } from '../../../protocol/messages/cloud.ts';
import type { DaemonSet, Node, Pod, Taint } from '../../../protocol/objects.ts';
import { newPod } from '../../control-plane/controller-manager/daemonset/daemon-pod.ts';
import { nodeFitFor } from '../../control-plane/controller-manager/daemonset/node-fit.ts';
import { allocatableOf, nodeLabels } from '../../node/kubelet/node-status.ts';
import { groupMachine, zoneAt } from '../cloud/group-machine.ts';
import { kindOf } from '../gpus/drivers.ts';
import { gpuDriverOf } from '../gpus/flags.ts';
import { slicesFor, slicesOn } from './devices.ts';
import type { ClusterAutoscalerConfig } from './flags.ts';
import { readinessOf } from './readiness.ts';
import { candidateOf, type NewNode, type Snapshot } from './snapshot.ts';
import type { ClusterAutoscalerInput, NodeTemplate } from './state.ts';

export const deletionTaint = 'ToBeDeletedByClusterAutoscaler';
export const candidateTaint = 'DeletionCandidateOfClusterAutoscaler';

/** Taints that a node has for a while only. A new one is judged without them. */
const passingTaints = new Set([
  deletionTaint,
  candidateTaint,
  ...['not-ready', 'unreachable', 'unschedulable', 'memory-pressure', 'disk-pressure'].map((one) => condition(one)),
  ...['network-unavailable', 'pid-pressure'].map(condition),
  'node.cloudprovider.kubernetes.io/uninitialized',
  'node.cloudprovider.kubernetes.io/shutdown',
  'cloud.google.com/impending-node-termination',
  'NodeWithImpairedVolumes',
]);
const passingPrefix = /^(?:ignore|startup|status)-taint\.cluster-autoscaler\.kubernetes\.io\//;

function condition(name: string): string {
  return `node.kubernetes.io/${name}`;
}

/** Returns whether a DaemonSet owns a pod. */
export function isDaemonPod(pod: Pod): boolean {
  return (
    controllerOf(pod)?.kind === 'DaemonSet' ||
    pod.metadata.annotations?.['cluster-autoscaler.kubernetes.io/daemonset-pod'] === 'true'
  );
}

/** A node has to be ready for this long before it stands for others. */
const stableMs = 60_000;

function isExample(node: Node, nowMs: number): boolean {
  const { isReady, sinceMs } = readinessOf(node);
  const taints = node.spec?.taints ?? [];
  const isStable = isReady && sinceMs + stableMs < nowMs;
  return isStable && node.spec?.unschedulable !== true && !taints.some(({ key }) => key === deletionTaint);
}

/**
 * Returns the template of each group: a ready node of it, else the last one known, else what the cloud says. `known`
 * keeps examples for times without any.
 */
export function templatesOf(
  { cache, devices }: Snapshot,
  groups: readonly { group: NodeGroup; nodes: readonly Node[] }[],
  sets: readonly DaemonSet[],
  known: Map<string, NodeTemplate>,
  input: ClusterAutoscalerInput,
  nowMs: number,
): Map<string, NodeTemplate> {
  const { config } = input;
  const templates = new Map<string, NodeTemplate>();
  for (const { group, nodes } of groups) {
    const example = nodes.find((node) => isExample(node, nowMs));
    if (example !== undefined) {
      const pods = [...(cache.nodes.get(example.metadata.name)?.pods.values() ?? [])].map(({ pod }) => pod);
      const slices = slicesOn(devices, example.metadata.name);
      known.set(
        group.name,
        makeTemplate({ node: example, slices }, group.name, pods, sets, config, config['force-ds']),
      );
    }
    const template =
      known.get(group.name) ?? makeTemplate(firstNodeOf(group, input), group.name, [], sets, config, true);
    templates.set(group.name, template);
  }
  for (const name of known.keys()) if (!templates.has(name)) known.delete(name);
  return templates;
}

/** Returns the Node that the first machine of a group will register, and the slices that its driver will publish. */
export function firstNodeOf(group: NodeGroup, input: ClusterAutoscalerInput): NewNode {
  const { name, node } = group;
  const config = { ...groupMachine(group, name, zoneAt(group, 0)), address: '' };
  const { amounts, slices } = gpusOf(group, input);
  const allocatable = { ...allocatableOf(config, input.kubelet), ...amounts };
  const status = { capacity: { ...node.capacity, ...amounts }, allocatable };
  const metadata = { name, labels: nodeLabels(config) };
  return { node: { apiVersion: 'v1', kind: 'Node', metadata, spec: { taints: [...node.taints] }, status }, slices };
}

/** Returns the GPUs of a group's machines as their driver offers them: as an extended resource, or in slices. */
function gpusOf({ name, node: { gpus } }: NodeGroup, { gpuDriver }: ClusterAutoscalerInput) {
  if (gpus === undefined || gpuDriver === undefined) return { amounts: {}, slices: [] };
  const driver = gpuDriverOf(gpus, gpuDriver);
  const kind = kindOf(driver);
  const resource = kind.resourceOf?.(driver);
  if (resource !== undefined) return { amounts: { [resource]: String(gpus.count) }, slices: [] };
  const contents = kind.slicesOf(driver, name, new Map());
  const pool = { name, generation: 1, resourceSliceCount: contents.length };
  const slices = contents.map((content, i) => ({
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceSlice',
    metadata: { name: `${name}-${i}` },
    spec: { driver: kind.nameOf(driver), nodeName: name, pool, ...content },
  }));
  return { amounts: {}, slices: slices as ResourceSlice[] };
}

function makeTemplate(
  example: NewNode,
  group: string,
  pods: readonly Pod[],
  sets: readonly DaemonSet[],
  config: ClusterAutoscalerConfig,
  addsDaemons: boolean,
): NodeTemplate {
  const ignored = [...config['startup-taint'], ...config['status-taint']];
  const isLasting = ({ key }: Taint) => !passingTaints.has(key) && !passingPrefix.test(key) && !ignored.includes(key);
  const { slices = [] } = example;
  const spec = { ...example.node.spec, taints: (example.node.spec?.taints ?? []).filter(isLasting) };
  if (config['scale-from-unschedulable']) spec.unschedulable = false;
  const name = `template-node-for-${group}`;
  const node = renamed({ ...example.node, spec }, name);
  const staying = pods.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const running = new Set(staying.map((pod) => controllerOf(pod)?.uid));
  const missing = sets.filter((set) => {
    if (running.has(set.metadata.uid) || !nodeFitFor(set)(node).isDue) return false;
    return addsDaemons || set.spec.template.spec?.priorityClassName === 'system-node-critical';
  });
  const daemons = missing.map((set) => {
    const pod = newPod(set, name, '');
    return { ...pod, metadata: { ...pod.metadata, name: `${set.metadata.name}-pod` } };
  });
  const first = [...staying.filter((pod) => isMirror(pod) || isDaemonPod(pod)), ...daemons];
  return { node, pods: first.map((pod) => candidateOf(pod)), ...(slices.length > 0 && { slices }) };
}

/** Returns a copy of a node with another name. */
function renamed(node: Node, name: string): Node {
  const labels = { ...node.metadata.labels, 'kubernetes.io/hostname': name };
  return { ...node, metadata: { ...node.metadata, name, labels } };
}

/** Returns a new node of a template with its pods and devices. `suffix` tells it from others. */
export function newNodeOf({ node, pods, slices = [] }: NodeTemplate, suffix: string): NewNode {
  const name = `${node.metadata.name}-${suffix}`;
  const ownPods = pods.map((pod) => ({ ...pod, key: `${pod.key}-${suffix}` }));
  return { node: renamed(node, name), pods: ownPods, slices: slicesFor(slices, name) };
}
