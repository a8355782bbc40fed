/** The condition `is`: a function of a module, over the same as an expression. */

import { referenceForm } from '../code/reference.ts';
import { cel } from './cel.ts';
import type { ConditionDefinition } from './definition.ts';

export const is: ConditionDefinition<string> = {
  ...cel,
  schema: {
    type: 'string',
    pattern: referenceForm,
    title: 'a function in a module, such as checks.ts#oneDatabase',
    description: 'A function over the same values, exported by a module: `file#name`, relative to the story.',
  },
  describe: (reference) => reference.replace(/^.*#/, ''),
};
