/** The specification of a cluster: its nodes, control plane, component settings and image registry. */

import type { RegistryImage } from '../protocol/container-program.ts';
import type { CloudNodeGroup } from '../protocol/messages/cloud.ts';
import { hostnameLabel, type NodeCapacity, type NodeConfig, troubleTaint } from '../protocol/node-config.ts';
import { readGpus } from '../protocol/node-gpus.ts';
import type { AddonModule } from '../runtimes/modules/addon-module.ts';
import type { CertificateEnds } from './certificates/certificates.ts';
import type { Settings } from './components.ts';

/** How many replicas of each control-plane component run; replica i of each runs on the machine `master-<i>`. */
export interface ControlPlane {
  etcd: number;
  apiserver: number;
  scheduler: number;
  'controller-manager': number;
  dns: number;
}

/** The specification of a cluster that can be started. */
export interface ClusterSpec {
  /** The first token of all its subjects. */
  name: string;
  nodes: readonly NodeConfig[];
  controlPlane: ControlPlane;
  settings: Settings;
  /** The version of Kubernetes that all components begin with; by default the newest. */
  version?: string;
  /** The registry's catalogue. Other images can be pulled too; their containers serve the ports that they declare. */
  images: readonly RegistryImage[];
  /** Zones that the machines of the control plane are spread over; by default all are in one zone. */
  masterZones?: readonly string[];
  /** The node groups of the cloud, from which machines can be ordered while the cluster runs. */
  nodeGroups?: readonly CloudNodeGroup[];
  /** When certificates end that end during the run. */
  certificates?: CertificateEnds;
  /** Whether metrics-server polls all kubelets from the start; by default it begins at the first request to it. */
  metricsServer?: boolean;
  /** Whether messages that only repeat are left out while nothing disturbs the cluster. */
  fastForward?: boolean;
  /** The user's modules with add-ons. */
  addons?: readonly AddonModule[];
}

/** Returns how many machines the node groups of a cluster can have together. */
export function groupMachinesMax({ nodeGroups = [] }: Pick<ClusterSpec, 'nodeGroups'>): number {
  return nodeGroups.reduce((sum, { maxSize }) => sum + maxSize, 0);
}

/** A group of equal nodes, as a story or a command line describes it. */
export interface NodeGroup {
  /** How many nodes. Their names are `<prefix><number>`, counted from 1 over all groups with that prefix. */
  count: number;
  /** The names of its first nodes, in place of those. */
  names?: readonly string[];
  /** `node-` by default. */
  prefix?: string;
  /** Quantities; by default a machine with 4 cores, 8 GiB and room for 110 pods. */
  capacity?: Readonly<Record<string, string>>;
  /** Their GPUs, such as `8 × h100`; none by default. */
  gpus?: string;
  /** Whether they are hollow nodes. A story turns this into their label. */
  hollow?: boolean;
  labels?: Record<string, string>;
  taints?: NodeConfig['taints'];
  /** The zones that the nodes are assigned to in turn. */
  zones?: readonly string[];
  /** Pod manifests in the static pod folder of each node, by file name. */
  staticPods?: NodeConfig['staticPods'];
}

/**
 * One replica of everything, as in kubeadm's first control-plane node, and two of DNS, as in its CoreDNS Deployment.
 */
export const singleControlPlane: ControlPlane = {
  etcd: 1,
  apiserver: 1,
  scheduler: 1,
  'controller-manager': 1,
  dns: 2,
};

/** The capacity of a node by default. */
export const defaultCapacity: NodeCapacity = {
  cpu: '4',
  memory: '8Gi',
  pods: '110',
  'ephemeral-storage': '100Gi',
};

/** Returns the nodes of all groups in order, each with a name and an address. */
export function nodesOf(groups: readonly NodeGroup[]): NodeConfig[] {
  const nodes: NodeConfig[] = [];
  const counted = new Map<string, number>();
  const given = new Set(groups.flatMap(({ names = [] }) => names));
  for (const group of groups) {
    const prefix = group.prefix ?? 'node-';
    for (let i = 0; i < group.count; i++) {
      let name = group.names?.[i];
      while (name === undefined) {
        const number = (counted.get(prefix) ?? 0) + 1;
        counted.set(prefix, number);
        if (!given.has(`${prefix}${number}`)) name = `${prefix}${number}`;
      }
      nodes.push(nodeOfGroup(group, name, nodes.length, i));
    }
  }
  return nodes;
}

/**
 * Returns one node of a group. `index` is its position in the cluster, `place` its position in the group, both from 0.
 */
export function nodeOfGroup(group: NodeGroup, name: string, index: number, place: number): NodeConfig {
  const zone = group.zones?.[place % group.zones.length];
  const gpus = readGpus(group.gpus);
  return {
    name,
    address: nodeAddressOf(index),
    labels: group.labels ?? {},
    taints: group.taints ?? [],
    capacity: { ...defaultCapacity, ...group.capacity },
    ...(gpus === undefined ? {} : { gpus }),
    ...(zone === undefined ? {} : { zone }),
    ...(group.staticPods === undefined ? {} : { staticPods: group.staticPods }),
  };
}

/** Returns the description of a machine without the labels and taints that its replacement would not have. */
export function newMachineLike<Machine extends Pick<NodeGroup, 'labels' | 'taints'>>(
  machine: Machine,
  name?: string,
): Machine {
  const { labels, taints } = machine;
  const kept = Object.entries(labels ?? {}).filter(([key, value]) => key !== hostnameLabel && value !== name);
  return {
    ...machine,
    ...(labels && { labels: Object.fromEntries(kept) }),
    ...(taints && { taints: taints.filter(({ key }) => key !== troubleTaint) }),
  };
}

/** The name of a cluster that its story does not name. */
export const defaultClusterName = 'c';

/** The most nodes of a cluster, and the most full ones that a story starts. */
export const nodesMax = 120_000;
export const fullNodesMax = 65_000;

/** The number of addresses in 172.18.0.0/16. Those after it belong to the cloud, so further nodes are in 100.64.0.0/16. */
const firstAddresses = 65_533;

/** Returns the address of the n-th node, counted from 0. */
export function nodeAddressOf(index: number): string {
  const host = (index % firstAddresses) + 2; // .0 is the network address, .1 the gateway
  return `${index < firstAddresses ? '172.18' : '100.64'}.${host >> 8}.${host & 0xff}`;
}

/** Returns how many replicas a component of the control plane has. An add-on that replaces none has its `own` number. */
export function replicaCountOf(controlPlane: ControlPlane, token: string, own = 1): number {
  const counts: Partial<Record<string, number>> = { ...controlPlane };
  return counts[token] ?? own;
}
