/** Who upgrades a node, by the marks that providers leave on it. */

import type { Node } from '../../protocol/objects.ts';
import { poolOf } from '../../story/import/node-pools.ts';

/** The key of the label and the taint of Fargate's nodes. Their value is `fargate`. */
export const computeType = 'eks.amazonaws.com/compute-type';

/** A label or an annotation of each provider. The first that a node has counts. */
const marks = [
  ['Karpenter', 'karpenter.sh/nodepool'],
  ['GKE', 'cloud.google.com/gke-nodepool'],
  ['EKS', 'eks.amazonaws.com/nodegroup'],
  ['AKS', 'kubernetes.azure.com/agentpool'],
  ['kOps', 'kops.k8s.io/instancegroup'],
  ['Cluster API', 'cluster.x-k8s.io/machine'],
  ['OpenShift', 'machineconfiguration.openshift.io/state'],
] as const;

export type NodeProvider = (typeof marks)[number][0] | 'Fargate';

/** Returns the provider of a node, if it is known. */
export function providerOf(node: Node | undefined): NodeProvider | undefined {
  const { labels = {}, annotations = {} } = node?.metadata ?? {};
  if (labels[computeType] === 'fargate') return 'Fargate';
  return marks.find(([, key]) => labels[key] || annotations[key])?.[0];
}

/** Returns the name of the nodes that are upgraded with this one. It is empty without a pool. */
export function upgradePoolOf(node: Node): string {
  if (providerOf(node) === 'Fargate') return 'fargate';
  return poolOf({ node }) || (node.metadata.annotations?.['cluster.x-k8s.io/owner-name'] ?? '');
}
