/**
 * Goal: every command of `troupe cluster` and `troupe fault` has its effect on a cluster of several hosts.
 *
 * Method: two hosts with an API server and one with a node, each with a NATS user of its own. Each command has a trial
 * here, and the first test fails if one is missing. `faults/commands/across-hosts.test.ts` tries every kind of fault.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, nkeyAuthenticator, nkeys } from 'nats';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { rootCommand } from '../cli/commands.ts';
import { allCommands } from '../cli/dispatch/command-tree.ts';
import { currentContextOf } from '../cli/live/kubeconfig-contexts.ts';
import { openBackup } from '../deploy/backup/backup-file.ts';
import { parseUsers, writeUsers } from '../deploy/nats/users.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { optionName } from '../faults/fault-definition.ts';
import { faultKinds } from '../faults/kinds/fault-catalog.ts';
import { RestClient, type RestError } from '../gateway/live/rest-client.ts';
import { isReady } from '../protocol/kubernetes/conditions.ts';
import type { KubernetesObject, Node, Pod } from '../protocol/objects.ts';
import { builtProgram } from './built.ts';
import { eventually } from './hosts/eventually.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-commands-'));
const users = `
hosts: { a: { control: true, nodes: pool-1 }, b: { control: true }, w: { nodes: node-1 } }
operators: [ops]`;
const base = '/api/v1/namespaces/default';
const children: ChildProcess[] = [];
const clients: RestClient[] = [];
let server: NatsServer;

/** Starts a command as a user of NATS; without a user it has to find a host on this machine. */
function start(user: string | undefined, line: string): { child: ChildProcess; output: () => string } {
  const nats = { NATS_URL: user && server.url, NATS_NKEY: user && join(folder, `${user}.nk`) };
  const env = { ...process.env, XDG_STATE_HOME: folder, KUBECONFIG: undefined, ...nats };
  const words = line.split(' ').map((word) => word.replaceAll('_', ' '));
  const child = spawn(process.execPath, [main, ...words], { env, cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
  children.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data));
  return { child, output: () => output };
}

async function startUntil(user: string, line: string, text: string): Promise<ChildProcess> {
  const { child, output } = start(user, line);
  await eventually(text, () => output().includes(text) || (child.exitCode ?? undefined));
  expect(output()).toContain(text);
  return child;
}

async function runAs(user: string | undefined, line: string, code = 0): Promise<string> {
  const { child, output } = start(user, line);
  await once(child, 'close');
  expect(child.exitCode, output()).toBe(code);
  return output();
}

const run = (line: string, code?: number) => runAs('ops', line, code);

/** Returns the time and the pace of each host, as it reports them itself. */
async function clocks(): Promise<{ virtualNow: number; speed: number; isPaused: boolean }[]> {
  const lines = (await runAs(undefined, 'status --json')).trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

async function sendTraffic(options: string): Promise<{ answered: number; failed: number }> {
  const { child, output } = start('ops', `cluster traffic http://web/ --json --timeout 20s ${options}`);
  const parse = () => (output().match(/^\{.*\}$/gm) ?? []).map((line) => JSON.parse(line));
  const results = await eventually(
    'results',
    () => parse().find((one) => one.answered + one.failed > 0) ?? child.exitCode ?? undefined,
  );
  child.kill();
  await once(child, 'close');
  expect(child.exitCode, output()).toBe(0);
  return results;
}

/** Returns the HTTP status of a request through each API server; 200 for any success. */
async function statuses(request: (client: RestClient, i: number) => Promise<unknown>): Promise<unknown[]> {
  const codes: unknown[] = [];
  for (const [i, client] of clients.entries())
    codes.push(
      await request(client, i).then(
        () => 200,
        (error: RestError) => error.status.code,
      ),
    );
  return codes;
}

/** The trial of each command. They run in this order, on one cluster. */
const trials: Readonly<Record<string, () => Promise<void>>> = {
  async 'cluster join'() {
    await startUntil('w', 'cluster join --name w --nodes 1', 'nodes ready 1/1');
    const [client] = clients as [RestClient];
    const labels = { app: 'web' };
    const spec = { nodeName: 'node-1', containers: [{ name: 'web', image: 'nginx', ports: [{ containerPort: 80 }] }] };
    await eventually('a pod', () =>
      client.create(`${base}/pods`, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', labels }, spec }),
    );
    await client.create(`${base}/services`, {
      metadata: { name: 'web' },
      spec: { selector: labels, ports: [{ port: 80 }] },
    });
    await eventually('it is ready', async () => isReady(await client.get<Pod>(`${base}/pods/web`)) || undefined);
    await eventually(
      'the node group',
      async () => isReady(await client.get<Node>('/api/v1/nodes/pool-1')) || undefined,
    );
  },
  // Tokens need a NATS server that Troupe has started itself. `test/join` tries them.
  async 'cluster token'() {
    expect(await run('cluster token', 1)).toContain('no troupe up --serve-nats is running here');
  },
  async 'cluster hosts'() {
    expect(await run('cluster hosts')).toMatch(/^a +joined.*\nb +joined.*\nw +joined/m);
  },
  async 'cluster backup'() {
    const [, throughB] = clients as [RestClient, RestClient];
    const { metadata } = await throughB.create<KubernetesObject>(`${base}/configmaps`, { metadata: { name: 'saved' } });
    const { revision } = JSON.parse(await runAs(undefined, 'cluster backup a.backup --kubeconfig a.yaml --json'));
    expect(revision).toBeGreaterThanOrEqual(Number(metadata.resourceVersion));
    expect(openBackup(join(folder, 'a.backup')).outline.members).toHaveLength(1);
    expect(await runAs(undefined, 'cluster backup b.backup --kubeconfig b.yaml', 1)).toContain('has no member of etcd');
  },
  async 'cluster actors'() {
    expect(await run('cluster actors node.*.kubelet')).toMatch(/node-1.kubelet +w.*pool-1.kubelet +a/s);
  },
  async 'cluster traffic'() {
    const results = await Promise.all(['--host b', '--host w'].map(sendTraffic));
    expect(results).toMatchObject([{ failed: 0 }, { failed: 0 }]);
    expect(await run('cluster traffic http://web/ --host x', 1)).toContain('the running hosts are a, b, w');
  },
  async 'cluster forward'() {
    let requests = 0;
    const process = createServer((_, response) => response.end(String(++requests))).listen(0, '127.0.0.1');
    onTestFinished(() => void process.close());
    await once(process, 'listening');
    const forward = await startUntil(
      'ops',
      `cluster forward web --to ${(process.address() as AddressInfo).port}`,
      'go to',
    );
    const { child } = start(undefined, 'cluster traffic http://web/');
    await eventually('a request arrives', () => requests > 0 || undefined);
    await Promise.all([forward, child].map((one) => one.kill() && once(one, 'close')));
  },
  async 'cluster pause'() {
    const now = Date.parse((await run('cluster pause')).split(' ')[0] ?? '');
    expect((await clocks()).map(({ isPaused, virtualNow }) => [isPaused, Math.floor(virtualNow)])).toEqual(
      Array(3).fill([true, now]),
    );
  },
  async 'cluster step'() {
    const before = await clocks();
    await runAs(undefined, 'cluster step --for 20ms');
    for (const [i, { virtualNow }] of (await clocks()).entries())
      expect(virtualNow - (before[i]?.virtualNow ?? 0)).toBeCloseTo(20, 1);
  },
  async 'cluster speed'() {
    await run('cluster speed max');
    expect(await clocks()).toMatchObject(Array(3).fill({ speed: 'max', isPaused: true }));
    await run('cluster speed 1.5');
    expect(await clocks()).toMatchObject(Array(3).fill({ speed: 1.5, isPaused: true }));
  },
  async 'cluster resume'() {
    await runAs(undefined, 'cluster resume');
    const isRunning = ({ isPaused }: { isPaused: boolean }) => !isPaused;
    expect((await clocks()).filter(isRunning)).toHaveLength(3);
  },
  async 'fault list'() {
    await run('fault refuse --resource secrets --error 503 --count 1 --forever');
    expect(await statuses((client) => client.get(`${base}/secrets`))).toEqual([503, 200]);
    await runAs(undefined, 'fault fail-write * --write create_configmaps/*_#2 --error 409 --forever');
    const create = (client: RestClient, i: number) =>
      client.create(`${base}/configmaps`, { metadata: { name: `map-${i}` } });
    expect(await statuses(create)).toEqual([200, 409]);
    await run('fault cut pool-1 --forever');
    expect(await run('fault list')).toMatch(/^refuse-.* 1 +3\/3.*\nfailWrite-.* 1 +3\/3.*\ncut-.* 3\/3/m);
  },
  async 'fault heal'() {
    await runAs(undefined, 'fault heal --all');
    expect(await run('fault list')).not.toContain('cut-');
  },
};

test('every command has a trial', async () => {
  const kinds = faultKinds.map((kind) => `fault ${optionName(kind)}`);
  const paths = (await allCommands(rootCommand)).map(({ path }) => path);
  const commands = paths.filter((path) => /^(?:cluster|fault) /.test(path) && !kinds.includes(path));
  expect(Object.keys(trials).sort()).toEqual(commands.sort());
});

afterAll(() => rmSync(folder, { recursive: true }));

describe.skipIf(!hasNatsServer)('on three hosts', () => {
  beforeAll(async () => {
    const file = writeUsers(parseUsers(users), (name) => {
      const key = nkeys.createUser();
      writeFileSync(join(folder, `${name}.nk`), key.getSeed(), { mode: 0o600 });
      return key.getPublicKey();
    });
    const config = 'accounts: { TROUPE: { jetstream: enabled, include "users.conf" }, SYS: {} }\nsystem_account: SYS';
    server = await NatsServer.start({ config, files: { 'users.conf': file }, jetstream: true });
    const cluster = '--nodes 0 --node-group name=pool,min=1,max=1,boot=1s --set cluster.controlPlane.kube-apiserver=2';
    await startUntil('a', `up --name a --port 0 --kubeconfig a.yaml ${cluster}`, 'Ctrl-C');
    await startUntil('b', 'cluster join --name b --role apiserver --kubeconfig b.yaml', 'Ctrl-C');
    for (const name of ['a', 'b']) {
      const context = currentContextOf(join(folder, `${name}.yaml`));
      const { ca, cert, key } = context.tls;
      clients.push(new RestClient({ url: context.server, ca: String(ca), cert: String(cert), key: String(key) }));
    }
  });

  afterAll(async () => {
    for (const client of clients) client.close();
    await Promise.all(children.map((child) => child.kill('SIGKILL') && once(child, 'close')));
    await server.dispose();
  });

  test.each(Object.entries(trials))('troupe %s', (_, trial) => trial());

  // Regression: a host replied to any subject, with its own permissions.
  test('the services of a host reply to inboxes only', async () => {
    const authenticator = nkeyAuthenticator(readFileSync(join(folder, 'ops.nk')));
    const nats = await connect({ servers: server.url, authenticator });
    onTestFinished(() => nats.close());
    const misdirected = nats.subscribe('c.elsewhere');
    for (const service of ['health', 'faults', 'clock', 'actors', 'traffic', 'trace']) {
      nats.publish(`c.host.w.${service}`, '', { reply: 'c.elsewhere' });
      await nats.request(`c.host.w.${service}`, '', { timeout: 60_000 });
    }
    expect(misdirected.getReceived()).toBe(0);
  });
});
