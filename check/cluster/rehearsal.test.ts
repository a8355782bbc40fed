/** The stories that are written for a simulated copy. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { nodeOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { movesDisks } from './check-cluster.ts';
import { needsOf } from './needs.ts';
import { Rehearsal } from './rehearsal.ts';
import {
  budgetOf,
  copyWith,
  edited,
  growingPool,
  nodeLoss,
  type Objects,
  web,
  zonalDisk,
  zoneLoss,
} from './testing/made-up-runs.ts';

const rehearsalOf = (objects: Objects) => new Rehearsal(copyWith(objects));
const unmeasured = edited(web(), 'Pod', {
  'status.conditions': [{ type: 'Ready', status: 'True' }],
  'spec.containers': [{ name: 'a', image: 'a', readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 30 } }],
});

test.each<[string, Objects, number]>([
  ['the slowest workload', [web(), runningWorkload('api', ['n1'], { startSeconds: 50 })], 50],
  ['the delay of a probe and a guess, where no pod shows its start', unmeasured, 40],
  ['a new node too, where a pool can grow', [growingPool, web()], 200],
])('with new pods, the first fault waits for %s', (_, objects, seconds) => {
  expect(rehearsalOf(objects).beginMs).toBe(61_000);
  expect(new Rehearsal(copyWith(objects), true).beginMs).toBe(61_000 + seconds * 1000);
});

test.each([
  ['drain', 'the drain'],
  ['gke', 'the upgrade'],
] as const)('a rotation with the strategy %s is called %s', (strategy, name) => {
  const story = rehearsalOf(web()).rotation([{ strategy, nodes: ['n1'] }]);
  expect(story).toEqual({
    name,
    cluster: expect.anything(),
    story: [{ at: '1m1s', rotate: [{ strategy, nodes: ['n1'] }] }],
  });
});

test('budgets count their pods again before a rotation', () => {
  expect(rehearsalOf([web(), budgetOf('web', 'web')]).rotation([]).story).toEqual([
    { at: '41s', label: { 'shop/pdb/web': { 'troupe/counted': 'true' } } },
    { at: '1m1s', rotate: [] },
  ]);
});

test.each([
  ['a node lasts until its pods are replaced', web(), nodeLoss, { crash: { node: 'n1' } }, '8m11s'],
  ['a zone takes 10 seconds more for each node', web(), zoneLoss, { outage: { zone: 'a' } }, '8m21s'],
  [
    'a node with a disk takes 6 minutes more',
    web(['n1'], { disks: [zonalDisk] }),
    nodeLoss,
    { crash: { node: 'n1' } },
    '14m11s',
  ],
  [
    'a node does not wait for the disks of a workload that stays up',
    web(['n1', 'n2'], { disks: [zonalDisk, zonalDisk] }),
    nodeLoss,
    { crash: { node: 'n1' } },
    '8m11s',
  ],
])('the loss of %s', (_, objects, loss, fault, end) => {
  const rehearsal = rehearsalOf(objects);
  const story = rehearsal.loss(loss, movesDisks(rehearsal.copy, needsOf(rehearsal.copy), loss));
  expect(story).toMatchObject({ story: [{ at: '1m1s', ...fault }], end });
});

test('only the controllers that a simulated copy needs run, without elections, and no autoscaler removes a node', () => {
  expect(rehearsalOf([growingPool, web(['n1'], { kind: 'Job' })]).rotation([]).cluster).toMatchObject({
    settings: {
      'kube-controller-manager': {
        'leader-elect': false,
        controllers: [
          '*',
          '-endpoints-controller',
          '-endpointslice-controller',
          '-deployment-controller',
          '-replicationcontroller-controller',
        ],
      },
      'kube-scheduler': { 'leader-elect': false },
      'cluster-autoscaler': { 'scale-down-enabled': false },
    },
  });
  expect(rehearsalOf(web()).rotation([]).cluster).not.toHaveProperty('settings.cluster-autoscaler');
});

const nextRevision: KubernetesObject[] = JSON.parse(JSON.stringify(web()).replaceAll('5d8f6c9b7d', '77c9d5'));

test.each<[string, Objects, string[]]>([
  ['leaves out a Deployment at rest', web(), ['Namespace', 'Pod', 'ReplicaSet']],
  [
    'keeps a Deployment in a rollout',
    [web(), nextRevision],
    ['Namespace', 'Pod', 'Pod', 'ReplicaSet', 'ReplicaSet', 'Deployment'],
  ],
  [
    "keeps both stand-ins for an operator's two pods",
    web(['n1', 'n2'], { kind: 'Kafka' }),
    ['Namespace', 'Pod', 'Pod', 'StatefulSet', 'StatefulSet'],
  ],
])('a story %s', (_, objects, kinds) => {
  const rehearsal = rehearsalOf(objects);
  expect(rehearsal.jobOf(rehearsal.rotation([]))).toMatchObject({
    script: { manifests: { first: kinds.map((kind) => ({ object: { kind } })) } },
  });
});

test('a job records only the history, and only losses share their beginning', () => {
  const rehearsal = rehearsalOf(web());
  expect(rehearsal.jobOf(rehearsal.rotation([])).beginning).toBeUndefined();
  expect(rehearsal.jobOf(rehearsal.loss(nodeLoss))).toMatchObject({
    script: { skipsFingerprint: true },
    beginning: { key: 'copy', untilMs: 61_000 },
    isWatched: false,
    hasCoverage: false,
    hasAssumptions: false,
    hasHistory: true,
  });
});

test('a written story has its seed and its cordons, and no YAML aliases', () => {
  const step = { at: '1s' };
  const text = rehearsalOf([nodeOf('n1', { spec: { unschedulable: true } })]).write(
    { name: 'a', story: [step, step] },
    7,
  );
  const cordon = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' }, spec: { unschedulable: true } };
  expect(parse(text, { maxAliasCount: 0 })).toEqual({ name: 'a', seed: 7, story: [step, step], manifests: [cordon] });
});
