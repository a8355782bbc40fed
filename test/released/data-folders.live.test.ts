/**
 * Goal: a cluster starts on the data folders of earlier releases with all their objects. It names those that are no
 * longer valid, and they can be changed, mended and deleted.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  AdmissionregistrationV1Api,
  CoreV1Api,
  DiscoveryV1Api,
  KubeConfig,
  PatchStrategy,
  setHeaderOptions,
} from '@kubernetes/client-node';
import { afterAll, expect, test, vi } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { type StoredFile, storedFiles } from './stored-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-released-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const output = captureOutput();
const namedFiles = (kind: string) =>
  storedFiles.filter((one) => one.kind === kind).map((one) => [one.name, one] as const);
const merge = setHeaderOptions('Content-Type', PatchStrategy.MergePatch);

/** Runs a command that serves a copy of a data folder, while a task uses its API. */
async function withCluster(
  stored: Pick<StoredFile, 'copyTo'>,
  words: readonly string[],
  task: (config: KubeConfig) => Promise<void>,
) {
  const own = mkdtempSync(join(folder, 'cluster-'));
  const kubeconfig = join(own, 'kubeconfig');
  const others = process.listeners('SIGINT');
  let code: number | undefined;
  const options = ['--data-dir', stored.copyTo(own), '--kubeconfig', kubeconfig, '--port', '0'];
  const running = runTroupe([...words, ...options]).then((exitCode) => {
    code = exitCode;
  });
  try {
    await vi.waitUntil(() => code !== undefined || output.out.includes('Ctrl-C ends it'), { timeout: 100_000 });
    expect(code, output.err).toBeUndefined();
    const config = new KubeConfig();
    config.loadFromFile(kubeconfig);
    await task(config);
  } finally {
    for (const listener of process.listeners('SIGINT')) if (!others.includes(listener)) listener('SIGINT');
    await running;
  }
  expect(code, output.err).toBe(0);
}

async function expectObjects(config: KubeConfig): Promise<void> {
  const api = config.makeApiClient(CoreV1Api);
  // A host is ready before its API server is.
  await expect
    .poll(() => api.readNamespacedSecret({ namespace: 'default', name: 'token' }))
    .toMatchObject({ data: { a: 'Yg==' } });
  const found = await api.listNamespacedService({ namespace: 'default' });
  expect(found.items.map(({ metadata }) => metadata?.name)).toEqual(['kubernetes', 'web']);
  expect((await api.readNamespace({ name: 'shop' })).status?.phase).toBe('Active');
}

test.each(namedFiles('data folder'))('a cluster starts on %s with all its objects', async (name, stored) => {
  await withCluster(stored, ['up', '--speed', '20'], async (config) => {
    await expectObjects(config);
    expect(output.err.includes('no longer valid'), output.err).toBe(name.includes('invalid'));
    // The first versions had no EndpointSlices. The controllers make them for the stored Services.
    const owners = async () => {
      const { items } = await config
        .makeApiClient(DiscoveryV1Api)
        .listNamespacedEndpointSlice({ namespace: 'default' });
      return items.map(({ metadata }) => metadata?.labels?.['kubernetes.io/service-name']).toSorted();
    };
    await expect.poll(owners).toEqual(['kubernetes', 'web']);
  });
});

test.skipIf(!hasNatsServer).each(namedFiles('folder of a host'))(
  'a host starts on %s with all its objects',
  async (_, stored) => {
    const server = await NatsServer.start({ jetstream: true });
    try {
      const nats = `nats://127.0.0.1:${server.port}`;
      await withCluster(stored, ['up', '--nats', nats, '--name', 'a', '--nodes', '0'], expectObjects);
      expect(output.err).not.toMatch(/no longer valid|could not be checked/);
    } finally {
      await server.dispose();
    }
  },
);

/** The hosts of 0.1.0 kept the cluster's settings only in NATS. */
const restorable = ['data folder', 'folder of a host', 'backup']
  .flatMap(namedFiles)
  .filter(([name]) => !name.includes('0.1.0-host'));

test.skipIf(!hasNatsServer).each(restorable)(
  'a cluster is restored from %s with all its objects',
  async (name, stored) => {
    const source = stored.copyTo(mkdtempSync(join(folder, 'source-')));
    const served = name.includes('host') ? ['--serve-nats', `127.0.0.1:${await reservePort()}`] : [];
    const emptyFolder = { copyTo: (own: string) => join(own, 'restored') };
    await withCluster(emptyFolder, ['up', '--restore', source, '--no-wait', ...served], expectObjects);
  },
);

test('objects that are no longer valid are named at the start, and can be changed, mended and deleted', async () => {
  const stored = storedFiles.find(({ name }) => name.includes('0.1.0-invalid')) as StoredFile;
  await withCluster(stored, ['up'], async (config) => {
    const policy = 'validatingadmissionpolicies.admissionregistration.k8s.io/two-types';
    const fixes = [...output.err.matchAll(/fix: kubectl edit (.*), or kubectl delete \1\n/g)].map(
      ([, target]) => target,
    );
    expect(fixes.toSorted()).toEqual(['limitranges/wide -n shop', 'secrets/held -n shop', policy]);
    expect(output.err).toMatch(
      /two-types .* may deny the requests that it matches: spec\.validations\[0\]\.expression: /,
    );

    const api = config.makeApiClient(CoreV1Api);
    const patchSecret = (metadata: object) =>
      api.patchNamespacedSecret({ namespace: 'shop', name: 'held', body: { metadata } }, merge);
    await patchSecret({ labels: { a: 'b' } });
    await expect(patchSecret({ finalizers: ['cleanup', 'other'] })).rejects.toThrow(/finalizers\[1\]/);
    await api.deleteNamespacedSecret({ namespace: 'shop', name: 'held' });
    await patchSecret({ finalizers: null });
    expect((await api.listNamespacedSecret({ namespace: 'shop' })).items).toEqual([]);

    const patchRange = (body: object) =>
      api.patchNamespacedLimitRange({ namespace: 'shop', name: 'wide', body }, merge);
    const withRatio = (memory: string) => {
      const limit = { type: 'Container', min: { memory: '64Mi' }, max: { memory: '128Mi' } };
      return { spec: { limits: [{ ...limit, maxLimitRequestRatio: { memory } }] } };
    };
    await patchRange({ metadata: { labels: { a: 'b' } } });
    await expect(patchRange(withRatio('9'))).rejects.toThrow(/maxLimitRequestRatio/);
    await patchRange(withRatio('2'));
    await expect(patchRange(withRatio('8'))).rejects.toThrow(/maxLimitRequestRatio/);

    const create = () => api.createNamespacedConfigMap({ namespace: 'shop', body: { metadata: { name: 'new' } } });
    await expect(create()).rejects.toThrow(/compilation error/);
    await config.makeApiClient(AdmissionregistrationV1Api).deleteValidatingAdmissionPolicy({ name: 'two-types' });
    await expect.poll(create).toMatchObject({ metadata: { name: 'new' } });
  });
});
