/** The action `heal`: ends lasting faults. */

import type { Target } from '../format/target.ts';
import { endFaults } from '../play/actions/fault-effect.ts';
import { noteRepaired } from '../play/fault-phases.ts';
import { target } from '../schema/target.ts';
import { checkTarget } from '../validation/targets.ts';
import { type ActionDefinition, reportAction } from './definition.ts';

export const heal: ActionDefinition<'all' | Target> = {
  schema: {
    ...target('Ends lasting faults, from cuts to failing probes: `all`, or those of a target.'),
    title: '"all", or a target such as {node: node-1}',
  },
  check(validator, path, whom) {
    if (whom !== 'all') checkTarget(validator, path, 'heal', whom);
  },
  noun: undefined,
  perform(context, whom) {
    reportAction(context, 'heal', endFaults(context, whom));
    noteRepaired(context);
  },
};
