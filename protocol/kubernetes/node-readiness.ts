/** When a node that starts can take pods. */

import { isHollow } from '../hollow-nodes.ts';
import type { Node } from '../objects.ts';
import { isReady } from './conditions.ts';

/** Returns whether a node is Ready and has addresses for pods. Only a hollow one is Ready before it has them. */
export function isNodeUp(node: Node): boolean {
  return isReady(node) && (!isHollow(node.metadata) || node.spec?.podCIDR !== undefined);
}
