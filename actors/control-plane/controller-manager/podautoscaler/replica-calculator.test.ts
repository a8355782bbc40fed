/** Tests of what an autoscaler proposes when some pods have no metrics. */

import { expect, test } from 'vitest';
import { windowField } from '../../../../protocol/messages/streaming.ts';
import { epoch, pod } from '../testing/objects.ts';
import { type PodMetrics, proposeReplicas } from './replica-calculator.ts';

const options = { tolerance: { up: 0.1, down: 0.1 }, cpuInitializationMs: 300_000, initialReadinessMs: 30_000 };

/** Returns the proposal for pods with this usage in % of their requests. Undefined: a pod without metrics. */
function proposedFor(utilization: number, usages: readonly (number | undefined)[]): number {
  const containers = [{ name: 'web', image: 'web', resources: { requests: { memory: '100' } } }];
  const pods = usages.map((_, i) => pod(`web-${i}`, { spec: { containers } }));
  const metrics = usages.flatMap((usage, i): PodMetrics[] =>
    usage === undefined
      ? []
      : [
          {
            apiVersion: 'metrics.k8s.io/v1beta1',
            kind: 'PodMetrics',
            metadata: { name: `web-${i}` },
            timestamp: epoch,
            [windowField]: '15s',
            containers: [{ name: 'web', usage: { memory: `${usage}` } }],
          },
        ],
  );
  const target = { utilization };
  return proposeReplicas(pods.length, pods, metrics, { resource: 'memory' }, target, options, 0).replicas;
}

test('a usage exactly at the target changes nothing, whatever a pod without metrics may use', () => {
  expect(proposedFor(50, [50, undefined])).toBe(2);
});

test('a pod without metrics may use its whole request when the others use little', () => {
  expect(proposedFor(80, [10, 10, 10, undefined])).toBe(2);
});

test('with a target above 100 %, a pod without metrics may use as much as the target', () => {
  expect(proposedFor(200, [10, 10, 10, undefined])).toBe(2);
  expect(proposedFor(200, [150, 150, undefined])).toBe(3);
});
