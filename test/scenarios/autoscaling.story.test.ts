/**
 * Goal: a workload has as many replicas as the usage of its pods requires: more of them soon, fewer only after a while.
 *
 * Method: requests from outside, which need CPU time each, arrive at a changing rate.
 */

import { describe, expect, test } from 'vitest';
import type { HorizontalPodAutoscaler } from '../../protocol/kubernetes/kinds/autoscaling/autoscaling-v1.ts';
import type { Deployment } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

/** Each request takes 20 ms of a core. */
const images = [{ image: 'web', workload: { cpuMsPerRequest: 20 } }];
const labels = { app: 'web' };

function startShop(replicas: number, requests: Record<string, string> = { cpu: '200m' }): TestCluster {
  const cluster = startTestCluster({ images });
  const containers = [{ name: 'web', image: 'web', resources: { requests }, ports: [{ containerPort: 80 }] }];
  cluster.create({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  } as Deployment);
  const spec = { selector: labels, ports: [{ port: 80 }] };
  cluster.create({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec } as never);
  cluster.until('it is ready', () => cluster.readyPods().length === replicas);
  return cluster;
}

function autoscaler(spec: Partial<HorizontalPodAutoscaler['spec']> = {}): HorizontalPodAutoscaler {
  return {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'scaler' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 1,
      maxReplicas: 10,
      ...spec,
    },
  };
}

const get = (cluster: TestCluster) =>
  cluster.get<HorizontalPodAutoscaler>('horizontalpodautoscalers.autoscaling', 'scaler');
const replicasOf = (cluster: TestCluster) => cluster.get<Deployment>('deployments.apps', 'web').spec.replicas;
const reasonsOf = (cluster: TestCluster) =>
  Object.fromEntries(
    (get(cluster).status?.conditions ?? []).map(({ type, status, reason }) => [type, `${status} ${reason}`]),
  );

describe('an autoscaler', () => {
  test('adds replicas of a busy workload, and removes them after five minutes of less load', () => {
    const cluster = startShop(1);
    cluster.create(autoscaler());
    // 36 requests a second need 720m. At 80 % of 200m for each pod, that is five pods.
    cluster.traffic('rush', { target: 'http://web.default/', ratePerSecond: 36 });
    cluster.until('there are enough', () => replicasOf(cluster) === 5, { withinMs: 600_000 });
    cluster.during(120_000, 'it stays so', () => [5, 6].includes(replicasOf(cluster) ?? 0), 5000);
    expect(reasonsOf(cluster)).toMatchObject({ ScalingActive: 'True ValidMetricFound' });
    expect(get(cluster).status?.currentMetrics?.[0]?.resource?.name).toBe('cpu');
    const rushed = cluster.events('scaler').filter((event) => event.startsWith('SuccessfulRescale'));
    expect(rushed[0]).toMatch(
      /^SuccessfulRescale: New size: \d; reason: cpu resource utilization \(percentage of request\) above target$/,
    );

    cluster.engine.stop('c.client.rush');
    const before = replicasOf(cluster);
    cluster.during(240_000, 'it waits', () => replicasOf(cluster) === before, 5000);
    cluster.until('it is one again', () => replicasOf(cluster) === 1, { withinMs: 600_000 });
    expect(cluster.events('scaler').at(-1)).toBe('SuccessfulRescale: New size: 1; reason: All metrics below target');
  });

  test('applies its minimum and maximum immediately, whatever the usage', () => {
    const cluster = startShop(1);
    cluster.create(autoscaler({ minReplicas: 3 }));
    cluster.until('there are so many', () => replicasOf(cluster) === 3);
    cluster.patch('horizontalpodautoscalers.autoscaling', 'scaler', { spec: { minReplicas: 1, maxReplicas: 2 } });
    cluster.until('there are no more than that', () => replicasOf(cluster) === 2);
    expect(cluster.events('scaler').filter((event) => event.startsWith('Successful'))).toEqual([
      'SuccessfulRescale: New size: 3; reason: Current number of replicas below Spec.MinReplicas',
      'SuccessfulRescale: New size: 2; reason: Current number of replicas above Spec.MaxReplicas',
    ]);
  });

  test('reports pods without resource requests, and does not scale them', () => {
    const cluster = startShop(2, {});
    cluster.create(autoscaler());
    cluster.advance(120_000);
    expect(replicasOf(cluster)).toBe(2);
    expect(reasonsOf(cluster)).toMatchObject({ ScalingActive: 'False FailedGetResourceMetric' });
    expect(cluster.events('scaler').join('\n')).toMatch(
      /FailedGetResourceMetric: failed to get cpu utilization: missing request for cpu in container web of Pod web-/,
    );
  });

  test('scales no faster than its behavior allows', () => {
    const cluster = startShop(1);
    const policies = [{ type: 'Pods', value: 1, periodSeconds: 60 }];
    cluster.create(autoscaler({ behavior: { scaleUp: { policies } } }));
    cluster.traffic('rush', { target: 'http://web.default/', ratePerSecond: 40 });
    cluster.until('there is one more', () => replicasOf(cluster) === 2, { withinMs: 600_000 });
    cluster.during(50_000, 'the next one waits for its minute', () => replicasOf(cluster) === 2, 5000);
    expect(reasonsOf(cluster)).toMatchObject({ ScalingLimited: 'True ScaleUpLimit' });
    cluster.until('then it comes', () => replicasOf(cluster) === 3, { withinMs: 60_000 });
  });
});
