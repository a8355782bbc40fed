/** Decisions of the namespace controller. */

import * as fc from 'fast-check';
import { namespaceReconciler } from '../../../actors/control-plane/controller-manager/namespace/controller.ts';
import { testController } from '../../../actors/control-plane/controller-manager/testing/stage.ts';
import type { KubernetesObject, Namespace } from '../../../protocol/objects.ts';
import { timeBefore } from '../cluster-inputs.ts';
import { decision } from '../decision.ts';

const finalizers = fc.uniqueArray(fc.constantFrom('example.com/a', 'example.com/b'), { maxLength: 2 });

const namespaces = fc
  .record({
    deletedTens: fc.nat(9),
    own: fc.constantFrom(['kubernetes'], ['kubernetes', 'example.com/mine']),
    pods: fc.array(
      fc.record({
        finalizers,
        grace: fc.constantFrom(0, 1, 33, 63),
        phase: fc.constantFrom('Running', 'Succeeded', 'Failed'),
      }),
      { maxLength: 3 },
    ),
    configMaps: fc.array(finalizers, { maxLength: 3 }),
    hadTrouble: fc.boolean(),
  })
  .map(({ deletedTens, own, pods, configMaps, hadTrouble }) => {
    const trouble = {
      type: 'NamespaceContentRemaining',
      status: 'True',
      reason: 'SomeResourcesRemain',
      message: 'some',
    };
    const named = (name: string, list: readonly string[]) => ({ name, namespace: 'shop', uid: name, finalizers: list });
    return [
      {
        apiVersion: 'v1',
        kind: 'Namespace',
        spec: { finalizers: own },
        metadata: { name: 'shop', uid: 'shop', deletionTimestamp: timeBefore(deletedTens * 10 + 5) },
        status: { phase: 'Terminating', conditions: hadTrouble ? [trouble] : [] },
      },
      ...pods.map(({ finalizers, grace, phase }, i) => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: named(`pod-${i}`, finalizers),
        status: { phase },
        spec: { terminationGracePeriodSeconds: grace, containers: [] },
      })),
      ...configMaps.map((list, i) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: named(`config-${i}`, list) })),
    ];
  });

/** Runs a sync of the namespace, with an API server on which nothing goes away, and returns it as it was last written. */
function syncNamespace([first, ...contents]: readonly KubernetesObject[]): Namespace {
  let namespace = first as Namespace;
  const controller = testController(namespaceReconciler, [namespace]);
  controller.advance(5000);
  for (let calls = controller.takeRequests(); calls.length > 0; calls = controller.takeRequests()) {
    for (const call of calls) {
      const { resource, object } = call.body;
      if (call.type === 'object.replace') namespace = object;
      const items = contents.filter(({ kind }) => `${kind.toLowerCase()}s` === resource);
      controller.ok(call, resource === 'namespaces' ? namespace : { items });
    }
  }
  return namespace;
}

export const decisions = [
  decision({
    name: 'what a terminating namespace reports',
    upstream: 'deletion.Delete',
    input: namespaces,
    decide: (objects) => {
      const { spec, status } = syncNamespace(objects as unknown as KubernetesObject[]);
      const conditions = (status?.conditions ?? []).map(
        (one) => `${one.type} ${one.status} ${one.reason}: ${one.message}`,
      );
      return spec?.finalizers?.includes('kubernetes') ? conditions : 'finalized';
    },
  }),
];
