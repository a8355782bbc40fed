/** The document with which a cluster on several hosts goes on after a restore. All functions are pure. */

import type { ClusterDocument, HostEntry } from '../hosts/cluster-document.ts';
import type { MemberData } from '../hosts/role-claims.ts';
import { restoreDocument } from '../hosts/saved-document.ts';
import type { SavedHosts } from './saved-cluster.ts';

/**
 * Returns the document of a new cluster, so that no host of the old one is taken for one of its own. All hosts have left
 * it. They keep their nodes for their return, but only the restoring host keeps its replicas of the control plane.
 *
 * @param data the IDs of that host's new data of etcd
 */
export function documentAfterRestore({ document, host }: SavedHosts, data: MemberData, nowMs: number): ClusterDocument {
  const hosts = Object.entries(document.hosts).flatMap(([name, { cloudMachines, ...entry }]): [string, HostEntry][] => {
    const roles = name === host ? entry.roles : {};
    return name === host || entry.nodes.length > 0 ? [[name, { ...entry, roles, leftAt: nowMs }]] : [];
  });
  const members = Object.entries(data).map(([index, id]) => [index, { data: id, host, at: nowMs }] as const);
  return {
    ...restoreDocument(document),
    foundedAt: Math.max(nowMs, document.foundedAt + 1),
    foundedBy: host,
    hosts: Object.fromEntries(hosts),
    members: Object.fromEntries(members),
    hasNewcomers: true,
  };
}
