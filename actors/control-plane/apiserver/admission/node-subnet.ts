/** The pod addresses of Nodes that are created for a machine: no two machines can have the same. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { declaresMachine } from '../../../../protocol/kubernetes/declared-machine.ts';
import type { KubernetesObject, Node } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, hasSubnet } from '../watch/watch-cache.ts';

/**
 * Removes a `podCIDR` that another Node has, so that the node IPAM controller assigns a free one. Some programs create all
 * Nodes of a group from one template, which never had a network.
 */
export function withOwnSubnet(state: Pick<ApiServerState, 'caches' | 'written'>, node: Node): Node {
  const { podCIDR } = node.spec ?? {};
  if (!podCIDR || !declaresMachine(node)) return node;
  const hasIt = ({ object }: { object: KubernetesObject }) =>
    object.kind === 'Node' && (object as Node).spec?.podCIDR === podCIDR;
  const isTaken = hasSubnet(cacheOf(state, 'nodes'), podCIDR) || [...state.written.values()].some(hasIt);
  if (!isTaken) return node;
  const { podCIDR: _, podCIDRs: __, ...spec } = node.spec ?? {};
  return copyWith(node, { spec });
}
