/** When a grace period, a toleration or a node's label is a question. */

import { expect, test } from 'vitest';
import { nodeOf, objectOf } from '../dump/testing/made-up-cluster.ts';
import { edited, factsOf, type Objects, poolOf, web } from './testing/made-up-runs.ts';
import { findLostLabels, findReturningPods, findSlowExits } from './unsimulated-risks.ts';

test.each([
  ['eks', 900, 0],
  ['eks', 901, 1],
  ['gke', 901, 0],
  ['karpenter', 86_400, 0],
] as const)('on %s, a grace period of %i s gives %i questions', (provider, terminationGracePeriodSeconds, count) => {
  const { runs, pools } = factsOf([poolOf(provider), web(['n1'], { pod: { terminationGracePeriodSeconds } })]);
  expect(findSlowExits(runs[0], pools)).toHaveLength(count);
});

const front = { 'metadata.labels.role': 'front' };
const template = { spec: { requirements: [{ key: 'role', operator: 'Exists' }] } };
const nodePool = objectOf('karpenter.sh/v1', 'NodePool', { name: 'general' }, { spec: { template } });

test.each<[string, number, Objects]>([
  ['a part of a pool has', 1, edited(poolOf('gke'), 'n1', front)],
  ['a whole pool has', 0, edited(poolOf('gke'), 'Node', front)],
  [
    'a machine that stays has too',
    0,
    [edited(poolOf('gke'), 'n1', front), nodeOf('other', { labels: { role: 'front' } })],
  ],
  ['the NodePool names', 0, [edited(poolOf('karpenter'), 'n1', front), nodePool]],
])('a label that %s gives %i questions', (_, count, nodes) => {
  const { runs, pools } = factsOf([...nodes, web(['n1'], { pod: { nodeSelector: { role: 'front' } } })]);
  expect(findLostLabels(runs[0], pools)).toHaveLength(count);
});

test.each([
  ['Deployment', undefined, 1],
  ['Deployment', 'node.kubernetes.io/unschedulable', 1],
  ['Deployment', 'gpu', 0],
  ['DaemonSet', undefined, 0],
])('a %s that tolerates the key %s gives %i questions', (kind, key, count) => {
  const pod = { tolerations: [{ operator: 'Exists', ...(key && { key }) }] };
  const { runs, pools } = factsOf([poolOf('eks'), web(['n1'], { kind, pod })]);
  expect(findReturningPods(runs[0], pools, [])).toHaveLength(count);
});
