/** The routes to other nodes, from the pod subnets and node addresses in the API. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { Node } from '../../../protocol/objects.ts';
import { nodeAddress } from '../../../protocol/subjects.ts';
import { addressNumber, baseOf, parseSubnet } from './ipv4.ts';

/** The routes to all nodes, as plain data. */
export interface NodeRoutes {
  /** The addresses of node networks by the first address of their subnet, for each prefix length. */
  subnets: { bits: number; networks: Map<number, string> }[];
  /** The addresses of node networks by the node's IP address. */
  nodes: Map<string, string>;
  /** The same by the addresses of endpoints. It is set only while the nodes cannot be listed. */
  endpoints?: Map<string, string>;
}

/** Returns an empty routing table. */
export function emptyRoutes(): NodeRoutes {
  return { subnets: [], nodes: new Map() };
}

/** The last routes. All nodes that list the same subnets and addresses share their tables, which have a row for each node. */
let last = { cluster: '', nodes: [] as readonly Node[], routes: emptyRoutes() };

/** Returns the routes to the listed nodes of a cluster. */
export function routesOf(cluster: string, nodes: readonly Node[]): NodeRoutes {
  const isSame =
    cluster === last.cluster &&
    nodes.length === last.nodes.length &&
    nodes.every((node, i) => hasSameRoutes(node, last.nodes[i] as Node));
  last = { cluster, nodes, routes: isSame ? last.routes : makeRoutes(cluster, nodes) };
  return { subnets: last.routes.subnets, nodes: last.routes.nodes };
}

function hasSameRoutes(a: Node, b: Node): boolean {
  if (a === b) return true;
  return (
    a.metadata.name === b.metadata.name &&
    a.spec?.podCIDR === b.spec?.podCIDR &&
    deepEqual(a.status?.addresses, b.status?.addresses)
  );
}

function makeRoutes(cluster: string, nodes: readonly Node[]): NodeRoutes {
  const routes = emptyRoutes();
  for (const node of nodes) {
    const network = nodeAddress(cluster, node.metadata.name, 'network');
    for (const { type, address } of node.status?.addresses ?? []) {
      if (type === 'InternalIP') routes.nodes.set(address, network);
    }
    const subnet = parseSubnet(node.spec?.podCIDR ?? '');
    if (subnet === undefined) continue;
    let length = routes.subnets.find((one) => one.bits === subnet.bits);
    if (length === undefined) {
      length = { bits: subnet.bits, networks: new Map() };
      routes.subnets.push(length);
    }
    length.networks.set(subnet.base, network);
  }
  // The longest prefix wins, as in every routing table.
  routes.subnets.sort((a, b) => b.bits - a.bits);
  return routes;
}

/** Returns the address of the network that leads to an IP address, or undefined if there is no route. */
export function routeTo(routes: NodeRoutes, ip: string): string | undefined {
  const node = routes.nodes.get(ip);
  if (node !== undefined) return node;
  const address = addressNumber(ip);
  for (const { bits, networks } of routes.subnets) {
    const network = networks.get(baseOf(address, bits));
    if (network !== undefined) return network;
  }
  return routes.endpoints?.get(ip);
}
