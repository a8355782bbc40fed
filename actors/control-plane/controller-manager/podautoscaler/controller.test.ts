/** Tests of the horizontal pod autoscaler. The test acts as its informers, the API server and metrics-server. */

import { expect, test } from 'vitest';
import type { HorizontalPodAutoscaler } from '../../../../protocol/kubernetes/kinds/autoscaling/autoscaling-v1.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { pod } from '../testing/objects.ts';
import { describeCalls, testController } from '../testing/stage.ts';
import { autoscalerReconciler as rule } from './controller.ts';

type Behavior = HorizontalPodAutoscaler['spec']['behavior'];

/** The policy that the API server fills in. */
const policies = [{ type: 'Pods', value: 4, periodSeconds: 15 }];

/** Returns the new number of replicas when both pods use this share of their target, or undefined if it stays. */
function scaledTo(usagePercent: number, behavior?: Behavior): number | undefined {
  const autoscaler = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'scaler', namespace: 'default', uid: 'scaler' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 1,
      maxReplicas: 10,
      metrics: [
        { type: 'Resource', resource: { name: 'memory', target: { type: 'Utilization', averageUtilization: 50 } } },
      ],
      ...(behavior && { behavior }),
    },
  };
  const requests = { memory: '1000Mi' };
  const containers = [{ name: 'web', image: 'web', resources: { requests } }];
  const labels = { app: 'web' };
  const pods = ['a', 'b'].map((name) =>
    pod(name, { meta: { labels }, spec: { containers }, status: { phase: 'Running' } }),
  );
  const p = testController(rule, [autoscaler, ...pods]);
  p.advance(15_000);
  const spec = { replicas: 2 };
  p.ok(p.takeOnlyRequest(), { metadata: { name: 'web' }, spec, status: { replicas: 2, selector: 'app=web' } });
  const items = pods.map(({ metadata }) => ({
    metadata: { name: metadata.name },
    timestamp: '2026-01-01T00:00:00Z',
    window: '15s',
    containers: [{ name: 'web', usage: { memory: `${usagePercent * 5}Mi` } }],
  }));
  p.ok(p.takeOnlyRequest(), { metadata: {}, items });
  const next = p.takeOnlyRequest();
  return describeCalls([next])[0]?.endsWith('scale') ? next.body.object.spec.replicas : undefined;
}

test('a usage within 10 % of the target changes nothing', () => {
  expect([scaledTo(110), scaledTo(112)]).toEqual([undefined, 3]);
});

test('each direction can have a tolerance of its own', () => {
  expect(scaledTo(112, { scaleUp: { policies, tolerance: '0.2' } })).toBeUndefined();
  expect(scaledTo(104, { scaleUp: { policies, tolerance: '0' } })).toBe(3);
  // The tolerance of the other direction does not count.
  expect(scaledTo(104, { scaleDown: { policies, tolerance: '0' } })).toBeUndefined();
});

test('a scale that somebody changes meanwhile is read and written again', () => {
  const { p, reads } = measuredBy([metricOf('External', { metric: orders, target: { type: 'Value', value: '10' } })]);
  p.ok(reads[0], { metadata: {}, items: [{ timestamp, value: '20' }] });
  const conflict = failure.conflict('deployments.apps', 'web', 'the object has been modified');
  p.refuse(p.takeOnlyRequest(), conflict);
  const metadata = { name: 'web', resourceVersion: '7' };
  p.ok(p.takeOnlyRequest(), { metadata, spec: { replicas: 2 }, status: { replicas: 2, selector: 'app=web' } });
  expect(p.takeOnlyRequest().body.object).toMatchObject({ metadata, spec: { replicas: 4 } });
});

/** A metric of another API server: its part of the spec. */
type Source = Record<string, unknown>;

const metricOf = (type: string, source: Source) => ({ type, [type.toLowerCase()]: source });

/** Starts an autoscaler of two ready pods. Returns it with its requests for metrics. */
function measuredBy(metrics: readonly Source[], selector = 'app=web') {
  const autoscaler = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'scaler', namespace: 'default', uid: 'scaler' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      maxReplicas: 10,
      metrics,
    },
  };
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } as const;
  const pods = ['a', 'b'].map((name) => pod(name, { meta: { labels: { app: 'web' } }, status }));
  const p = testController(rule, [autoscaler, ...pods]);
  p.advance(15_000);
  const scale = { metadata: { name: 'web' }, spec: { replicas: 2 }, status: { replicas: 2, selector } };
  p.ok(p.takeOnlyRequest(), scale);
  return { p, reads: p.takeRequests() };
}

function scaledBy(type: string, source: Source) {
  const { p, reads } = measuredBy([metricOf(type, source)]);
  return { p, read: reads[0] as (typeof reads)[number] };
}

const timestamp = '2026-01-01T00:00:00Z';
const orders = { name: 'orders', selector: { matchLabels: { queue: 'new' } } };
const service = { apiVersion: 'v1', kind: 'Service', name: 'shop' };

test.each([
  ['External', { metric: orders, target: { type: 'AverageValue', averageValue: '5' } }, ['12', '8'], 4, '10'],
  ['External', { metric: orders, target: { type: 'Value', value: '10' } }, ['12', '8'], 4, '20'],
  ['External', { metric: orders, target: { type: 'AverageValue', averageValue: '5' } }, ['10500m'], undefined, '5250m'],
  ['Object', { metric: orders, describedObject: service, target: { type: 'Value', value: '2k' } }, ['3k'], 3, '3k'],
  ['Pods', { metric: orders, target: { type: 'AverageValue', averageValue: '100m' } }, ['100m', '200m'], 3, '150m'],
])('the values of a metric of the type %s scale a workload', (type, source, values, replicas, shown) => {
  const { p, read } = scaledBy(type, source);
  p.ok(read, {
    metadata: {},
    items: values.map((value, i) => ({ describedObject: { name: 'ab'[i] }, timestamp, value })),
  });
  const next = p.takeOnlyRequest();
  if (replicas !== undefined) {
    expect(next.body.object.spec).toEqual({ replicas });
    p.ok(next, { metadata: {} });
  }
  const { status } = replicas === undefined ? next.body.object : p.takeOnlyRequest().body.object;
  expect(Object.values(status.currentMetrics[0][type.toLowerCase()].current)).toEqual([shown]);
});

test('the server of a metric gets its name and selectors', () => {
  const target = { type: 'AverageValue', averageValue: '1' };
  expect(scaledBy('External', { metric: orders, target }).read.body).toEqual({
    resource: 'orders.external.metrics.k8s.io',
    group: 'external.metrics.k8s.io',
    versions: ['v1beta1'],
    namespace: 'default',
    query: { labelSelector: 'queue=new' },
  });
  expect(scaledBy('Pods', { metric: orders, target }).read.body).toMatchObject({
    resource: 'pods.custom.metrics.k8s.io',
    name: '*',
    subresource: 'orders',
    query: { labelSelector: 'app=web', metricLabelSelector: 'queue=new' },
  });
  expect(scaledBy('Object', { metric: orders, target, describedObject: service }).read.body).toMatchObject({
    resource: 'services.custom.metrics.k8s.io',
    name: 'shop',
    subresource: 'orders',
    query: { metricLabelSelector: 'queue=new' },
  });
});

test('a metric without a server is reported as Kubernetes does', () => {
  const target = { type: 'AverageValue', averageValue: '1' };
  const notFound = failure.noSuchResource();
  const external = scaledBy('External', { metric: orders, target });
  external.p.refuse(external.read, notFound);
  const selector =
    '&LabelSelector{MatchLabels:map[string]string{queue: new,},MatchExpressions:[]LabelSelectorRequirement{},}';
  const why = `unable to get external metric default/orders/${selector}: unable to fetch metrics from external metrics API: ${notFound.message}`;
  expect(external.p.events()).toEqual([
    `FailedGetExternalMetric: ${why}`,
    `FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get orders external metric value: failed to get orders external metric: ${why}`,
  ]);
  const pods = scaledBy('Pods', { metric: { name: 'orders' }, target });
  pods.p.refuse(pods.read, notFound);
  expect(pods.p.events()[0]).toBe(
    'FailedGetPodsMetric: unable to get metric orders: unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered',
  );
});

test('a scale without a selector is not measured', () => {
  const { p, reads } = measuredBy([metricOf('External', { metric: orders, target: {} })], '');
  const { conditions } = reads[0]?.body.object.status ?? {};
  expect(conditions[1]).toMatchObject({ type: 'ScalingActive', status: 'False', reason: 'InvalidSelector' });
  expect(p.events()).toEqual([
    'SelectorRequired: selector is required',
    'FailedComputeMetricsReplicas: selector is required',
  ]);
});

test('pods with two autoscalers are scaled by none', () => {
  const autoscaler = (name: string) => ({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name, namespace: 'default', uid: name },
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 10 },
  });
  const p = testController(rule, [
    autoscaler('a'),
    autoscaler('b'),
    pod('web-1', { meta: { labels: { app: 'web' } } }),
  ]);
  p.advance(15_000);
  const [first, second] = p.takeRequests();
  const scale = { metadata: { name: 'web' }, spec: { replicas: 1 }, status: { replicas: 1, selector: 'app=web' } };
  p.ok(first, scale);
  p.takeRequests();
  p.ok(second, scale);
  const message = 'pods by selector app=web are controlled by multiple HPAs: [default/a default/b]';
  expect(p.takeOnlyRequest().body.object.status.conditions[1]).toMatchObject({
    type: 'ScalingActive',
    status: 'False',
    reason: 'AmbiguousSelector',
    message,
  });
  expect(p.events()).toContain(`AmbiguousSelector: ${message}`);
});

test('each value is at the place of its metric, also if another one is missing', () => {
  const metrics = ['Pods', 'External'].map((type) =>
    metricOf(type, { metric: { name: 'orders' }, target: { type: 'AverageValue', averageValue: '5' } }),
  );
  const { p, reads } = measuredBy(metrics);
  p.refuse(reads[0], failure.noSuchResource());
  p.ok(reads[1], { metadata: {}, items: [{ timestamp, value: '10' }] });
  const external = { metric: { name: 'orders' }, current: { averageValue: '5' } };
  expect(p.takeOnlyRequest().body.object.status.currentMetrics).toEqual([{ type: '' }, { type: 'External', external }]);
});
