/** The action `patch`: a user runs kubectl patch. */

import { mapSchema } from '../schema/schema-builders.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { checkObjectNames, kubectlTargetOf, requireObjectName, runInOrder } from './kubectl.ts';

export const patch: ActionDefinition<Readonly<Record<string, object>>> = {
  schema: mapSchema(
    'kubectl patch (strategic merge): patches by object.',
    { type: 'object', examples: [{ spec: { replicas: 3 } }] },
    { minProperties: 1, examples: [{ 'deployment/web': { spec: { replicas: 3 } } }] },
  ),
  check: checkObjectNames,
  noun: 'patch',
  perform(context, patches) {
    for (const [text, change] of Object.entries(patches)) {
      const reference = requireObjectName(text);
      runInOrder(context, () => context.kubectl.patch(kubectlTargetOf(reference), change));
    }
    reportAction(context, 'kubectl patch', Object.keys(patches));
  },
};
