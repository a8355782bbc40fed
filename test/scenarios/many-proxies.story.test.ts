/**
 * Goal: in a large cluster the proxies share their work, and each still routes by what it has seen itself.
 *
 * Method: a Service grows while one node is cut off from the control plane. Requests enter at that node and at another.
 */

import { expect, test } from 'vitest';
import { controlPlaneMachine } from '../../cluster/cluster-part.ts';
import type { ObjectChanged } from '../../protocol/messages/api.ts';
import { startTestCluster } from '../test-cluster.ts';
import { nameOf, sendRequests, untilServed, webPods, webService } from '../web.ts';

test('proxies get bursts of endpoints in batches, and one that is cut off keeps its old routes', () => {
  const cluster = startTestCluster({ nodes: 101, settings: { 'kube-proxy': { 'proxy-mode': 'ipvs' } } });
  const { engine } = cluster;
  const { clusterIP } = cluster.create(webService()).spec;
  const serversAt = (node: string) => new Set(sendRequests(cluster, `http://${clusterIP}/`, 12, node));
  cluster.patch('nodes', 'node-1', { spec: { unschedulable: true } });
  cluster.create(webPods(2));
  const old = new Set(untilServed(cluster, 2).map(nameOf));
  expect(serversAt('node-1')).toEqual(old);

  const batched = new Set<string>();
  engine.record({
    delivered({ type, body }, receiver) {
      if (type === 'object.changed' && (body as ObjectChanged['body']).earlier !== undefined) batched.add(receiver);
    },
  });
  const cut = engine.cut('node-1', controlPlaneMachine(0));
  cluster.scale('replicationcontrollers', 'web', 12);
  const all = new Set(untilServed(cluster, 12).map(nameOf));
  expect(batched.size).toBe(100);
  expect([serversAt('node-1'), serversAt('node-2')]).toEqual([old, all]);

  cut.heal();
  cluster.advance(45_000);
  expect(serversAt('node-1')).toEqual(all);
});
