/** Builds the inventory of a cluster: its machines, their zones and the hosts that run them. */

import { type ClusterPart, controlPlaneMachine, externalMachine, runsOutsideAddons } from '../cluster/cluster-part.ts';
import type { ClusterSpec } from '../cluster/cluster-spec.ts';
import { isHollow } from '../protocol/hollow-nodes.ts';
import { escapeToken } from '../protocol/subjects.ts';
import type { ClusterInventory, InventoryMachine } from './cluster-inventory.ts';
import { componentTableOf, replicaCountOf } from './component-table.ts';

/** The host's name in a cluster that is one process. */
export const localHost = 'local';

/** Returns the inventory of a cluster whose parts run on several hosts. */
export function makeInventory(
  { name, masterZones, nodeGroups = [], addons }: Pick<ClusterSpec, 'name' | 'masterZones' | 'nodeGroups' | 'addons'>,
  parts: readonly ClusterPart[],
): ClusterInventory {
  const machines = new Map<string, InventoryMachine>();
  const hosts = parts.map(({ host }) => host);
  const add = (machine: string, zone: string | undefined, on: readonly string[]) => {
    const existing = machines.get(machine);
    machines.set(machine, { zone: zone ?? '', hosts: [...new Set([...(existing?.hosts ?? []), ...on])] });
  };
  for (const { host, masters, nodes } of parts) {
    for (const index of new Set(Object.values(masters).flatMap((indices = []) => indices))) {
      add(controlPlaneMachine(index), masterZones?.[index % masterZones.length], [host]);
    }
    for (const node of nodes) {
      if (isHollow(node)) machines.set(node.name, { zone: node.zone ?? '', hosts: [host], isHollow: true });
      else add(node.name, node.zone, [host]);
    }
  }
  machines.set(externalMachine, { zone: '', hosts, isEverywhere: true });
  const groups = new Map(nodeGroups.map((group) => [group.name, group.zones ?? []]));
  const outside = `host.${escapeToken(parts.find(runsOutsideAddons)?.host ?? '')}`;
  return { cluster: name, machines, hosts, groups, addons, components: componentTableOf(addons), outside };
}

/** Returns the inventory of a cluster that is one process, with the nodes that have joined it. */
export function localInventory(spec: ClusterSpec, nodes: ClusterSpec['nodes']): ClusterInventory {
  const replicated = [...componentTableOf(spec.addons).values()].filter(({ on }) => on === 'control-plane');
  const masters = Object.fromEntries(
    replicated.map((one) => [one.token, [...Array(replicaCountOf(one, spec.controlPlane)).keys()]]),
  );
  return { ...makeInventory(spec, [{ host: localHost, masters, nodes }]), outside: 'client' };
}
