/** The actions `cordon` and `uncordon`: a user runs these commands of kubectl. */

import type { NodeChoice } from '../format/target.ts';
import { chooseNodes } from '../play/choose-targets.ts';
import { nodes } from '../schema/target.ts';
import { checkNode } from '../validation/targets.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { runInOrder } from './kubectl.ts';

function nodeCommand(verb: 'cordon' | 'uncordon'): ActionDefinition<NodeChoice> {
  return {
    schema: nodes(`kubectl ${verb}.`),
    check: checkNode,
    noun: verb === 'cordon' ? verb : undefined,
    perform(context, choice) {
      const names = chooseNodes(context, choice);
      for (const name of names) runInOrder(context, () => context.kubectl[verb](name));
      reportAction(context, `kubectl ${verb}`, names);
    },
  };
}

export const cordon = nodeCommand('cordon');
export const uncordon = nodeCommand('uncordon');
