/** Nodes that somebody creates by the API, and that get a machine for it: which ones, and what their machine is like. */

import { ownField, setField } from '../copy-object.ts';
import type { NodeCapacity, NodeConfig } from '../node-config.ts';
import type { KubernetesObject, Node } from '../objects.ts';
import { canonicalQuantity, compareQuantities, parseQuantity } from './quantity.ts';

/** KWOK plays the Nodes with this annotation, and so do many programs that create Nodes for it. */
const kwokAnnotation = 'kwok.x-k8s.io/node';
/** Troupe's own annotation: `true`, or `false` for a Node that another program plays, such as KWOK itself. */
const machineAnnotation = 'troupe/machine';

/** The capacity of a Node that declares none, as KWOK has it. */
const kwokCapacity = { cpu: '1k', memory: '1Ti', pods: '1M', 'ephemeral-storage': '1Ti' };
/** What a machine has besides what its Node declares. */
const defaultCapacity: NodeCapacity = { cpu: '4', memory: '8Gi', pods: '110', 'ephemeral-storage': '100Gi' };

/** Returns whether a Node asks for a machine. */
export function declaresMachine({ metadata }: KubernetesObject): boolean {
  const { annotations } = metadata;
  const own = annotations?.[machineAnnotation];
  return own === undefined ? annotations?.[kwokAnnotation] === 'fake' : own === 'true';
}

/** A machine as a Node declares it, which may leave out its address. */
export type DeclaredMachine = Omit<NodeConfig, 'address'> & { address?: string };

/** Returns the machine that a Node declares. */
export function declaredMachine(node: Node): DeclaredMachine {
  const { name, labels = {}, annotations } = node.metadata;
  const { capacity = {}, allocatable = {}, addresses, images = [], nodeInfo } = node.status ?? {};
  const zone = labels['topology.kubernetes.io/zone'];
  const address = addresses?.find(({ type }) => type === 'InternalIP')?.address;
  const isEmpty = Object.keys(capacity).length + Object.keys(allocatable).length === 0;
  return {
    name,
    ...(address !== undefined && { address }),
    labels: nodeInfo?.architecture ? { 'kubernetes.io/arch': nodeInfo.architecture, ...labels } : labels,
    taints: node.spec?.taints ?? [],
    capacity:
      isEmpty && annotations?.[kwokAnnotation] !== undefined
        ? kwokCapacity
        : { ...defaultCapacity, ...largestOf(capacity, allocatable) },
    ...(Object.keys(allocatable).length > 0 && { allocatable: canonical(allocatable) }),
    ...(zone !== undefined && { zone }),
    ...(images.length > 0 && { images: images.map(({ names = [], sizeBytes = 0 }) => ({ names, sizeBytes })) }),
  };
}

type Quantities = Readonly<Record<string, string>>;

/** Returns the larger amount of each resource: some programs declare more for pods than the machine has. */
function largestOf(capacity: Quantities, allocatable: Quantities): Record<string, string> {
  const largest = canonical(capacity);
  for (const [name, amount] of Object.entries(canonical(allocatable))) {
    const before = ownField(largest, name);
    if (before === undefined || compareQuantities(parseQuantity(before), parseQuantity(amount)) < 0)
      setField(largest, name, amount);
  }
  return largest;
}

function canonical(amounts: Quantities): Record<string, string> {
  return Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, canonicalQuantity(amount)]));
}
