/** Decisions of the garbage collector. */

import * as fc from 'fast-check';
import { add } from '../../../actors/client-go/work-queue.ts';
import { patchedObject } from '../../../actors/control-plane/apiserver/verbs/patch.ts';
import { garbageCollectorReconciler as reconciler } from '../../../actors/control-plane/controller-manager/garbage-collector/controller.ts';
import { syncOnce, testController } from '../../../actors/control-plane/controller-manager/testing/stage.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { rarely, timeBefore } from '../cluster-inputs.ts';
import { decision } from '../decision.ts';

const names = ['a', 'b', 'c', 'd', 'e'];

/** A few objects that own each other. An owner can be gone, replaced, or of a kind without a namespace. */
const families = fc
  .array(
    fc.record({
      owners: fc.uniqueArray(
        fc.record({
          name: fc.constantFrom(...names, 'gone'),
          blocks: fc.boolean(),
          isOld: rarely(false, true),
          isNode: rarely(false, true),
        }),
        { maxLength: 3, selector: ({ name }) => name },
      ),
      deletion: fc.constantFrom(
        undefined,
        undefined,
        undefined,
        'foregroundDeletion',
        'foregroundDeletion',
        'orphan',
        'example.com/wait',
      ),
      finalizer: rarely(undefined as string | undefined, 'orphan'),
    }),
    { minLength: 1, maxLength: names.length },
  )
  .map((list) =>
    list.map(({ owners, deletion, finalizer }, i) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: {
        name: names[i] ?? '',
        namespace: 'default',
        uid: `uid-${names[i]}`,
        resourceVersion: '1',
        ownerReferences: owners
          .filter(({ name }) => name !== names[i])
          .map(({ name, blocks, isOld, isNode }) => ({
            apiVersion: 'v1',
            kind: isNode ? 'Node' : 'ConfigMap',
            name,
            uid: isOld ? `old-${name}` : `uid-${name}`,
            blockOwnerDeletion: blocks,
          })),
        ...(deletion !== undefined
          ? { deletionTimestamp: timeBefore(5), finalizers: [deletion] }
          : { finalizers: finalizer === undefined ? [] : [finalizer] }),
      },
    })),
  );

/** Lets the garbage collector look at the first object, and tells what it does with it. */
function collect(objects: readonly KubernetesObject[]): unknown {
  const [first] = objects;
  const uid = first?.metadata.uid ?? '';
  let own = first;
  let deleted = '';
  const controller = testController(
    { ...syncOnce(reconciler, uid), onSynced: (self) => add(self.state.queue, uid) },
    objects,
  );
  for (let calls = controller.takeRequests(); calls.length > 0; calls = controller.takeRequests()) {
    for (const call of calls) {
      const { name, resource, options } = call.body;
      const found = name === own?.metadata.name ? own : objects.find(({ metadata }) => metadata.name === name);
      if (resource !== 'configmaps' || found === undefined) {
        controller.refuse(call, failure.notFound(resource, name));
        continue;
      }
      if (call.type === 'object.delete') deleted = options.propagationPolicy;
      if (call.type === 'object.patch') own = patchedObject(call.body, found) as KubernetesObject;
      controller.ok(call, call.type === 'object.patch' ? own : found);
    }
  }
  const { ownerReferences = [], finalizers = [] } = own?.metadata ?? {};
  return deleted === '' ? { deleted, owners: ownerReferences, finalizers } : { deleted, owners: [], finalizers: [] };
}

export const decisions = [
  decision({
    name: 'what the garbage collector does with an object',
    upstream: 'garbagecollector.attemptToDeleteItem',
    input: families,
    decide: (objects) => collect(objects as unknown as KubernetesObject[]),
  }),
];
