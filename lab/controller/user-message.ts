/** The writes of a workload's users: their messages to the API server, and what a run waits for after them. */

import { patchTypeFor } from '../../protocol/kubernetes/kubectl/patch-type.ts';
import { keyOf } from '../../protocol/kubernetes/meta.ts';
import { groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { Status } from '../../protocol/objects.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import type { StuckStep } from './recorded-run.ts';
import type { UserWrite, Workload } from './workload.ts';

const fieldManager = 'workload';

/** Returns the type and the body of the message for a write. */
export function userMessage(write: UserWrite): { readonly type: string; readonly body: object } {
  const { kind, namespace, name } = write;
  const target = { resource: groupResource(kind), version: kind.version, name, ...(namespace !== '' && { namespace }) };
  switch (write.verb) {
    case 'apply':
      return {
        type: 'object.patch',
        body: { ...target, patchType: 'apply', patch: write.object, fieldManager, force: true },
      };
    case 'patch': {
      const { patch, subresource } = write;
      const patchType = patchTypeFor(target.resource);
      return {
        type: 'object.patch',
        body: { ...target, ...(subresource && { subresource }), patchType, patch, fieldManager },
      };
    }
    case 'delete':
      return { type: 'object.delete', body: target };
  }
}

/** Describes why a write was rejected. Returns undefined for the deletion of an object that is already gone. */
export function describeRejection({ verb, kind, name }: UserWrite, status: Status | undefined): string | undefined {
  if (verb === 'delete' && status?.reason === 'NotFound') return undefined;
  return `${verb} ${kind.resource}/${name}: ${status?.message}`;
}

/** Returns whether a deleted object is gone. kubectl waits for that: a controller may have to remove finalizers first. */
export function isGone(objects: StoredObjects, { kind, namespace, name }: UserWrite): boolean {
  return objects.of(groupResource(kind)).get(keyOf(namespace, name))?.metadata.deletionTimestamp === undefined;
}

/** Describes a step whose deletion does not finish. */
export function stuckDeletion({ kind, name }: UserWrite, step: number): StuckStep {
  return { step: `step ${step + 1}`, seen: `${kind.resource}/${name} is still being deleted` };
}

/** Returns the kinds of all writes of a workload. */
export function writtenKinds({ first, steps }: Workload): ResourceKind[] {
  return [...first, ...steps.flatMap(({ writes }) => writes)].map(({ kind }) => kind);
}
