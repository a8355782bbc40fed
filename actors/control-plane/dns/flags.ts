/** The settings of the cluster DNS, as in the section of CoreDNS's kubernetes plugin in kubeadm's Corefile. */

import { atLeast, bool, defineFlags, duration, type FlagValues, number, text } from '../../../protocol/flags.ts';

/** The flags of the DNS server: https://coredns.io/plugins/kubernetes/ */
export const flags = defineFlags({
  'cluster-domain': text('cluster.local', 'The zone of all names in the cluster.'),
  ttl: number(30, 'Seconds an answer may be kept.'),
  cache: number(30, 'Seconds for which the answers of other servers are kept.'),
  'max-concurrent': number(1000, 'Queries that other servers may have to answer at once. Further ones are refused.'),
  'forward-latency': atLeast(
    0,
    duration('10ms', 'How long another server takes to answer. After 2 s it counts as failed.'),
  ),
  'in-pods': bool(false, 'Names are left to DNS servers in pods, which `dns: pods` makes.'),
  'query-cpu': atLeast(0, duration('56us', 'The processor time of a query.')),
});

/** The parsed flags. */
export type DnsConfig = FlagValues<typeof flags>;
