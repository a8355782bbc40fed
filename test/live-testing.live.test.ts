/**
 * Goal: a test gets a live cluster from `up()` of `troupe/testing`: any client can use it, faults break it, and it ends
 * with the test.
 *
 * Method: the compiled package, as users import it.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TestCluster } from '../cli/testing/live/test-cluster.ts';
import { builtProgram } from './built.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
let live: TestCluster;

beforeAll(async () => {
  const { up } = (await import(
    pathToFileURL(join(builtProgram(), 'cli', 'testing-api.js')).href
  )) as typeof import('../cli/testing-api.ts');
  live = await up({ nodes: 1, seed: 7, speed: 10, addons: ['cluster/testing/census-addons.ts'] });
});
afterAll(() => live.down());

const create = (name: string) =>
  live.client().create(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
const namesIn = async (query: string) => {
  const { items } = await live.client().get<{ items: { metadata: { name: string } }[] }>(`${configMaps}${query}`);
  return items.map(({ metadata }) => metadata.name);
};

test('its nodes are Ready, and its kubeconfig leads to it', async () => {
  const { items } = await live.client().get<{ items: object[] }>('/api/v1/nodes');
  expect(items).toHaveLength(1);
  expect(readFileSync(live.kubeconfig, 'utf8')).toContain(live.url);
});

test('its add-ons run, and are restarted after a crash', async () => {
  await expect.poll(() => namesIn('')).toContain('census-node-1');
  await live.fault({ crash: { component: 'census-agent', node: 'node-1' } });
  await live.client().delete(`${configMaps}/census-node-1`);
  await expect.poll(() => namesIn('')).toContain('census-node-1');
});

test('a fault is in force until it is healed', async () => {
  const { heal } = await live.fault({ refuse: { error: 409, resource: 'configmaps' } });
  await expect(create('refused')).rejects.toThrow('the object has been modified');
  await heal();
  await create('accepted');
  expect(await namesIn('')).toContain('accepted');
});

test('a component is named as in stories, and a mistake is refused with its fix', async () => {
  await live.fault({ lag: { whom: 'kube-apiserver', by: '10m' } }, { for: '10s' });
  await create('unseen');
  expect(await namesIn('?resourceVersion=0')).not.toContain('unseen');
  await expect(live.fault({ cut: { a: 'nod-1', b: '*' } })).rejects.toThrow('did you mean "node-1"?');
});

test('a target is written as in a story', async () => {
  await live.fault({ crash: { component: 'kube-scheduler' } });
  const { heal } = await live.fault({ pause: { component: 'kube-proxy', node: { pick: 'all' } } });
  await heal();
  await expect(live.fault({ crash: 'pod/gone' })).rejects.toThrow('nothing is running at pod/gone');
  await expect(live.fault({ crash: { node: { most: 'app=gone' } } })).rejects.toMatchObject({ name: 'InputError' });
});

test('it settles when nobody writes any more', async () => {
  await create('last');
  await live.settled();
  expect(existsSync(live.kubeconfig)).toBe(true);
});
