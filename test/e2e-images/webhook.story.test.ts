/** The API server calls agnhost's webhooks, and verifies their certificates. */

import { beforeAll, expect, test } from 'vitest';
import { issueServerCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';
import type { ConfigMap } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';
import { exitCodeOf, startPod } from './image-cluster.ts';

const cluster = startTestCluster({ nodes: 1 });
const lifetime = { notBeforeMs: 0, notAfterMs: 4e12 };
const bundles = { right: '', other: '' };

beforeAll(async () => {
  const [authority, other] = await Promise.all([makeAuthority('a', lifetime), makeAuthority('a', lifetime)]);
  Object.assign(bundles, { right: btoa(authority.certificate), other: btoa(other.certificate) });
  const names = ['webhook.default.svc', 'crd-conversion-webhook.default.svc'];
  const { certificate, key } = await issueServerCertificate(authority, names, [], lifetime);
  cluster.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'tls' }, stringData: { certificate, key } });
  for (const name of ['webhook', 'crd-conversion-webhook']) {
    const args = [name, '--tls-cert-file=/tls/certificate', '--tls-private-key-file=/tls/key'];
    const volumes = [{ name: 'tls', secret: { secretName: 'tls' } }];
    startPod(cluster, name, { args, volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }, { volumes });
    addService(name, name);
  }
  addService('alias', 'webhook');
  cluster.advance(3000);
});

function addService(name: string, app: string): void {
  const spec = { selector: { app }, ports: [{ port: 443 }] };
  cluster.create({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec });
}

let count = 0;

/** Creates a ConfigMap that only a new webhook sees. */
function admit(path: string, data: object, { service = 'webhook', caBundle = bundles.right } = {}) {
  const name = `case-${++count}`;
  const webhook = {
    name: 'test.example.com',
    clientConfig: { service: { namespace: 'default', name: service, path }, caBundle },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
    objectSelector: { matchLabels: { name } },
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    timeoutSeconds: 2,
  };
  const configuration = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration' };
  cluster.create({ ...configuration, metadata: { name }, webhooks: [webhook] });
  cluster.advance(100);
  return cluster.create({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, labels: { name } },
    data,
  } as ConfigMap);
}

test('the path decides whether it patches, denies or delays', () => {
  const start = { 'mutation-start': 'yes' };
  expect(admit('/mutating-configmaps', start).data).toEqual({ ...start, 'mutation-stage-1': 'yes' });
  expect(admit('/add-label', {}).metadata.labels?.['added-label']).toBe('yes');
  expect(() => admit('/configmaps', { 'webhook-e2e-test': 'webhook-disallow' })).toThrow('unwanted key and value');
  expect(() => admit('/always-allow-delay-5s', {})).toThrow('deadline exceeded');
});

test('a certificate of another authority or for another name is refused', () => {
  expect(() => admit('/add-label', {}, { caBundle: bundles.other })).toThrow('certificate signed by unknown authority');
  expect(() => admit('/add-label', {}, { service: 'alias' })).toThrow(
    /certificate is valid for .*, not alias.default.svc/,
  );
});

test('it exits without its certificate', () => {
  startPod(cluster, 'bare', { args: ['webhook', '--tls-cert-file=/none'] });
  expect(exitCodeOf(cluster, 'bare')).toBe(1);
  expect(cluster.logs('bare').join()).toContain('open /none: no such file');
});

test('crd-conversion-webhook splits hostPort', () => {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const service = { namespace: 'default', name: 'crd-conversion-webhook', path: '/crdconvert' };
  const webhook = { conversionReviewVersions: ['v1'], clientConfig: { service, caBundle: bundles.right } };
  const spec = {
    group: 'stable.example.com',
    scope: 'Cluster',
    names: { plural: 'tabs', kind: 'Tab' },
    versions: ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema })),
    conversion: { strategy: 'Webhook', webhook },
  };
  const resource = 'tabs.stable.example.com';
  cluster.create({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: resource },
    spec,
  });
  cluster.advance(6000);
  const object = { apiVersion: 'stable.example.com/v1', kind: 'Tab', metadata: { name: 'a' }, hostPort: 'db:80' };
  cluster.call('object.create', { resource, version: 'v1', object });
  expect(cluster.call('object.get', { resource, version: 'v2', name: 'a' }).body).toMatchObject({
    object: { host: 'db', port: '80' },
  });
});
