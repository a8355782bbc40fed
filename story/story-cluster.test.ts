/** Tests of the cluster that a story describes. */

import { expect, test } from 'vitest';
import type { Step } from './format/step.ts';
import { clusterSpecOf } from './story-cluster.ts';

test('the pods of a large cluster have a network with room for all its nodes, unless the story chooses one', () => {
  const networkOf = (nodes: number, settings = {}, story: Step[] = []) =>
    clusterSpecOf({ name: 's', cluster: { nodes, settings }, story }).settings['kube-controller-manager']?.[
      'cluster-cidr'
    ];
  expect(networkOf(100)).toBeUndefined();
  expect(networkOf(1000)).toBe('10.128.0.0/9');
  expect(networkOf(100, {}, [{ at: '1m', join: { count: 400 } }])).toBe('10.128.0.0/9');
  expect(networkOf(1000, { 'kube-controller-manager': { 'cluster-cidr': '10.0.0.0/16' } })).toBe('10.0.0.0/16');
});
