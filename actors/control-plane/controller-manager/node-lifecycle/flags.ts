/** The flags of the node-lifecycle controller. */

import { duration, number, period } from '../../../../protocol/flags.ts';

export const flags = {
  'node-monitor-period': period('5s', 'How often node health is checked.'),
  'node-monitor-grace-period': duration('50s', 'How long a node may be unresponsive before it is marked unhealthy.'),
  'node-startup-grace-period': duration(
    '1m0s',
    'How long a starting node may be unresponsive before it is marked unhealthy.',
  ),
  'node-eviction-rate': number(0.1, 'Nodes per second whose pods are evicted in a healthy zone.'),
  'secondary-node-eviction-rate': number(
    0.01,
    'Nodes per second whose pods are evicted in an unhealthy zone; 0 is used in a small one.',
  ),
  'unhealthy-zone-threshold': number(
    0.55,
    'Fraction of NotReady nodes (at least 3 nodes) at which a zone is unhealthy.',
  ),
  'large-cluster-size-threshold': number(
    50,
    'A zone with at most this many nodes is small: evictions stop while it is unhealthy.',
  ),
};
