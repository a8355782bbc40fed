/** Which fixes are kept, given what the runs with them show. */

import { describe, expect, test } from 'vitest';
import type { Node, Pod } from '../../protocol/objects.ts';
import type { ClusterDump } from '../dump/cluster-dump.ts';
import { leanPod } from '../dump/copied-pods.ts';
import { copyOf } from '../dump/simulated-copy.ts';
import { nodeOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { tryFixes } from './cluster-fixes.ts';
import { factsOf, type Happenings, nodeLoss, type Objects, runOf, web, zoneLoss } from './testing/made-up-runs.ts';

/** Tries the fixes for what happened `before`. In rounds beyond those given, nothing goes wrong. */
async function tryOn(objects: Objects, before: Happenings, ...rounds: Happenings[]) {
  const { runs, problems } = factsOf(objects, before);
  const dumps: ClusterDump[] = [];
  const { resolved, failed, proof } = await tryFixes(runs[0].rehearsal.copy, problems, async (dump) => {
    dumps.push(dump);
    return runOf(copyOf(dump, leanPod), rounds[dumps.length - 1]);
  });
  const outcomes = [
    ...[...resolved.keys()].map(({ workload }) => `${workload.name}: resolved`),
    ...[...failed].map(([{ name }, why]) => `${name}: ${why}`),
  ];
  return { outcomes, dumps, left: proof?.left.map(({ code }) => code) };
}

const api = runningWorkload('api', ['n3'], { isScalable: true });
const pair = web(['n1', 'n1']);
const strict = web(['n1', 'n1'], { budget: { minAvailable: 2 } });
const trio = web(['n1', 'n1', 'n1'], { kind: 'StatefulSet' });
const evict = (...pods: number[]) => ({ evictions: pods.map((pod) => ({ pod, to: 'n2' })) });
const blocked = { blocks: { web: ['n1'] } };
const apiIsStuck = { evictions: [{ of: 'api' }] };
const placed = (...nodes: string[]) => ({ placed: { web: nodes } });

test.each<[string, Objects, Happenings, Happenings, string]>([
  ['a fix works if its problem is gone', web(), evict(0), {}, 'resolved'],
  ['it does not help if the problem stays', web(), evict(0), evict(0), 'no-help'],
  ['a drain that ends with an outage is better than a blocked one', strict, blocked, evict(0, 1), 'resolved'],
  ['a Pending pod is better than a blocked drain', strict, blocked, { evictions: [{}] }, 'resolved'],
  ['a drain that is still blocked is no better', strict, blocked, blocked, 'no-help'],
  ['a short outage is better than no room', web(), { evictions: [{}] }, evict(0), 'resolved'],
  ['a lost majority is no fix for an outage', trio, evict(0, 1, 2), evict(0, 1), 'no-help'],
  ['a replica that stays Pending has no room', web(), evict(0), placed('n1', ''), 'no-room'],
  ['a pod that was Pending before does not count', web(['n1', '']), evict(0), {}, 'resolved'],
  ['a replica that blocks the drain has no room', web(), evict(0), blocked, 'no-room'],
  ["a replica must not take another workload's room", [web(), api], evict(0), apiIsStuck, 'no-room'],
  [
    "a replica is not to blame for another workload's outage",
    [web(), api],
    evict(0),
    { evictions: [{ of: 'api', to: 'n2' }] },
    'resolved',
  ],
  ["a budget takes nobody's room", [pair, api], evict(0, 1), apiIsStuck, 'resolved'],
  ['pods on two nodes survive a node', [pair, api], { loss: nodeLoss }, placed('n1', 'n2'), 'resolved'],
  ['pods on one node do not', pair, { loss: nodeLoss }, placed('n2', 'n2'), 'no-help'],
  ['pods in two zones survive a zone', pair, { loss: zoneLoss }, placed('n1', 'n3'), 'resolved'],
  ['pods in one zone do not', pair, { loss: zoneLoss }, placed('n1', 'n2'), 'no-help'],
  ['a spread must not block the drain', pair, { loss: nodeLoss }, { ...placed('n1', 'n2'), ...blocked }, 'no-help'],
])('%s', async (_, objects, before, after, outcome) => {
  const { outcomes, dumps } = await tryOn(objects, before, after);
  expect(outcomes).toEqual([`web: ${outcome}`]);
  expect(dumps).toHaveLength(1);
});

test('nothing is rehearsed without a fix', async () => {
  expect(await tryOn(web(['n1'], { kind: 'Pod' }), { evictions: [{ of: 'web-0' }] })).toEqual({
    outcomes: [],
    dumps: [],
  });
});

test('the proof has what remains', async () => {
  expect((await tryOn(strict, blocked, evict(0, 1))).left).toEqual(['down']);
});

const down = (...names: string[]) => ({ evictions: names.map((of) => ({ of, to: 'n2' })) });

test('the fixes that work are tried again without the others', async () => {
  const { outcomes, dumps } = await tryOn([web(), api], down('web', 'api'), apiIsStuck);
  expect(outcomes).toEqual(['web: resolved', 'api: no-room']);
  expect(dumps.map((one) => one.all('PodDisruptionBudget').length)).toEqual([2, 1]);
});

test('no fix is claimed if the third round still has a failure', async () => {
  const names = ['a', 'b', 'c', 'd'];
  const objects = names.map((name) => runningWorkload(name, ['n1'], { isScalable: true }));
  const { outcomes } = await tryOn(objects, down(...names), down('a'), down('b'), down('c'));
  expect(outcomes).toEqual(['a: no-help', 'b: no-help', 'c: no-help']);
});

describe('the dump with fixes', () => {
  const nodesOfPods = (dump?: ClusterDump) => dump?.all<Pod>('Pod').map(({ spec }) => spec.nodeName);

  test('keeps pods on their nodes while their template stays', async () => {
    const [dump] = (await tryOn(web(), evict(0))).dumps;
    expect(nodesOfPods(dump)).toEqual(['n1']);
  });

  test('has all changes of an object, and schedules the pods of a changed template anew', async () => {
    const [dump] = (await tryOn(web(), { loss: nodeLoss })).dumps;
    const spread = { spec: { topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname' }] } };
    expect(dump?.all('Deployment')).toMatchObject([{ spec: { replicas: 2, template: spread } }]);
    expect(dump?.all('Pod')).toMatchObject([spread]);
    expect(nodesOfPods(dump)).toEqual([undefined]);
  });

  test('has one uncordoned node for all workloads that need the same', async () => {
    const taints = [{ key: 'gpu', effect: 'NoSchedule' }];
    const objects = [nodeOf('n1', { spec: { taints, unschedulable: true } }), web(), runningWorkload('api', ['n1'])];
    const [dump] = (await tryOn(objects, { evictions: [{}, { of: 'api' }] })).dumps;
    const added = dump?.all<Node>('Node').slice(1);
    expect(added?.map(({ metadata, spec }) => [metadata.labels, spec])).toEqual([
      [nodeOf('extra-node-0').metadata.labels, { taints, unschedulable: false }],
    ]);
  });
});

test('a workload that stays stuck is not harmed by the fixes of others', async () => {
  const objects = [web(), runningWorkload('db', ['n1'], { kind: 'StatefulSet' })];
  const blocks = { db: ['n1'] };
  const { runs, problems } = factsOf(objects, { ...evict(0), blocks }, { loss: nodeLoss });
  const { failed } = await tryFixes(runs[0].rehearsal.copy, problems, async (dump) =>
    runOf(copyOf(dump, leanPod), { ...placed('n1', 'n2'), blocks }),
  );
  expect(failed.size).toBe(0);
});
