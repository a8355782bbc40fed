/** The kernel's connection tracking (conntrack): all packets of a connection go to one endpoint, and a full table drops new ones. */

import type { SocketAddress } from '../../../protocol/messages/network.ts';
import { countConnection, type ServiceTable } from './services.ts';
import type { UdpFlows } from './udp-flows.ts';

/** A connection that passes the node. */
export interface TrackedConnection {
  /** The key of the forwarding rule that has translated it, and the chosen endpoint. */
  rule: string;
  endpoint: SocketAddress | undefined;
  readonly untilMs: number;
  /** The network of the node to which its SYN went. */
  next?: string;
}

/** The size of a table, and how long it remembers connections. */
export interface ConntrackLimits {
  readonly entries: number;
  /** Without an answer, and after the end (nf_conntrack_tcp_timeout_syn_sent and _time_wait). */
  readonly endedMs: number;
  /** Open (kube-proxy's --conntrack-tcp-timeout-established). */
  readonly openMs: number;
}

/** The table of connections. */
export interface Conntrack {
  readonly limits: ConntrackLimits;
  /** Requests without an opening that have no answer yet, by flow, oldest first. */
  readonly unanswered: Map<string, TrackedConnection>;
  /** Open connections by flow, oldest first. */
  readonly open: Map<string, TrackedConnection>;
  /** The closed connections that the table still holds, by the second in which it forgets them. */
  readonly closed: { readonly untilMs: number; count: number }[];
  closedCount: number;
  /** The entries of UDP, if there were any. */
  flows?: UdpFlows;
}

/** Returns an empty table. */
export function emptyConntrack(limits: ConntrackLimits): Conntrack {
  return { limits, unanswered: new Map(), open: new Map(), closed: [], closedCount: 0 };
}

/** Returns the number of entries. */
export function countEntries({ unanswered, open, closedCount, flows }: Conntrack): number {
  const datagrams = flows === undefined ? 0 : flows.short.size + flows.streams.size;
  return unanswered.size + open.size + closedCount + datagrams;
}

/** Returns a connection of the table. */
export function findConnection({ unanswered, open }: Conntrack, flow: string): TrackedConnection | undefined {
  return open.get(flow) ?? unanswered.get(flow);
}

/** Adds a connection unless the table has it. Returns false if the table is full. */
export function trackConnection(
  conntrack: Conntrack,
  services: ServiceTable,
  flow: string,
  isOpening: boolean,
  nowMs: number,
): boolean {
  const { entries, openMs, endedMs } = conntrack.limits;
  if (findConnection(conntrack, flow) !== undefined) return true;
  forgetExpired(conntrack, services, nowMs);
  if (countEntries(conntrack) >= entries) return false;
  const untilMs = nowMs + (isOpening ? openMs : endedMs);
  (isOpening ? conntrack.open : conntrack.unanswered).set(flow, { rule: '', endpoint: undefined, untilMs });
  return true;
}

function forgetExpired(conntrack: Conntrack, services: ServiceTable, nowMs: number): void {
  const { unanswered, open, closed } = conntrack;
  for (const connections of [unanswered, open]) {
    for (const [flow, connection] of connections) {
      if (connection.untilMs > nowMs) break;
      connections.delete(flow);
      countEnd(services, connection);
    }
  }
  while (closed[0] !== undefined && closed[0].untilMs <= nowMs) conntrack.closedCount -= closed.shift()?.count ?? 0;
}

/** Notes the endpoint of a connection. */
export function translateConnection(
  services: ServiceTable,
  connection: TrackedConnection,
  rule: string,
  endpoint: SocketAddress,
): void {
  connection.rule = rule;
  connection.endpoint = endpoint;
  const port = services.ports.get(rule);
  if (port !== undefined) countConnection(port, endpoint, 1);
}

/** Handles the end of a connection. Its entry stays for a while, since late packets may still come. */
export function closeConnection(conntrack: Conntrack, services: ServiceTable, flow: string, nowMs: number): void {
  const connection = findConnection(conntrack, flow);
  if (connection === undefined) return;
  if (!conntrack.unanswered.delete(flow)) conntrack.open.delete(flow);
  countEnd(services, connection);
  const untilMs = Math.ceil((nowMs + conntrack.limits.endedMs) / 1000) * 1000;
  const last = conntrack.closed.at(-1);
  if (last?.untilMs === untilMs) last.count += 1;
  else conntrack.closed.push({ untilMs, count: 1 });
  conntrack.closedCount += 1;
}

function countEnd({ ports }: ServiceTable, { rule, endpoint }: TrackedConnection): void {
  const port = ports.get(rule);
  if (port !== undefined && endpoint !== undefined) countConnection(port, endpoint, -1);
}
