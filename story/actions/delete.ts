/** The action `delete`: a user runs kubectl delete, without waiting until the objects are gone. */

import type { PodDeletion } from '../format/action-fields.ts';
import { forgetApplied } from '../play/applied-objects.ts';
import { choosePods } from '../play/choose-targets.ts';
import type { ActionContext } from '../play/run-context.ts';
import { objectSchema, reference, trueSchema } from '../schema/schema-builders.ts';
import { pod } from '../schema/target.ts';
import { checkPod } from '../validation/targets.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { kubectlTargetOf, requireObjectName, runInOrder } from './kubectl.ts';

const says = 'kubectl delete: objects by name, or the pods of a selection.';

export const deleteObjects: ActionDefinition<string | readonly string[] | PodDeletion> = {
  schema: {
    ...objectSchema(says, { pod, force: trueSchema('Like kubectl delete --force: without a grace period.') }, ['pod']),
    ...reference(says),
    type: ['string', 'array', 'object'],
    items: reference(''),
  },

  check(validator, path, deleted) {
    if (typeof deleted === 'object' && 'pod' in deleted) checkPod(validator, [...path, 'pod'], deleted.pod);
    else for (const text of [deleted].flat()) validator.expectReference(path, text);
  },

  noun: 'deletion',
  perform(context, deleted) {
    const isSelection = typeof deleted === 'object' && 'pod' in deleted;
    const names = isSelection ? deletePods(context, deleted) : [deleted].flat().map((text) => deleteOne(context, text));
    reportAction(context, 'kubectl delete', names);
  },
};

function deleteOne(context: ActionContext, text: string): string {
  const given = /^nodes?\/(.+)$/s.exec(text)?.[1] ?? '';
  const object = context.names.has(given) ? `node/${context.names.get(given)}` : text;
  const reference = requireObjectName(context, object);
  runInOrder(
    context,
    () => context.kubectl.delete(kubectlTargetOf(reference)),
    () => forgetApplied(context.applied, reference),
  );
  return object;
}

function deletePods(context: ActionContext, { pod, force }: PodDeletion): string[] {
  return choosePods(context, pod).map(({ metadata: { name, namespace = '' } }) => {
    runInOrder(context, () => context.kubectl.delete({ resource: 'pods', name, namespace }, { force: force === true }));
    return `pod/${name}`;
  });
}
