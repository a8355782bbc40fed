/** The nodes behind load balancers. */

import { isHollow } from '../../../../protocol/hollow-nodes.ts';
import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import type { Node } from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';

const excludeLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';

/** The cluster autoscaler sets it before it deletes a node. */
const goingTaint = 'ToBeDeletedByClusterAutoscaler';

/** The values that Go's `strconv.ParseBool` takes for false. */
const falseWords = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

/**
 * Returns whether no label excludes a node from load balancers.
 *
 * @param leavesCordoned whether cordoned nodes are excluded too, as before v1.19 (kubernetes#65013)
 */
export function isIncluded({ metadata, spec }: Node, leavesCordoned: boolean): boolean {
  if (isHollow(metadata) || (leavesCordoned && spec?.unschedulable)) return false;
  const value = metadata.labels?.[excludeLabel];
  return value === undefined || falseWords.has(value);
}

/**
 * Returns the nodes behind a load balancer, with their provider IDs. Those that are cordoned or not Ready are among them:
 * the load balancer's own health checks find out.
 */
export function hostsOf(nodes: Iterable<Node>, leavesCordoned: boolean): ReadonlyMap<string, string> {
  const hosts = new Map<string, string>();
  for (const node of nodes) {
    const isGoing = node.spec?.taints?.some(({ key }) => key === goingTaint) === true;
    if (!isDeleting(node) && isIncluded(node, leavesCordoned) && !isGoing)
      hosts.set(node.metadata.name, node.spec?.providerID ?? '');
  }
  return hosts;
}

/** Returns the internal addresses of some nodes, by name. */
export function hostAddressesOf(nodes: Store<Node>, names: readonly string[]): Record<string, string> {
  const addressOf = (name: string) =>
    nodes.objects.get(name)?.status?.addresses?.find(({ type }) => type === 'InternalIP');
  return Object.fromEntries(names.map((name) => [name, addressOf(name)?.address ?? '']));
}
