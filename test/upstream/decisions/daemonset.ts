/** Decisions of the controller of DaemonSets. */

import * as fc from 'fast-check';
import { daemonSetReconciler } from '../../../actors/control-plane/controller-manager/daemonset/controller.ts';
import { newRevision, revisionLabel } from '../../../actors/control-plane/controller-manager/history/revisions.ts';
import type { DaemonSet, KubernetesObject } from '../../../protocol/objects.ts';
import { controlledBy, makePod, podState, portion, rarely, timeBefore } from '../cluster-inputs.ts';
import { writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const taint = fc.record({
  key: fc.constantFrom(
    ...['example.com/own', 'node.kubernetes.io/unschedulable', 'node.kubernetes.io/not-ready'],
    ...['node.kubernetes.io/disk-pressure', 'node.kubernetes.io/network-unavailable'],
  ),
  effect: fc.constantFrom('NoSchedule', 'NoExecute', 'PreferNoSchedule'),
});

const node = fc.record({
  taints: fc.oneof({ weight: 3, arbitrary: fc.constant([]) }, fc.array(taint, { maxLength: 2 })),
  disk: fc.constantFrom('ssd', 'ssd', 'hdd'),
});

const tolerations = fc.constantFrom<object[]>(
  [],
  [{ operator: 'Exists' }],
  [{ key: 'example.com/own', operator: 'Exists', effect: 'NoSchedule' }],
);

const count = fc.nat(4);
const daemonPod = fc.record({
  state: podState,
  age: fc.nat(900),
  version: fc.constantFrom(1, 1, 2),
  isPlaced: rarely(true, false),
});
const daemonSet = fc.record({
  nodes: fc.array(node, { minLength: 1, maxLength: 5 }),
  pods: fc.array(daemonPod, { maxLength: 7 }),
  version: fc.constantFrom<number>(1, 2),
  strategy: fc.oneof(
    { weight: 4, arbitrary: fc.record({ maxSurge: portion, maxUnavailable: portion }) },
    { weight: 1, arbitrary: fc.constant(undefined) },
  ),
  minReadySeconds: fc.constantFrom(0, 0, 30, 300),
  tolerations,
  nodeSelector: fc.constantFrom(undefined, undefined, { disk: 'ssd' }),
  hostNetwork: fc.constantFrom(undefined, undefined, true),
  revisionHistoryLimit: fc.constantFrom(10, 0),
  status: fc.record({
    currentNumberScheduled: count,
    desiredNumberScheduled: count,
    numberReady: count,
    numberMisscheduled: count,
  }),
  isDeleting: rarely(false, true),
});

type DaemonSetInput = typeof daemonSet extends fc.Arbitrary<infer Value> ? Value : never;

const nodeNames = ['a', 'b', 'c', 'd', 'e'];

function makeDaemonSet(input: DaemonSetInput, version = input.version): DaemonSet {
  const { strategy, tolerations, nodeSelector, hostNetwork } = input;
  const updateStrategy =
    strategy === undefined ? { type: 'OnDelete' } : { type: 'RollingUpdate', rollingUpdate: limitsOf(strategy) };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: {
      name: 'web',
      namespace: 'default',
      uid: 'DaemonSet-web',
      resourceVersion: '1',
      generation: 2,
      creationTimestamp: timeBefore(5000),
      annotations: { 'deprecated.daemonset.template.generation': '2' },
      ...(input.isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      selector: { matchLabels: { app: 'web' } },
      minReadySeconds: input.minReadySeconds,
      updateStrategy,
      revisionHistoryLimit: input.revisionHistoryLimit,
      template: {
        metadata: { labels: { app: 'web' } },
        spec: {
          containers: [{ name: 'web', image: `web:${version}`, resources: {} }],
          ...(tolerations.length > 0 && { tolerations: tolerations }),
          ...(nodeSelector && { nodeSelector }),
          ...(hostNetwork && { hostNetwork }),
        },
      },
    },
    status: { ...input.status, observedGeneration: 1 },
  } as unknown as DaemonSet;
}

/** One of the two limits must be zero, and the other not. */
function limitsOf({
  maxSurge,
  maxUnavailable,
}: {
  maxSurge: number | string;
  maxUnavailable: number | string;
}): object {
  const isZero = (value: number | string) => value === 0 || value === '0%';
  if (!isZero(maxSurge)) return { maxSurge, maxUnavailable: 0 };
  return { maxSurge: 0, maxUnavailable: isZero(maxUnavailable) ? 1 : maxUnavailable };
}

function makeRevision(input: DaemonSetInput, version: number): KubernetesObject {
  const set = makeDaemonSet(input, version);
  const revision = newRevision(set, version, { hash: `${version}`, label: revisionLabel });
  const { annotations, ...metadata } = revision.metadata;
  return { ...revision, metadata: { ...metadata, uid: `revision-${version}`, resourceVersion: '1' } };
}

type DaemonPod = DaemonSetInput['pods'][number];

function makeCluster(input: DaemonSetInput): KubernetesObject[] {
  const nodes = input.nodes.map(({ taints, disk }, i) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: nodeNames[i] ?? '', uid: `node-${i}`, labels: { disk } },
    spec: { ...(taints.length > 0 && { taints }) },
  }));
  const revisions = [1, 2].map((version) => makeRevision(input, version));
  return [makeDaemonSet(input), ...revisions, ...nodes, ...input.pods.map(makeDaemonPod)];
}

function makeDaemonPod({ state, age, version, isPlaced }: DaemonPod, i: number): KubernetesObject {
  const name = state.node === '' ? 'd' : state.node;
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [name] }];
  const required = { nodeSelectorTerms: [{ matchFields }] };
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  const labels = { app: 'web', [revisionLabel]: `${version}`, 'pod-template-generation': `${version}` };
  const ownerReferences = [controlledBy('apps/v1', 'DaemonSet')];
  const placed = isPlaced ? { ...state, node: name } : { ...state, node: '', phase: 'Pending' };
  return makePod(`pod-${i}`, placed, age * 10 + 5, { labels, ownerReferences }, { affinity }) as KubernetesObject;
}

/** Of two failed pods on a node, chance decides which one is deleted first. */
function hasOneFailure({ pods }: DaemonSetInput): boolean {
  const failed = pods.filter(({ state }) => state.phase === 'Failed').map(({ state }) => state.node || 'd');
  return new Set(failed).size === failed.length;
}

/** A cluster in which each node has its pod, so that only the rollout has something to do. */
const settled = fc
  .record({ input: daemonSet, pods: fc.array(daemonPod, { minLength: 5, maxLength: 5 }) })
  .map(({ input, pods }) => ({
    ...input,
    version: 2,
    pods: pods.slice(0, input.nodes.length).map(({ state, ...pod }, i) => ({
      ...pod,
      isPlaced: true,
      state: { ...state, phase: 'Running', node: nodeNames[i] ?? '' },
    })),
  }));

export const decisions = [
  decision({
    name: 'a sync of a DaemonSet',
    upstream: 'daemon.syncDaemonSet',
    kept: 30,
    input: daemonSet.filter(hasOneFailure).map(makeCluster),
    decide: (objects) => writesOf(daemonSetReconciler, objects),
  }),
  decision({
    name: 'a rollout of a DaemonSet',
    upstream: 'daemon.rollingUpdate',
    kept: 30,
    input: settled.map(makeCluster),
    decide: (objects) => {
      const { created, deleted } = writesOf(daemonSetReconciler, objects);
      return { created: created.length, deleted: deleted.length };
    },
  }),
];
