/** Goal: names that vary are no findings, and what a controller writes to the cluster's own objects is tested. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ControllerFunction } from './controller-function.ts';
import { type CallSequence, type ReconcileClient, RefusedError } from './reconcile-client.ts';
import { testController } from './test-controller.ts';

const scratch = mkdtempSync(join(tmpdir(), 'troupe-ordinary-operators-'));
afterAll(() => rmSync(scratch, { recursive: true }));
const workload = join(scratch, 'resize.yaml');
writeFileSync(
  workload,
  `cluster: { nodes: 1 }
story:
  - apply: { apiVersion: example.com/v1, kind: Box, metadata: { name: a }, spec: { size: 1 } }
  - { after: 10s, patch: { boxes/a: { spec: { size: 2 } } } }
  - { after: 10s, patch: { boxes/a: { spec: { size: 3 } } } }
`,
);
const crds = [join(import.meta.dirname, '..', '..', '..', 'experiments', 'controller', 'boxes.yaml')];

type Box = KubernetesObject & { readonly spec: { readonly size: number } };

/** Tests a controller that does some work for each Box. */
function testWork(patterns: string[], work: (client: ReconcileClient, box: Box) => CallSequence<void>) {
  const controller: ControllerFunction = {
    name: 'worker',
    watches: ['boxes.example.com'],
    *reconcile(name, client) {
      const box = client.cached<Box>('boxes.example.com', name);
      if (box !== undefined) yield* work(client, box);
    },
  };
  return testController(controller, { workload, crds, patterns });
}

const named = (name: string) => ({ namespace: 'default', name });
const configMap = (metadata: ReturnType<typeof named>, data = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata,
  data,
});

/** Returns a text that differs with each seed, and with each fault: the UID of an object that is created and deleted. */
function* randomText(client: ReconcileClient): CallSequence<string> {
  const metadata = named('dice');
  const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata };
  const { uid = '' } = (yield* client.create<KubernetesObject>('leases', lease)).metadata;
  yield* client.delete('leases', metadata);
  return uid.slice(0, 8);
}

test.each([
  ['Deployment', 'deployments'],
  ['StatefulSet', 'statefulsets'],
  ['DaemonSet', 'daemonsets'],
])('a %s whose template has a random value, and may skip a revision', async (kind, resource) => {
  const result = await testWork(['error', 'hidden'], function* (client, { spec: { size } }) {
    const labels = { app: 'a' };
    const metadata = { labels, annotations: { size: `${size}`, batch: yield* randomText(client) } };
    const template = { metadata, spec: { containers: [{ name: 'a', image: 'example.com/a' }] } };
    const object = {
      apiVersion: 'apps/v1',
      kind,
      metadata: named('a'),
      spec: { selector: { matchLabels: labels }, template },
    };
    if ((yield* client.get(resource, named('a'))) === undefined) yield* client.create(resource, object);
    else yield* client.patch(resource, named('a'), { spec: { template } });
  });
  expect(result).toMatchObject({ findings: [], played: 5 });
});

test.each([
  ['before', []],
  ['after', ['crash:create configmaps/key-*']],
])('an object with a random name, which is noted %s it is created', async (order, plans) => {
  const { findings, played } = await testWork(['crash'], function* (client) {
    const note = yield* client.get<KubernetesObject & { data: { key: string } }>('configmaps', named('note'));
    const key = note?.data.key ?? `key-${yield* randomText(client)}`;
    if (note === undefined && order === 'before') yield* client.create('configmaps', configMap(named('note'), { key }));
    if ((yield* client.get('configmaps', named(key))) === undefined)
      yield* client.create('configmaps', configMap(named(key)));
    if (note === undefined && order === 'after') yield* client.create('configmaps', configMap(named('note'), { key }));
  });
  expect([findings.map(({ plan }) => plan), played]).toEqual([plans, 2]);
  for (const { report } of findings) expect(report).toContain('configmaps default/key-* #2   is left behind');
});

const endpoints = { apiVersion: 'v1', kind: 'Endpoints', metadata: named('a') };
const settings = configMap({ namespace: 'kube-system', name: 'a' });

test.each<[string, string, (client: ReconcileClient) => CallSequence<unknown>]>([
  [
    'patch nodes/node-1',
    'metadata.labels.box   expected a, got nothing',
    (client) => client.patch('nodes', { name: 'node-1' }, { metadata: { labels: { box: 'a' } } }),
  ],
  ['create endpoints/a', 'endpoints default/a   is missing', (client) => client.create('endpoints', endpoints)],
  [
    'create kube-system/configmaps/a',
    'configmaps kube-system/a   is missing',
    (client) => client.create('configmaps', settings),
  ],
])('%s has to be retried', async (write, report, send) => {
  const testRetrying = (retries: boolean) =>
    testWork(['error'], function* (client, box) {
      try {
        if (box.spec.size === 3) yield* send(client);
      } catch (error) {
        if (retries || !(error instanceof RefusedError)) throw error;
      }
    });
  const { findings } = await testRetrying(false);
  expect(findings).toMatchObject([{ plan: `error:${write}`, report: expect.stringContaining(report) }]);
  expect(await testRetrying(true)).toMatchObject({ findings: [], played: 1, warnings: [] });
});

test('a node that is written only after a fault is compared too', async () => {
  const { findings } = await testWork(['error'], function* (client) {
    yield* client.get('nodes', { name: 'node-1' });
    try {
      if ((yield* client.get('configmaps', named('a'))) === undefined)
        yield* client.create('configmaps', configMap(named('a')));
    } catch {
      yield* client.patch('nodes', { name: 'node-1' }, { spec: { unschedulable: true } });
    }
  });
  expect(findings[0]?.report).toContain('spec.unschedulable   expected nothing, got true');
});
