/** kube-proxy's settings, named after its flags. */

import { choice, defineFlags, duration, type FlagValues } from '../../../protocol/flags.ts';
import { oldBehavioursOf } from '../../../protocol/old-behaviours.ts';

/** https://kubernetes.io/docs/reference/command-line-tools-reference/kube-proxy/ */
export const flags = defineFlags({
  'proxy-mode': choice(
    ['iptables', 'ipvs', 'nftables'],
    'iptables',
    'How a Service port picks an endpoint: iptables and nftables at random, ipvs by its scheduler.',
  ),
  'ipvs-scheduler': choice(
    ['rr', 'lc', 'sh'],
    'rr',
    'The scheduler of proxy mode ipvs: round robin, least connections, or by the hash of the source.',
  ),
  'iptables-min-sync-period': duration(
    '1s',
    'Minimum time between updates of the forwarding rules; changes in between are batched.',
  ),
  'old-behaviours': oldBehavioursOf('kube-proxy'),
});

export type KubeProxyConfig = FlagValues<typeof flags>;
