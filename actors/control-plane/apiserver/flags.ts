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
    'The IP address that the API server advertises; by default one per replica from 172.31.0.0/24.',
  ),
  'secure-port': number(6443, 'The target port of the `kubernetes` Service.'),
  'service-cluster-ip-range': text('10.96.0.0/12', 'The CIDR range for the ClusterIPs of Services.'),
  'service-node-port-range': text('30000-32767', 'The port range for NodePorts.'),
  'enable-priority-and-fairness': bool(
    true,
    'Queues requests by FlowSchemas and PriorityLevelConfigurations before rejecting them.',
  ),
  'max-requests-inflight': number(
    400,
    'Maximum number of read requests in flight; 0 for no limit. With priority and fairness, it is added to max-mutating-requests-inflight and divided among the priority levels.',
  ),
  'max-mutating-requests-inflight': number(200, 'Maximum number of mutating requests in flight; 0 for no limit.'),
  'request-timeout': duration('1m0s', 'How long a request may stay in flight before it is answered with 504.'),
  'min-request-timeout': number(
    1800,
    'Minimum duration of a watch without a timeout, in seconds; it ends at a random time before twice that.',
  ),
  'event-ttl': duration('1h0m0s', 'How long Events are kept.'),
  'lease-reuse-duration-seconds': number(60, 'How long one etcd lease is reused for new Events.'),
  'etcd-compaction-interval': duration('5m0s', 'How often etcd is compacted; 0 for never.'),
  'default-watch-cache-size': atLeast(
    1,
    number(100, 'Minimum number of changes that the watch cache keeps per resource.'),
  ),
  'default-not-ready-toleration-seconds': number(
    300,
    'The tolerationSeconds for notReady:NoExecute that is added to pods without such a toleration.',
  ),
  'default-unreachable-toleration-seconds': number(
    300,
    'The tolerationSeconds for unreachable:NoExecute that is added to pods without such a toleration.',
  ),
  'service-account-issuer': text(
    'https://kubernetes.default.svc.cluster.local',
    'The issuer of ServiceAccount tokens; tokens from other issuers are rejected.',
  ),
  'api-audiences': list([], 'The token audiences that the API server accepts; by default the issuer.'),
  'service-account-max-token-expiration': duration('0s', 'Maximum lifetime of a token; 0 for no limit.'),
  'service-account-extend-token-expiration': bool(
    true,
    'Extends projected pod tokens to one year, for clients that do not reload them.',
  ),
  'disable-admission-plugins': list([], 'Default admission plugins to disable.'),
  'cpu-limit': number(
    0,
    'CPU limit of this server in cores; 0 for no limit. With a CPU or memory limit, requests cost as much CPU time as in kube-apiserver.',
  ),
  'memory-limit': bytes(
    '0',
    'Memory limit of this server, such as 4Gi, above which it is OOM-killed; 0 for no limit. Large lists use memory.',
  ),
  'enable-garbage-collector': bool(true, 'Whether deletion adds the finalizers that the garbage collector acts on.'),
});
