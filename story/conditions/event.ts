/** The condition `event`: how often components recorded an Event. */

import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { EventCondition } from '../format/condition-fields.ts';
import { objectTest } from '../play/event-log.ts';
import { count, type FieldSchemas, objectSchema, textSchema } from '../schema/schema-builders.ts';
import { describeComparison, findObjectName, parseComparison, satisfies } from '../value-formats.ts';
import { isSingular, joinWords } from './counts.ts';
import { type ConditionDefinition, timePassing } from './definition.ts';
import { allowsNone, findMeantReason, hasOwnWords } from './known-words.ts';

export const event: ConditionDefinition<EventCondition> = {
  schema: objectSchema(
    'An Event was recorded.',
    {
      reason: textSchema('Its reason.', 'FailedScheduling'),
      about: textSchema('The object it is about; `*` matches any text.', 'pod/frontend-*', 'node/node-1'),
      message: textSchema('Text that its message contains.'),
      count: count('How often; at least once by default.'),
    } satisfies FieldSchemas<EventCondition>,
    ['reason'],
  ),

  check(validator, path, { reason, count }) {
    const meant = allowsNone(count) && !hasOwnWords(validator) ? findMeantReason(reason) : undefined;
    if (meant !== undefined)
      validator.refuse([...path, 'reason'], `Kubernetes records no Event "${reason}"`, `did you mean "${meant}"?`);
  },

  describe: ({ reason, about, message, count = '>= 1' }) =>
    joinWords(
      describeComparison(count),
      isSingular(count) ? 'Event' : 'Events',
      reason,
      about && `about ${about}`,
      message && `saying "${message}"`,
    ),

  evaluate({ events, kinds }, condition) {
    const found = events.countOf(withKind(kinds, condition));
    const latest = found === 0 && condition.message !== undefined ? events.latest(condition.reason) : undefined;
    const instead = latest === undefined ? '' : `; the latest ${condition.reason} says "${latest}"`;
    return {
      holds: satisfies(parseComparison(condition.count ?? '>= 1'), found),
      seen: `${plural(found, 'such Event', 'such Events')}${instead}`,
    };
  },

  whyUnchecked({ events, kinds, census }, condition) {
    const meant = findMeantReason(condition.reason, events.reasons);
    if (meant !== undefined) return `there never was an Event ${condition.reason}; did you mean "${meant}"?`;
    const named = withKind(kinds, condition);
    const { about } = named;
    if (about === undefined || events.countOf(named) > 0) return undefined;
    const isMeant = objectTest(about);
    const hasExisted = census.some(({ kind, metadata }) => isMeant({ kind, name: metadata.name }));
    return hasExisted ? undefined : `there never was a ${condition.about}`;
  },

  ask: ({ events }, condition) =>
    events
      .matching(condition)
      .slice(0, 3)
      .map(({ event: { involvedObject } }) => {
        const { kind = '', namespace = '', name = '' } = involvedObject;
        return { about: 'objects', kind, namespace, name };
      }),

  dependencies: () => timePassing(0),
};

/** Returns a condition whose `about` names its object as Events do: by its kind. */
function withKind(kinds: KindLookup, condition: EventCondition): EventCondition {
  const { about } = condition;
  const named = about?.split('/').length === 2 ? findObjectName(kinds, about) : undefined;
  return named ? { ...condition, about: `${named.kind.kind}/${named.name}` } : condition;
}
