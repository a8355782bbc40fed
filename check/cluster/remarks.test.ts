/** The warnings and assumptions in the report of a cluster. */

import { expect, test } from 'vitest';
import { nodeOf, objectOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { remarksOf } from './remarks.ts';
import {
  edited,
  emptyDir,
  factsOf,
  growingPool,
  type Happenings,
  nodeLoss,
  type Objects,
  web,
  zoneLoss,
} from './testing/made-up-runs.ts';

const gke = nodeOf('n1', { labels: { 'cloud.google.com/gke-nodepool': 'general' } });
const mixed = [gke, nodeOf('n2')];
const pair = web(['n1', 'n3']);
const moved = { evictions: [{ to: 'n2' }] };

test.each<[string, Objects, Happenings, string[]]>([
  [
    'GKE forces out what blocks it',
    [mixed, web(), runningWorkload('api', ['n1'])],
    { blocks: { api: ['n1'] }, ...moved },
    ['GKE waits for an hour at each blocked node, and then deletes its pods.'],
  ],
  ['GKE forces nothing where nothing blocks', [mixed, web()], moved, []],
  ['a drain in place forces nothing', web(), { blocks: { web: ['n1'] } }, []],
  [
    'a local volume without a pod goes with its machine',
    [
      gke,
      objectOf(
        'v1',
        'PersistentVolume',
        { name: 'a' },
        { spec: { local: { path: '/a' }, claimRef: { namespace: 'shop', name: 'old' } } },
      ),
    ],
    {},
    ['No pod uses the claims shop/old now, but their local volumes go with the machines.'],
  ],
  [
    'an emptyDir needs an option of kubectl',
    web(['n1'], { pod: emptyDir }),
    {},
    ['The emptyDir data of shop/web is deleted; kubectl needs --delete-emptydir-data.'],
  ],
  ['a drained Job loses its work', web(['n1'], { kind: 'Job' }), {}, ['Running Jobs lose their work: shop/web.']],
  ['a Job on another node keeps it', web(['n1'], { kind: 'Job' }), { drained: ['n2'] }, []],
  [
    'a harmless wait for a node is a warning',
    pair,
    { evictions: [{ to: 'n1', waits: 60 }] },
    ['Pods of shop/web are Pending until a node is back.'],
  ],
  ['a wait that is a finding is not repeated', pair, { evictions: [{}] }, []],
  ['unready pods are named', web(['n1', 'n2'], { unready: [1] }), {}, ['Already not ready: pods of shop/web.']],
])('%s', (_, objects, happenings, warnings) => {
  expect(remarksOf(factsOf(objects, happenings), []).warnings).toEqual(warnings);
});

test.each([
  { loss: zoneLoss, warnings: ['Without a zone, some pods of shop/web stay Pending.'] },
  { loss: nodeLoss, warnings: [] },
])('pods that stay Pending without a $loss.scenario give the warnings $warnings', ({ loss, warnings }) => {
  expect(remarksOf(factsOf(pair, { evictions: [{}] }, { loss, evictions: [{}] }), []).warnings).toEqual(warnings);
});

const drain = { drained: ['n1'] };
const unmeasured = edited(web(), 'Pod', { 'status.conditions': [{ type: 'Ready', status: 'True' }] });

test.each<[string, Objects, Happenings, string[]]>([
  ['a plain drain', web(), { ...drain, ...moved }, []],
  ['an unknown provider', web(), {}, ['drained in place is back after 60 s.']],
  ['pools with and without a provider', [mixed, web()], {}, ['defaults of GKE,', 'drained in place']],
  [
    'a Pending pod beside Karpenter',
    [growingPool, web()],
    { evictions: [{}] },
    ['Karpenter with a surge of 1,', 'Autoscaling can add 1 node'],
  ],
  ['a Pending pod without an autoscaler', unmeasured, { ...drain, evictions: [{}] }, ['No pool grows']],
  [
    'a long grace period',
    web(['n1'], { pod: { terminationGracePeriodSeconds: 601 } }),
    drain,
    ['their long grace period'],
  ],
  [
    'an outage that lasts for an unknown startup time',
    unmeasured,
    { ...drain, ...moved },
    ['Pods of shop/web start in 10 s'],
  ],
  ['an unknown startup time after a dead node', unmeasured, { ...drain, ...moved, loss: nodeLoss }, []],
  ['an unknown startup time without an outage', unmeasured, { ...drain, blocks: { web: ['n1'] } }, []],
])('the report states what it assumes for %s', (_, objects, happenings, parts) => {
  const { assumptions, routine } = remarksOf(factsOf(objects, happenings), []);
  expect(assumptions).toEqual([...parts.map((part) => expect.stringContaining(part)), ...routine]);
});

test('dead nodes are mentioned only if some were simulated', () => {
  const sentence = 'Nobody deletes or replaces a dead node.';
  expect(remarksOf(factsOf(web()), []).routine).not.toContain(sentence);
  expect(remarksOf(factsOf(web(), {}, { loss: nodeLoss }), []).routine).toContain(sentence);
});

test.each([
  [[], []],
  [['n1', 'n2', 'n3'], ['The loss of 3 more nodes that a Service or a majority depends on: n1 and 2 more.']],
])('the nodes %j are reported as not tried', (untried, notTried) => {
  expect(remarksOf({ ...factsOf(web()), untried }, []).notTried).toEqual(notTried);
});
