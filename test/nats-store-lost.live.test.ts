/** Goal: a cluster on NATS outlives the loss of everything that NATS keeps, with its data, keys and hosts. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { RestClient } from '../gateway/live/rest-client.ts';
import { builtProgram } from './built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-store-lost-'));
const kubeconfig = join(folder, 'kubeconfig');
const configMaps = '/api/v1/namespaces/default/configmaps';
let server: NatsServer;
const processes: ChildProcess[] = [];

beforeAll(async () => {
  if (hasNatsServer) server = await NatsServer.start({ jetstream: true });
});
afterEach(() => {
  for (const child of processes.splice(0)) child.kill('SIGKILL');
});
afterAll(async () => {
  await server?.dispose();
  rmSync(folder, { recursive: true });
});

/** Starts a host with a data folder. Returns its process and what it prints until it is ready. */
async function startHost(command: string, name: string, ...more: string[]) {
  const options = ['--nats', server.url, '--name', name, '--data-dir', join(folder, name), '--nodes', '1', ...more];
  const child = spawn(process.execPath, [main, ...command.split(' '), ...options], {
    env: { ...process.env, XDG_STATE_HOME: folder },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  processes.push(child);
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) createInterface(stream).on('line', (line) => lines.push(line));
  await expect.poll(() => lines.some((line) => line.startsWith('Ctrl-C')) || child.exitCode).toBe(true);
  return { child, lines };
}

// With an election, the controller manager would wait for the Lease of its predecessor after the restart.
const noElection = ['--set', 'kube-controller-manager.leader-elect=false'];
const startCluster = () => startHost('up', 'a', '--port', '0', '--kubeconfig', kubeconfig, ...noElection);

async function end(child: ChildProcess): Promise<void> {
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([0, null]);
}

async function loseStore(): Promise<void> {
  await server.kill();
  rmSync(join(server.folder, 'streams'), { recursive: true });
  await server.start();
}

function readAccess() {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const textOf = (base64: string) => Buffer.from(base64, 'base64').toString();
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  return { url: server, ca: textOf(ca), cert: textOf(cert), key: textOf(key) };
}

async function createConfigMap(access: ReturnType<typeof readAccess>, name: string): Promise<void> {
  const client = new RestClient(access);
  await client.create(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  client.close();
}

test.skipIf(!hasNatsServer)(
  'whether its hosts were down or ran meanwhile',
  async () => {
    const first = await startCluster();
    const access = readAccess();
    await createConfigMap(access, 'before');
    await end(first.child);
    await loseStore();

    const again = await startCluster();
    const lossesOf = ({ lines }: typeof again) => lines.filter((line) => line.includes('NATS has lost')).length;
    expect(lossesOf(again)).toBe(1);
    expect(again.lines.join('\n')).toMatch(/joined .*etcd 0, .*start 2/);
    const { url } = readAccess();
    // The certificates of before are still good.
    await createConfigMap({ ...access, url }, 'after');

    const second = await startHost('cluster join', 'b');
    await loseStore();
    await expect.poll(() => [lossesOf(again), lossesOf(second)]).toEqual([2, 1]);
    await createConfigMap({ ...access, url }, 'later');
    const third = await startHost('cluster join', 'd');
    expect(third.lines.join('\n')).toMatch(/with 2 other hosts: a, b/);
    for (const { child } of [third, second, again]) await end(child);
  },
  240_000,
);
