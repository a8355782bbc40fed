/** The JSON schema of conditions, claims and measures. */

import { conditionDefinitions } from '../conditions/conditions.ts';
import type { Claim, Condition, Expectation, Measure } from '../format/condition.ts';
import { phases } from '../format/condition-fields.ts';
import {
  duration,
  type FieldSchemas,
  objectSchema,
  type Schema,
  textSchema,
  withDefinitions,
} from './schema-builders.ts';

const phase = { type: 'string', pattern: `^(?:${phases.join('|')})$`, title: `one of ${phases.join(', ')}` };

/** The fields of a condition. All that are given must hold. */
const [parts, definitions] = withDefinitions('condition', {
  ...conditionSchemas(),
  over: duration('The time window for `traffic`, here and in `cel`; by default since the traffic began.'),
} satisfies FieldSchemas<Condition>);

function conditionSchemas() {
  return Object.fromEntries(Object.entries(conditionDefinitions).map(([name, { schema }]) => [name, schema])) as Record<
    keyof typeof conditionDefinitions,
    Schema
  >;
}

export { definitions };

/** A condition. */
export const condition = { ...objectSchema('What must be true: every part that is set.', parts), minProperties: 1 };

const during: Schema = {
  ...phase,
  type: ['string', 'array'],
  items: phase,
  minItems: 1,
  description:
    'Only in these phases: before the first fault, from then until the cluster has healed, after that, or while a change such as a rollout or a drain is in progress; all by default.',
};

const weight: Schema = {
  type: 'number',
  exclusiveMinimum: 0,
  description: 'Its weight in the score of `troupe lab run`; 1 by default.',
};

/** An `always` or `sometimes` claim. */
export const claim = objectSchema('What must be true: every part that is set.', {
  say: textSchema('What it means, for the verdict.'),
  weight,
  during,
  ...parts,
} satisfies FieldSchemas<Claim>);

/** An `eventually` claim: it becomes true at the end, and stays true. */
export const eventual = objectSchema('What must be true: every part that is set.', {
  within: duration('How long after the end of the story it may take; 10m by default.'),
  say: textSchema('What it means, for the verdict.'),
  weight,
  ...parts,
} satisfies FieldSchemas<Expectation>);

/** An expectation: a condition at the end, and how long to wait for it. */
export const expectation = objectSchema('What must be true at the end. The expectations are checked in order.', {
  within: duration('How long it may take after the previous one was true; at once by default.'),
  say: textSchema('What it means, for the verdict.'),
  weight,
  ...parts,
} satisfies FieldSchemas<Expectation>);

/** A measure of a run. */
export const measure = objectSchema(
  'A measure: an expression in CEL, and how its values are aggregated.',
  {
    say: textSchema('Its name.', 'pods that wait for a node'),
    most: textSchema('The maximum of this number or duration.', "pods.filter(p, p.spec.nodeName == '').size()"),
    least: textSchema('The minimum of this number or duration.', 'traffic.visitors.success'),
    last: textSchema('The last value of this expression.', 'events.size()'),
    time: textSchema(
      'The total time for which this expression is true.',
      'deployments.exists(d, d.status.unavailableReplicas > 0)',
    ),
    during,
    over: parts.over,
  } satisfies FieldSchemas<Measure>,
  ['say'],
);
