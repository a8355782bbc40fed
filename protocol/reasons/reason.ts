/** Why something is not ready, and what is known to find that out. */

import type { KubernetesEvent, KubernetesObject } from '../objects.ts';
import type { Cause } from './cause.ts';

/** A field that a reason rests on. In a trace, its last change is the cause. */
export interface ReasonInput {
  /** The kind of its object; by default it is the pod. Without a name, all objects of the kind are meant. */
  readonly kind?: string;
  readonly name?: string | undefined;
  /** Such as `spec.containers[app].image`, with `[]` for any container. Without it, the whole object is meant. */
  readonly field?: string;
}

/** What a pod or a workload can wait for. */
export type AwaitedComponent =
  | 'scheduler'
  | 'controller-manager'
  | 'apiserver'
  | 'kubelet'
  | 'runtime'
  | 'registry'
  | 'network'
  | 'kube-proxy'
  | 'cloud'
  | 'dns';

/** Returns fields of a pod's spec as inputs. */
export function specInputs(...fields: readonly string[]): ReasonInput[] {
  return fields.map((field) => ({ field: `spec.${field}` }));
}

/** A reason whose code its caller knows. */
export type ReasonDetails = Omit<Reason, 'code'>;

/** Why something is not ready. Its text is one sentence, without a full stop. */
export interface Reason extends Cause {
  readonly inputs?: readonly ReasonInput[];
  readonly awaits?: AwaitedComponent;
  /** What Kubernetes itself says; absent where the sentence has all of it. */
  readonly message?: string;
  /** Set for what every pod goes through. It is worth a word only if it takes long. */
  readonly isUsual?: true;
}

/** The free room of a node for pods, of one resource. */
export interface FreeRoom {
  readonly node: string;
  /** CPU in millicores, all others in bytes or pieces. */
  readonly amount: number;
}

/** What is known of a cluster at one moment. */
export interface ClusterFacts {
  /** ms since the Unix epoch. */
  readonly now: number;
  node(
    name: string,
  ): { readonly name: string; readonly status: string; readonly power: 'on' | 'no kubelet' | 'no power' } | undefined;
  /** Returns an object by its resource: `persistentvolumeclaims`. The namespace is empty for a cluster-scoped one. */
  find(resource: string, namespace: string, name: string): KubernetesObject | undefined;
  /** Returns the Events about an object, oldest first. */
  eventsOf(uid: string | undefined): readonly KubernetesEvent[];
  /** Returns the node with the most free room. */
  largestRoom(resource: string): FreeRoom | undefined;
  /** Returns whether a replica of this component leads; undefined where that is not known. */
  hasLeader(component: 'scheduler' | 'controller-manager'): boolean | undefined;
  /** Returns when the program of a container opened a port: Infinity if it has not yet, undefined if that is unknown. */
  listensFrom(uid: string, container: string): number | undefined;
}

/** Returns the last Event about an object with one of these reasons. */
export function lastEvent(events: readonly KubernetesEvent[], ...reasons: string[]): KubernetesEvent | undefined {
  return events.findLast(({ reason = '' }) => reasons.includes(reason));
}

/**
 * Returns whether an Event says nothing about a pod that has a node and no failing container: it is from before, or it
 * has come ahead of the status of its container.
 */
export function isPassingEvent({ reason = '' }: KubernetesEvent): boolean {
  return ['Scheduled', 'FailedScheduling', 'Unhealthy'].includes(reason);
}

const unitNames = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi'] as const;

/** Writes an amount of a resource: `0.5 CPUs`, `2Gi of memory`; with `free` it is `0.5 free CPUs`. */
export function formatAmount(resource: string, amount: number, free: 'free ' | '' = ''): string {
  if (resource === 'cpu') return amount === 1000 ? `1 ${free}CPU` : `${roundDown(amount / 1000)} ${free}CPUs`;
  if (resource === 'memory') return `${formatBytes(amount)} of ${free}memory`;
  if (resource === 'ephemeral-storage') return `${formatBytes(amount)} of ${free}disk space`;
  return `${amount} ${free}${resource}`;
}

/** Writes bytes as Kubernetes does: `64Mi`. */
function formatBytes(bytes: number): string {
  let value = bytes;
  let unit = '';
  for (const next of unitNames) {
    if (value < 1024) break;
    value /= 1024;
    unit = next;
  }
  return `${roundDown(value)}${unit}`;
}

/** Free room is never written larger than it is. */
function roundDown(value: number): number {
  const digits = value < 1 ? 1000 : value < 100 ? 10 : 1;
  return Math.floor(value * digits + 1e-6) / digits;
}
