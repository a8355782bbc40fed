/** The settings of the cluster DNS, as in the section of CoreDNS's kubernetes plugin in kubeadm's Corefile. */

import { atLeast, bool, defineFlags, duration, type FlagValues, number, text } from '../../../protocol/flags.ts';

/** The flags of the DNS server: https://coredns.io/plugins/kubernetes/ */
export const flags = defineFlags({
  'cluster-domain': text('cluster.local', 'The DNS zone of the cluster.'),
  ttl: number(30, 'TTL of answers, in seconds.'),
  cache: number(30, 'How long upstream answers are cached, in seconds.'),
  'max-concurrent': number(1000, 'Maximum number of concurrent upstream queries; more are refused.'),
  'forward-latency': atLeast(0, duration('10ms', 'Latency of the upstream server. A query times out after 2s.')),
  'in-pods': bool(false, 'Leaves name resolution to DNS servers in pods, as created by `dns: pods`.'),
  'query-cpu': atLeast(0, duration('56us', 'CPU time per query.')),
});

/** The parsed flags. */
export type DnsConfig = FlagValues<typeof flags>;
