/** Goal: a pod with scheduling gates shows `SchedulingGated`, and runs once the gates are removed. */

import { expect, test } from 'vitest';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import type { Pod } from '../../protocol/objects.ts';
import { conditionOf, startTestCluster } from '../test-cluster.ts';

test('a pod with scheduling gates shows that until they are removed', () => {
  const cluster = startTestCluster({ nodes: 1 });
  const spec = { schedulingGates: [{ name: 'example.com/gate' }], containers: [{ name: 'web', image: 'nginx' }] };
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'gated' }, spec });
  cluster.advance(5000);
  expect(summarizePod(cluster.get<Pod>('pods', 'gated')).status).toBe('SchedulingGated');
  cluster.patch('pods', 'gated', { spec: { schedulingGates: null } });
  cluster.until('it runs', () => cluster.readyPods().length === 1);
  expect(conditionOf(cluster.get<Pod>('pods', 'gated'), 'PodScheduled')).toBe('True');
});
