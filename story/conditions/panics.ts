/** The condition `panics`: how often users' programs have panicked since the beginning of the run. */

import { plural } from '../../protocol/text/counts.ts';
import type { PanicsCondition } from '../format/condition-fields.ts';
import { describePanic } from '../play/warnings/panics.ts';
import { count, type FieldSchemas, objectSchema, textListSchema } from '../schema/schema-builders.ts';
import { describeComparison, parseComparison, satisfies } from '../value-formats.ts';
import { isSingular } from './counts.ts';
import { type ConditionDefinition, timePassing } from './definition.ts';

export const panics: ConditionDefinition<PanicsCondition> = {
  schema: objectSchema(
    'Your programs have had this many panics, failed assertions or uncaught exceptions, other than the errors of a faulty disk.',
    {
      count: count('How many; at least one by default.'),
      except: textListSchema('Panics whose message contains one of these texts do not count.', 'checksum mismatch'),
    } satisfies FieldSchemas<PanicsCondition>,
  ),
  check: () => {},
  describe: ({ count = '>= 1' }) => `${describeComparison(count)} ${isSingular(count) ? 'panic' : 'panics'}`,

  evaluate({ warnings, faults }, { count = '>= 1', except = [] }) {
    const isAllowed = (text: string) => [except].flat().some((part) => text.includes(part));
    const [first, ...others] = warnings.panics.findUnexplained(faults).filter(({ text }) => !isAllowed(text));
    const holds = satisfies(parseComparison(count), first === undefined ? 0 : 1 + others.length);
    if (first === undefined) return { holds, seen: 'no program has panicked' };
    const more = others.length === 0 ? '' : `; and ${plural(others.length, 'more panic', 'more panics')}`;
    return { holds, seen: describePanic(first) + more };
  },

  whyUnchecked: ({ cluster }) =>
    cluster.spec.addons?.some(({ programs = [] }) => programs.length > 0)
      ? undefined
      : 'the story has no program of yours',

  dependencies: () => timePassing(1000),
};
