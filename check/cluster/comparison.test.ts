/** Where a simulated copy differs from its dump, and which gaps in a dump keep a check from passing. */

import { expect, test } from 'vitest';
import { leanPod } from '../dump/copied-pods.ts';
import { copyOf } from '../dump/simulated-copy.ts';
import { dumpOf, nodeOf, objectOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { compareWithDump, gapOfDifferences, gapsOf } from './comparison.ts';
import {
  budgetOf,
  copyWith,
  edited,
  type Happenings,
  type Objects,
  runOf,
  web,
  without,
  zonalDisk,
} from './testing/made-up-runs.ts';

const pair = web(['n1', 'n2']);
const counted = [pair, budgetOf('web', 'web', { status: { disruptionsAllowed: 0 } })];
const oneMissing = 'shop/web has 1 of its 2 ready pods here';

test.each<[string, Objects, Happenings, number, number, string[]]>([
  ['the pods of all workloads are counted', [pair, runningWorkload('api', ['n1'])], {}, 3, 3, []],
  ['unready and Pending pods are not counted', web(['n1', 'n2', ''], { unready: [1] }), {}, 1, 1, []],
  ['a pod on another node differs', pair, { placed: { web: ['n1', 'n3'] } }, 2, 1, [oneMissing]],
  ['a missing pod is named once', pair, { placed: { web: ['n1'] } }, 2, 1, [oneMissing]],
  [
    'a Pending pod that finds a node differs',
    web(['n1', '']),
    { placed: { web: ['n1', 'n2'] } },
    1,
    1,
    ['shop/web has 2 scheduled pods here, and 1 there'],
  ],
  ['a budget that allows as much is the same', counted, { allowed: { 'shop/web': 0 } }, 2, 2, []],
  [
    'a budget that allows more differs',
    counted,
    { allowed: { 'shop/web': 1 } },
    2,
    2,
    ['the budget shop/web allows 1 evictions here, and 0 there'],
  ],
  [
    'a budget without a status is not compared',
    [pair, budgetOf('web', 'web')],
    { allowed: { 'shop/web': 1 } },
    2,
    2,
    [],
  ],
])('%s', (_, objects, happenings, readyPods, samePods, differences) => {
  expect(compareWithDump(runOf(copyWith(objects), happenings))).toEqual({ readyPods, samePods, differences });
});

test('a pod that does not get ready on its own node differs', () => {
  const run = runOf(copyWith(pair));
  const [first] = run.history.pods.values();
  first?.readyMs.pop();
  expect(compareWithDump(run).differences).toEqual([oneMissing]);
});

test.each([
  [['a'], 'a'],
  [['a', 'b'], 'a; b'],
  [['a', 'b', 'c'], 'a; b; and 1 more'],
])('the differences %j prevent a pass', (differences, text) => {
  expect(gapOfDifferences(differences)).toMatchObject([
    { name: 'differences', wasRead: true, what: `the simulated cluster differs from the dump: ${text}` },
  ]);
});

const complete = [
  nodeOf('n1'),
  nodeOf('n2'),
  objectOf('v1', 'Namespace', { name: 'shop' }),
  budgetOf('web', 'web'),
  ...web(),
];
const budgets = 'PodDisruptionBudget';

interface Reading {
  readonly forbidden?: string;
  readonly damaged?: string;
  readonly listed?: string;
}

function gapsIn(objects: Objects, { forbidden, damaged, listed }: Reading = {}) {
  const dump = dumpOf(objects.flat());
  if (forbidden) dump.recording.forbiddenKinds.add(forbidden);
  if (damaged) dump.recording.damagedKinds.add(damaged);
  if (listed) dump.recording.listedKinds.add(listed);
  return gapsOf(copyOf(dump, leanPod), ['n1']);
}

const withoutPods = (fields: object, kind = 'Deployment') => [
  complete,
  edited(without('Pod', runningWorkload('api', ['n1'], { kind })), kind, fields),
];
const withPod = (node: string, fields: object) => [
  complete,
  edited(runningWorkload('old', [node], { kind: 'Pod' }), 'Pod', fields),
];
const terminating = { 'metadata.deletionTimestamp': '2026-01-01T00:00:00Z' };
const finalizer = { 'metadata.finalizers': ['example.com/backup'] };
const withPodsIn = (...namespaces: string[]) => [
  without('Namespace', complete),
  ...namespaces.map((namespace) => runningWorkload(namespace, ['n1'], { namespace })),
];

test.each<[string, Objects, Reading, object]>([
  [
    'forbidden budgets',
    without(budgets, complete),
    { forbidden: budgets },
    {
      name: 'poddisruptionbudgets',
      what: 'reading poddisruptionbudgets is forbidden, so a budget may still block a drain',
      fix: 'ask for the right to list poddisruptionbudgets.policy',
    },
  ],
  [
    'forbidden volumes that pods use',
    [complete, runningWorkload('db', ['n1'], { disks: [zonalDisk] })],
    { forbidden: 'PersistentVolume' },
    { name: 'persistentvolumes' },
  ],
  [
    'damaged objects of any kind',
    complete,
    { damaged: 'Job' },
    { what: 'some jobs have fields of the wrong type, and were left out' },
  ],
  [
    'budgets that a dump did not list',
    without(budgets, complete),
    { listed: 'Pod' },
    { what: 'the dump has no poddisruptionbudgets, so a budget may still block a drain' },
  ],
  ['missing nodes', without('Node', complete), {}, { name: 'nodes' }],
  [
    'finalizers that hold a pod on a drained node',
    withPod('n1', { ...terminating, ...finalizer }),
    {},
    { name: 'finalizers', wasRead: true },
  ],
  [
    'missing pods of a Deployment',
    withoutPods({ 'status.replicas': 1 }),
    {},
    { what: 'the dump lacks the pods of shop/api' },
  ],
  ['missing pods of a StatefulSet without a status', withoutPods({}, 'StatefulSet'), {}, { name: 'pods' }],
])('%s prevent a pass', (_, objects, reading, gap) => {
  expect(gapsIn(objects, reading)).toMatchObject({ unread: [gap], notes: [] });
});

test.each<[string, Objects, Reading, string]>([
  [
    'forbidden volumes that no pod uses',
    complete,
    { forbidden: 'PersistentVolume' },
    'Reading persistentvolumes is forbidden',
  ],
  ['forbidden Services', without('Service', complete), { forbidden: 'Service' }, 'Reading services is forbidden'],
  [
    'missing Services',
    without('Service', complete),
    {},
    'The dump has no Services, so every workload counts as a Service.',
  ],
  [
    "budgets that kubectl's List does not have",
    without(budgets, complete),
    {},
    'If the cluster has some, a budget may still block a drain.',
  ],
  [
    'workloads that really have no pods',
    withoutPods({ 'status.replicas': 0 }),
    {},
    'Left out, as they have no pods: shop/api.',
  ],
  ['pods of only two namespaces', withPodsIn('kube-system'), {}, 'the dump has no other namespace'],
  ['pods without those of kube-system', withPodsIn('a', 'b'), {}, 'the dump has no other namespace'],
])('%s only get a note', (_, objects, reading, note) => {
  expect(gapsIn(objects, reading)).toEqual({ unread: [], notes: [expect.stringContaining(note)] });
});

test.each<[string, Objects, Reading]>([
  ['a complete dump', complete, {}],
  ['an empty list of budgets', without(budgets, complete), { listed: budgets }],
  ['a finalizer on a node that is not drained', withPod('n2', { ...terminating, ...finalizer }), {}],
  ['a finalizer of a running pod', withPod('n1', finalizer), {}],
  ['a terminating pod without a finalizer', withPod('n1', terminating), {}],
  ['a workload that is scaled to zero', withoutPods({ 'spec.replicas': 0 }), {}],
  ['a list of pods from kube-system and two more namespaces', withPodsIn('kube-system', 'a'), {}],
])('%s leaves nothing open', (_, objects, reading) => {
  expect(gapsIn(objects, reading)).toEqual({ unread: [], notes: [] });
});
