/** Decisions of the controllers of ReplicaSets and ReplicationControllers. */

import * as fc from 'fast-check';
import {
  replicaSetReconciler,
  replicationReconciler,
} from '../../../actors/control-plane/controller-manager/replication/controller.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { controlledBy, makePod, past, podState, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const count = fc.nat(6);

/** A set of the name `web` with its pods, and pods of others. */
const replicas = fc.record({
  replicas: fc.nat(8),
  pods: fc.uniqueArray(
    fc.record({
      state: podState,
      age: fc.integer({ min: 0, max: 900 }),
      owner: fc.constantFrom('web', 'web', 'web', 'web', 'other', 'nobody'),
      version: rarely(1, 2),
    }),
    { maxLength: 9, selector: ({ age }) => age },
  ),
  minReadySeconds: fc.constantFrom(0, 0, 30, 300),
  status: fc.record({ replicas: count, readyReplicas: count, availableReplicas: count, fullyLabeledReplicas: count }),
  terminatingReplicas: fc.constantFrom(undefined, 0, 1),
  observed: fc.constantFrom(1, 2),
  failure: rarely(undefined as string | undefined, 'quota'),
  isDeleting: rarely(false, true),
  created: past,
});

type Replicas = typeof replicas extends fc.Arbitrary<infer Value> ? Value : never;

function clusterOf(kind: 'ReplicaSet' | 'ReplicationController') {
  const isSet = kind === 'ReplicaSet';
  const apiVersion = isSet ? 'apps/v1' : 'v1';
  const make = (name: string, input: Replicas) => ({
    apiVersion,
    kind,
    metadata: {
      name,
      namespace: 'default',
      uid: `${kind}-${name}`,
      resourceVersion: '1',
      generation: 2,
      creationTimestamp: input.created,
      ...(isSet && { ownerReferences: [controlledBy('apps/v1', 'Deployment')] }),
      ...(input.isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      replicas: input.replicas,
      minReadySeconds: input.minReadySeconds,
      selector: isSet ? { matchLabels: { app: name } } : { app: name },
      template: {
        metadata: { labels: { app: name, version: '1' } },
        spec: { containers: [{ name: 'web', image: 'web:1' }] },
      },
    },
    status: {
      ...input.status,
      observedGeneration: input.observed,
      ...(isSet && input.terminatingReplicas !== undefined && { terminatingReplicas: input.terminatingReplicas }),
      ...(input.failure !== undefined && {
        conditions: [{ type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: input.failure }],
      }),
    },
  });
  return replicas.map((input) => [
    make('web', input),
    make('other', { ...input, failure: undefined, isDeleting: false }),
    ...input.pods.map(({ state, age, owner, version }, i) =>
      makePod(`pod-${i}`, state, age * 10 + 5, {
        labels: { app: owner === 'other' ? 'other' : 'web', version: `${version}` },
        ...(owner !== 'nobody' && { ownerReferences: [controlledBy(apiVersion, kind, owner)] }),
      }),
    ),
  ]);
}

export const decisions = [
  decision({
    name: 'a sync of a ReplicaSet',
    upstream: 'replicaset.syncReplicaSet',
    kept: 30,
    input: clusterOf('ReplicaSet'),
    decide: (objects) => writesOf(replicaSetReconciler, objects as KubernetesObject[]),
  }),
  decision({
    name: 'a sync of a ReplicationController',
    upstream: 'replication.syncReplicationController',
    kept: 30,
    input: clusterOf('ReplicationController'),
    decide: (objects) => writesOf(replicationReconciler, objects as KubernetesObject[]),
  }),
];
