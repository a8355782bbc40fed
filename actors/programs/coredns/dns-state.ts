/** What a DNS server in a container knows, and the memory that this takes. */

import type { DnsServerProgram } from '../../../protocol/container-program.ts';
import type { Lookup } from '../../../protocol/messages/network.ts';
import type { DnsKnowledge, DnsReply } from '../../network/dns-server/answers.ts';
import type { CoreDnsConfig } from './corefile.ts';

/** The state of the server. */
export interface DnsServerState extends DnsKnowledge {
  config: CoreDnsConfig;
  readonly synced: Set<string>;
  /** The endpoints in all slices. */
  endpoints: number;
  /** The queries that it has not answered yet. */
  open: number;
  /** When the API has last answered, in ms on the monotonic clock. */
  readMs?: number;
  /** Whether it has reported that it answers without some plugins of its configuration. */
  hasReportedPlugins?: boolean;
}

/** A look-up that the processor works for. */
export interface OpenLookup {
  readonly lookup: Lookup;
  readonly reply: DnsReply;
  readonly queries: number;
  readonly forwarded: number;
}

// Measured for CoreDNS 1.12: 8 kB for a query that waits. The rest is from its guide to scaling: 1 MB for 1,000 objects,
// 4 MB with `autopath`, and 30 MB for a full cache of 10,000 answers.
const openQueryBytes = 8000;
const objectBytes = 1000;
const autopathObjectBytes = 4000;
const cachedAnswerBytes = 3000;

/** Returns the memory for what the server knows, and for its open queries. */
export function dnsBytes(dns: DnsServerState, { memoryBytesPerQuery = openQueryBytes }: DnsServerProgram = {}): number {
  const { config, outside, kept, endpoints, open } = dns;
  const objects = (dns.services.objects.size + endpoints) * (config.isAutopath ? autopathObjectBytes : objectBytes);
  const answers = outside.found.size + outside.denied.size + (kept?.size ?? 0);
  return objects + answers * cachedAnswerBytes + open * memoryBytesPerQuery;
}

/** Returns whether a probe for readiness fails, since the server does not know the cluster yet. */
export function isUnready(dns: DnsServerState, path: string): boolean {
  return dns.isUnsynced === true && dns.config.domain !== undefined && path.startsWith('/ready');
}
