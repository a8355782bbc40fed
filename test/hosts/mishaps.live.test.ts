/**
 * Goal: when a real machine fails, `troupe trace why` names its host, and blames no program.
 *
 * Method: three hosts run in containers, under traffic from the first. Each test draws a mishap, records it, and asks.
 * `TROUPE_TEST_SEEDS=10` draws more of them.
 */

import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loopbackMachines } from '../join/loopback-machines.ts';
import { draw } from '../sample.ts';
import type { TestContainer } from './container.ts';
import { useContainers } from './container-set.ts';
import { eventually } from './eventually.ts';
import { KubeClient } from './register-clients.ts';

const containers = useContainers();
const operator = loopbackMachines();
const hosts = new Map<string, TestContainer>();
let natsUrl = '';
let api: KubeClient;

const replicas = 4;
const started = /Ctrl-C ends it/;

/** Each returns when the machine is back. */
const mishaps: Record<string, (host: TestContainer, ms: number) => Promise<void>> = {
  async 'loses its cable'(host, ms) {
    await host.disconnect();
    await setTimeout(ms);
    await host.connect();
  },
  'is frozen': (host, ms) => host.freeze(ms),
  async 'is killed'(host, ms) {
    await host.kill();
    await setTimeout(ms);
    await host.start();
  },
};

const seed = process.env.TROUPE_TEST_SEED ?? '1';
const kinds = Object.keys(mishaps);
const drawn = Array.from({ length: Number(process.env.TROUPE_TEST_SEEDS ?? kinds.length) }, (_, i) => {
  const kind = kinds[(draw('kind', seed) + i) % kinds.length] as string;
  // Without the process of alpha, nobody sends requests.
  const names = kind === 'loses its cable' ? ['alpha', 'bravo', 'charlie'] : ['bravo', 'charlie'];
  const name = names[draw(`host ${i}`, seed) % names.length] as string;
  return { i, kind, name, seconds: 4 + (draw(`seconds ${i}`, seed) % 12) };
});

async function startHost(name: string, words: readonly string[]): Promise<void> {
  const volumes = { '/home/troupe/.local/state': containers.volume(name) };
  const all = [...words, '--nats', 'nats://nats:4222', '--allow-open-nats', '--name', name];
  hosts.set(name, await containers.troupe(name, all, started, { volumes }));
}

async function deployWeb(): Promise<void> {
  const metadata = { name: 'web' };
  const labels = { app: 'web' };
  const spec = { containers: [{ name: 'web', image: 'nginx', ports: [{ containerPort: 80 }] }] };
  const template = { metadata: { labels }, spec };
  const deployment = { metadata, spec: { replicas, selector: { matchLabels: labels }, template } };
  await api.create('/apis/apps/v1/namespaces/default/deployments', deployment);
  await api.create('/api/v1/namespaces/default/services', {
    metadata,
    spec: { selector: labels, ports: [{ port: 80 }] },
  });
}

/** Waits until all pods are ready, and no request fails any more. */
async function untilHealthy(): Promise<void> {
  await eventually('the pods are ready', async () => {
    const { status } = await api.get('/apis/apps/v1/namespaces/default/deployments/web');
    return status.readyReplicas === replicas || undefined;
  });
  await eventually('requests succeed', async () => {
    const text = await operator.run('operator', `${trafficCommand()} --for 3s`);
    return (/%/.test(text) && !/failed/.test(text)) || undefined;
  });
}

const trafficCommand = () => `cluster traffic http://web/ --rate 20/s --timeout 1s --host alpha --nats ${natsUrl}`;

beforeAll(async () => {
  natsUrl = (await containers.nats('nats')).url;
  await startHost('alpha', ['up', '--nodes', '0', '--listen', '0.0.0.0', '--port', '6443']);
  await Promise.all(['bravo', 'charlie'].map((name) => startHost(name, ['cluster', 'join', '--nodes', '2'])));
  api = await KubeClient.forHost(hosts.get('alpha') as TestContainer);
  await eventually('the nodes are there', async () => (await api.get('/api/v1/nodes')).items.length === 4 || undefined);
  await deployWeb();
});

afterAll(() => api?.close());

test.each(drawn)('$name $kind for $seconds s', async ({ i, kind, name, seconds }) => {
  await untilHealthy();
  const path = join(operator.root, `${i}.troupe`);
  const traffic = operator.start('operator', trafficCommand());
  const recorder = operator.start('operator', `trace record --nats ${natsUrl} -o ${path}`);
  for (const host of hosts.keys()) await recorder.until(new RegExp(`host ${host} records`));
  await traffic.until(/%/);
  await mishaps[kind]?.(hosts.get(name) as TestContainer, seconds * 1000);
  await untilHealthy();
  for (const { child } of [recorder, traffic]) child.kill('SIGINT');
  await Promise.all([recorder.ended, traffic.ended]);

  const { text } = await operator.start('operator', `trace why ${path}`).ended;
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(`because of a fault [^(]*\\(host ${name} `));
  expect(text).not.toMatch(/program/);
});
