/** The configuration with which a machine joins the cluster as a node. */

import type { NodeGpus } from './node-gpus.ts';
import type { Pod, Taint } from './objects.ts';

/** The label with the name of a node's group. */
export const groupLabel = 'troupe/node-group';

/** The label with the name of a node's machine. */
export const hostnameLabel = 'kubernetes.io/hostname';

/** The taint of a node that took no new pods in the snapshot of a real cluster, for a reason that ends with its machine. */
export const troubleTaint = 'troupe/unavailable';

/** The resources of a node, as quantities. */
export interface NodeCapacity {
  cpu: string;
  memory: string;
  pods: string;
  'ephemeral-storage': string;
  /** Extended resources, such as `example.com/gpu`. */
  [resource: string]: string;
}

/** A machine: its name, address and resources, and the settings of its kubelet. */
export interface NodeConfig {
  name: string;
  /** Its InternalIP. */
  address: string;
  /** As kubelet's `--node-labels`. The well-known labels (hostname, os, arch, zone) are added. */
  labels: Readonly<Record<string, string>>;
  /** As kubelet's `--register-with-taints`. */
  taints: readonly Taint[];
  capacity: NodeCapacity;
  /** The part of the capacity that pods cannot use, as `--system-reserved` and `--kube-reserved`. */
  systemReserved?: Readonly<Partial<NodeCapacity>>;
  kubeReserved?: Readonly<Partial<NodeCapacity>>;
  /** What pods can use of the capacity. By default it is computed from the reservations and eviction thresholds. */
  allocatable?: Readonly<Record<string, string>>;
  /** The images that its status lists besides those that it has pulled. */
  images?: readonly { names: string[]; sizeBytes: number }[];
  /** Its GPUs, which have a driver on the node. */
  gpus?: NodeGpus;
  /** The failure domain, for the label `topology.kubernetes.io/zone`. */
  zone?: string;
  /** Static pod manifests by file name. They are added to the manifest folder when the machine first starts. */
  staticPods?: Readonly<Record<string, Pod>>;
}
