/** The inventory that faults choose their targets from, read from the document of a cluster on several hosts. */

import type { EntryCandidate } from '../../cluster/hollow-requests.ts';
import type { ClusterInventory, InventoryMachine } from '../../faults/cluster-inventory.ts';
import type { ComponentEntry } from '../../faults/component-table.ts';
import { makeInventory } from '../../faults/make-inventory.ts';
import { hollowMarkOf, isHollow } from '../../protocol/hollow-nodes.ts';
import { type ClusterDocument, nodesOfHost, ownActorsOf, specOf } from './cluster-document.ts';

/** Returns the inventory of a cluster from its document. */
export function inventoryOfDocument(document: ClusterDocument): ClusterInventory {
  const entries = Object.entries(document.hosts);
  const parts = entries.map(([host, entry]) => ({ host, masters: entry.roles, nodes: nodesOfHost(entry) }));
  const inventory = makeInventory(document.frame, parts);
  const ofCloud = entries.flatMap(([host, { cloudMachines = [] }]) =>
    cloudMachines.map(
      (one) =>
        [
          one.name,
          { zone: one.zone, hosts: [host], isOfCloud: true, ...(isHollow(one) && { isHollow: true }) },
        ] as const,
    ),
  );
  const brought = entries
    .flatMap(([, entry]) => ownActorsOf(entry))
    .map((name) => [name, { name, token: name, on: 'outside', isOnOwnHost: true }] as const);
  return {
    ...inventory,
    components: new Map<string, ComponentEntry>([...inventory.components, ...brought]),
    machines: new Map<string, InventoryMachine>([...inventory.machines, ...ofCloud]),
  };
}

/** Returns the nodes of all hosts, with those of node groups. */
export function nodesIn(document: ClusterDocument): EntryCandidate[] {
  const ofCloud = Object.values(document.hosts).flatMap(({ cloudMachines = [] }) => cloudMachines);
  return [...specOf(document).nodes, ...ofCloud].map((node) => ({
    name: node.name,
    address: node.address,
    ...hollowMarkOf(node),
  }));
}

/** Returns the hosts of a cluster that have not left it; some may be unreachable. */
export function hostsIn({ hosts }: ClusterDocument): string[] {
  return Object.keys(hosts).filter((host) => hosts[host]?.leftAt === undefined);
}
