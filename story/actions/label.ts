/** The action `label`: a user runs kubectl label --overwrite. */

import { mapSchema } from '../schema/schema-builders.ts';
import { checkLabel } from '../validation/cluster.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { checkObjectNames, kubectlTargetOf, requireObjectName, runInOrder } from './kubectl.ts';

export const label: ActionDefinition<Readonly<Record<string, Readonly<Record<string, string | null>>>>> = {
  schema: mapSchema(
    'kubectl label: labels by object; null removes a label.',
    { type: 'object', additionalProperties: { type: ['string', 'null'] }, minProperties: 1 },
    { minProperties: 1, examples: [{ 'node/node-1': { disk: 'ssd' } }] },
  ),
  check(validator, path, changes) {
    checkObjectNames(validator, path, changes);
    for (const [text, labels] of Object.entries(changes)) {
      for (const [key, value] of Object.entries(labels)) checkLabel(validator, [...path, text, key], key, value);
    }
  },
  noun: 'relabelling',
  perform(context, changes) {
    const labelled = Object.entries(changes).map(([text, labels]) => {
      const reference = requireObjectName(context, text);
      runInOrder(context, () => context.kubectl.label(kubectlTargetOf(reference), labels, { overwrite: true }));
      const words = Object.entries(labels).map(([key, value]) => (value === null ? `${key}-` : `${key}=${value}`));
      return `${text} ${words.join(' ')}`;
    });
    reportAction(context, 'kubectl label', labelled);
  },
};
