/**
 * The targets of faults, as data: whom a fault affects, and between whom.
 *
 * A story has the same fields, with selections that are made when a step runs. `parse-target.ts` reads a target that is
 * written as text. `match-targets.ts` finds the machines and processes that a target means.
 */

import type { ControlPlane } from '../cluster/cluster-spec.ts';
import { ownField } from '../protocol/copy-object.ts';
import type { Selector } from '../protocol/kubernetes/selectors/label-selectors.ts';
import { controlPlaneAddress, nodeAddress } from '../protocol/subjects.ts';

/** Control plane components, with their names in a cluster specification. */
export const controlPlaneComponents = {
  etcd: 'etcd',
  'kube-apiserver': 'apiserver',
  'kube-scheduler': 'scheduler',
  'kube-controller-manager': 'controller-manager',
  dns: 'dns',
} as const satisfies Record<string, keyof ControlPlane>;
export type ControlPlaneComponentName = keyof typeof controlPlaneComponents;

/** Components of every node, with the last part of their addresses. */
export const nodeComponents = {
  kubelet: 'kubelet',
  'kube-proxy': 'kube-proxy',
  'container-runtime': 'runtime',
  network: 'network',
} as const;
export type NodeComponentName = keyof typeof nodeComponents;

/** One or several machines. A node is any machine, also one of the control plane; `*` is everything. */
export type PlaceTarget = '*' | MachineTarget | { readonly zone: string } | { readonly host: string };
interface MachineTarget {
  readonly node: string;
  readonly component?: undefined;
}

/** The containers of a pod, or of all pods with some labels. */
export interface PodTarget {
  readonly pod: string | { readonly matching: Selector };
  readonly namespace: string;
  /** One container by its name; all but `pause` by default. */
  readonly container?: string | undefined;
  /** The addresses of the containers, where they are known. A pod that is created again has the same name. */
  readonly addresses?: readonly string[];
}

/** Programs that call the API: the containers of pods, or one by its address. */
export type PodClients = PodTarget | { readonly address: string };

/** Whom a fault affects. */
export type FaultTarget =
  | PlaceTarget
  /** An add-on that replaces a component has that component's name here. */
  | { readonly component: string; readonly replica: number }
  | { readonly component: string; readonly node: string }
  | PodTarget
  /** A process by the address of one of its actors, or several by a pattern. */
  | { readonly address: string };

/** A target, and what people call it. */
export interface NamedTarget {
  readonly target: FaultTarget;
  readonly title: string;
}

/** The messages between two ends, or only those from one to the other. Each end is one or several targets. */
export type FaultLink =
  | { readonly between: readonly [readonly NamedTarget[], readonly NamedTarget[]] }
  | { readonly from: readonly NamedTarget[]; readonly to: readonly NamedTarget[] };

/** Returns whether a target is one machine. */
export function isMachine(target: FaultTarget): target is MachineTarget {
  return target !== '*' && 'node' in target && target.component === undefined;
}

/** Returns whether a target is one or several machines. */
export function isPlace(target: FaultTarget): target is PlaceTarget {
  return target === '*' || 'zone' in target || 'host' in target || isMachine(target);
}

/** Returns whether a target is the containers of pods. */
export function isPod(target: FaultTarget): target is PodTarget {
  return target !== '*' && 'pod' in target;
}

/** Returns whether a target is the containers of pods that run programs, and so not their pause containers. */
export function isAppContainers(target: FaultTarget): target is PodTarget {
  return isPod(target) && target.container !== 'pause';
}

/** Returns the addresses or patterns of a target's processes; undefined where they have to be searched for. */
export function addressesOf(cluster: string, target: FaultTarget): readonly string[] | undefined {
  if (isPlace(target)) return undefined;
  if (isPod(target)) return target.addresses;
  if ('address' in target) return [target.address];
  const { component } = target;
  if ('replica' in target)
    return [controlPlaneAddress(cluster, ownField(controlPlaneComponents, component) ?? component, target.replica)];
  return [nodeAddress(cluster, target.node, ownField(nodeComponents, component) ?? component)];
}
