/**
 * Keeps a host's entry in the cluster's document up to date: faults and traffic on other hosts need the machines that the
 * cloud has started here, and a backup whether there are files in volumes.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { every } from '../../engine/event-loop/clock.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { hollowMarkOf } from '../../protocol/hollow-nodes.ts';
import type { LiveCluster } from '../live/live-cluster.ts';
import { reportUnexpected } from '../nats/unexpected-errors.ts';
import type { CloudMachine } from './cluster-document.ts';
import type { Membership } from './membership.ts';

/** Interval between two looks, in ms. */
const checkEveryMs = 500;

/** Returns the machines on a host that are not among its own nodes. */
export function cloudMachinesOf({ nodes, spec }: Pick<Cluster, 'nodes' | 'spec'>): CloudMachine[] {
  const own = new Set(spec.nodes.map(({ name }) => name));
  return nodes
    .filter(({ name }) => !own.has(name))
    .map(({ name, address, zone = '', labels }) => ({ name, address, zone, ...hollowMarkOf({ labels }) }));
}

/** Announces what changes from now on. Returns a function that ends it. */
export function announceNews(
  { cluster, volumes }: LiveCluster,
  membership: Membership,
  warn: (line: string) => void,
): () => void {
  const hasGroups = (cluster.spec.nodeGroups ?? []).length > 0;
  const report = reportUnexpected(warn, "updating this host's entry in the cluster's document");
  let isWriting = false;
  return every(membership.clock, checkEveryMs, async () => {
    const { cloudMachines = [], hasVolumes } = membership.document.hosts[membership.host] ?? {};
    const news = { hasVolumes: volumes.isUsed, ...(hasGroups && { cloudMachines: cloudMachinesOf(cluster) }) };
    if (isWriting || deepEqual(news, { hasVolumes, ...(hasGroups && { cloudMachines }) })) return;
    isWriting = true;
    // While NATS does not answer, the next look tries again.
    await membership.updateEntry(news).catch(report);
    isWriting = false;
  });
}
