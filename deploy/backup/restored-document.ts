/** The document with which a cluster on several hosts goes on after a restore. All functions are pure. */

import type { ClusterDocument, HostEntry } from '../hosts/cluster-document.ts';
import type { MemberData } from '../hosts/role-claims.ts';
import { restoreDocument } from '../hosts/saved-document.ts';
import type { SavedCluster, SavedHosts } from './saved-cluster.ts';

/** How many of the clusters before it a document remembers. */
const predecessorsMax = 10;

/**
 * Returns the document of a new cluster, so that no host of the old one is taken for one of its own. All hosts have left
 * it. They keep their nodes for their return, but only the restoring host keeps its replicas of the control plane.
 *
 * @param data the IDs of that host's new data of etcd
 */
export function documentAfterRestore(
  { outline, folder }: Pick<SavedCluster, 'outline' | 'folder'>,
  data: MemberData,
  nowMs: number,
): ClusterDocument {
  const { document, host } = outline.shape as SavedHosts;
  const missing = outline.missingVolumes?.map((one) => one.host);
  const hosts = Object.entries(document.hosts).flatMap(([name, saved]): [string, HostEntry][] => {
    const { cloudMachines, heldVolumes, ...entry } = saved;
    const roles = name === host ? entry.roles : {};
    // The volumes that the restore brings are with the restoring host now. All others are still on their machines.
    const volumes = folder === undefined && missing?.includes(name) === false && { hasVolumes: false };
    const isKept = name === host || entry.nodes.length > 0;
    return isKept ? [[name, { ...entry, ...volumes, roles, leftAt: nowMs }]] : [];
  });
  const members = Object.entries(data).map(([index, id]) => [index, { data: id, host, at: nowMs }] as const);
  const predecessor = { foundedAt: document.foundedAt, servers: outline.servers };
  return {
    ...restoreDocument(document),
    foundedAt: Math.max(nowMs, document.foundedAt + 1),
    foundedBy: host,
    predecessors: [predecessor, ...(document.predecessors ?? [])].slice(0, predecessorsMax),
    hosts: Object.fromEntries(hosts),
    members: Object.fromEntries(members),
    hasNewcomers: true,
  };
}
