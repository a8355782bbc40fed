/** The settings of the cluster autoscaler, with the names and defaults of its flags. */

import {
  bool,
  defineFlags,
  duration,
  type Flag,
  type FlagValues,
  integer,
  list,
  number,
  period,
  text,
} from '../../../protocol/flags.ts';
import { leaderElectionFlags } from '../../client-go/leader-election/flags.ts';
import { expanders } from './expanders.ts';

const count = (fallback: number, usage: string) => integer(fallback, [0, 1e9], usage);

/** `<min>:<max>`. */
function range(max: number, usage: string): Flag<readonly [number, number]> {
  const read = (given: unknown) => {
    const parts = /^(\d+):(\d+)$/.exec(String(given));
    return parts === null ? undefined : ([Number(parts[1]), Number(parts[2])] as const);
  };
  return { fallback: [0, max], usage, read, form: '<min>:<max>', write: (value) => value.join(':') };
}

const expander: Flag<readonly string[]> = {
  ...list(['least-waste'], 'Which group grows when several can: one or more, of which each narrows the choice.'),
  form: `some of ${Object.keys(expanders).join(',')}`,
};

/** The flags of the cluster autoscaler that have an effect here. */
export const flags = defineFlags({
  ...leaderElectionFlags('cluster-autoscaler'),
  namespace: text('kube-system', 'Where its ConfigMaps are.'),
  'scan-interval': period('10s', 'How often the cluster is looked at.'),
  'frequent-loops-enabled': bool(true, 'Looks at once after it has changed something, or when a pod finds no node.'),
  expander: {
    ...expander,
    read: (given: unknown) => {
      const names = expander.read(given);
      return names?.length && names.every((name) => Object.hasOwn(expanders, name)) ? names : undefined;
    },
  },
  'max-nodes-total': count(0, 'The most nodes in the cluster; 0: no limit.'),
  'cores-total': range(320_000, 'The fewest and the most cores in the cluster.'),
  'memory-total': range(6_400_000, 'The least and the most memory in the cluster, in GB.'),
  'max-nodes-per-scaleup': count(1000, 'The most nodes that are added at once.'),
  'balance-similar-node-groups': bool(false, 'Spreads new nodes over groups that are alike but for their zone.'),
  'enforce-node-group-min-size': bool(false, 'Grows groups that are below their minimum.'),
  'new-pod-scale-up-delay': duration('0s', 'Younger pods cause no growth.'),
  'expendable-pods-priority-cutoff': number(-10, 'Pods of a lower priority cause no growth, and keep no node.'),
  'force-ds': bool(false, 'Counts the pods of all DaemonSets on new nodes, not only those that run on others.'),
  'startup-taint': list([], 'Taints that a node loses after its start.'),
  'status-taint': list([], 'Taints that say how a node is, and are not expected on new ones.'),
  'scale-from-unschedulable': bool(false, 'Expects new nodes to be schedulable where the example is not.'),
  'max-node-provision-time': duration('15m', 'How long a machine may take to become a node.'),
  'max-node-startup-time': duration('15m', 'How long a new node may take to become ready.'),
  'max-total-unready-percentage': number(45, 'With more unready nodes, nothing is done.'),
  'ok-total-unready-count': count(3, 'So many unready nodes are always accepted.'),
  'initial-node-group-backoff-duration': duration('5m', 'How long a group rests after it could not grow.'),
  'max-node-group-backoff-duration': duration('30m', 'The longest rest of a group.'),
  'node-group-backoff-reset-timeout': duration('3h', 'After this time without a failure, the rest is short again.'),
  'scale-down-enabled': bool(true, 'Whether nodes are removed.'),
  'scale-down-unready-enabled': bool(true, 'Whether unready nodes are removed.'),
  'scale-down-delay-after-add': duration('10m', 'How long no node is removed after one was added.'),
  'scale-down-delay-after-delete': duration('0s', 'How long no node is removed after one was removed.'),
  'scale-down-delay-after-failure': duration('3m', 'How long no node is removed after that has failed.'),
  'scale-down-unneeded-time': duration('10m', 'How long a node is not needed before it is removed.'),
  'scale-down-unready-time': duration('20m', 'The same for an unready node.'),
  'scale-down-utilization-threshold': number(0.5, 'Nodes of which more is requested are needed.'),
  'scale-down-gpu-utilization-threshold': number(0.5, 'The same for nodes with GPUs, of which only those count.'),
  'unremovable-node-recheck-timeout': duration('5m', 'When a node that had to stay is looked at again.'),
  'ignore-daemonsets-utilization': bool(false, 'Leaves pods of DaemonSets out of what is requested.'),
  'ignore-mirror-pods-utilization': bool(false, 'Leaves static pods out of what is requested.'),
  'skip-nodes-with-system-pods': bool(true, 'Keeps nodes with pods of kube-system that no budget covers.'),
  'blocking-system-pod-distruption-timeout': duration('1h', 'How long such a pod keeps its node.'),
  'skip-nodes-with-local-storage': bool(true, 'Keeps nodes with pods that have an emptyDir or a hostPath.'),
  'skip-nodes-with-custom-controller-pods': bool(true, 'Keeps nodes with pods of unknown controllers.'),
  'min-replica-count': count(0, 'Keeps nodes with pods of ReplicaSets that are smaller.'),
  'max-scale-down-parallelism': count(10, 'The most nodes that are removed at a time.'),
  'max-drain-parallelism': count(1, 'The most nodes that are drained at a time.'),
  'max-bulk-soft-taint-count': count(10, 'The most taints of candidates that are written at a time.'),
  'cordon-node-before-terminating': bool(true, 'Cordons a node, besides its taint.'),
  'node-delete-delay-after-taint': duration('5s', 'How long a tainted node is left, so that the scheduler sees it.'),
  'max-pod-eviction-time': duration('2m', 'How long the eviction of a pod is tried.'),
  'max-graceful-termination-sec': count(600, 'The longest time that a pod gets to end.'),
  'daemonset-eviction-for-occupied-nodes': bool(true, 'Evicts pods of DaemonSets too.'),
  'daemonset-eviction-for-empty-nodes': bool(false, 'The same on a node without others.'),
  'write-status-configmap': bool(true, 'Writes the state of all groups into a ConfigMap.'),
  'status-config-map-name': text('cluster-autoscaler-status', 'The name of that ConfigMap.'),
});

/** The parsed settings of the cluster autoscaler. */
export type ClusterAutoscalerConfig = FlagValues<typeof flags>;
