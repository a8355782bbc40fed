/** Decisions of the deployment controller. */

import * as fc from 'fast-check';
import { deploymentReconciler } from '../../../actors/control-plane/controller-manager/deployment/controller.ts';
import { fencepostsOf } from '../../../actors/control-plane/controller-manager/deployment/rolling.ts';
import type { Deployment, KubernetesObject } from '../../../protocol/objects.ts';
import { controlledBy, past, portion, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const rollingUpdate = fc
  .record({ replicas: fc.nat(100), maxSurge: portion, maxUnavailable: portion })
  .map(({ replicas, ...limits }) => ({
    spec: { replicas, strategy: { type: 'RollingUpdate', rollingUpdate: limits } },
  }));

const replicas = fc.nat(12);
const strategy = fc.oneof(
  { weight: 4, arbitrary: fc.record({ maxSurge: portion, maxUnavailable: portion }) },
  { weight: 1, arbitrary: fc.constant(undefined) },
);

const condition = fc.record({
  type: fc.constantFrom('Progressing', 'Available', 'ReplicaFailure'),
  status: fc.constantFrom('True', 'False', 'Unknown'),
  lastUpdateTime: past,
  lastTransitionTime: past,
  reason: fc.constantFrom(
    ...['NewReplicaSetAvailable', 'ReplicaSetUpdated', 'ProgressDeadlineExceeded', 'DeploymentPaused'],
    ...['DeploymentResumed', 'FoundNewReplicaSet', 'MinimumReplicasAvailable', 'FailedCreate'],
  ),
  message: fc.constantFrom('a', 'ReplicaSet "web-1" is progressing.'),
});
const conditions = fc.uniqueArray(condition, { selector: ({ type }) => type, maxLength: 3 });

const count = fc.option(fc.nat(12), { nil: undefined });
const replicaSet = fc.record({
  version: fc.nat(4),
  replicas,
  status: fc.record(
    { replicas, readyReplicas: replicas, availableReplicas: replicas, terminatingReplicas: fc.nat(2) },
    { requiredKeys: ['replicas'] },
  ),
  isSeen: fc.boolean(),
  created: past,
  desired: count,
  max: count,
  revision: fc.option(fc.integer({ min: 1, max: 12 }), { nil: undefined }),
  note: fc.constantFrom(undefined, 'a', 'b'),
  isDeleting: rarely(false, true),
  failure: fc.constantFrom(undefined, undefined, undefined, 'quota'),
  minReadySeconds: fc.constantFrom(0, 0, 10),
});

function template(version: number, labels: object = {}): object {
  return {
    metadata: { labels: { app: 'web', ...labels } },
    spec: { containers: [{ name: 'web', image: `web:${version}` }] },
  };
}

type ReplicaSetInput = typeof replicaSet extends fc.Arbitrary<infer Value> ? Value : never;

function makeReplicaSet(set: ReplicaSetInput, i: number): object {
  const labels = { 'pod-template-hash': `${i}` };
  const annotations = {
    ...(set.desired !== undefined && { 'deployment.kubernetes.io/desired-replicas': `${set.desired}` }),
    ...(set.max !== undefined && { 'deployment.kubernetes.io/max-replicas': `${set.max}` }),
    ...(set.revision !== undefined && { 'deployment.kubernetes.io/revision': `${set.revision}` }),
    ...(set.note !== undefined && { note: set.note }),
  };
  const failure = { type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: set.failure };
  return {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: {
      name: `web-${i}`,
      namespace: 'default',
      uid: `set-${i}`,
      resourceVersion: '1',
      generation: 2,
      labels: { app: 'web', ...labels },
      annotations,
      creationTimestamp: set.created,
      ...(set.isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
      ownerReferences: [controlledBy('apps/v1', 'Deployment')],
    },
    spec: {
      replicas: set.replicas,
      minReadySeconds: set.minReadySeconds,
      selector: { matchLabels: { app: 'web', ...labels } },
      template: template(set.version, labels),
    },
    status: {
      ...set.status,
      observedGeneration: set.isSeen ? 2 : 1,
      ...(set.failure !== undefined && { conditions: [failure] }),
    },
  };
}

const rollout = fc
  .record({
    sets: fc.array(replicaSet, { maxLength: 4 }),
    version: fc.nat(4),
    replicas,
    strategy,
    conditions,
    paused: fc.constantFrom(undefined, undefined, undefined, true),
    isDeleting: rarely(false, true),
    progressDeadlineSeconds: fc.constantFrom(600, 300, 2_147_483_647),
    revisionHistoryLimit: fc.constantFrom(10, 2, 0),
    minReadySeconds: fc.constantFrom(0, 0, 10),
    status: fc.record({ replicas, updatedReplicas: replicas, readyReplicas: replicas, availableReplicas: replicas }),
    collisionCount: fc.constantFrom(undefined, undefined, 2),
    note: fc.constantFrom(undefined, 'a'),
    podPhases: fc.array(fc.constantFrom('Running', 'Succeeded', 'Failed'), { maxLength: 2 }),
  })
  .map((input) => [makeDeployment(input), ...input.sets.map(makeReplicaSet), ...input.podPhases.map(makePod)]);

function makePod(phase: string, i: number): object {
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-0', uid: 'set-0', controller: true };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    spec: { containers: [{ name: 'web', image: 'web:0' }] },
    status: { phase },
    metadata: { name: `pod-${i}`, namespace: 'default', uid: `pod-${i}`, ownerReferences: [owner] },
  };
}

function makeDeployment(input: {
  version: number;
  replicas: number;
  strategy: object | undefined;
  conditions: readonly object[];
  paused: boolean | undefined;
  isDeleting: boolean;
  progressDeadlineSeconds: number;
  revisionHistoryLimit: number;
  minReadySeconds: number;
  status: object;
  collisionCount: number | undefined;
  note: string | undefined;
}): object {
  const { strategy, status, conditions, collisionCount, replicas, minReadySeconds } = input;
  const { progressDeadlineSeconds, revisionHistoryLimit, paused } = input;
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: {
      name: 'web',
      namespace: 'default',
      uid: 'Deployment-web',
      resourceVersion: '1',
      generation: 3,
      creationTimestamp: timeBefore(2000),
      ...(input.note !== undefined && { annotations: { note: input.note } }),
      ...(input.isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      replicas,
      selector: { matchLabels: { app: 'web' } },
      template: template(input.version),
      minReadySeconds,
      progressDeadlineSeconds,
      revisionHistoryLimit,
      ...(paused && { paused }),
      strategy: strategy === undefined ? { type: 'Recreate' } : { type: 'RollingUpdate', rollingUpdate: strategy },
    },
    status: { ...status, observedGeneration: 2, conditions, ...(collisionCount !== undefined && { collisionCount }) },
  };
}

export const decisions = [
  decision({
    name: 'limits of a rolling update',
    upstream: 'deployment/util.MaxSurge and MaxUnavailable',
    input: rollingUpdate,
    decide: (deployment) => fencepostsOf(deployment as unknown as Deployment),
  }),
  decision({
    name: 'a sync of a Deployment',
    upstream: 'deployment.syncDeployment',
    kept: 30,
    input: rollout,
    decide: (objects) => writesOf(deploymentReconciler, objects as KubernetesObject[]),
  }),
];
