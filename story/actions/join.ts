/** The action `join`: machines join the cluster. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { nodeGroup } from '../schema/cluster.ts';
import { joiningNodes, normalizeGroup } from '../story-cluster.ts';
import { checkGroup } from '../validation/cluster.ts';
import { type ActionDefinition, reportAction } from './definition.ts';

export const join: ActionDefinition<NodeGroup | readonly NodeGroup[]> = {
  schema: {
    type: ['object', 'array'],
    properties: nodeGroup.properties,
    required: ['count'],
    additionalProperties: false,
    items: nodeGroup,
    description: 'Machines that join the cluster.',
  },

  check(validator, path, groups) {
    for (const [i, group] of [groups].flat().entries())
      checkGroup(validator, Array.isArray(groups) ? [...path, i] : path, group);
  },

  noun: undefined,
  perform(context, groups) {
    const { zones } = context.story.cluster ?? {};
    const names = [groups].flat().flatMap((group) => {
      const full = { ...(zones !== undefined && { zones }), ...normalizeGroup(group) };
      const nodes = joiningNodes(context.groups, full);
      context.groups.push(full);
      for (const node of nodes) context.cluster.addNode(node);
      context.meter.tellNodes();
      return nodes.map(({ name }) => name);
    });
    reportAction(context, 'join', names);
  },
};
