/** The settings of kube-apiserver, named after its own flags. */

import { atLeast, bool, defineFlags, duration, type Flag, list, number, text } from '../../../protocol/flags.ts';
import { byteCount, byteQuantity, isQuantity } from '../../../protocol/kubernetes/quantity.ts';

/** Makes a setting for an amount of memory, whose value is in bytes. */
function bytes(fallback: string, usage: string): Flag<number> {
  const read = (value: unknown) => (isQuantity(value) ? byteCount(value) : undefined);
  return { fallback: byteCount(fallback), usage, read, form: 'an amount such as 512Mi or 4Gi', write: byteQuantity };
}

/** The flags of `kube-apiserver --help` of v1.30, with their defaults. */
export const flags = defineFlags({
  'advertise-address': text(
    '',
    'The IP address on which to advertise the API server to the members of the cluster; by default one of 172.31.0.0/24, by its number.',
  ),
  'secure-port': number(6443, 'The port the `kubernetes` Service leads to.'),
  'service-cluster-ip-range': text('10.96.0.0/12', 'The CIDR from which Services are given their ClusterIPs.'),
  'service-node-port-range': text('30000-32767', 'The ports from which Services are given their NodePorts.'),
  'enable-priority-and-fairness': bool(
    true,
    'Whether requests wait for their turn, by FlowSchemas and PriorityLevelConfigurations, before they are refused.',
  ),
  'max-requests-inflight': number(
    400,
    'With priority and fairness, the sum of this and the next one is divided among the priority levels. Without it, this is how many reading requests are handled at once. 0 for no limit.',
  ),
  'max-mutating-requests-inflight': number(200, 'The same for writing requests.'),
  'request-timeout': duration('1m0s', 'How long a request may stay in flight before it is answered with 504.'),
  'min-request-timeout': number(
    1800,
    'Seconds a watch lasts at least when its reader names no time; it ends at random within twice that.',
  ),
  'event-ttl': duration('1h0m0s', 'How long Events are kept.'),
  'lease-reuse-duration-seconds': number(60, 'How long one etcd lease is reused for further Events.'),
  'etcd-compaction-interval': duration('5m0s', 'How often old revisions in etcd are compacted away; 0 for never.'),
  'default-watch-cache-size': atLeast(1, number(100, 'How many changes of a resource the watch cache holds at least.')),
  'default-not-ready-toleration-seconds': number(
    300,
    'The toleration of notReady:NoExecute that a pod without one is given.',
  ),
  'default-unreachable-toleration-seconds': number(
    300,
    'The toleration of unreachable:NoExecute that a pod without one is given.',
  ),
  'service-account-issuer': text(
    'https://kubernetes.default.svc.cluster.local',
    'Who the tokens of ServiceAccounts are from; only those are taken.',
  ),
  'api-audiences': list([], 'The audiences of tokens for the API server itself; by default the issuer.'),
  'service-account-max-token-expiration': duration('0s', 'The longest time a token is good for; 0 for no limit.'),
  'service-account-extend-token-expiration': bool(
    true,
    'Whether the tokens that kubelets ask for pods are good for a year, for clients that do not read them anew.',
  ),
  'disable-admission-plugins': list([], 'Admission plugins that are on by default and shall be off.'),
  'cpu-limit': number(
    0,
    'How many cores this server may use. With a limit for its cores or memory, requests take as much processor time as with kube-apiserver; 0 for no limit.',
  ),
  'memory-limit': bytes(
    '0',
    'How much memory this server may use, such as 4Gi, before the kernel kills it. Lists of many objects need it; 0 for no limit.',
  ),
  'enable-garbage-collector': bool(true, 'Whether deletion sets the finalizers the garbage collector works by.'),
});
