/**
 * Goal: a container gets variables from a file that an init container has written (`fileKeyRef`).
 *
 * Method: the init container writes the file into a shared volume, and a command reads the variable.
 */

import { expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

/** Starts a pod whose main container has the variable `MODE` from a file. */
function startPod(text: string, optional = false): TestCluster {
  const cluster = startTestCluster({ nodes: 1 });
  const fileKeyRef = { volumeName: 'conf', path: 'app.env', key: 'MODE', ...(optional && { optional }) };
  const volumeMounts = [{ name: 'conf', mountPath: '/conf' }];
  const write = ['sh', '-c', `echo "${text}" > /conf/app.env`];
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'app' },
    spec: {
      initContainers: [{ name: 'setup', image: 'busybox', command: write, volumeMounts }],
      containers: [
        {
          name: 'main',
          image: 'busybox',
          command: ['sleep', 'infinity'],
          env: [{ name: 'MODE', valueFrom: { fileKeyRef } }],
        },
      ],
      volumes: [{ name: 'conf', emptyDir: {} }],
    },
  };
  cluster.create(pod);
  return cluster;
}

const modeIn = (cluster: TestCluster) => cluster.exec('app', ['sh', '-c', 'echo "mode: $MODE"']).output.trim();

test('a variable comes from a file of a volume', () => {
  const cluster = startPod("MODE='fast lane'");
  cluster.until('it runs', () => cluster.readyPods().length === 1);
  expect(modeIn(cluster)).toBe('mode: fast lane');
});

test('a variable that is missing in the file keeps the container from starting, unless it is optional', () => {
  const cluster = startPod("OTHER='1'");
  const reason = () => cluster.get<Pod>('pods', 'app').status?.containerStatuses?.[0]?.state?.waiting?.reason;
  cluster.until('it cannot start', () => reason() === 'CreateContainerConfigError');
  const lenient = startPod("OTHER='1'", true);
  lenient.until('it runs', () => lenient.readyPods().length === 1);
  expect(modeIn(lenient)).toBe('mode:');
});
