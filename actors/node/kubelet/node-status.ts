/** The Node object as the kubelet reports it: capacity, addresses and conditions. */

import { formatDuration } from '../../../protocol/flags.ts';
import { conditionOf } from '../../../protocol/kubernetes/conditions.ts';
import { amountsOf, type ResourceAmounts } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import {
  byteCount,
  canonicalQuantity,
  formatQuantity,
  parseQuantity,
  type Quantity,
  subtractQuantities,
} from '../../../protocol/kubernetes/quantity.ts';
import { memoizeByObject, memoizeByPair } from '../../../protocol/memoize.ts';
import type { EvictionSignal, RuntimeCondition } from '../../../protocol/messages/cri.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import { gpuLabels } from '../../../protocol/node-gpus.ts';
import type { Node, NodeCondition } from '../../../protocol/objects.ts';
import { isBefore, releaseOf } from '../../../protocol/versions.ts';
import type { NodeImage } from '../runtime/image-list.ts';
import { configHash } from './config-hash.ts';
import type { DeviceCount } from './devices/assigned-devices.ts';
import { type Pressure, pressures } from './eviction/signals.ts';
import { formatAmount, thresholdsOf } from './eviction/thresholds.ts';
import type { KubeletConfig } from './flags.ts';

/** The state of the container runtime: whether it answers, its version, and whether pods can get addresses. */
export interface RuntimeView {
  state: 'unknown' | 'up' | 'down';
  version: string;
  network: RuntimeCondition | undefined;
  /** The time since the last list of containers, once that is too long. */
  unlistedMs?: number;
  isShuttingDown?: true;
}

/** The facts that a node's status is made from. */
export interface NodeFacts {
  node: NodeConfig;
  config: KubeletConfig;
  runtime: RuntimeView;
  pressures: readonly Pressure[];
  /** The conditions reported before. A condition that did not change keeps its time. */
  before: readonly NodeCondition[];
  now: string;
  /** The number of times that the machine has booted. */
  boot: number;
  images: readonly NodeImage[];
  /** The kubelet's version; by default the newest. */
  version?: string | undefined;
  /** The devices of plugins, by resource. */
  devices?: Readonly<Record<string, DeviceCount>>;
}

type Quantities = Readonly<Record<string, string | undefined>>;

/** Returns the machine's capacity in canonical form. */
const capacityOf = memoizeByObject(
  ({ capacity }: NodeConfig): Record<string, string> =>
    Object.fromEntries(Object.entries(capacity).map(([name, amount]) => [name, canonicalQuantity(amount)])),
);

/** Returns what the scheduler can give to pods: their limit without the hard eviction thresholds and the huge pages. */
export const allocatableOf = memoizeByPair(
  (node: NodeConfig, config: KubeletConfig): Readonly<Record<string, string>> => {
    const hugePages = Object.entries(node.capacity).flatMap(([name, memory]) =>
      name.startsWith('hugepages-') ? { memory } : [],
    );
    const computed = subtract(node, [...reservationsOf(node, config), evictionReserve(node, config), ...hugePages]);
    return node.allocatable === undefined ? computed : { ...computed, ...node.allocatable };
  },
);

/** Returns the bytes of memory that all pods together can use: the limit of their control group. */
export function podsMemoryBytes(node: NodeConfig, config: KubeletConfig): number {
  return byteCount(subtract(node, reservationsOf(node, config)).memory ?? '0');
}

function reservationsOf(node: NodeConfig, config: KubeletConfig): Quantities[] {
  return [node.systemReserved ?? {}, node.kubeReserved ?? {}, config['system-reserved'], config['kube-reserved']];
}

function subtract(node: NodeConfig, reserved: readonly Quantities[]): Record<string, string> {
  const entries = Object.entries(node.capacity).map(([name, amount]) => {
    let left = parseQuantity(amount);
    for (const one of reserved) if (one[name] !== undefined) left = subtractQuantities(left, parseQuantity(one[name]));
    return [name, formatQuantity(atLeastZero(left))];
  });
  return Object.fromEntries(entries);
}

function atLeastZero(quantity: Quantity): Quantity {
  return quantity.nano < 0n ? { ...quantity, nano: 0n } : quantity;
}

/** Returns what is kept free of pods, so that they are not evicted as soon as they use what they request. */
function evictionReserve({ capacity }: NodeConfig, config: KubeletConfig): Quantities {
  const hard = thresholdsOf(config).filter(({ graceMs }) => graceMs === 0);
  const reserve = (name: EvictionSignal, total: string) => {
    const threshold = hard.find(({ signal }) => signal === name);
    return threshold === undefined ? '0' : formatAmount(threshold.amount, byteCount(total));
  };
  return {
    memory: reserve('memory.available', capacity.memory),
    'ephemeral-storage': reserve('nodefs.available', capacity['ephemeral-storage']),
  };
}

function architectureOf(labels: NodeConfig['labels']): string {
  return labels['kubernetes.io/arch'] ?? 'amd64';
}

/** Returns the labels that a kubelet sets on its node. Configured labels take precedence. */
export function nodeLabels({ name, labels, zone, gpus }: NodeConfig): Record<string, string> {
  return {
    'beta.kubernetes.io/arch': architectureOf(labels),
    'beta.kubernetes.io/os': 'linux',
    'kubernetes.io/arch': architectureOf(labels),
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
    ...(zone === undefined ? {} : { 'topology.kubernetes.io/zone': zone }),
    ...(gpus === undefined ? {} : gpuLabels(gpus)),
    ...labels,
  };
}

/** Returns the Node object that the kubelet registers. */
export function makeNode(facts: NodeFacts): Node {
  const { name, taints } = facts.node;
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: nodeLabels(facts.node),
      annotations: { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' },
    },
    spec: taints.length === 0 ? {} : { taints: [...taints] },
    status: makeNodeStatus(facts),
  };
}

/** The ways in which containerd starts containers: its default, and the same by its name. */
const runtimeHandlers = ['', 'runc'].map((name) => ({
  name,
  features: { recursiveReadOnlyMounts: true, userNamespaces: true },
}));

/** Returns the capacity of the machine and its devices, and what of it is allocatable. */
export function ownResources({ node, config, devices = {} }: Pick<NodeFacts, 'node' | 'config' | 'devices'>) {
  const numbersOf = (which: keyof DeviceCount) =>
    Object.fromEntries(Object.entries(devices).map(([resource, count]) => [resource, String(count[which])]));
  return {
    capacity: { ...capacityOf(node), ...numbersOf('capacity') },
    allocatable: { ...allocatableOf(node, config), ...numbersOf('allocatable') },
  };
}

/** Returns the node's status. */
export function makeNodeStatus(facts: NodeFacts): NonNullable<Node['status']> {
  const { node, runtime, images, version } = facts;
  const kubeletVersion = releaseOf(version);
  return {
    addresses: [
      { type: 'InternalIP', address: node.address },
      { type: 'Hostname', address: node.name },
    ],
    ...ownResources(facts),
    conditions: setTransitionTimes(findNodeConditions(facts.runtime, facts.pressures), facts.before, facts.now),
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    nodeInfo: {
      machineID: configHash(node.name),
      systemUUID: uuid(configHash([node.name, 'system'])),
      bootID: bootId(node.name, facts.boot),
      kernelVersion: '6.1.0',
      osImage: 'Debian GNU/Linux 12 (bookworm)',
      containerRuntimeVersion: runtime.version || 'containerd://Unknown',
      kubeletVersion,
      // Kubelets do not know it. Until 1.32 they report their own.
      kubeProxyVersion: isBefore(version, '1.33') ? kubeletVersion : '',
      operatingSystem: 'linux',
      architecture: architectureOf(node.labels),
    },
    features: { supplementalGroupsPolicy: true },
    runtimeHandlers,
    ...(images.length > 0 && { images: [...images] }),
  };
}

/** Returns the boot id, which is a different one after each boot of the machine. */
export function bootId(node: string, boot: number): string {
  return uuid(configHash([node, 'boot', boot]));
}

function uuid(hex: string): string {
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20, 32)].join('-');
}

/** A condition without its times. */
export type UndatedCondition = Pick<NodeCondition, 'type' | 'status' | 'reason' | 'message'>;

const makeCondition = (type: string, status: 'True' | 'False', reason: string, message: string): UndatedCondition => ({
  type,
  status,
  reason,
  message,
});

/** What the kubelet says of each resource that can be short: while it is, and while it is not. */
const pressureConditions: Readonly<Record<Pressure, readonly [UndatedCondition, UndatedCondition]>> = {
  MemoryPressure: [
    makeCondition(
      'MemoryPressure',
      'True',
      'KubeletHasInsufficientMemory',
      'kubelet has insufficient memory available',
    ),
    makeCondition('MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'),
  ],
  DiskPressure: [
    makeCondition('DiskPressure', 'True', 'KubeletHasDiskPressure', 'kubelet has disk pressure'),
    makeCondition('DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'),
  ],
  PIDPressure: [
    makeCondition('PIDPressure', 'True', 'KubeletHasInsufficientPID', 'kubelet has insufficient PID available'),
    makeCondition('PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'),
  ],
};
const ready = makeCondition('Ready', 'True', 'KubeletReady', 'kubelet is posting ready status');

/** Adds the times to conditions. A condition whose status did not change keeps its transition time. */
export function setTransitionTimes(
  undated: readonly UndatedCondition[],
  before: readonly NodeCondition[],
  now: string,
): NodeCondition[] {
  return undated.map((condition) => {
    const last = conditionOf(before, condition.type);
    const since = last?.status === condition.status ? last.lastTransitionTime : undefined;
    return { lastHeartbeatTime: now, lastTransitionTime: since ?? now, ...condition };
  });
}

/** Returns the node's conditions, in the kubelet's order and words. */
export function findNodeConditions(runtime: RuntimeView, present: readonly Pressure[]): UndatedCondition[] {
  const ofPressure = pressures.map((one) => pressureConditions[one][present.includes(one) ? 0 : 1]);
  return [...ofPressure, readyCondition(runtime)];
}

function readyCondition({ state, network, unlistedMs, isShuttingDown }: RuntimeView): UndatedCondition {
  const errors: string[] = [];
  if (state === 'unknown') errors.push('container runtime status check may not have completed yet');
  if (state === 'down') errors.push('container runtime is down');
  if (unlistedMs !== undefined)
    errors.push(`PLEG is not healthy: pleg was last seen active ${formatDuration(unlistedMs)} ago; threshold is 3m0s`);
  if (state === 'up' && network?.status !== true) {
    const { reason, message } = network ?? cniNotInitialized;
    errors.push(`container runtime network not ready: NetworkReady=false reason:${reason} message:${message}`);
  }
  if (isShuttingDown) errors.push('node is shutting down');
  if (errors.length === 0) return ready;
  const message = errors.length === 1 ? (errors[0] ?? '') : `[${errors.join(', ')}]`;
  return makeCondition('Ready', 'False', 'KubeletNotReady', message);
}

const cniNotInitialized = {
  reason: 'NetworkPluginNotReady',
  message: 'Network plugin returns error: cni plugin not initialized',
};

/** Returns the reason of the event about a changed condition, as in `Node n1 status is now: NodeReady`. */
export function conditionEvent({ type, status }: NodeCondition): string | undefined {
  const isTrue = status === 'True';
  switch (type) {
    case 'Ready':
      return isTrue ? 'NodeReady' : 'NodeNotReady';
    case 'MemoryPressure':
      return isTrue ? 'NodeHasInsufficientMemory' : 'NodeHasSufficientMemory';
    case 'DiskPressure':
      return isTrue ? 'NodeHasDiskPressure' : 'NodeHasNoDiskPressure';
    case 'PIDPressure':
      return isTrue ? 'NodeHasInsufficientPID' : 'NodeHasSufficientPID';
    default:
      return undefined;
  }
}

/** Returns what pods can use, as numbers. */
export function allocatableAmounts(node: NodeConfig, config: KubeletConfig): ResourceAmounts {
  return amountsOf(allocatableOf(node, config));
}
