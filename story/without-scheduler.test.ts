/** Tests of a cluster that runs without the built-in scheduler. */

import { expect, test } from 'vitest';
import { playSmall, smallStory, workload } from './testing/small-stories.ts';

const controlPlane = { 'kube-scheduler': 0 };

test('with 0 replicas of kube-scheduler, only pods that name their node run', () => {
  const outcome = playSmall({
    cluster: { nodes: 1, controlPlane },
    manifests: [...workload('web'), ...workload('placed', { pod: { nodeName: 'node-1' } })],
    story: [{ when: { ready: 'deployment/placed' } }, { after: '30s' }],
    expect: [
      { pods: { matching: 'app=web', status: 'Pending', count: 1 } },
      { cel: "!leases.exists(l, l.metadata.name == 'kube-scheduler')" },
    ],
  });
  expect(outcome.passed).toBe(true);
});

test('a fault or a flag of kube-scheduler is refused if it has 0 replicas', () => {
  expect(() => smallStory({ cluster: { controlPlane }, story: [{ crash: 'kube-scheduler' }] })).toThrow(
    'kube-scheduler has 0 replicas',
  );
  const settings = { 'kube-scheduler': { 'kube-api-qps': 5 } };
  expect(() => smallStory({ cluster: { controlPlane, settings } })).toThrow('these flags would have no effect');
});

test('the other components need a replica', () => {
  expect(() => smallStory({ cluster: { controlPlane: { 'kube-apiserver': 0 } } })).toThrow('kube-apiserver');
});
