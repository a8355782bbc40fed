/** The forwarding table that kube-proxy writes: it maps addresses to Service ports, and connections to endpoints. */

import type { ForwardingRule } from '../../../protocol/messages/forwarding-rules.ts';
import type { Packet, SocketAddress } from '../../../protocol/messages/network.ts';
import { fnv1a } from '../../../protocol/texts.ts';

/** A Service port in the table, with the kernel's state for it. */
export interface ServicePort {
  rule: ForwardingRule;
  /** The index of the next endpoint (`rr`). */
  turn: number;
  /** The number of open connections by endpoint (`lc`). */
  load: Map<string, number> | undefined;
  /** The endpoint of each client, and until when it keeps it (session affinity). */
  affinity: Map<string, { endpoint: string; untilMs: number }> | undefined;
}

/** The table, indexed by rule and by destination. */
export interface ServiceTable {
  ports: Map<string, ServicePort>;
  /** The ports of cluster and external addresses, by address. Most packets go to an address that has none. */
  byAddress: Map<string, ServicePort[]>;
  /** Node ports, by `port/protocol`. They work on all addresses of the node. */
  byNodePort: Map<string, ServicePort>;
}

/** Returns an empty table. */
export function emptyTable(): ServiceTable {
  return { ports: new Map(), byAddress: new Map(), byNodePort: new Map() };
}

/** Changes the table. A rule that is set again keeps its state. */
export function applyRules(
  table: ServiceTable,
  change: { replace: boolean; set: readonly ForwardingRule[]; remove: readonly string[] },
): void {
  if (change.replace) {
    const kept = new Set(change.set.map((rule) => rule.key));
    for (const key of table.ports.keys()) if (!kept.has(key)) removeRule(table, key);
  }
  for (const key of change.remove) removeRule(table, key);
  for (const rule of change.set) setRule(table, rule);
}

function removeRule(table: ServiceTable, key: string): void {
  const port = table.ports.get(key);
  if (port === undefined) return;
  table.ports.delete(key);
  removeFromIndexes(table, port);
}

function removeFromIndexes(table: ServiceTable, port: ServicePort): void {
  for (const address of addressesOf(port.rule)) {
    const others = (table.byAddress.get(address) ?? []).filter((one) => one !== port);
    if (others.length === 0) table.byAddress.delete(address);
    else table.byAddress.set(address, others);
  }
  const nodePort = nodePortKey(port.rule.nodePort, port.rule.protocol);
  if (table.byNodePort.get(nodePort) === port) table.byNodePort.delete(nodePort);
}

function setRule(table: ServiceTable, rule: ForwardingRule): void {
  let port = table.ports.get(rule.key);
  if (port === undefined) {
    port = { rule, turn: 0, load: undefined, affinity: undefined };
    table.ports.set(rule.key, port);
  } else {
    removeFromIndexes(table, port);
    port.rule = rule;
  }
  if (rule.affinitySeconds === 0) port.affinity = undefined;
  for (const address of addressesOf(rule)) {
    // Another rule may have had the address and port until now.
    const others = (table.byAddress.get(address) ?? []).filter(
      (other) => other.rule.port !== rule.port || other.rule.protocol !== rule.protocol,
    );
    table.byAddress.set(address, [...others, port]);
  }
  if (rule.nodePort !== 0) table.byNodePort.set(nodePortKey(rule.nodePort, rule.protocol), port);
}

function addressesOf({ clusterIP, externalIPs }: ForwardingRule): readonly string[] {
  const isHeadless = clusterIP === '' || clusterIP === 'None';
  return isHeadless ? externalIPs : [clusterIP, ...externalIPs];
}

/** Returns the Service port at an address, if there is one. */
export function findService(
  { byAddress }: ServiceTable,
  { dst, protocol }: Pick<Packet, 'dst' | 'protocol'>,
): ServicePort | undefined {
  return byAddress.get(dst.ip)?.find(({ rule }) => rule.port === dst.port && rule.protocol === protocol);
}

/** Returns whether traffic may only go to this node's endpoints (`internalTrafficPolicy`, `externalTrafficPolicy`). */
export function staysOnNode(
  { localEndpoints, localTraffic = 'external' }: ForwardingRule,
  traffic: 'internal' | 'external',
): boolean {
  return localEndpoints !== undefined && (localTraffic === traffic || localTraffic === 'all');
}

/** Returns the key of a node port in the table. */
export function nodePortKey(port: number, protocol: string): string {
  return `${port}/${protocol}`;
}

/** Returns the key of an endpoint. */
export function endpointKey({ ip, port }: SocketAddress): string {
  return `${ip}:${port}`;
}

/**
 * Returns the endpoint of a new connection, or undefined if there is none.
 *
 * @param stream the random numbers for `random`
 */
export function pickEndpoint(
  port: ServicePort,
  endpoints: readonly SocketAddress[],
  clientIP: string,
  nowMs: number,
  stream: { random(): number },
): SocketAddress | undefined {
  const { affinitySeconds } = port.rule;
  if (affinitySeconds === 0) return chooseEndpoint(port, endpoints, clientIP, stream);
  const previous = port.affinity?.get(clientIP);
  const sameEndpoint =
    previous !== undefined && nowMs <= previous.untilMs
      ? endpoints.find((endpoint) => endpointKey(endpoint) === previous.endpoint)
      : undefined;
  const chosen = sameEndpoint ?? chooseEndpoint(port, endpoints, clientIP, stream);
  if (chosen === undefined) return undefined;
  port.affinity ??= new Map();
  // The entry moves to the end, so that the oldest client comes first and expired ones are found without a search.
  port.affinity.delete(clientIP);
  port.affinity.set(clientIP, { endpoint: endpointKey(chosen), untilMs: nowMs + affinitySeconds * 1000 });
  forgetExpired(port.affinity, nowMs);
  return chosen;
}

function forgetExpired(affinity: Map<string, { untilMs: number }>, nowMs: number): void {
  for (const [client, { untilMs }] of affinity) {
    if (untilMs >= nowMs) return;
    affinity.delete(client);
  }
}

function chooseEndpoint(
  port: ServicePort,
  endpoints: readonly SocketAddress[],
  clientIP: string,
  stream: { random(): number },
): SocketAddress | undefined {
  if (endpoints.length === 0) return undefined;
  const { balancing } = port.rule;
  if (balancing === 'random') return endpoints[Math.floor(stream.random() * endpoints.length)];
  if (balancing === 'sh') return endpoints[fnv1a(clientIP) % endpoints.length];
  const first = port.turn % endpoints.length;
  port.turn = first + 1;
  return balancing === 'rr' ? endpoints[first] : leastLoaded(port, endpoints, first);
}

/** Returns the endpoint with the fewest connections. Among equals they take turns. */
function leastLoaded(port: ServicePort, endpoints: readonly SocketAddress[], first: number): SocketAddress | undefined {
  let best: SocketAddress | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (let i = 0; i < endpoints.length; i++) {
    const endpoint = endpoints[(first + i) % endpoints.length] as SocketAddress;
    const load = port.load?.get(endpointKey(endpoint)) ?? 0;
    if (load < least) {
      best = endpoint;
      least = load;
    }
  }
  return best;
}

/** Counts an opened or closed connection to an endpoint, if the balancing needs the count. */
export function countConnection(port: ServicePort, endpoint: SocketAddress, by: 1 | -1): void {
  if (port.rule.balancing !== 'lc') return;
  port.load ??= new Map();
  const key = endpointKey(endpoint);
  const load = (port.load.get(key) ?? 0) + by;
  if (load > 0) port.load.set(key, load);
  else port.load.delete(key);
}
