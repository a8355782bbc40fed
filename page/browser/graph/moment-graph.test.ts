/** The nodes of the graph of Services have their names and their pods. */

import { expect, test } from 'vitest';
import type { ShownPod } from '../../snapshot/cluster-change.ts';
import { visitors } from '../../snapshot/service-calls.ts';
import type { DescribedCluster } from '../headline/unready-pods.ts';
import { linksOf } from './call-traffic.ts';
import { graphAt } from './moment-graph.ts';

test('each node has the pods that have not completed, and a namespace only if that is not the usual one', () => {
  const pods = [
    { name: 'web-done', group: 'shop/web', health: 'completed' },
    { name: 'web-1', group: 'shop/web', health: 'ready' },
    { name: 'both', group: 'shop/cart shop/web', health: 'ready' },
    { name: 'stray', health: 'ready' },
    { name: 'db-0', group: 'data/db', health: 'ready' },
  ];
  const cluster = { pods: new Map(pods.map((pod) => [pod.name, pod])), requests: new Map() };
  const links = linksOf([
    ['shop/web', 'shop/cart'],
    ['shop/cart', 'data/db'],
    [visitors, 'shop/web'],
  ]);
  const { nodes, summary } = graphAt(links, cluster as unknown as DescribedCluster, 0);
  expect(nodes.map(({ name, pods }) => [name, pods?.map((pod) => (pod as ShownPod).name)])).toEqual([
    ['Clients', undefined],
    ['data/db', ['db-0']],
    ['cart', ['both']],
    ['web', ['web-1', 'both']],
  ]);
  expect(summary).toBe('No requests at this time.');
});
