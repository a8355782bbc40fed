/** Which fix is proposed for the problems of a workload. */

import { expect, test } from 'vitest';
import type { Node } from '../../protocol/objects.ts';
import { type MadeUpWorkload, nodeOf, objectOf } from '../dump/testing/made-up-cluster.ts';
import { describeNewNode, proposeFix } from './remedies.ts';
import {
  blockerOf,
  budgetOf,
  copyWith,
  edited,
  localDisk,
  type MadeUpProblem,
  nodeLoss,
  type Objects,
  ownedByOperator,
  problemOf,
  quotaOf,
  uncountable,
  web,
  zonalDisk,
  zoneLoss,
} from './testing/made-up-runs.ts';

function fixFor(objects: Objects, ...problems: MadeUpProblem[]) {
  const copy = copyWith(objects);
  return proposeFix(
    copy,
    problems.map((one) => problemOf(copy, one)),
  );
}

const pair = (options: MadeUpWorkload = {}) => web(['n1', 'n1'], options);
const single = (options: MadeUpWorkload) => web(['n1'], options);
const guarded = pair({ budget: { minAvailable: 2 } });
const relaxed = pair({ budget: { maxUnavailable: 1 } });
const strict = { blocker: blockerOf('budget', 2, 2) };
const exhausted = { blocker: blockerOf('budget', 1, 2) };
const noRoom: MadeUpProblem = { code: 'no-room', pending: {} };

const replica = 'a second replica';
const newBudget = 'a disruption budget';
const oneEviction = 'maxUnavailable: 1 in its budget';

test.each<[string, Objects, MadeUpProblem, string[] | undefined]>([
  ['a single pod gets a replica and a budget', web(), {}, [replica, newBudget]],
  ['a replica is of no use on a single node', [nodeOf('n1'), web()], {}, undefined],
  ['two nodes are enough for a replica', [nodeOf('n1'), nodeOf('n2'), web()], {}, [replica, newBudget]],
  ['a replica needs evidence that it can run', single({ isScalable: false }), {}, undefined],
  ["the provider's workloads get no patch", pair({ namespace: 'kube-system' }), {}, undefined],
  [
    'pods without a scale get a whole number',
    pair({ kind: 'Kafka', budget: { minAvailable: 2 } }),
    strict,
    ['minAvailable: 1 in its budget'],
  ],
  [
    'so do those of a Job',
    pair({ kind: 'Job', budget: { minAvailable: 2 } }),
    strict,
    ['minAvailable: 1 in its budget'],
  ],
  ['a database gets no replica', single({ image: 'postgres:17' }), {}, undefined],
  ['a full quota allows no replica', [web(), quotaOf({ pods: '1' }, { pods: '1' })], {}, undefined],
  ['several pods only need a budget', pair(), {}, [newBudget]],
  ['a StatefulSet gets a budget too', pair({ kind: 'StatefulSet' }), {}, [newBudget]],
  ["an operator's pods get no budget", pair({ kind: 'Kafka' }), {}, undefined],
  ['a strict budget is relaxed', guarded, strict, [oneEviction]],
  ['a strict budget comes before a Pending pod', guarded, { ...strict, pending: {} }, [oneEviction]],
  ['a loose budget is tightened', pair({ budget: { maxUnavailable: 2 } }), {}, [oneEviction]],
  ['a budget that allows one eviction stays', relaxed, {}, undefined],
  ['minAvailable: 1 is right for a second replica', single({ budget: { minAvailable: 1 } }), strict, [replica]],
  ['minAvailable: 100% is not', single({ budget: { minAvailable: '100%' } }), strict, [replica, oneEviction]],
  [
    'the strict budget of a pod that stays alone is relaxed',
    single({ kind: 'StatefulSet', budget: { minAvailable: 1 } }),
    strict,
    [oneEviction],
  ],
  [
    'the loose budget of a pod that stays alone is kept',
    single({ kind: 'StatefulSet', budget: { minAvailable: 0 } }),
    {},
    undefined,
  ],
  ['overlapping budgets are left alone', [guarded, budgetOf('second', 'web')], strict, undefined],
  ["an operator's budget is left alone", edited(guarded, 'PodDisruptionBudget', ownedByOperator), strict, undefined],
  ['a budget that cannot count is left alone', edited(guarded, 'PodDisruptionBudget', uncountable), strict, undefined],
  ['a bare pod has no fix', single({ kind: 'Pod', budget: { minAvailable: 1 } }), strict, undefined],
  ['a timeout has no fix', guarded, { blocker: blockerOf('timeout', 2, 2), pending: {} }, undefined],
  [
    'pods that are all unready may be evicted',
    pair({ unready: [0, 1], budget: { minAvailable: 1 } }),
    exhausted,
    ['unhealthyPodEvictionPolicy: AlwaysAllow in its budget'],
  ],
  ['that does not help while one is ready', pair({ unready: [0], budget: { minAvailable: 1 } }), exhausted, undefined],
  ['nor does it help without a budget', pair({ unready: [0, 1] }), { blocker: blockerOf('annotation') }, undefined],
  ['a dead node calls for a spread, and leaves the budget alone', guarded, { loss: nodeLoss }, ['a spread over nodes']],
  ['a dead zone calls for a replica in another one', web(), { loss: zoneLoss }, [replica, 'a spread over zones']],
  [
    'a pod that stays alone is not spread',
    [web(), quotaOf({ pods: '1' }, { pods: '1' })],
    { loss: nodeLoss },
    undefined,
  ],
  ['a StatefulSet is not spread', pair({ kind: 'StatefulSet' }), { loss: nodeLoss }, undefined],
])('%s', (_, objects, problem, titles) => {
  const fix = fixFor(objects, problem);
  expect(fix && [...new Set(fix.changes.map(({ title }) => title))]).toEqual(titles);
  expect(fix?.addsPod ?? false).toBe(titles?.includes(replica) ?? false);
});

function autoscaler(spec: object, target = 'web', namespace = 'shop') {
  const scaleTargetRef = { kind: 'Deployment', name: target };
  return objectOf(
    'autoscaling/v2',
    'HorizontalPodAutoscaler',
    { name: 'web', namespace },
    { spec: { scaleTargetRef, ...spec } },
  );
}

const lone = single({ budget: { maxUnavailable: 1 } });
const twoReplicas = 'Deployment spec.replicas: 2';

test.each<[string, Objects, string[]]>([
  [
    'minAvailable gives way to maxUnavailable',
    guarded,
    ['PodDisruptionBudget spec.minAvailable: null', 'PodDisruptionBudget spec.maxUnavailable: 1'],
  ],
  [
    'maxUnavailable is changed in place',
    pair({ budget: { maxUnavailable: 0 } }),
    ['PodDisruptionBudget spec.maxUnavailable: 1'],
  ],
  [
    'an autoscaler must keep the replica',
    [lone, autoscaler({ maxReplicas: 2 })],
    [twoReplicas, 'HorizontalPodAutoscaler spec.minReplicas: 2'],
  ],
  [
    'an autoscaler must allow the replica',
    [lone, autoscaler({ minReplicas: 1, maxReplicas: 1 })],
    [twoReplicas, 'HorizontalPodAutoscaler spec.minReplicas: 2', 'HorizontalPodAutoscaler spec.maxReplicas: 2'],
  ],
  ['the autoscaler of another workload stays', [lone, autoscaler({}, 'api')], [twoReplicas]],
  [
    'the autoscaler of a StatefulSet with the same name stays',
    [lone, autoscaler({ scaleTargetRef: { kind: 'StatefulSet', name: 'web' } })],
    [twoReplicas],
  ],
  ['the autoscaler of another namespace stays', [lone, autoscaler({}, 'web', 'other')], [twoReplicas]],
])('%s', (_, objects, fields) => {
  const changes = fixFor(objects, {})?.changes;
  expect(changes?.map((one) => one.type === 'set' && `${one.object.kind} ${one.path.join('.')}: ${one.value}`)).toEqual(
    fields,
  );
});

const selector = { matchLabels: { app: 'web' } };

test.each<[string, Objects]>([
  ['web', []],
  ['web-pods', [budgetOf('web', 'api')]],
])('a new budget takes the free name %s', (name, others) => {
  expect(fixFor([pair(), ...others], {})?.changes.map(({ value }) => value)).toEqual([
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name, namespace: 'shop' },
      spec: { maxUnavailable: 1, selector },
    },
  ]);
});

test('a spread over zones covers nodes too, and replaces only the constraint on zones', () => {
  const overNodes = { topologyKey: 'kubernetes.io/hostname', maxSkew: 3 };
  const topologyKey = 'topology.kubernetes.io/zone';
  const objects = pair({ pod: { topologySpreadConstraints: [overNodes, { topologyKey, maxSkew: 3 }] } });
  expect(fixFor(objects, { loss: nodeLoss }, { loss: zoneLoss })?.changes.map(({ value }) => value)).toEqual([
    [
      overNodes,
      {
        maxSkew: 1,
        topologyKey,
        whenUnsatisfiable: 'DoNotSchedule',
        nodeTaintsPolicy: 'Honor',
        labelSelector: selector,
      },
    ],
  ]);
});

test.each<[string, Objects, MadeUpProblem, string | undefined]>([
  ['a pod without room gets a node', web(), noRoom, 'n1'],
  ['a budget that waits for a Pending pod gets a node', relaxed, { ...exhausted, pending: {} }, 'n1'],
  ['a zonal disk can move to a new node', single({ disks: [zonalDisk] }), noRoom, 'n1'],
  ['a local disk cannot', pair({ disks: [localDisk, zonalDisk] }), noRoom, undefined],
  ['equal nodes have the same model', web(), { ...noRoom, places: ['n2'] }, 'n1'],
  ['a node of another zone is no model', web(), { ...noRoom, places: ['n3'] }, 'n3'],
  ['a node of another size is no model', [nodeOf('n0', { cpu: '2' }), nodeOf('n1'), web()], noRoom, 'n1'],
  [
    'a node with other taints is no model',
    [nodeOf('n0', { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } }), nodeOf('n1'), web()],
    noRoom,
    'n1',
  ],
  ['a node that the dump lacks has no model', web(), { ...noRoom, places: ['surge'] }, undefined],
])('%s', (_, objects, problem, model) => {
  const fix = fixFor(objects, problem);
  expect(fix && [fix.like?.metadata.name, fix.changes]).toEqual(model && [model, []]);
});

const pool = { 'cloud.google.com/gke-nodepool': 'general' };

test.each([
  ['one more node like n1', nodeOf('n1')],
  ['one more node in general, in zone a', nodeOf('n1', { labels: pool })],
  ['one more node in general', objectOf('v1', 'Node', { name: 'n1', labels: pool })],
])('a fix asks for %s', (text, node) => {
  expect(describeNewNode(node as Node)).toBe(text);
});
