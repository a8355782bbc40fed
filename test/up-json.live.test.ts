/** Goal: a program in any language can start a cluster with `troupe up --json`, use it, and end it. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseFaultArguments } from '../cli/fault/fault-options.ts';
import { RestClient } from '../gateway/live/rest-client.ts';
import { builtProgram } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-json-'));
afterAll(() => rmSync(folder, { recursive: true }));

// The commands find the cluster by its files there.
const env = { ...process.env, XDG_STATE_HOME: folder };

/** Starts a cluster. Returns its process, the lines that it prints, and the first one as JSON. */
async function start(...options: string[]) {
  const args = ['up', '--json', '--port', '0', '--kubeconfig', join(folder, 'config'), ...options];
  const child = spawn(process.execPath, [join(builtProgram(), 'cli', 'main.js'), ...args], { env });
  const lines: string[] = [];
  const output = createInterface(child.stdout).on('line', (line) => lines.push(line));
  await once(output, 'line');
  return { child, lines, ready: JSON.parse(lines[0] ?? '') };
}

/** Returns a client with the certificates of the kubeconfig. */
function clientOf(url: string): RestClient {
  const { clusters, users } = parse(readFileSync(join(folder, 'config'), 'utf8'));
  const textOf = (base64: string) => Buffer.from(base64, 'base64').toString();
  const ca = textOf(clusters[0].cluster['certificate-authority-data']);
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  return new RestClient({ url, ca, cert: textOf(cert), key: textOf(key) });
}

test('prints one line when the cluster is ready, and ends on SIGINT', async () => {
  const { child, lines, ready } = await start('--nodes', '1', '--seed', '7');
  expect(ready).toMatchObject({ kubeconfig: join(folder, 'config'), seed: 7, nodes: 1, speed: 1, pid: child.pid });
  const client = clientOf(ready.url);
  expect(await client.get('/api/v1/nodes')).toMatchObject({ items: [{ metadata: { name: 'node-1' } }] });
  client.close();
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([0, null]);
  expect(lines).toHaveLength(1);
});

test('has the address of the page, if one is served', async () => {
  const { child, ready } = await start('--nodes', '0', '--page', '--end-with-stdin');
  const { status } = await fetch(ready.page);
  child.stdin.end();
  await once(child, 'exit');
  expect(status).toBe(200);
});

test('applies manifests also if it waits for no node', async () => {
  const file = join(folder, 'map.yaml');
  writeFileSync(file, 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: first }\n');
  const { child, ready } = await start('--nodes', '0', '--apply', file, '--end-with-stdin');
  const client = clientOf(ready.url);
  const stored = await client.get('/api/v1/namespaces/default/configmaps/first').catch(String);
  client.close();
  child.stdin.end();
  await once(child, 'exit');
  expect(stored).toMatchObject({ metadata: { name: 'first' } });
});

test('takes a write at once, also if it waits for no node', async () => {
  const { child, ready } = await start('--nodes', '0', '--data-dir', join(folder, 'data'), '--end-with-stdin');
  const client = clientOf(ready.url);
  const stored = await client.create('/api/v1/namespaces', { metadata: { name: 'first' } }).catch(String);
  client.close();
  child.stdin.end();
  await once(child, 'exit');
  expect(stored).toMatchObject({ metadata: { name: 'first' } });
});

test('ends when the program that started it is killed', async () => {
  const { child } = await start('--nodes', '0', '--end-with-stdin');
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('a cluster that may outgrow the heap that Node allows runs in a process with a larger one', async () => {
  const { child, ready } = await start('--nodes', '750', '--no-wait', '--end-with-stdin');
  expect(ready.nodes).toBe(750);
  expect(ready.pid).not.toBe(child.pid);
  expect(readFileSync(`/proc/${ready.pid}/cmdline`, 'utf8')).toContain('--max-old-space-size=');
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('so does a cluster whose node groups may grow that large', async () => {
  const { child, ready } = await start('--nodes', '0', '--node-group', 'name=a,max=750', '--end-with-stdin');
  expect(readFileSync(`/proc/${ready.pid}/cmdline`, 'utf8')).toContain('--max-old-space-size=');
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('a client can use one API server that lags', async () => {
  const { child, ready } = await start('--nodes', '0', '--control-plane', '2', '--server-port', '0');
  const clients = ready.servers.map(clientOf);
  const args = ['fault', 'lag', 'master.apiserver.1', '--by', '10m', '--for', '10m'];
  expect(() => parseFaultArguments('lag', { resource: 'pods' })).toThrow('troupe fault freeze CLIENT --resource pods');
  execFileSync(process.execPath, [join(builtProgram(), 'cli', 'main.js'), ...args], { env });
  const maps = '/api/v1/namespaces/default/configmaps';
  await clients[0].create(maps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'new' } });
  const isSeen = clients.map(async (client: RestClient) => {
    const { items } = await client.get<{ items: { metadata: { name: string } }[] }>(`${maps}?resourceVersion=0`);
    return items.some(({ metadata }) => metadata.name === 'new');
  });
  expect(await Promise.all(isSeen)).toEqual([true, false]);
  for (const client of clients) client.close();
  child.kill('SIGINT');
  await once(child, 'exit');
});
