/** The JSON schema of steps and actions. */

import { actionDefinitions } from '../actions/actions.ts';
import type { Step, StoryAction, StoryActions, TriggerPoint } from '../format/step.ts';
import { condition } from './condition.ts';
import { faultSchemas } from './fault.ts';
import {
  duration,
  type FieldSchemas,
  integerSchema,
  interval,
  objectSchema,
  reference,
  refsTo,
  type Schema,
  textSchema,
} from './schema-builders.ts';
import { target } from './target.ts';

const { heal, place, remove, show, ...others } = Object.fromEntries(
  Object.entries(actionDefinitions).map(([name, { schema }]) => [name, schema]),
) as Record<keyof typeof actionDefinitions, Schema>;

/**
 * The schemas of all actions, in the order in which messages list them. Each becomes a definition, so that the schema has
 * it only once.
 */
export const actionSchemas: FieldSchemas<StoryActions> = {
  steps: {
    type: 'array',
    minItems: 1,
    items: { $ref: '#/definitions/step' },
    description:
      'Steps that run one after the other while the story continues. Their times count from the start of the group.',
  },
  ...others,
  ...faultSchemas,
  heal,
  place,
  remove,
  show,
};

/** The fields of an action. */
const actionFields: FieldSchemas<StoryAction> = {
  for: duration('How long a fault lasts. The story continues meanwhile. By default it lasts until a step heals it.'),
  swizzle: duration('Affects the targets one by one within this time, and heals them one by one in another order.'),
  say: textSchema('A comment for the timeline.'),
  refused: textSchema(
    'Expects the cluster to refuse the request with a message that contains this text.',
    'exceeded quota',
  ),
  ...refsTo(actionSchemas),
};

const time = duration(
  'A time since the start, or a trigger point at which the action runs. The previous step may already cause the trigger.',
);

/** A time since the start, or a trigger point. */
const stepTimeSchema: Schema = {
  ...time,
  ...objectSchema(String(time.description), {
    message: textSchema('Before a message of this type arrives; `*` is a wildcard.', 'object.changed', 'lease.*'),
    from: target('The sender of the message.'),
    to: target('The receiver of the message.'),
    about: reference('The object of the message; `*` in its name is a wildcard.'),
    state: textSchema('After an actor has entered this state of its statechart.', 'leading', 'serving.raft.leader'),
    of: target('The actor whose state it is.'),
    writing: reference('Before etcd receives a write of this object. It may still refuse the write.'),
    written: reference('After etcd has written this object, and before any other component learns of it.'),
    field: textSchema(
      'Only if this field of the object changes; for a message, only if it has this field.',
      'spec.nodeName',
      'type',
    ),
    value: {
      type: ['string', 'number', 'boolean', 'null'],
      description: 'The new value of the field, or its value in the message; any by default, and `null` for none.',
    },
    nth: integerSchema('Which occurrence, counted from 1; the first by default.', 1),
  } satisfies FieldSchemas<TriggerPoint>),
  type: ['string', 'object'],
  minProperties: 1,
};

/** A step. */
export const step = objectSchema('A step: a time, at most one action, and a comment.', {
  at: stepTimeSchema,
  after: duration('How long after the previous step; at once by default.'),
  when: { ...condition, description: 'Waits until this condition is true.' },
  within: duration('The timeout for `when` or a trigger point, after which the run fails; 10m by default.'),
  every: interval(
    'Repeats the action at this interval while the story continues; with `about`, at random intervals with this mean.',
  ),
  times: integerSchema('The total number of repetitions.', 1),
  waitFor: {
    ...condition,
    description:
      'After each interval, also waits until this is true. Repetitions that no longer fit into `times` intervals are left out.',
  },
  random: {
    type: 'array',
    minItems: 1,
    items: { ...objectSchema('An action that may be chosen.', actionFields), minProperties: 1 },
    description: "Runs one of these actions, chosen at random from the story's seed on every repetition.",
  },
  ...actionFields,
} satisfies FieldSchemas<Step>);
