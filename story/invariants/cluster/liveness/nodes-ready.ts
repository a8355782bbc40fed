/** Checks that all nodes become Ready. */

import { isReady } from '../../../../protocol/kubernetes/conditions.ts';
import type { Node } from '../../../../protocol/objects.ts';
import type { LivenessProperty } from './liveness-property.ts';

export const nodesReady: LivenessProperty = {
  name: 'in the end all nodes are Ready',
  checks: 'every Node object',
  missing: (objects) => {
    for (const [name, node] of objects.of<Node>('nodes')) if (!isReady(node)) return `node ${name} is not Ready`;
    return undefined;
  },
};
