/**
 * The label and the taint by which kubeadm marks the nodes of the control plane: `node-role.kubernetes.io/master` became
 * `node-role.kubernetes.io/control-plane` (KEP-2067).
 */

import type { NodeConfig } from '../protocol/node-config.ts';
import type { Taint } from '../protocol/objects.ts';
import { isBefore } from '../protocol/versions.ts';

const role = 'node-role.kubernetes.io/control-plane';
const oldRole = 'node-role.kubernetes.io/master';

/** Returns the node of the control plane as kubeadm of a version marks it. Other nodes stay as they are. */
export function markControlPlane(node: NodeConfig, version: string): NodeConfig {
  if (node.labels[role] === undefined || !isBefore(version, '1.25')) return node;
  const labels = isBefore(version, '1.24') ? { ...node.labels, [oldRole]: node.labels[role] } : node.labels;
  return { ...node, labels, taints: node.taints.flatMap((taint) => taintsOf(taint, version)) };
}

/** Returns the taints that stand for one of the newest version. */
function taintsOf(taint: Taint, version: string): Taint[] {
  if (taint.key !== role) return [taint];
  const old = { ...taint, key: oldRole };
  return isBefore(version, '1.24') ? [old] : [old, taint];
}

/** What `kubeadm upgrade apply` changes on the nodes of the control plane, as the arguments of kubectl. */
export interface MarkChanges {
  /** For `kubectl label`. */
  readonly labels: Readonly<Record<string, null>>;
  /** For `kubectl taint`. */
  readonly taints: readonly string[];
}

/** Returns what `kubeadm upgrade apply` of a version changes on a node. */
export function markChanges(
  { metadata, spec }: { metadata: { labels?: Readonly<Record<string, string>> }; spec?: { taints?: readonly Taint[] } },
  version: string,
): MarkChanges {
  const { labels = {} } = metadata;
  const { taints = [] } = spec ?? {};
  const old = taints.find(({ key }) => key === oldRole);
  const isMarked = taints.some(({ key }) => key === role);
  return {
    labels: !isBefore(version, '1.24') && labels[oldRole] !== undefined ? { [oldRole]: null } : {},
    taints: [
      ...(!isBefore(version, '1.24') && old !== undefined && !isMarked ? [`${role}:${old.effect}`] : []),
      ...(!isBefore(version, '1.25') && old !== undefined ? [`${oldRole}:${old.effect}-`] : []),
    ],
  };
}
