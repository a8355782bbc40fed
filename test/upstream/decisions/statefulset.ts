/** Decisions of the controller of StatefulSets. */

import * as fc from 'fast-check';
import { newRevision, revisionLabel } from '../../../actors/control-plane/controller-manager/history/revisions.ts';
import { statefulSetReconciler } from '../../../actors/control-plane/controller-manager/statefulset/controller.ts';
import type { KubernetesObject, StatefulSet } from '../../../protocol/objects.ts';
import { controlledBy, makePod, podState, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const count = fc.nat(4);
const policy = fc.constantFrom('Retain', 'Delete');

const statefulSet = fc.record({
  replicas: fc.nat(5),
  start: rarely(0, 2),
  pods: fc.uniqueArray(
    fc.record({
      ordinal: fc.nat(7),
      state: podState,
      isWell: fc.constantFrom(true, true, true, false),
      version: fc.constantFrom(1, 1, 2),
      claim: fc.constantFrom('own', 'own', 'missing', 'of its predecessor', 'of the set'),
    }),
    { maxLength: 7, selector: ({ ordinal }) => ordinal },
  ),
  version: fc.constantFrom<number>(1, 2, 2),
  current: fc.constantFrom(1, 1, 2),
  isParallel: fc.constantFrom(false, false, true),
  partition: fc.constantFrom(undefined, 0, 0, 2),
  isOnDelete: rarely(false, true),
  minReadySeconds: fc.constantFrom(0, 0, 30, 300),
  hasClaims: fc.boolean(),
  retention: fc.constantFrom(undefined, undefined, 'set') as fc.Arbitrary<string | undefined>,
  whenDeleted: policy,
  whenScaled: policy,
  revisionHistoryLimit: fc.constantFrom(10, 0),
  status: fc.record({ replicas: count, readyReplicas: count, currentReplicas: count, updatedReplicas: count }),
  isDeleting: rarely(false, true),
});

type Input = typeof statefulSet extends fc.Arbitrary<infer Value> ? Value : never;

function makeStatefulSet(input: Input, version: number): StatefulSet {
  const { partition, isOnDelete, isParallel, start, whenDeleted, whenScaled } = input;
  const rollingUpdate = { ...(partition !== undefined && { partition }) };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: {
      name: 'web',
      namespace: 'default',
      uid: 'StatefulSet-web',
      resourceVersion: '1',
      generation: 2,
      creationTimestamp: timeBefore(9000),
      ...(input.isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      replicas: input.replicas,
      serviceName: 'web',
      selector: { matchLabels: { app: 'web' } },
      minReadySeconds: input.minReadySeconds,
      revisionHistoryLimit: input.revisionHistoryLimit,
      ...(start > 0 && { ordinals: { start } }),
      podManagementPolicy: isParallel ? 'Parallel' : 'OrderedReady',
      updateStrategy: isOnDelete
        ? { type: 'OnDelete' }
        : { type: 'RollingUpdate', ...(partition !== undefined && { rollingUpdate }) },
      ...(input.retention !== undefined && { persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled } }),
      template: {
        metadata: { labels: { app: 'web' } },
        spec: { containers: [{ name: 'web', image: `web:${version}`, resources: {} }] },
      },
      ...(input.hasClaims && {
        volumeClaimTemplates: [
          { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim },
        ],
      }),
    },
    status: {
      ...input.status,
      observedGeneration: 1,
      collisionCount: 0,
      currentRevision: `web-${input.current}`,
      updateRevision: 'web-2',
    },
  } as unknown as StatefulSet;
}

function makeRevision(input: Input, version: number): KubernetesObject {
  const set = makeStatefulSet(input, version);
  const revision = newRevision(set, version, { hash: `${version}`, label: 'controller.kubernetes.io/hash' });
  return { ...revision, metadata: { ...revision.metadata, uid: `revision-${version}`, resourceVersion: '1' } };
}

function makeMember(
  input: Input,
  { ordinal, state, isWell, version, claim }: Input['pods'][number],
): KubernetesObject[] {
  const name = `web-${ordinal}`;
  const labels = {
    app: 'web',
    [revisionLabel]: `web-${version}`,
    'statefulset.kubernetes.io/pod-name': name,
    'apps.kubernetes.io/pod-index': `${ordinal}`,
  };
  const well = isWell ? { ...state, phase: 'Running', isReady: true, isDeleting: false } : state;
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }];
  const ownerReferences = [controlledBy('apps/v1', 'StatefulSet')];
  const spec = { hostname: name, subdomain: 'web', ...(input.hasClaims && { volumes }) };
  const pod = makePod(name, well, 1000 + ordinal, { labels, ownerReferences }, spec) as KubernetesObject;
  if (!input.hasClaims || claim === 'missing') return [pod];
  const owners = {
    own: [],
    'of the set': [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', uid: 'StatefulSet-web' }],
    'of its predecessor': [{ apiVersion: 'v1', kind: 'Pod', name, uid: 'earlier' }],
  }[claim];
  const metadata = {
    name: `data-${name}`,
    namespace: 'default',
    uid: `data-${name}`,
    resourceVersion: '1',
    labels: { app: 'web' },
    ...(owners.length > 0 && { ownerReferences: owners }),
  };
  return [pod, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata }];
}

const cluster = statefulSet.map((input) => [
  makeStatefulSet(input, input.version),
  ...[1, 2].map((version) => makeRevision(input, version)),
  ...input.pods.flatMap((pod) => makeMember(input, pod)),
]);

export const decisions = [
  decision({
    name: 'a sync of a StatefulSet',
    upstream: 'statefulset.sync',
    kept: 30,
    input: cluster,
    decide: (objects) => writesOf(statefulSetReconciler, objects),
  }),
];
