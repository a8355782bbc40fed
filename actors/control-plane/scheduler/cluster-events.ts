/** The changes in a cluster that can make an unschedulable pod schedulable. */

import { podRequests } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { CSINode, VolumeAttachment } from '../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { Node, PersistentVolumeClaim, Pod, StorageClass } from '../../../protocol/objects.ts';
import type { ResourceClaim } from './devices/requested-devices.ts';

/** A change of an object. `old` is undefined for a new object, and `now` for a deleted one. */
interface Change<About extends string, Kind> {
  readonly about: About;
  readonly old: Kind | undefined;
  readonly now: Kind | undefined;
}

/** An event, by what changed. */
export type ClusterEvent =
  | Change<'node', Node>
  /** A pod that has a node. A pod that will not be bound to its node counts as deleted. */
  | Change<'assigned pod', Pod>
  /** The waiting pod itself. */
  | Change<'target pod', Pod>
  | Change<'claim', PersistentVolumeClaim>
  | Change<'storage class', StorageClass>
  | { readonly about: 'volume' }
  | Change<'csi node', CSINode>
  | Change<'attachment', VolumeAttachment>
  | Change<'resource claim', ResourceClaim>
  | { readonly about: 'device class' | 'resource slice' };

/** Returns whether a property of a node changed that matters for scheduling. Conditions and heartbeats do not. */
export function isNodeChanged(old: Node, node: Node): boolean {
  return (
    dataDiffers(old.status?.allocatable, node.status?.allocatable) ||
    dataDiffers(old.metadata.labels, node.metadata.labels) ||
    old.spec?.unschedulable !== node.spec?.unschedulable ||
    dataDiffers(old.spec?.taints, node.spec?.taints)
  );
}

/** Returns whether the annotations of a node or the status of a condition changed. No default plugin reads them. */
export function isNodeStateChanged(old: Node, node: Node): boolean {
  const statesOf = ({ status }: Node) => status?.conditions?.map((condition) => [condition.type, condition.status]);
  return dataDiffers(old.metadata.annotations, node.metadata.annotations) || dataDiffers(statesOf(old), statesOf(node));
}

/** Returns whether an event is about a known node that was tainted, cordoned, or the reverse. */
export function areTaintsChanged(event: ClusterEvent): boolean {
  if (event.about !== 'node' || event.old === undefined || event.now === undefined) return false;
  const old = event.old.spec;
  const now = event.now.spec;
  return old?.unschedulable !== now?.unschedulable || dataDiffers(old?.taints, now?.taints);
}

/** Returns whether what a pending pod requires has changed. Changes of its status or version do not matter. */
export function isPodChanged(old: Pod, pod: Pod): boolean {
  return areLabelsChanged(old, pod) || dataDiffers(old.spec, pod.spec);
}

/** Returns whether a change of an assigned pod affects the scheduler's sums: its labels, deletion or requests. */
export function isWeightChanged(old: Pod, pod: Pod): boolean {
  return (
    old.metadata.deletionTimestamp !== pod.metadata.deletionTimestamp ||
    areLabelsChanged(old, pod) ||
    dataDiffers(old.spec.containers, pod.spec.containers)
  );
}

/** Returns whether the labels of an object changed. */
export function areLabelsChanged(old: Node | Pod, now: Node | Pod): boolean {
  return dataDiffers(old.metadata.labels, now.metadata.labels);
}

/** Returns whether a pod requests less of a resource than before. */
export function isScaledDown(old: Pod, pod: Pod): boolean {
  if (old.spec === pod.spec) return false;
  const requests = podRequests(pod);
  return Object.entries(podRequests(old)).some(([name, amount]) => (requests[name] ?? 0) < (amount ?? 0));
}

/** Returns whether two plain values differ. Shared references are recognized at once. */
export function dataDiffers(a: unknown, b: unknown): boolean {
  if (a === b) return false;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return true;
  const x = a as Record<string, unknown>;
  const y = b as Record<string, unknown>;
  const keys = Object.keys(x);
  return keys.length !== Object.keys(y).length || keys.some((key) => dataDiffers(x[key], y[key]));
}
