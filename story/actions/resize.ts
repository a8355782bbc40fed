/** The action `resize`: a user changes the resources of running pods with kubectl patch --subresource resize. */

import type { PodsResize } from '../format/action-fields.ts';
import { choosePods } from '../play/choose-targets.ts';
import { StoryError } from '../play/story-error.ts';
import { mapSchema, objectSchema } from '../schema/schema-builders.ts';
import { pod } from '../schema/target.ts';
import { checkPod } from '../validation/targets.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { runInOrder } from './kubectl.ts';

const quantity = { type: ['string', 'number'] };
const amounts = (says: string) => ({ ...objectSchema(says, { cpu: quantity, memory: quantity }), minProperties: 1 });
const resources = objectSchema('Its new resources.', {
  requests: amounts('The requests that change.'),
  limits: amounts('The limits that change.'),
});

export const resize: ActionDefinition<PodsResize> = {
  schema: objectSchema(
    'kubectl patch --subresource resize: changes the CPU and memory of running pods.',
    {
      pod,
      containers: mapSchema(
        'Resources by the name of the container.',
        { ...resources, minProperties: 1 },
        { minProperties: 1, examples: [{ app: { limits: { memory: '1Gi' } } }] },
      ),
    },
    ['pod', 'containers'],
  ),
  check: (validator, path, { pod }) => checkPod(validator, [...path, 'pod'], pod),
  noun: 'resize',
  perform(context, { pod, containers }) {
    const changes = Object.entries(containers).map(([name, resources]) => ({ name, resources }));
    const resized = choosePods(context, pod).map(({ metadata: { name, namespace = '' }, spec }) => {
      const known = [...spec.containers, ...(spec.initContainers ?? [])].map((one) => one.name);
      const unknown = changes.find((change) => !known.includes(change.name));
      if (unknown !== undefined)
        throw new StoryError(`pod/${name} has no container "${unknown.name}": it has ${known.join(', ')}`);
      const lists = (['containers', 'initContainers'] as const).flatMap((field) => {
        const own = changes.filter((change) => spec[field]?.some((one) => one.name === change.name));
        return own.length === 0 ? [] : [[field, own]];
      });
      const patch = { spec: Object.fromEntries(lists) };
      const target = { resource: 'pods', name, namespace };
      runInOrder(context, () => context.kubectl.patch(target, patch, { subresource: 'resize' }));
      return `pod/${name}`;
    });
    reportAction(context, 'resize', resized);
  },
};
