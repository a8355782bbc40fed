/** The action `scale`: a user runs kubectl scale. */

import { integerSchema, mapSchema } from '../schema/schema-builders.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { checkObjectNames, kubectlTargetOf, requireObjectName, runInOrder } from './kubectl.ts';

export const scale: ActionDefinition<Readonly<Record<string, number>>> = {
  schema: mapSchema('kubectl scale: replicas by object.', integerSchema('Replicas.'), {
    minProperties: 1,
    examples: [{ 'rc/web': 5 }],
  }),
  check: (validator, path, replicas) => checkObjectNames(validator, path, replicas, 'scale'),
  noun: 'scaling',
  perform(context, replicas) {
    const scaled = Object.entries(replicas).map(([text, count]) => {
      const reference = requireObjectName(context, text);
      runInOrder(context, () => context.kubectl.scale(kubectlTargetOf(reference), count));
      return `${text} to ${count}`;
    });
    reportAction(context, 'kubectl scale', scaled);
  },
};
