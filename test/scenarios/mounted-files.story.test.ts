/**
 * Goal: the files of a ConfigMap in a running container change with it. The kubelet mounts them anew every 60 to 90 s.
 *
 * Method: a command reads a mounted file in a container again and again, while its ConfigMap is changed.
 */

import { expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const reader: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'reader' },
  spec: {
    containers: [
      {
        name: 'main',
        image: 'busybox',
        command: ['sleep', 'infinity'],
        volumeMounts: [{ name: 'conf', mountPath: '/etc/conf' }],
      },
    ],
    volumes: [{ name: 'conf', configMap: { name: 'conf' } }],
  },
};

const colourOf = (cluster: TestCluster) => cluster.exec('reader', ['cat', '/etc/conf/colour']).output;

/** Starts the container, and changes the ConfigMap much later. */
function changeColour(): TestCluster {
  const cluster = startTestCluster();
  cluster.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'conf' }, data: { colour: 'red' } } as never);
  cluster.create(reader);
  cluster.until('it runs', () => cluster.readyPods().length === 1);
  cluster.advance(100_000);
  cluster.patch('configmaps', 'conf', { data: { colour: 'blue' } });
  expect(colourOf(cluster)).toBe('red');
  return cluster;
}

test('a mounted file changes within two minutes after its ConfigMap', () => {
  // It must not keep its first content for ever.
  const cluster = changeColour();
  const tookMs = cluster.until('it reads the new file', () => colourOf(cluster) === 'blue', { everyMs: 1000 });
  expect(tookMs).toBeLessThan(95_000);
  expect(cluster.pods()[0]?.status?.containerStatuses?.[0]?.restartCount).toBe(0);
});

test('a mounted file changes at once if an annotation of the pod changes', () => {
  const cluster = changeColour();
  cluster.patch('pods', 'reader', { metadata: { annotations: { touched: 'yes' } } });
  const tookMs = cluster.until('it reads the new file', () => colourOf(cluster) === 'blue');
  expect(tookMs).toBeLessThan(3000);
});
