/** Announces the machines that the cloud has started on this host, so that faults and traffic on other hosts know them. */

import type { Cluster } from '../../cluster/cluster.ts';
import { every } from '../../engine/event-loop/clock.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { hollowMarkOf } from '../../protocol/hollow-nodes.ts';
import type { CloudMachine } from './cluster-document.ts';
import type { Membership } from './membership.ts';

/** Interval between two looks at the machines, in ms. */
const checkEveryMs = 500;

/** Returns the machines on a host that are not among its own nodes. */
export function cloudMachinesOf({ nodes, spec }: Pick<Cluster, 'nodes' | 'spec'>): CloudMachine[] {
  const own = new Set(spec.nodes.map(({ name }) => name));
  return nodes
    .filter(({ name }) => !own.has(name))
    .map(({ name, address, zone = '', labels }) => ({ name, address, zone, ...hollowMarkOf({ labels }) }));
}

/** Keeps the host's entry in the cluster's document up to date. Returns a function that ends it. */
export function announceCloudMachines(cluster: Cluster, membership: Membership): () => void {
  if ((cluster.spec.nodeGroups ?? []).length === 0) return () => {};
  let isWriting = false;
  return every(membership.clock, checkEveryMs, async () => {
    const machines = cloudMachinesOf(cluster);
    if (isWriting || deepEqual(machines, membership.document.hosts[membership.host]?.cloudMachines ?? [])) return;
    isWriting = true;
    // While NATS does not answer, the next look tries again.
    await membership.setCloudMachines(machines).catch(() => {});
    isWriting = false;
  });
}
