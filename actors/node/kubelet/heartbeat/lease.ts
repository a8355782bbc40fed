/** The node's lease, which is the kubelet's heartbeat, in the namespace kube-node-lease. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { alsoRenewsAnnotation } from '../../../../protocol/hollow-nodes.ts';
import type { Lease, Node, ObjectMeta } from '../../../../protocol/objects.ts';
import { toRfc3339Micro } from '../../../../protocol/time.ts';

/** The namespace of all nodes' leases. */
export const leaseNamespace = 'kube-node-lease';

/** Returns the renewed version of the lease `before`, or a first lease. The node owns it. */
export function renewedLease(before: Lease | undefined, node: Node, durationSeconds: number, nowMs: number): Lease {
  const { name } = node.metadata;
  const renewal = { holderIdentity: name, leaseDurationSeconds: durationSeconds, renewTime: toRfc3339Micro(nowMs) };
  const spec = copyWith(before?.spec ?? {}, renewal);
  return { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: leaseMetadata(before, node), spec };
}

/** Reuses the metadata if it is unchanged, as it is in most renewals. */
function leaseMetadata(before: Lease | undefined, node: Node): ObjectMeta {
  const { name, uid = '' } = node.metadata;
  const owners = before?.metadata.ownerReferences;
  if (before !== undefined && owners?.length === 1 && owners[0]?.uid === uid) return before.metadata;
  const owner = { apiVersion: 'v1', kind: 'Node', name, uid };
  return { ...before?.metadata, name, namespace: leaseNamespace, ownerReferences: [owner] };
}

/** Returns a lease that names the other nodes which it stands for, or none. */
export function withSharedRenewals(lease: Lease, nodes: string | undefined): Lease {
  if (lease.metadata.annotations?.[alsoRenewsAnnotation] === nodes) return lease;
  const { [alsoRenewsAnnotation]: _, ...others } = lease.metadata.annotations ?? {};
  const annotations = nodes === undefined ? others : { [alsoRenewsAnnotation]: nodes, ...others };
  return copyWith(lease, { metadata: copyWith(lease.metadata, { annotations }) });
}

/** Returns the ms between two renewals: a quarter of the lease's duration (nodeLeaseRenewIntervalFraction). */
export function renewIntervalMs(durationSeconds: number): number {
  return durationSeconds * 250;
}

/** Returns the ms until the next attempt to read the lease: 200 ms, doubled each time, up to 7 s. */
export function leaseBackOffMs(tries: number): number {
  return Math.min(200 * 2 ** Math.max(0, tries - 1), 7000);
}
