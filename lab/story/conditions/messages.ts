/** The condition `messages`: how many messages were delivered since the beginning of the run. */

import type { Message } from '../../../protocol/message.ts';
import { plural } from '../../../protocol/text/counts.ts';
import type { CountComparison } from '../format/basic-values.ts';
import type { Target } from '../format/target.ts';
import type { ActionContext } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import { describeTarget } from '../play/triggers/describe-trigger.ts';
import { type MessageTest, messageTest } from '../play/triggers/message.ts';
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

export interface MessagesCondition {
  /** Their type; any by default. */
  type?: string;
  from?: Target;
  to?: Target;
  about?: string;
  /** Only messages that have this field, or this value in it. */
  field?: string;
  value?: string | number | boolean | null;
  count?: CountComparison;
}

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

  dependencies: () => timePassing(0),

  begin: (context, condition) => context.messageCounter.listen(context, condition),
};

/** The counter of one condition. */
interface CountedMessages {
  readonly isMeant: MessageTest;
  count: number;
}

/** Counts messages for all conditions of a run. */
export class MessageCounter {
  readonly #counters = new Map<MessagesCondition, CountedMessages>();

  /** Starts to count messages for a condition. Without any, nothing is recorded. */
  listen(context: ActionContext, condition: MessagesCondition): void {
    if (this.#counters.size === 0)
      context.engine.record({ delivered: (message, receiver) => this.#countMessage(message, receiver) });
    const { type = '*', count, ...rest } = condition;
    this.#counters.set(condition, { isMeant: messageTest(context, { message: type, ...rest }), count: 0 });
  }

  /** Returns how many messages a condition has matched. @throws StoryError where they were not counted */
  countOf(condition: MessagesCondition): number {
    const counted = this.#counters.get(condition);
    if (counted === undefined) throw new StoryError('messages must be counted from the start of the run, but were not');
    return counted.count;
  }

  #countMessage(message: Message, receiver: string): void {
    for (const one of this.#counters.values()) if (one.isMeant(message, receiver)) one.count++;
  }
}
