/**
 * The UDP part of the kernel's connection tracking. UDP has no connections: what a client sends from one port to one
 * address goes to the same endpoint, until the port was silent for a while or kube-proxy deletes the entry.
 */

import type { ForwardingRule } from '../../../protocol/messages/forwarding-rules.ts';
import type { SocketAddress } from '../../../protocol/messages/network.ts';
import { endpointKey } from './services.ts';

/** An entry of the table. */
interface UdpFlow {
  /** The key of the forwarding rule that has chosen the endpoint. */
  readonly rule: string;
  readonly endpoint: SocketAddress;
  readonly sinceMs: number;
  untilMs: number;
}

/** The entries by the client's socket and the address that it sends to, each list with the oldest first. */
export interface UdpFlows {
  /** Used for a moment. */
  readonly short: Map<string, UdpFlow>;
  /** Used for longer: such an entry lives longer, too. */
  readonly streams: Map<string, UdpFlow>;
}

// nf_conntrack_udp_timeout, nf_conntrack_udp_timeout_stream, and the age from which the second one counts.
const shortMs = 30_000;
const streamMs = 120_000;
const streamAfterMs = 2000;

/** The local ports of clients (`ip_local_port_range`). */
const firstPort = 32_768;
const portCount = 28_232;

/** Returns the local port of a new socket. */
export function randomPort(stream: { random(): number }): number {
  return firstPort + Math.floor(stream.random() * portCount);
}

/** Returns an empty table. */
export function emptyFlows(): UdpFlows {
  return { short: new Map(), streams: new Map() };
}

/** Returns the endpoint that a client's packets go to, if the table has one. A packet keeps its entry alive. */
export function followFlow(flows: UdpFlows, key: string, nowMs: number): SocketAddress | undefined {
  forgetExpired(flows, nowMs);
  const flow = flows.streams.get(key) ?? flows.short.get(key);
  if (flow === undefined) return undefined;
  const isStream = nowMs - flow.sinceMs > streamAfterMs;
  flows.short.delete(key);
  flows.streams.delete(key);
  flow.untilMs = nowMs + (isStream ? streamMs : shortMs);
  flows[isStream ? 'streams' : 'short'].set(key, flow);
  return flow.endpoint;
}

/** Notes the endpoint of a new client. */
export function addFlow({ short }: UdpFlows, key: string, rule: string, endpoint: SocketAddress, nowMs: number): void {
  short.set(key, { rule, endpoint, sinceMs: nowMs, untilMs: nowMs + shortMs });
}

function forgetExpired({ short, streams }: UdpFlows, nowMs: number): void {
  for (const flows of [short, streams]) {
    for (const [key, { untilMs }] of flows) {
      if (untilMs > nowMs) break;
      flows.delete(key);
    }
  }
}

/**
 * Deletes the entries that lead to endpoints which no longer serve, as kube-proxy does after it has written rules. Those
 * of a Service without any endpoint stay (pkg/proxy/conntrack/cleanup.go).
 */
export function deleteStaleFlows({ short, streams }: UdpFlows, rules: readonly ForwardingRule[]): void {
  if (short.size + streams.size === 0) return;
  const serving = new Map<string, Set<string>>();
  for (const { key, protocol, endpoints, servingEndpoints = endpoints } of rules)
    if (protocol === 'UDP' && servingEndpoints.length > 0) serving.set(key, new Set(servingEndpoints.map(endpointKey)));
  if (serving.size === 0) return;
  for (const flows of [short, streams]) {
    for (const [key, { rule, endpoint }] of flows)
      if (serving.get(rule)?.has(endpointKey(endpoint)) === false) flows.delete(key);
  }
}
