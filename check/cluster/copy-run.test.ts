/** Which problems the history of a run shows. */

import { expect, test } from 'vitest';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { objectOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import type { ClusterProblem } from './copy-run.ts';
import {
  copyWith,
  type Eviction,
  edited,
  emptyDir,
  factsOf,
  growingPool,
  type Happenings,
  newPodsRule,
  type Objects,
  runOf,
  web,
  webhooksOf,
  zonalDisk,
  zoneLoss,
} from './testing/made-up-runs.ts';

function summarize({ code, places, gap }: ClusterProblem): string {
  const where = `${code} at ${places.join(' and ')}`;
  return gap ? `${where} for ${gap.ms / 1000} s${gap.isLasting ? ' and on' : ''}` : where;
}

const problemsOf = (objects: Objects, happenings: Happenings) => factsOf(objects, happenings).problems.map(summarize);

const pair = web(['n1', 'n2']);
const trio = web(['n1', 'n1', 'n3'], { kind: 'StatefulSet' });
const worker = edited(web(), 'Service', { 'spec.selector.app': 'other' });
const bare = web(['n1'], { kind: 'Pod' });
const daemons = web(['n1'], { kind: 'DaemonSet' });
const moved = { to: 'n3' };

test.each<[string, Objects, Eviction[], string[]]>([
  ['a workload that is left alone has no problem', web(), [], []],
  ['a single pod is down until its replacement is ready', web(), [moved], ['down at n1 for 20 s']],
  ['an outage before the first fault does not count', web(), [{ ...moved, at: -30 }], []],
  ['a second pod keeps a Service up', pair, [moved], []],
  [
    'a Service is down from when its last pod goes',
    pair,
    [moved, { ...moved, pod: 1, at: 5 }],
    ['down at n2 for 15 s'],
  ],
  ['a pod may go at the moment another gets ready', pair, [moved, { ...moved, pod: 1, at: 20 }], []],
  [
    'the longest outage is reported, at the node of the first',
    web(),
    [moved, { pod: 1, at: 100, to: 'n2', starts: 30 }, { pod: 2, at: 200, to: 'n1', starts: 10 }],
    ['down at n1 for 30 s'],
  ],
  ['a majority survives one pod in three', trio, [moved], []],
  [
    'a majority is lost with the first pod too many',
    web(['n1', 'n1', 'n2', 'n2'], { kind: 'StatefulSet' }),
    [moved, { ...moved, pod: 1, at: 5 }, { ...moved, pod: 2, at: 10 }],
    ['majority at n1 for 20 s'],
  ],
  ['it does not survive two', trio, [moved, { ...moved, pod: 2, at: 5 }], ['majority at n3 for 15 s']],
  [
    'an outage ranks above a longer loss of the majority',
    trio,
    [moved, { ...moved, pod: 1 }, { ...moved, pod: 2, at: 15 }],
    ['down at n3 for 5 s'],
  ],
  ['a single pod without room stays down', web(), [{ at: 100 }], ['no-room at n1 for 500 s and on']],
  ['a pod that stays Pending is a problem without an outage', pair, [{}], ['no-room at n1']],
  [
    'a lack of room is reported at the node that the pod left',
    web(['n1', 'n2', 'n3']),
    [{ pod: 1, to: 'n3' }, { at: 100 }, { pod: 2, at: 200, to: 'n2' }],
    ['no-room at n1'],
  ],
  ['a pod that was Pending before is no problem', web(['n1', '']), [], []],
  ['a second Pending pod is one', web(['n1', 'n2', '']), [{}], ['no-room at n1']],
  ['a wait of 45 seconds is no lack of room', web(), [{ ...moved, waits: 45 }], ['down at n1 for 65 s']],
  ['a longer wait is one', web(), [{ ...moved, waits: 46 }], ['no-room at n1 for 66 s']],
  ['a wait without an outage is no problem', pair, [{ ...moved, waits: 46 }], []],
  ['a workload without a Service may restart', worker, [moved], []],
  ['it must not wait for a node', worker, [{ ...moved, waits: 60 }], ['no-room at n1 for 80 s']],
  ['an evicted bare pod is lost', bare, [{ of: 'web-0', at: 100 }], ['lost at n1 for 500 s and on']],
  ['a bare pod that stays is not', bare, [], []],
  ['a DaemonSet has no problems', daemons, [{}], []],
  ['a webhook is back with its pod', [web(), webhooksOf([{}])], [moved], ['webhook at n1 for 20 s']],
  [
    'a webhook that refuses its own pods stays down',
    [web(), webhooksOf([{ rules: [newPodsRule] }])],
    [moved],
    ['webhook at n1 for 20 s and on'],
  ],
  [
    'a webhook without room is reported as a webhook',
    [web(), webhooksOf([{}])],
    [{}],
    ['webhook at n1 for 600 s and on'],
  ],
])('in a drain, %s', (_, objects, evictions, problems) => {
  expect(problemsOf(objects, { evictions })).toEqual(problems);
});

test('of two Services of a workload, the one that is down for longer is reported', () => {
  const shared = objectOf(
    'v1',
    'Service',
    { name: 'all', namespace: 'shop' },
    { spec: { selector: { tier: 'front' } } },
  );
  const both = edited([...web(), ...runningWorkload('api', ['n1'])], 'Pod', { 'metadata.labels.tier': 'front' });
  const { problems } = factsOf([shared, both], {
    evictions: [
      { ...moved, of: 'api' },
      { ...moved, at: 5 },
    ],
  });
  expect(problems.map(({ gap }) => gap?.need.service).sort()).toEqual(['shop/api', 'shop/web']);
});

test.each([
  ['each node that it blocks', ['n1', 'n2'], 'blocked at n1 and n2'],
  ['its own nodes only, if it blocks others after being forced out', ['n1', 'n3'], 'blocked at n1'],
  ['another node, if it blocks only that', ['n3'], 'blocked at n3'],
])('a blocker is reported without its outage, at %s', (_, nodes, problem) => {
  expect(problemsOf(pair, { blocks: { web: nodes }, evictions: [moved, { ...moved, pod: 1 }] })).toEqual([problem]);
});

test.each<[string, Objects, Eviction[], string[]]>([
  ['pods are down at once, before Kubernetes notices', pair, [{ ...moved, at: 340 }], ['down at a for 360 s']],
  ['pods that are not replaced stay down', pair, [], ['down at a for 600 s and on']],
  ['an unready pod makes no difference', web(['n1', 'n2'], { unready: [1] }), [], ['down at a for 600 s and on']],
  ['a pod in another zone keeps a Service up', web(['n1', 'n3']), [{ at: 340 }], []],
  ['two pods in three take the majority with them', trio, [], ['majority at a for 600 s and on']],
  ['a workload without a Service may wait', worker, [{ at: 340 }], []],
])('when a zone dies, %s', (_, objects, evictions, problems) => {
  expect(problemsOf(objects, { loss: zoneLoss, evictions })).toEqual(problems);
});

test.each<[string, Eviction, string | undefined, boolean]>([
  ['is evicted by the first fault', moved, 'n1', true],
  ['was replaced long before', { ...moved, at: -30 }, 'n3', true],
  ['is still starting', { ...moved, at: -10 }, 'n3', false],
  ['is still Pending', { ...moved, at: -10, waits: 20 }, undefined, false],
])('the pods at first show a pod that %s', (_, eviction, node, isReady) => {
  const copy = copyWith(web());
  expect(runOf(copy, { evictions: [eviction] }).podsAtFirst(copy.workloads[0] as CopiedWorkload)).toMatchObject([
    { node, isReady },
  ]);
});

const grownNode = `${copyWith([growingPool, web()]).cluster.nodeGroups?.[0]?.name}-1`;

test.each<[string, boolean, Objects, Eviction[]]>([
  ['is unschedulable for a minute', true, pair, [{ ...moved, waits: 60 }]],
  ['began to wait before the first fault', false, pair, [{ ...moved, at: -1, waits: 60 }]],
  ['is deleted while Pending', false, web(), [{}, { ...moved, pod: 1, at: 10 }]],
  ['belongs to a DaemonSet', false, daemons, [{}]],
  ["gets an autoscaler's new node", false, [growingPool, web()], [{ to: grownNode, waits: 60 }]],
  ['gets an old node despite an autoscaler', true, [growingPool, web()], [{ to: 'n1', waits: 60 }]],
])('a pod that %s has waited for room: %s', (_, hasWaited, objects, evictions) => {
  expect(runOf(copyWith(objects), { evictions }).waiting).toHaveLength(hasWaited ? 1 : 0);
});

test('a pod that the scheduler never refused has not waited for room', () => {
  const run = runOf(copyWith(web()), { evictions: [{ ...moved, waits: 60 }] });
  for (const life of run.history.pods.values()) delete life.unschedulable;
  expect(run.waiting).toEqual([]);
});

test.each<[string, Objects, string[][]]>([
  ['an emptyDir is deleted on the drained nodes', web(['n1', 'n1', 'n2'], { pod: emptyDir }), [['n1']]],
  ['an emptyDir on another node stays', web(['n2'], { pod: emptyDir }), []],
  ['the emptyDir of a DaemonSet stays', web(['n1'], { kind: 'DaemonSet', pod: emptyDir }), []],
  ['a disk is no emptyDir', web(['n1'], { disks: [zonalDisk] }), []],
])('%s', (_, objects, nodes) => {
  expect(runOf(copyWith(objects), { drained: ['n1'] }).withEmptyDir.map((one) => one.nodes)).toEqual(nodes);
});
