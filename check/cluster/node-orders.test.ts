/** In which orders the nodes are played. */

import { expect, test } from 'vitest';
import { type MadeUpWorkload, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { inFirstOrder, planFurtherOrders } from './node-orders.ts';
import { factsOf, type Happenings, type Objects, poolOf, web } from './testing/made-up-runs.ts';

const nodes = poolOf('eks', 6);
const slow = (name: string, on: string[], options: MadeUpWorkload = {}) =>
  runningWorkload(name, on, { startSeconds: 90, ...options });
const apart = ['n1', 'n6'];
const guarded = slow('web', apart, { budget: {} });

test.each([
  ['n1', 'n2', 'n3'],
  ['n3', 'n1', 'n2'],
])('the first order follows the pods: %s, %s, %s', (a, b, c) => {
  const { runs, pools, needs } = factsOf([poolOf('eks'), web([a]), slow('api', [a, b]), slow('cart', [a, c])]);
  expect(inFirstOrder(runs[0].rehearsal.copy, pools, needs)[0]?.nodes).toEqual([a, b, c]);
});

test.each<[string, string[], Objects, Happenings?]>([
  ['slow pods', ['n1,n6'], slow('web', apart)],
  ['pods that start before the next drain', [], web(apart)],
  ['quick pods that had to wait for a node', ['n1,n6'], web(apart), { evictions: [{ to: 'n1', waits: 60 }] }],
  ['pods under a budget', [], guarded, { allowed: { 'shop/web': 1 } }],
  ['pods under a budget that lets both go', ['n1,n6'], guarded, { allowed: { 'shop/web': 2 } }],
  ['pods that have failed already', [], slow('web', apart), { blocks: { web: ['n1'] } }],
  ['a drain, whose order the user chooses', [], slow('web', apart), { drained: apart }],
  ['a majority', ['n1,n3'], web(['n1', 'n3', 'n5'], { kind: 'StatefulSet' })],
  ['workloads on other nodes', ['n1,n6 n2,n4'], [slow('a', apart), slow('b', ['n2', 'n4'])]],
  ['workloads on the same nodes', ['n1,n6'], [slow('a', apart), slow('b', apart)]],
  ['workloads that share one node', ['n1,n6', 'n1,n4'], [slow('a', apart), slow('b', ['n1', 'n4'])]],
])('the further orders for %s are %j', (_, expected, objects, happenings) => {
  const { runs, pools, needs, problems } = factsOf([nodes, ...objects], happenings);
  const { orders } = planFurtherOrders(runs[0], pools, needs, problems);
  expect(orders.map((order) => order.pools.map((pool) => pool.nodes).join(' '))).toEqual(expected);
});
