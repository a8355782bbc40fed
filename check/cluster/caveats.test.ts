/** Which problems are an operator's decision. */

import { expect, test } from 'vitest';
import { type MadeUpWorkload, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { withCaveat } from './caveats.ts';
import {
  blockerOf,
  budgetOf,
  copyWith,
  edited,
  factsOf,
  type MadeUpProblem,
  type Objects,
  ownedByOperator,
  problemOf,
  uncountable,
  web,
} from './testing/made-up-runs.ts';

const store = (nodes: string[], options: MadeUpWorkload = {}) =>
  web(nodes, { kind: 'Store', budget: { minAvailable: 2 }, ...options });
const operated = (...words: Parameters<typeof store>) =>
  edited(store(...words), 'PodDisruptionBudget', ownedByOperator);
const two = ['n1', 'n2'];
const blocked = { blocker: blockerOf('budget', 2, 2) };
const guards = (namespace: string) =>
  runningWorkload('guard', two, { kind: 'Pod', namespace, budget: { minAvailable: 1 } });
const longhorn = edited(store(two), 'Pod', {
  'metadata.labels': { app: 'web', 'longhorn.io/component': 'instance-manager' },
});

test.each<[string, string[], Objects, MadeUpProblem]>([
  ["the user's budget", ['blocked'], store(two), blocked],
  ["an operator's budget", ['blocked?'], operated(two), blocked],
  ['a single instance', ['blocked'], operated(['n1']), blocked],
  ['a single ready instance', ['blocked'], operated(two, { unready: [1] }), blocked],
  ['a budget that cannot count', ['blocked'], edited(operated(two), 'PodDisruptionBudget', uncountable), blocked],
  ['budgets that overlap', ['blocked'], operated(two), { blocker: blockerOf('overlap') }],
  ['a pod that stays Pending', ['no-room', 'blocked?'], operated(two), { ...blocked, pending: {} }],
  ["Longhorn's budget, which has no owner", ['blocked?'], longhorn, blocked],
  ["OpenShift's guard", ['blocked?'], guards('openshift-etcd'), { blocker: blockerOf('bare') }],
  ['any other guard', ['blocked'], guards('shop'), { blocker: blockerOf('bare') }],
  ["an outage of all an operator's pods", ['down'], operated(two), { gap: {} }],
  ['an outage of a primary', ['down?'], store(two), { gap: { caveat: 'role' } }],
])('%s gives %j', (_, outcomes, objects, problem) => {
  const judged = withCaveat(problemOf(copyWith(objects), problem));
  expect(judged.map(({ code, caveat }) => (caveat ? `${code}?` : code))).toEqual(outcomes);
});

test.each([
  ['one-member', ownedByOperator],
  [undefined, {}],
])('the outage of one Deployment of several under a budget asks: %s', (asks, fields) => {
  const budget = edited([budgetOf('all', '')], 'all', { 'spec.selector': {}, ...fields });
  const { problems } = factsOf([web(), runningWorkload('peer', ['n2']), budget], { evictions: [{ to: 'n3' }] });
  expect(problems.map(({ caveat }) => caveat?.asks)).toEqual([asks]);
});
