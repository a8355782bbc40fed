/** The verdict, findings and results that the runs of a cluster add up to. */

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { nodeOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import type { TriedFixes } from './cluster-fixes.ts';
import { reportOf } from './cluster-report.ts';
import type { RehearsalFacts } from './copy-run.ts';
import { type ClusterFix, proposeFix } from './remedies.ts';
import {
  blockerOf,
  type Eviction,
  edited,
  factsOf,
  type Happenings,
  type MadeUpProblem,
  nodeLoss,
  type Objects,
  problemOf,
  runOf,
  web,
  zoneLoss,
} from './testing/made-up-runs.ts';

const noFixes: TriedFixes = { resolved: new Map(), failed: new Map() };
const reportOn = (...given: Parameters<typeof factsOf>) => reportOf(factsOf(...given), noFixes);

const moved = { evictions: [{ to: 'n2' }] };
const misplaced = { placed: { web: ['n3'] } };
const api = runningWorkload('api', ['n1'], { isScalable: true });
const pair = web(['n1', 'n2']);

test.each<[string, string, Happenings, Record<string, string>, number]>([
  ['a quiet run', 'nothing-found', {}, {}, 0],
  ['an outage', 'found', moved, {}, 0],
  ['a copy that differs', 'not-judged', misplaced, {}, 1],
  ['an outage in a copy that differs', 'found', { ...misplaced, ...moved }, {}, 1],
  ['an accepted difference', 'nothing-found', misplaced, { 'unread/differences': 'a rollout' }, 0],
  ['a difference that is accepted without a reason', 'not-judged', misplaced, { 'unread/differences': '' }, 1],
])('the verdict on %s is %s', (_, verdict, happenings, accepted, length) => {
  const report = reportOf({ ...factsOf(web(), happenings), accepted }, noFixes);
  expect(report.verdict).toBe(verdict);
  expect(report.obstacles).toHaveLength(length);
});

test('a cluster whose budgets may not be read is not judged', () => {
  const facts = factsOf(web());
  facts.runs[0].rehearsal.copy.dump.recording.forbiddenKinds.add('PodDisruptionBudget');
  expect(reportOf(facts, noFixes)).toMatchObject({ verdict: 'not-judged', unread: [{ name: 'poddisruptionbudgets' }] });
});

test('a finding says what happened, where and for how long', () => {
  expect(reportOn(web(), { evictions: [{ to: 'n2', starts: 20.2 }] }).findings).toStrictEqual([
    {
      key: 'drain/web',
      scenario: 'drain',
      workload: 'web',
      loss: { kind: 21, harsh: 21 },
      isLasting: false,
      headline: 'Draining n1 takes down shop/web: its only pod, for about 20 s.',
      explanation: 'The Service shop/web has no ready pod then.',
      chain: [],
      isAssumed: false,
      object: { kind: 'Deployment', namespace: 'shop', name: 'web' },
      position: { file: 'cluster.json' },
      problem: { code: 'down', cause: 'its only pod, for about 20 s', places: ['n1'] },
      advice: 'Replicate it if it supports that, or plan for the downtime.',
      story: expect.stringContaining('seed: 7'),
    },
  ]);
});

test.each<[string, boolean, MadeUpProblem]>([
  ['a blocked drain', true, { blocker: blockerOf('budget') }],
  ['a lost pod', true, { code: 'lost' }],
  ['an outage without an end', true, { gap: { isLasting: true } }],
  ['a pod that stays Pending', true, { code: 'no-room', pending: {} }],
  ['a wait for a node', false, { code: 'no-room', pending: { node: 'n1' } }],
])('%s is lasting: %s', (_, isLasting, problem) => {
  const facts = factsOf(web());
  const problems = [problemOf(facts.runs[0].rehearsal.copy, problem)];
  expect(reportOf({ ...facts, problems }, noFixes).findings).toMatchObject([{ isLasting }]);
});

test('findings are ranked by scenario, code, permanence and length', () => {
  const others = ['brief', 'long', 'waiting', 'pending', 'blocking'].map((name) => runningWorkload(name, ['n3']));
  const evictions = [
    { of: 'brief', to: 'n2' },
    { of: 'long', to: 'n2', starts: 300 },
    { of: 'waiting', to: 'n2', waits: 100 },
    { of: 'pending', at: 590 },
  ];
  const { findings } = reportOn(
    [web(), ...others],
    { evictions, blocks: { blocking: ['n3'] } },
    { loss: zoneLoss },
    { loss: nodeLoss },
  );
  expect(findings.map(({ key }) => key)).toEqual([
    'drain/blocking',
    'drain/pending',
    'drain/waiting',
    'drain/long',
    'drain/brief',
    'node/web',
    'zone/web',
  ]);
});

test('the losses of several nodes make one finding', () => {
  const objects = web(['n1', 'n1', 'n2', 'n2'], { kind: 'StatefulSet' });
  const { findings } = reportOn(
    objects,
    {},
    { loss: nodeLoss },
    { loss: { scenario: 'node', name: 'n2', nodes: ['n2'] } },
  );
  expect(findings).toMatchObject([{ key: 'node/web', problem: { places: ['n1', 'n2'] } }]);
});

test('a name has its namespace and kind only where it needs them', () => {
  const { application } = reportOn([
    api,
    web(),
    web(['n1'], { kind: 'StatefulSet', image: 'postgres' }),
    web(['n1'], { kind: 'Job', namespace: 'test' }),
  ]);
  expect(application.workloads.map(({ name, role, container }) => `${name} ${role} ${container}`).sort()).toEqual([
    'api server main',
    'shop/deployment/web server main',
    'shop/statefulset/web store main',
    'test/web server main',
  ]);
});

const annotated = (annotations: object) => web(['n1'], { annotations });

test.each<[string, Objects, Record<string, string>, string | undefined]>([
  ['its key accepts a finding', web(), { 'drain/web': 'planned' }, 'planned'],
  ['so does its key with the namespace', web(), { 'drain/shop/web': 'planned' }, 'planned'],
  ['so does an annotation of its pod', annotated({ 'troupe/accept.drain': 'planned' }), {}, 'planned'],
  [
    'so does an annotation of its workload',
    edited(web(), 'Deployment', { 'metadata.annotations': { 'troupe/accept.drain': 'planned' } }),
    {},
    'planned',
  ],
  ['an empty annotation does not', annotated({ 'troupe/accept.drain': '' }), {}, undefined],
  ['another scenario does not', annotated({ 'troupe/accept.node': 'rare' }), { 'node/web': 'rare' }, undefined],
])('%s', (_, objects, accepted, reason) => {
  expect(reportOf({ ...factsOf(objects, moved), accepted }, noFixes).findings.map((one) => one.accepted)).toEqual([
    reason,
  ]);
});

describe('the story of a finding', () => {
  const isUp = {
    say: 'shop/web has 1 ready pod',
    pods: { namespace: 'shop', matching: 'app=web', ready: true, count: '>= 1' },
  };
  const hasRoom = { say: 'every pod has a node', pods: { status: 'Pending', count: 0 } };

  test.each<[string, Objects, Eviction[], object]>([
    ['claims a ready pod where there is an outage', web(), [{ to: 'n2', waits: 60 }], { always: [isUp] }],
    ['claims a node where a pod stays Pending', pair, [{}], { expect: [hasRoom] }],
    [
      'has the claims of all workloads in its run',
      [web(), runningWorkload('api', ['n1', 'n2'])],
      [{ to: 'n2' }, { of: 'api' }],
      { always: [isUp], expect: [hasRoom] },
    ],
    ["has no selector for an operator's pods", web(['n1'], { kind: 'Kafka' }), moved.evictions, {}],
    ['has none for a bare pod', web(['n1'], { kind: 'Pod' }), [{ of: 'web-0' }], {}],
    [
      'has none for a ReplicationController',
      edited(web(['n1'], { kind: 'Pod' }), 'Pod', {
        'metadata.ownerReferences': [
          { apiVersion: 'v1', kind: 'ReplicationController', name: 'web', uid: 'u', controller: true },
        ],
      }),
      moved.evictions,
      {},
    ],
  ])('%s', (_, objects, evictions, claims) => {
    const story = parse(reportOn(objects, { evictions }, { loss: zoneLoss }).findings[0]?.story ?? '');
    expect({ always: story.always, expect: story.expect }).toEqual(claims);
  });
});

test.each<[string, Objects, string[], string[]]>([
  ['a workload passes each run that hits one of its pods', web(['n1', 'n3']), [], ['drain/web', 'node/web']],
  ['it has no result where it is not hit', web(['n3']), [], []],
  ['a DaemonSet has no results', web(['n1'], { kind: 'DaemonSet' }), [], []],
  [
    'it does not pass while a node that it depends on is untried',
    web(['n1', 'n2', 'n3'], { kind: 'StatefulSet', unready: [0] }),
    ['n3'],
    ['drain/web'],
  ],
  ['other untried nodes do not matter', web(['n1', 'n3']), ['n3'], ['drain/web', 'node/web']],
])('%s', (_, objects, untried, keys) => {
  const { results } = reportOf({ ...factsOf(objects, { drained: ['n1'] }, { loss: nodeLoss }), untried }, noFixes);
  expect(results).toMatchObject(keys.map((key) => ({ key, loss: { kind: 0, harsh: 0 }, isLasting: false })));
});

test('the result of a finding has its loss', () => {
  expect(reportOn(web(), moved).results).toEqual([
    { key: 'drain/web', scenario: 'drain', workload: 'web', loss: { kind: 20, harsh: 20 }, isLasting: false },
  ]);
});

test('the report sums up the rehearsal', () => {
  const { rehearsal, cluster } = reportOn(
    [pair, api],
    { blocks: { web: ['n2'] }, evictions: [{ of: 'api' }] },
    { loss: zoneLoss },
  );
  expect(cluster).toEqual({ nodes: 3, zones: 2 });
  expect(rehearsal).toEqual({
    source: 'cluster.json',
    version: '1.33',
    pods: 3,
    pools: [{ name: '', strategy: 'in-place', isGuessed: true, nodes: ['n1', 'n2', 'n3'] }],
    match: { readyPods: 3, samePods: 3, differences: [] },
    seconds: 600,
    blockedNodes: ['n2'],
    pending: { 'shop/api': 1 },
    lost: [{ scenario: 'zone', name: 'a' }],
  });
});

test('nodes without a zone count as one zone', () => {
  expect(reportOn([edited([nodeOf('n1')], 'Node', { 'metadata.labels': {} }), web()]).cluster).toEqual({
    nodes: 1,
    zones: 1,
  });
});

describe('with fixes that work', () => {
  function reportWithFixes(facts: RehearsalFacts, after: Happenings = {}) {
    const { copy } = facts.runs[0].rehearsal;
    const resolved = new Map(facts.problems.map((one) => [one, proposeFix(copy, [one]) as ClusterFix]));
    const run = runOf(copy, after);
    return reportOf(facts, { resolved, failed: new Map(), proof: { run, left: run.problems(facts.needs) } });
  }

  test.each<[string, Happenings, Happenings]>([
    ['That was tried on these nodes.', moved, { blocks: { api: ['n1'] } }],
    ['That was tried on these nodes. What remains: its only pod, for about 20 s.', moved, moved],
    ['Its pods then fit, and enough of them are outside any one zone.', { loss: zoneLoss }, moved],
  ])('a fix says: %s', (result, before, after) => {
    const [finding] = reportWithFixes(
      factsOf([web(), runningWorkload('api', ['n3'], { isScalable: true })], before),
      after,
    ).findings;
    expect(finding).toMatchObject({
      fix: { result },
      problem: { remedy: expect.stringContaining('a second replica') },
    });
    expect(finding?.advice).toBeUndefined();
  });

  test('a new node is advice, and counts once', () => {
    const { findings, rehearsal } = reportWithFixes(factsOf([web(), api], { evictions: [{}, { of: 'api' }] }));
    expect(findings[0]?.advice).toBe('Add one more node like n1. That was tried on these nodes.');
    expect(rehearsal?.withFixes?.count).toBe(1);
  });

  test('equal changes of two workloads count twice, and what remains is named', () => {
    const { rehearsal } = reportWithFixes(factsOf([web(), api], { loss: nodeLoss }), { blocks: { api: ['n1'] } });
    expect(rehearsal?.withFixes).toEqual({ count: 2, seconds: 600, blockedNodes: ['n1'], left: ['shop/api'] });
  });
});
