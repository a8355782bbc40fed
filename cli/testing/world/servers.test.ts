/** Tests of servers outside the cluster that functions play, as webhooks and behind containers. */

import { expect, test } from 'vitest';
import type { Deployment } from '../../../protocol/objects.ts';
import { cluster } from './cluster.ts';

const admission = 'admissionregistration.k8s.io';
const webhook = (name: string, clientConfig: object) => ({
  name: `${name}.example.com`,
  clientConfig,
  rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } },
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
});
const configuration = (phase: string, name: string, clientConfig: object) => ({
  apiVersion: `${admission}/v1`,
  kind: `${phase}WebhookConfiguration`,
  metadata: { name },
  webhooks: [webhook(name, clientConfig)],
});
const map = (name: string, labels = {}) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels } });

test('webhooks are functions: one by its URL, one behind the pods of a Service', () => {
  const world = cluster({
    nodes: 1,
    images: [{ image: 'my/operator', workload: { forward: 'operator.test' } }],
    servers: {
      'https://hooks.test/paint': ({ object }) => ({ object: { ...object, data: { color: 'red' } } }),
      'operator.test': ({ object }) => object.metadata.labels?.team !== undefined || 'who are you?',
    },
  });
  const labels = { app: 'operator' };
  const container = { name: 'operator', image: 'my/operator', ports: [{ containerPort: 9443 }] };
  world.apply([
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'operator', labels }, spec: { containers: [container] } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'operator' },
      spec: { selector: labels, ports: [{ port: 443, targetPort: 9443 }] },
    },
  ]);
  world.until({ ready: 'all' });
  world.apply([
    configuration('Mutating', 'paint', { url: 'https://hooks.test/paint' }),
    configuration('Validating', 'check', { service: { namespace: 'default', name: 'operator', path: '/check' } }),
  ]);
  world.runFor('1s');
  world.apply(map('known', { team: 'a' }));
  expect(world.find<{ data: object } & never>('cm/known')).toMatchObject({ data: { color: 'red' } });
  expect(() => world.apply(map('unknown'))).toThrow('denied the request: who are you?');
});

test('an autoscaler follows the length of a queue, which a function returns', () => {
  let length = 2;
  const group = 'external.metrics.k8s.io';
  const world = cluster({
    nodes: 1,
    servers: { 'queue.test': () => ({ kind: 'ExternalMetricValueList', items: [{ value: String(length) }] }) },
  });
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  const metric = { metric: { name: 'orders' }, target: { type: 'AverageValue', averageValue: '2' } };
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  world.apply([
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web' },
      spec: { selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'queue' },
      spec: { type: 'ExternalName', externalName: 'queue.test' },
    },
    {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: `v1beta1.${group}` },
      spec: {
        group,
        version: 'v1beta1',
        groupPriorityMinimum: 100,
        versionPriority: 100,
        service: { namespace: 'default', name: 'queue' },
        insecureSkipTLSVerify: true,
      },
    },
    {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web' },
      spec: { scaleTargetRef, maxReplicas: 10, metrics: [{ type: 'External', external: metric }] },
    },
  ]);
  const replicas = () => world.find<Deployment>('deploy/web')?.spec.replicas;
  world.runFor('1m');
  expect(replicas()).toBe(1);
  length = 7;
  world.runFor('1m');
  expect(replicas()).toBe(4);
});
