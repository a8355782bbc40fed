/** The actions `patch` and `status`: a user runs kubectl patch, for an object or for its status. */

import { patchTypeFor } from '../../protocol/kubernetes/kubectl/patch-type.ts';
import type { ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { ActionContext } from '../play/run-context.ts';
import { mapSchema } from '../schema/schema-builders.ts';
import type { ObjectName } from '../value-formats.ts';
import { type ActionDefinition, reportAction } from './definition.ts';
import { checkObjectNames, kubectlTargetOf, requireObjectName, runInOrder } from './kubectl.ts';

export const patch: ActionDefinition<Readonly<Record<string, object>>> = {
  schema: mapSchema(
    'kubectl patch: patches by object. They are strategic merge patches, and JSON merge patches for custom kinds.',
    { type: 'object', examples: [{ spec: { replicas: 3 } }] },
    { minProperties: 1, examples: [{ 'deployment/web': { spec: { replicas: 3 } } }] },
  ),
  check: checkObjectNames,
  noun: 'patch',
  perform(context, patches) {
    const patched = Object.entries(patches).map(([text, change]) => {
      const reference = requireObjectName(context, text);
      sendPatch(context, reference, change);
      const isIgnored = 'status' in change && reference.kind.subresources.includes('status');
      return isIgnored ? `${text} (its status is ignored: use the action "status")` : text;
    });
    reportAction(context, 'kubectl patch', patched);
  },
};

export const status: ActionDefinition<Readonly<Record<string, object>>> = {
  schema: mapSchema(
    'kubectl patch --subresource=status: patches of the status by object.',
    { type: 'object', examples: [{ phase: 'Ready' }] },
    { minProperties: 1, examples: [{ 'databases/orders': { phase: 'Ready' } }] },
  ),
  check: (validator, path, patches) => checkObjectNames(validator, path, patches, 'status'),
  noun: 'status change',
  perform(context, patches) {
    for (const [text, status] of Object.entries(patches)) {
      const reference = requireObjectName(context, text);
      sendPatch(context, reference, { status }, subresourceIfAny(reference.kind, 'status'));
    }
    reportAction(context, 'kubectl patch --subresource=status', Object.keys(patches));
  },
};

/** Returns the option for a subresource, if a kind has it. Otherwise its fields are written with the object. */
export function subresourceIfAny({ subresources }: ResourceKind, subresource: string): { subresource?: string } {
  return subresources.includes(subresource) ? { subresource } : {};
}

function sendPatch(context: ActionContext, reference: ObjectName, change: object, options = {}): void {
  const target = kubectlTargetOf(reference);
  runInOrder(context, () => context.kubectl.patch(target, change, { ...options, type: patchTypeFor(target.resource) }));
}
