/** The action `show`: prints tables as kubectl does. */

import type { ShownTable } from '../format/action-fields.ts';
import { textListSchema } from '../schema/schema-builders.ts';
import type { ActionDefinition } from './definition.ts';

export const show: ActionDefinition<ShownTable | readonly ShownTable[]> = {
  schema: textListSchema('Prints tables as kubectl does: of kinds, `traffic` or `played`.', 'pods', 'nodes', 'traffic'),
  check(validator, path, tables) {
    for (const name of [tables].flat()) if (name !== 'traffic' && name !== 'played') validator.expectKind(path, name);
  },
  noun: undefined,
  perform: (context, tables) => context.show?.([tables].flat()),
};
