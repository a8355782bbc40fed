/** The actions `cordon` and `uncordon`: a user runs these commands of kubectl. */

import type { NodeChoice } from '../format/target.ts';
import { chooseNodes } from '../play/choose-targets.ts';
import { node } from '../schema/target.ts';
import { checkNode } from '../validation/targets.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { runInOrder } from './kubectl.ts';

function nodeCommand(verb: 'cordon' | 'uncordon'): ActionDefinition<NodeChoice> {
  return {
    schema: { ...node, description: `kubectl ${verb}.` },
    check: checkNode,
    noun: verb === 'cordon' ? verb : undefined,
    perform(context, choice) {
      const nodes = chooseNodes(context, choice);
      for (const name of nodes) runInOrder(context, () => context.kubectl[verb](name));
      reportAction(context, `kubectl ${verb}`, nodes);
    },
  };
}

export const cordon = nodeCommand('cordon');
export const uncordon = nodeCommand('uncordon');
