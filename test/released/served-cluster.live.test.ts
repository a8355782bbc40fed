/**
 * Goal: both machines of a cluster that an earlier release served start again on their folders, without a new token.
 * Its NATS can then grow to three servers.
 *
 * Method: the built program on loopback. `first` is the data folder of host a, and `joined` the home folder of host b.
 */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { afterAll, expect, test, vi } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { builtProgram } from '../built.ts';
import { hangLimitMs } from '../hosts/eventually.ts';
import { storedFiles } from './stored-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-released-'));
const children: ChildProcess[] = [];
afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, maxRetries: 5 });
});

/** Starts a host, and waits until it is ready. Returns what it has printed, and a function that ends it. */
async function startHost(cwd: string, home: string, line: string) {
  const env = { PATH: process.env.PATH, HOME: join(cwd, home) };
  const child = spawn(process.execPath, [join(builtProgram(), 'cli', 'main.js'), ...line.split(' ')], { env, cwd });
  children.push(child);
  const closed = once(child, 'close');
  let printed = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (printed += text));
  await vi.waitUntil(() => printed.includes('Ctrl-C') || child.exitCode !== null, { timeout: hangLimitMs });
  expect(child.exitCode, printed).toBeNull();
  const stop = async () => {
    child.kill('SIGINT');
    expect(await closed, printed).toEqual([0, null]);
  };
  return { printed, stop };
}

const served = storedFiles.filter(({ kind }) => kind === 'folder of a first host');

test.skipIf(!hasNatsServer).each(served)('the cluster of $name keeps its objects and machines', async (stored) => {
  const cwd = dirname(stored.copyTo(mkdtempSync(join(folder, 'cluster-'))));
  // The recorded port may be in use here.
  const address = `127.0.0.1:${await reservePort()}`;
  const keys = join(cwd, 'joined/.local/state/troupe/joined');
  for (const file of readdirSync(keys).map((name) => join(keys, name, 'machine.json')))
    writeFileSync(file, readFileSync(file, 'utf8').replace(/127\.0\.0\.1:\d+/, address));
  const authority = readFileSync(join(cwd, 'first/pki/ca.crt'), 'utf8');

  const up = `up --serve-nats ${address} --name a --nodes 0 --data-dir first --port 0 --kubeconfig kubeconfig`;
  const first = await startHost(cwd, 'home', up);
  const joined = await startHost(cwd, 'joined', `cluster join ${address} --nodes 1`);
  expect(first.printed).toMatch(/host a .*start 2/);
  expect(joined.printed).toMatch(/host b .*start 2/);

  const config = new KubeConfig();
  config.loadFromFile(join(cwd, 'kubeconfig'));
  expect(atob(config.getCurrentCluster()?.caData ?? '').trim()).toBe(authority.trim());
  const api = config.makeApiClient(CoreV1Api);
  const namespace = 'default';
  await expect
    .poll(() => api.readNamespacedSecret({ namespace, name: 'token' }))
    .toMatchObject({ data: { a: 'Yg==' } });
  const body = { metadata: { name: 'new' }, spec: { containers: [{ name: 'web', image: 'example/web:1' }] } };
  await api.createNamespacedPod({ namespace, body });
  await expect
    .poll(() => api.readNamespacedPod({ namespace, name: 'new' }))
    .toMatchObject({ spec: { nodeName: 'b-1' }, status: { phase: 'Running' } });
  // Its one member of etcd stays where it is, so the further machines ask for a server by its address.
  const env = { PATH: process.env.PATH, HOME: join(cwd, 'home') };
  const line = execFileSync(process.execPath, [join(builtProgram(), 'cli', 'main.js'), 'cluster', 'token', 'control'], {
    env,
    stdio: 'pipe',
  });
  const [words] = /cluster join \S+ --token \S+/.exec(String(line)) ?? [];
  const more = [];
  for (const name of ['c', 'd'])
    more.push(
      await startHost(cwd, name, `${words} --name ${name} --nodes 1 --serve-nats 127.0.0.1:${await reservePort()}`),
    );
  expect(more[1]?.printed).toContain('NATS runs on a, c and d');
  await joined.stop();
  await (await startHost(cwd, 'joined', `cluster join ${address} --nodes 1`)).stop();
  await Promise.all(more.map(({ stop }) => stop()));
  await first.stop();
});
