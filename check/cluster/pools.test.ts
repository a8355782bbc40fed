/** Which nodes are drained, and how each pool is upgraded. */

import { describe, expect, test } from 'vitest';
import { nodeOf, objectOf } from '../dump/testing/made-up-cluster.ts';
import { planPools } from './pools.ts';
import { copyWith, edited, type Objects, poolOf } from './testing/made-up-runs.ts';

const annotated = (annotations: object) => edited([nodeOf('n1')], 'Node', { 'metadata.annotations': annotations });

test.each<[string, Objects, object]>([
  ['GKE', poolOf('gke', 1), { strategy: 'gke' }],
  ['EKS', poolOf('eks', 1), { strategy: 'eks' }],
  ['AKS', poolOf('aks', 1), { strategy: 'aks' }],
  ['Karpenter', poolOf('karpenter', 1), { strategy: 'karpenter', surge: 1, holds: [] }],
  ['kOps', poolOf('kops', 1), { strategy: 'replace', surge: 0 }],
  [
    'kOps on AWS',
    edited(poolOf('kops', 1), 'Node', { 'spec.providerID': 'aws:///a/i-1' }),
    { strategy: 'replace', surge: 1 },
  ],
  [
    'Cluster API',
    annotated({ 'cluster.x-k8s.io/machine': 'a', 'cluster.x-k8s.io/owner-name': 'general' }),
    { strategy: 'replace' },
  ],
  ['OpenShift', annotated({ 'machineconfiguration.openshift.io/state': 'Done' }), { name: '', strategy: 'in-place' }],
  ['an unknown provider', poolOf('unknown', 1), { name: '', strategy: 'in-place', isGuessed: true }],
])('plans the ready nodes of %s', (_, nodes, pool) => {
  const copy = copyWith([...nodes, nodeOf('dead', { ready: 'False' })]);
  expect(planPools(copy, [])).toEqual([{ name: 'general', nodes: ['n1'], ...pool }]);
});

describe("the user's choice", () => {
  const copy = copyWith([poolOf('eks'), nodeOf('other')]);

  test('for a pool comes before that for all, and ends the guess', () => {
    const strategy = new Map([
      ['general', 'aks'],
      [undefined, 'in-place'],
    ] as const);
    expect(planPools(copy, [], { strategy, surge: new Map([['general', '34%']]) })).toEqual([
      { name: '', strategy: 'in-place', nodes: ['other'] },
      { name: 'general', strategy: 'aks', nodes: ['n1', 'n2', 'n3'], surge: 2 },
    ]);
  });

  test.each([
    ['genral', 1, 'has no pool "genral"'],
    ['general', 0, 'always starts new nodes first'],
  ])('%s=%i is refused', (pool, surge, message) => {
    expect(() => planPools(copy, [], { surge: new Map([[pool, surge]]) })).toThrow(message);
  });
});

describe('Karpenter', () => {
  const planWith = (spec: object, nodes = poolOf('karpenter', 4)) =>
    planPools(copyWith([nodes, objectOf('karpenter.sh/v1', 'NodePool', { name: 'general' }, { spec })]), [])[0];

  test.each([
    [[{ nodes: '30%' }], 2, 0],
    [[{ nodes: '100%' }, { nodes: '3', reasons: ['Drifted'] }], 3, 0],
    [[{ nodes: '0', reasons: ['Empty'] }], 4, 0],
    [[{ nodes: '2' }, { nodes: '0', schedule: '@daily' }], 2, 0],
    [[{ nodes: '0' }], 1, 1],
  ])('with the budgets %j takes %i nodes at a time, with %i holds', (budgets, surge, length) => {
    expect(planWith({ disruption: { budgets } })).toMatchObject({ surge, holds: { length } });
  });

  test('leaves an annotated node alone, even with a deadline', () => {
    const nodes = edited(poolOf('karpenter'), 'n2', {
      'metadata.annotations': { 'karpenter.sh/do-not-disrupt': 'true' },
    });
    expect(planWith({ template: { spec: { terminationGracePeriod: '10m0s' } } }, nodes)).toMatchObject({
      deadline: '10m',
      holds: [{ nodes: ['n2'] }],
    });
  });
});

describe('--drain', () => {
  const labels = { disk: 'fast' };
  const copy = copyWith([
    nodeOf('alpha', { labels }),
    nodeOf('beta.internal', { labels }),
    nodeOf('dead', { ready: 'False' }),
  ]);

  test.each([
    [['beta.internal'], ['beta.internal']],
    [['beta'], ['beta.internal']],
    [['disk=fast'], ['alpha', 'beta.internal']],
    [
      ['beta', 'disk=fast'],
      ['beta.internal', 'alpha'],
    ],
  ])('%j drains %j', (drained, nodes) => {
    expect(planPools(copy, drained)).toEqual([{ name: '', strategy: 'drain', nodes }]);
  });

  test.each([
    ['alpah', 'did you mean "alpha"?'],
    ['disk=spinning', 'name one such as alpha'],
    ['disk in (', 'is neither a node nor a label selector'],
    ['dead', 'dead is NotReady'],
  ])('%s is refused: %s', (text, message) => {
    expect(() => planPools(copy, [text])).toThrow(message);
  });
});
