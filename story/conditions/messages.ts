/** The condition `messages`: how many messages were delivered since the beginning of the run. */

import { groupResource } from '../../protocol/kubernetes/resources.ts';
import { StarPattern } from '../../protocol/star-pattern.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { MessagesCondition } from '../format/condition-fields.ts';
import { describeTarget } from '../play/triggers/describe-trigger.ts';
import { messageTest } from '../play/triggers/message.ts';
import { count, type FieldSchemas, objectSchema, reference, textSchema } from '../schema/schema-builders.ts';
import { target } from '../schema/target.ts';
import { checkTriggerPoint } from '../validation/trigger-points.ts';
import {
  describeComparison,
  describeUnknownKind,
  findObjectName,
  kindWordOf,
  parseComparison,
  satisfies,
} from '../value-formats.ts';
import { isSingular, joinWords } from './counts.ts';
import { type ConditionDefinition, timePassing } from './definition.ts';

export const messages: ConditionDefinition<MessagesCondition> = {
  schema: objectSchema('This many matching messages have arrived since the start.', {
    type: textSchema('Their type; `*` matches any text.', 'object.create', 'packet.*'),
    from: target('Their sender.'),
    to: target('Their receiver.'),
    about: reference('The object they are about; `*` in its name matches any text.'),
    field: textSchema('Only messages that have this field.', 'resource'),
    value: { type: ['string', 'number', 'boolean', 'null'], description: 'The value of the field; any by default.' },
    count: count('How many; at least one by default.'),
  } satisfies FieldSchemas<MessagesCondition>),

  /** They are counted from the beginning, so both ends must be known by then. */
  check(validator, path, { type = '*', count, ...rest }) {
    checkTriggerPoint(validator, path, { message: type, ...rest });
    for (const side of ['from', 'to'] as const) {
      const { pod, node } = rest[side] ?? {};
      if (pod === undefined && typeof node !== 'object') continue;
      validator.refuse(
        [...path, side, pod === undefined ? 'node' : 'pod'],
        'messages are counted from the start of the run, before this target can be resolved',
        'name a component or a node',
        'key',
      );
    }
  },

  describe: ({ type, from, to, about, count = '>= 1' }) =>
    joinWords(
      describeComparison(count),
      isSingular(count) ? 'message' : 'messages',
      type,
      from && `from ${describeTarget(from)}`,
      to && `to ${describeTarget(to)}`,
      about && `about ${about}`,
    ),

  evaluate({ messageCounter, kinds }, condition) {
    const { about } = condition;
    if (about !== undefined && findObjectName(kinds, about) === undefined)
      return { holds: false, seen: describeUnknownKind(kindWordOf(about)) };
    const found = messageCounter.countOf(condition);
    return {
      holds: satisfies(parseComparison(condition.count ?? '>= 1'), found),
      seen: plural(found, 'such message', 'such messages'),
    };
  },

  whyUnchecked({ messageCounter, kinds, census }, condition) {
    const named = condition.about === undefined ? undefined : findObjectName(kinds, condition.about);
    if (named === undefined || messageCounter.countOf(condition) > 0) return undefined;
    const names = new StarPattern(named.name);
    const hasExisted = census
      .of(groupResource(named.kind))
      .some(({ metadata }) => names.test(metadata.name) && (metadata.namespace ?? '') === named.namespace);
    return hasExisted ? undefined : `there never was a ${condition.about}`;
  },

  dependencies: () => timePassing(0),

  begin(context, condition) {
    const { type = '*', count, ...rest } = condition;
    context.messageCounter.listen(context.engine, condition, messageTest(context, { message: type, ...rest }));
  },
};
