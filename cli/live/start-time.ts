/** How much virtual time a cluster needs until its nodes can take pods. */

import { registrationEveryMs } from '../../actors/node/hollow/state.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';

type StartingCluster = Pick<ClusterSpec, 'nodes' | 'settings'>;

/** ms for a start, and for each node more: a controller writes each one, by default 20 in a second. */
const startMs = 10_000;
const startPerNodeMs = 50;
/** From this many ms for the hollow nodes on, the user is told how to shorten them. */
const longMs = 120_000;

/** Returns the ms that a start takes. */
export function startTimeMs(cluster: StartingCluster): number {
  return startMs + startPerNodeMs * cluster.nodes.filter((node) => !isHollow(node)).length + hollowStartMs(cluster);
}

function hollowStartMs({ nodes, settings }: StartingCluster): number {
  const perNodeMs = 1000 / Number(settings['kube-controller-manager']?.['kube-api-qps']);
  return (
    nodes.filter(isHollow).length * Math.max(registrationEveryMs, Math.min(perNodeMs || startPerNodeMs, startPerNodeMs))
  );
}

/** Returns a warning if Kubernetes's default rate limit holds up the hollow nodes for long. */
export function describeSlowStart(cluster: StartingCluster): string | undefined {
  const ms = hollowStartMs(cluster);
  if (ms < longMs || cluster.settings['kube-controller-manager']?.['kube-api-qps'] !== undefined) return undefined;
  return `at 20 requests a second, the controllers need ${Math.round(ms / 60_000)} minutes of the cluster's time to set up the hollow nodes; start the cluster with --set kube-controller-manager.kube-api-qps=1000`;
}
