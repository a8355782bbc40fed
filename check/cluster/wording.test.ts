/** The cause, the headline and the advice that each problem of a cluster gets. */

import { expect, test } from 'vitest';
import { nodeOf } from '../dump/testing/made-up-cluster.ts';
import {
  blockerOf,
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
import { adviceFor, causeOf, describeProblem } from './wording.ts';

const pair = web(['n1', 'n2']);
const trio = web(['n1', 'n2', 'n3'], { kind: 'StatefulSet' });
const halfReady = web(['n1', 'n2'], { unready: [1] });
const guarded = web(['n1', 'n2'], { budget: { maxUnavailable: 1 } });
const uncounted = edited(guarded, 'PodDisruptionBudget', uncountable);
const blocker = blockerOf('budget');
const overlap = {
  ...blockerOf('overlap'),
  budgets: ['a', 'b'].map((name) => ({ name, healthy: 2, desired: 1, expected: 2 })),
};
const lasting = { isLasting: true };
const webhook = (locksItself: boolean) => ({ webhook: { name: 'policy', locksItself } });

test.each<[string, Objects, MadeUpProblem]>([
  ['a bare pod: it needs --force, and is then lost', web(), { blocker: blockerOf('bare') }],
  ['it has karpenter.sh/do-not-disrupt', web(), { blocker: blockerOf('annotation') }],
  ['it tolerates the cordon, and comes back', web(), { blocker: blockerOf('returns') }],
  ["its pods do not leave within the drain's timeout", web(), { blocker: blockerOf('timeout') }],
  ['its budgets a and b overlap', pair, { blocker: overlap }],
  ['its budget cannot count its pods', pair, { blocker: blockerOf('budget', 0, 0) }],
  ['its budget cannot count its pods', uncounted, { blocker }],
  ['its budget needs 2 of 2 pods', guarded, { blocker: blockerOf('budget', 2, 2) }],
  ['its budget needs 1 of 2 pods, with 1 ready', pair, { blocker }],
  ['its budget needs 1 of 2 pods, with 1 ready', halfReady, { blocker, pending: {} }],
  ['its budget needs 1 of 2 pods, and no other node matches it', pair, { blocker, pending: {} }],
  ['a bare pod, which nothing replaces', web(), { code: 'lost' }],
  ['its data is in an emptyDir', web(), { code: 'data' }],
  ['its only pod, for about 30 s', web(), { gap: {} }],
  ['its only ready pod, from then on', halfReady, { gap: lasting }],
  ['both its pods, until the zone is back', pair, { gap: lasting, loss: zoneLoss }],
  ['all its 3 pods, for about 30 s', trio, { gap: {}, loss: nodeLoss, pending: { node: 'n2' } }],
  ['fewer than 2 of 3 pods ready, for about 30 s', trio, { gap: { code: 'majority', least: 2 } }],
  ['its webhook fails closed, for about 30 s', web(), { gap: webhook(false) }],
  ['its webhook fails closed, and refuses its own new pods', web(), { gap: webhook(true) }],
])('the cause is "%s" (%#)', (cause, objects, problem) => {
  expect(causeOf(problemOf(copyWith(objects), problem))).toBe(cause);
});

test.each<[string, MadeUpProblem]>([
  ['a pod stays Pending', { gap: {}, pending: {} }],
  ['down from then on', { gap: lasting, pending: {} }],
  ['down until its node is back', { gap: {}, pending: { node: 'n1' } }],
  ['no majority for about 30 s', { gap: { code: 'majority' }, pending: { node: 'surge' } }],
])('the effect of a lack of room is "%s"', (effect, problem) => {
  expect(causeOf(problemOf(copyWith(web()), { code: 'no-room', ...problem }))).toBe(
    `no other node matches it; ${effect}`,
  );
});

const zonal = web(['n1'], { disks: [zonalDisk] });

test.each<[string, Objects, string]>([
  ['there is no other node', [nodeOf('n1'), web()], ''],
  ['its volume is on that node', web(['n1'], { disks: [localDisk] }), '1 Insufficient cpu.'],
  ['its disk is in zone a, where no other node fits', zonal, '1 Insufficient cpu.'],
  [
    'no node has enough memory',
    [edited([nodeOf('n1'), nodeOf('n2')], 'n1', { 'metadata.labels': {} }), zonal],
    '1 Insufficient memory.',
  ],
  ['no node has enough CPU', web(), '2 Insufficient cpu.'],
  ['no node has enough nvidia.com/gpu', web(), '2 Insufficient nvidia.com/gpu.'],
  ['the other nodes have too many pods', web(), '2 Too many pods.'],
  ['its anti-affinity leaves no node', web(), "2 node(s) didn't match pod anti-affinity rules."],
  ['its topology spread leaves no node', web(), "2 node(s) didn't match pod topology spread constraints."],
  ['its host port is taken everywhere', web(), "2 node(s) didn't have free ports for the requested pod ports."],
  ['no other node matches it', web(), '2 node(s) had untolerated taint. preemption: 1 Insufficient cpu.'],
])('a pod has no room because %s', (lack, objects, unschedulable) => {
  expect(causeOf(problemOf(copyWith(objects), { code: 'no-room', pending: { unschedulable } }))).toBe(
    `${lack}; a pod stays Pending`,
  );
});

test.each<[string, Objects, MadeUpProblem, string]>([
  [
    'Draining n1 and n2 is blocked by',
    pair,
    { blocker, places: ['n1', 'n2'] },
    'The pod shop/web-0 has the budget web.',
  ],
  ['Draining n1 is blocked by', web(), { blocker: { ...blockerOf('bare'), budgets: [] } }, ''],
  [
    'Draining n1 takes down',
    trio,
    { gap: { ...lasting, service: 'shop/web' } },
    'The Service shop/web has no ready pod then.',
  ],
  [
    'Draining n1 takes down',
    web(),
    { code: 'webhook', gap: webhook(false) },
    'The API server then refuses all requests that the webhook policy matches.',
  ],
  [
    'Draining n1 leaves no room for',
    web(),
    { code: 'no-room', pending: { unschedulable: '2 Too many pods. preemption: no victims.' } },
    'The scheduler says: 2 Too many pods.',
  ],
  [
    'Losing n1 breaks the majority of',
    trio,
    { code: 'majority', gap: {}, loss: nodeLoss },
    'That stops it if it needs a quorum.',
  ],
  [
    'Losing n1 takes down',
    trio,
    { gap: lasting, loss: nodeLoss },
    'A StatefulSet replaces a pod of a dead node only once that Node is deleted.',
  ],
  ['Losing the zone a takes down', pair, { gap: lasting, loss: zoneLoss }, ''],
])('a finding begins with "%s" (%#)', (beginning, objects, fields, explanation) => {
  const problem = problemOf(copyWith(objects), fields);
  expect(describeProblem(problem)).toEqual({ headline: `${beginning} shop/web: ${causeOf(problem)}.`, explanation });
});

const operated = edited(guarded, 'PodDisruptionBudget', ownedByOperator);
const fullQuota = quotaOf({ pods: '1' }, { pods: '1' });

test.each<[string, string, Objects, MadeUpProblem]>([
  ['a bare pod', 'Give it a controller', web(['n1'], { kind: 'Pod' }), {}],
  ['lost data', 'Give it a persistent volume', web(), { code: 'data' }],
  ['overlapping budgets', 'Keep one budget', pair, { blocker: overlap }],
  ['an annotation', 'Remove the annotation', pair, { blocker: blockerOf('annotation') }],
  ['a pod that returns', 'Remove its toleration', pair, { blocker: blockerOf('returns') }],
  ['a timeout', 'allow more evictions at once', pair, { blocker: blockerOf('timeout') }],
  ["an operator's budget that blocks", 'Its budget has an owner', operated, { blocker }],
  ["an operator's budget that does not block", 'Spread its pods over more nodes', operated, { loss: nodeLoss }],
  ['a budget that cannot count', 'a whole number as minAvailable', uncounted, { blocker }],
  ['unready pods that block', 'Repair its unready pods', halfReady, { blocker }],
  ['unready pods that do not block', 'Spread its pods over more zones', halfReady, { loss: zoneLoss }],
  ['ready pods that block', 'exactly one eviction at a time', guarded, { blocker }],
  ['a webhook that locks itself out', 'Exempt its own namespace', web(), { gap: webhook(true) }],
  ['a single node', 'Add a second node', [nodeOf('n1'), web()], {}],
  ['a local disk', 'Move its data off the node', web(['n1'], { disks: [localDisk] }), {}],
  ['a lack of room', 'Add nodes that it can run on', zonal, { code: 'no-room' }],
  ['a full quota', 'Its quota has no room', [web(), fullQuota], {}],
  ['a pod that could not scale anyway', 'Replicate it if it supports that', [zonal, fullQuota], {}],
  ['a pod of unknown scalability', 'at once? A second would fit.', web(['n1'], { isScalable: false }), {}],
  [
    'such a pod without room',
    'A second would need a new node.',
    [nodeOf('n1'), nodeOf('n2', { cpu: '50m' }), web(['n1'], { isScalable: false })],
    {},
  ],
  ['an add-on', 'It came with the cluster', web(['n1'], { namespace: 'kube-system' }), {}],
  ['any other single pod', 'Replicate it if it supports that', web(), {}],
])('the advice for %s is "%s"', (_, advice, objects, problem) => {
  expect(adviceFor(problemOf(copyWith(objects), problem), { resolved: new Map(), failed: new Map() })).toContain(
    advice,
  );
});

test.each([
  ['no-room', 'Add nodes'],
  ['no-help', 'Replicate it'],
] as const)('after a fix has failed with %s, the advice is "%s"', (failure, advice) => {
  const problem = problemOf(copyWith(web()));
  expect(adviceFor(problem, { resolved: new Map(), failed: new Map([[problem.workload, failure]]) })).toContain(advice);
});
