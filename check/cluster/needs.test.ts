/** What must stay ready in a cluster, and which places that depends on. */

import { describe, expect, test } from 'vitest';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { objectOf } from '../dump/testing/made-up-cluster.ts';
import { budgetsFor } from './budgets.ts';
import { needsOf, vitalNodes, vitalPlaces } from './needs.ts';
import {
  budgetOf,
  copyWith,
  edited,
  newPodsRule,
  type Objects,
  web,
  webhooksOf,
  without,
  zonalDisk,
} from './testing/made-up-runs.ts';

const needsIn = (objects: Objects) =>
  needsOf(copyWith(objects)).map((need) => ({
    ...need,
    only: need.only?.map(({ metadata }) => metadata.name),
    workloads: need.workloads.map(({ name }) => name),
  }));

const served = { code: 'down', workloads: ['web'], least: 1, service: 'shop/web' };
const unserved = { code: 'down', workloads: ['web'], least: 1, mayRestart: true };
const byName = { 'statefulset.kubernetes.io/pod-name': 'web-0' };
const three = ['n1', 'n2', 'n3'];
const withPrimary = edited(web(['n1', 'n2'], { kind: 'StatefulSet' }), 'web-0', { 'metadata.labels.role': 'primary' });

test.each<[string, Objects, object[]]>([
  ['a Service needs one ready pod', web(), [served]],
  ['a Service that is already down needs none', web(['n1'], { unready: [0] }), []],
  ['the Service of a DaemonSet does not count', web(three, { kind: 'DaemonSet' }), []],
  [
    'a Service may select only a primary',
    edited(withPrimary, 'Service', { 'spec.selector.role': 'primary' }),
    [served, { ...served, only: ['web-0'], caveat: 'role' }],
  ],
  [
    'no other pod can take over for one that is selected by its name',
    edited(edited(withPrimary, 'web-0', { 'metadata.labels': byName }), 'Service', { 'spec.selector': byName }),
    [{ ...served, only: ['web-0'] }],
  ],
  ['a Service without a selector selects nothing', edited(web(), 'Service', { 'spec.selector': null }), [unserved]],
  [
    'a Service selects nothing in another namespace',
    edited(web(), 'Service', { 'metadata.namespace': 'other' }),
    [unserved],
  ],
  [
    'a workload that no Service selects may restart',
    edited(web(), 'Service', { 'spec.selector.app': 'api' }),
    [unserved],
  ],
  [
    'without any Service, every workload counts as one',
    without('Service', web()),
    [{ ...unserved, mayRestart: false }],
  ],
  ['a Job without a Service needs nothing', without('Service', web(['n1'], { kind: 'Job' })), []],
  ['a bare pod without a Service needs nothing', without('Service', web(['n1'], { kind: 'Pod' })), []],
])('%s', (_, objects, needs) => {
  expect(needsIn(objects)).toEqual(needs);
});

const disks = [zonalDisk, zonalDisk, zonalDisk];

test.each<[string, Objects, number | undefined]>([
  ['a StatefulSet of two has no majority', web(['n1', 'n2'], { kind: 'StatefulSet' }), undefined],
  ['a StatefulSet of three needs two pods', web(three, { kind: 'StatefulSet' }), 2],
  ['a StatefulSet of four needs three pods', web([...three, 'n1'], { kind: 'StatefulSet' }), 3],
  ['a majority that is already lost is not needed', web(three, { kind: 'StatefulSet', unready: [0, 1] }), undefined],
  ["an operator's pods need a majority if all have disks", web(three, { kind: 'Kafka', disks }), 2],
  ["an operator's pods need none if only one has a disk", web(three, { kind: 'Kafka', disks: [zonalDisk] }), undefined],
  ['a Deployment needs no majority, even with disks', web(three, { disks }), undefined],
])('%s', (_, objects, least) => {
  expect(needsIn(objects).find(({ code }) => code === 'majority')?.least).toBe(least);
});

describe('a webhook', () => {
  const rules = [newPodsRule];
  const shop = objectOf('v1', 'Namespace', { name: 'shop', labels: { team: 'sales' } });

  test.each<[string, object]>([
    ['fails open', { failurePolicy: 'Ignore' }],
    ['calls a URL', { clientConfig: { url: 'https://example.com' } }],
    ['calls another Service', { clientConfig: { service: { namespace: 'shop', name: 'api' } } }],
    ['calls into another namespace', { clientConfig: { service: { namespace: 'other', name: 'web' } } }],
  ])('does not count if it %s', (_, hook) => {
    expect(needsIn([web(), webhooksOf([hook])])).toEqual([served]);
  });

  test.each<[string, boolean, object]>([
    ['new pods', true, { rules }],
    ['everything', true, { rules: [{ apiGroups: ['*'], operations: ['*'], resources: ['*/*'] }] }],
    [
      'new pods among other things',
      true,
      { rules: [{ resources: ['services'] }, { ...newPodsRule, resources: ['secrets', 'pods'] }] },
    ],
    ['nothing', false, {}],
    ['another group', false, { rules: [{ ...newPodsRule, apiGroups: ['apps'] }] }],
    ['only updates', false, { rules: [{ ...newPodsRule, operations: ['UPDATE'] }] }],
    ['another resource', false, { rules: [{ ...newPodsRule, resources: ['secrets'] }] }],
    ['pods under a condition', false, { rules, matchConditions: [{ name: 'never', expression: 'false' }] }],
    [
      'its namespace by name',
      true,
      { rules, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } } },
    ],
    ['its namespace by label', true, { rules, namespaceSelector: { matchLabels: { team: 'sales' } } }],
    ['other namespaces', false, { rules, namespaceSelector: { matchLabels: { team: 'support' } } }],
    ['only some of its pods', false, { rules, objectSelector: { matchLabels: { role: 'primary' } } }],
  ])('that matches %s locks itself out: %s', (_, locksItself, hook) => {
    expect(needsIn([shop, withPrimary, webhooksOf([hook])])).toEqual([
      { ...served, code: 'webhook', webhook: { name: 'policy', locksItself } },
    ]);
  });

  test('that locks itself out is named before the others of its Service', () => {
    const [need] = needsIn([web(), webhooksOf([{}, { name: 'injector', rules }], 'Mutating')]);
    expect(need?.webhook).toEqual({ name: 'injector', locksItself: true });
  });
});

test.each<[string, number, (string | undefined)[], string[]]>([
  ['the place of all pods is vital', 1, ['a', 'a'], ['a']],
  ['neither of two places is vital to a Service', 1, ['a', 'b'], []],
  ['the place of two pods in three is vital to a majority', 2, ['a', 'a', 'b'], ['a']],
  ['an unknown place is not vital', 1, [undefined], []],
])('%s', (_, least, places, vital) => {
  expect(vitalPlaces({ code: 'down', workloads: [], least }, places)).toEqual(vital);
});

test('no place is vital to a workload that may restart', () => {
  expect(vitalPlaces({ code: 'down', workloads: [], least: 1, mayRestart: true }, ['a'])).toEqual([]);
});

test('an unready pod is no substitute for a ready one', () => {
  expect(needsOf(copyWith(web(['n1', 'n2'], { unready: [0] }))).map(vitalNodes)).toEqual([['n2']]);
});

test.each<[string, boolean, object]>([
  ['all its pods', true, {}],
  ['one of its pods', true, { 'spec.selector.matchLabels.role': 'primary' }],
  ['other pods', false, { 'spec.selector.matchLabels.app': 'api' }],
  ['such pods in another namespace', false, { 'metadata.namespace': 'other' }],
])('a budget for %s belongs to a workload: %s', (_, belongs, fields) => {
  const copy = copyWith([withPrimary, edited([budgetOf('guard', 'web')], 'guard', fields)]);
  expect(budgetsFor(copy, copy.workloads[0] as CopiedWorkload)).toHaveLength(belongs ? 1 : 0);
});
