/** The settings of a node's network, which has the roles of flanneld and the kernel. */

import { defineFlags, duration, type Flag, number, text } from '../../../protocol/flags.ts';
import { parseSelector, SelectorError } from '../../../protocol/kubernetes/selectors/label-selectors.ts';

/** Makes a setting for a label selector, which is empty by default. */
function selector(usage: string): Flag<string> {
  const read = (value: unknown) => {
    if (typeof value !== 'string') return undefined;
    try {
      parseSelector(value);
      return value;
    } catch (error) {
      if (error instanceof SelectorError) return undefined;
      throw error;
    }
  };
  return { fallback: '', usage, read, form: 'a label selector such as route-reflector=true' };
}

/** The settings. `pod-cidr` is a kubelet flag for nodes without a control plane. The others are Troupe's own. */
export const flags = defineFlags({
  'pod-cidr': text('', 'The pod subnet until the Node object has one (for a node without an API server).'),
  'route-max-age': duration('60s', 'How long a route may be used before it is looked up again.'),
  'route-retry-period': duration(
    '5s',
    'How long an address without a route stays unreachable before the lookup is retried.',
  ),
  'route-reflectors': selector('The nodes that distribute pod routes, as in Calico; by default a full mesh.'),
  'conntrack-timeout': duration('120s', 'How long an unanswered or closed connection is tracked (nf_conntrack).'),
  'conntrack-tcp-timeout-established': duration(
    '24h',
    'How long an idle established connection is tracked (kube-proxy).',
  ),
  'conntrack-max-per-core': number(32_768, 'Maximum number of tracked connections per core (kube-proxy).'),
  'conntrack-min': number(131_072, 'Minimum size of the conntrack table (kube-proxy).'),
  'icmp-ratelimit': duration('1s', 'The time between ICMP errors to one address, after a burst of 6; 0 for no limit.'),
  'max-hops': number(16, 'Maximum number of hops of a packet.'),
});
