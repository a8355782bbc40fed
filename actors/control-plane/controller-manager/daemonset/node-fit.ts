/** The decision which nodes run a pod of a DaemonSet (`NodeShouldRunDaemonPod`). */

import { matchesRequired, nodeAffinityOf } from '../../../../protocol/kubernetes/selectors/node-terms.ts';
import { findUntoleratedTaint } from '../../../../protocol/kubernetes/selectors/tolerations.ts';
import type { DaemonSet, Node } from '../../../../protocol/objects.ts';
import { podOf } from '../pods/template.ts';
import { tolerationsOf } from './daemon-pod.ts';

/** Whether a node gets a new pod, and whether an existing pod may stay. */
export interface NodeFit {
  readonly isDue: boolean;
  readonly mayStay: boolean;
}

const none: NodeFit = { isDue: false, mayStay: false };
const fits: NodeFit = { isDue: true, mayStay: true };

/** Returns a function that decides this for a node. It ignores free resources, which only the scheduler checks. */
export function nodeFitFor(set: DaemonSet): (node: Node) => NodeFit {
  const pod = podOf(set, set.spec.template);
  const tolerations = tolerationsOf(pod.spec);
  const nodeAffinity = nodeAffinityOf(pod);
  const { nodeName } = pod.spec;
  return (node) => {
    if (nodeName && nodeName !== node.metadata.name) return none;
    if (!matchesRequired(nodeAffinity, node)) return none;
    const taints = node.spec?.taints ?? [];
    if (taints.length === 0) return fits;
    const noExecuteTaints = taints.filter(({ effect }) => effect === 'NoExecute');
    const noScheduleTaints = taints.filter(({ effect }) => effect === 'NoSchedule');
    const mayStay = findUntoleratedTaint(noExecuteTaints, tolerations) === undefined;
    return { isDue: mayStay && findUntoleratedTaint(noScheduleTaints, tolerations) === undefined, mayStay };
  };
}
