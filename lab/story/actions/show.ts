/** The action `show`: prints tables as kubectl does. */

import { textListSchema } from '../schema/schema-builders.ts';
import type { ActionDefinition } from './definition.ts';

/** A table that a story can show: that of a kind by any of its names, `traffic` or `played`. */
export type ShownTable = string;

export const show: ActionDefinition<ShownTable | readonly ShownTable[]> = {
  schema: textListSchema('Prints tables as kubectl does: of kinds, `traffic` or `played`.', 'pods', 'nodes', 'traffic'),
  check(validator, path, tables) {
    for (const name of [tables].flat()) if (name !== 'traffic' && name !== 'played') validator.expectKind(path, name);
  },
  noun: undefined,
  perform: (context, tables) => context.show?.([tables].flat()),
};
