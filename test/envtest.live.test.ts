/** Tests of the API server for envtest, started as envtest starts it: with its flags, its certificates and its users. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { reservePort } from '../engine/nats/testing/reserved-port.ts';
import { issueClientCertificate, type KeyedCertificate } from '../gateway/certificates/authority.ts';
import { makeCredentials } from '../gateway/live/credentials.ts';
import { RestClient } from '../gateway/live/rest-client.ts';
import { builtProgram } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-envtest-test-'));
const assets = join(folder, 'assets');
const certificates = join(folder, 'certificates');
const servers: ChildProcess[] = [];
let authority: KeyedCertificate;
let port: number;
let admin: RestClient;

/** Returns the client of a user whose certificate the test's own authority has signed (envtest's `AddUser`). */
async function clientOf(user: string, groups: string[]): Promise<RestClient> {
  const lifetime = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
  const { certificate, key } = await issueClientCertificate(authority, user, groups, lifetime);
  return new RestClient({ url: `https://127.0.0.1:${port}`, ca: authority.certificate, cert: certificate, key });
}

/** Asks without credentials until the server answers with `ok`, as envtest does. */
async function isHealthy(): Promise<void> {
  for (;;) {
    const answer = await new Promise<string>((resolve) => {
      const options = { host: '127.0.0.1', port, path: '/healthz', ca: authority.certificate };
      const asked = request(options, (response) => response.once('data', (data) => resolve(String(data))));
      asked.on('error', () => resolve('')).end();
    });
    if (answer === 'ok') return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Returns what an address answers, as soon as somebody serves it. */
async function untilServed(url: string): Promise<unknown> {
  const pause = () => new Promise((resolve) => setTimeout(resolve, 50));
  return fetch(url).then(
    (response) => response.json(),
    () => pause().then(() => untilServed(url)),
  );
}

/** Waits for something that happens in another process. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 10));
}

/** Returns what `troupe trace walk` prints at the end of a trace. */
function walk(trace: string, command: string): string {
  const words = [join(builtProgram(), 'cli/main.js'), 'trace', 'walk', trace, 'until 1h', command];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  return stdout + stderr;
}

beforeAll(async () => {
  const made = spawnSync(process.execPath, [join(builtProgram(), 'cli/main.js'), 'test', 'envtest', assets], {
    encoding: 'utf8',
  });
  expect(made.stdout, made.stderr).toBe(`${assets}\n`);
  // Nothing of the installation is needed, so that an archive of the folder works on another machine.
  const program = join(assets, 'kube-apiserver');
  const elsewhere = '/'.padEnd(builtProgram().length, 'x');
  writeFileSync(program, readFileSync(program, 'latin1').replaceAll(builtProgram(), elsewhere), 'latin1');
  const credentials = await makeCredentials(Date.now());
  ({ authority } = credentials);
  mkdirSync(certificates);
  const file = (name: string, content: string) => writeFileSync(join(certificates, name), content);
  file('apiserver.crt', credentials.server.certificate);
  file('apiserver.key', credentials.server.key);
  file('ca.crt', authority.certificate);
  file('sa.key', credentials.serviceAccountKey);
  port = await reservePort();
  const flags = [
    `--cert-dir=${certificates}`,
    `--client-ca-file=${join(certificates, 'ca.crt')}`,
    `--secure-port=${port}`,
    `--service-account-key-file=${join(certificates, 'sa.key')}`,
    `--service-account-signing-key-file=${join(certificates, 'sa.key')}`,
    '--allow-privileged',
    '--authorization-mode=RBAC',
    '--bind-address=127.0.0.1',
    '--disable-admission-plugins=ServiceAccount',
    '--etcd-servers=http://127.0.0.1:1',
    '--service-cluster-ip-range=10.0.0.0/24',
    '--service-account-issuer=https://127.0.0.1/',
    '--no-such-flag=1',
  ];
  const env = { ...process.env, TROUPE_TRACES: join(folder, 'traces') };
  servers.push(spawn(join(assets, 'kube-apiserver'), flags, { env, stdio: ['ignore', 'ignore', 'pipe'] }));
  await isHealthy();
  admin = await clientOf('admin', ['system:masters']);
});

afterAll(() => {
  admin?.close();
  for (const server of servers) server.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

test('the help names no insecure port, and etcd says that it is healthy', async () => {
  const help = spawnSync(join(assets, 'kube-apiserver'), ['--help'], { encoding: 'utf8' });
  expect(help.stdout).toMatch(/--secure-port/);
  expect(help.stdout).not.toMatch(/insecure-port/);
  const at = `http://127.0.0.1:${await reservePort()}`;
  const etcd = spawn(join(assets, 'etcd'), [`--listen-client-urls=${at}`], { stdio: 'ignore' });
  servers.push(etcd);
  expect(await untilServed(`${at}/health`)).toMatchObject({ health: 'true' });
  etcd.kill('SIGTERM');
  expect(await once(etcd, 'exit')).toEqual([0, null]);
});

test('it is an API server alone: nobody makes pods, places them or gives accounts', async () => {
  const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'nginx' }] } };
  const spec = { selector: { matchLabels: { a: 'b' } }, template };
  await admin.create('/apis/apps/v1/namespaces/default/deployments', { metadata: { name: 'web' }, spec });
  const service = { metadata: { name: 'web' }, spec: { ports: [{ port: 80 }] } };
  expect(await admin.create('/api/v1/namespaces/default/services', service)).toMatchObject({
    spec: { clusterIP: expect.stringMatching(/^10\.0\.0\.\d+$/) },
  });
  await admin.create('/troupe/control', { do: 'settle', quietMs: 300 });
  expect(await admin.get('/api/v1/pods')).toMatchObject({ items: [] });
  expect(await admin.get('/api/v1/nodes')).toMatchObject({ items: [] });
});

test('users of the test have the rights that RBAC gives them, and only administrators break the cluster', async () => {
  const jane = await clientOf('jane', ['team']);
  await expect(jane.get('/api/v1/pods')).rejects.toThrow(/User "jane" cannot list resource "pods"/);
  await expect(jane.create('/troupe/control', { do: 'fault', line: 'refuse --error 409' })).rejects.toThrow(/"jane"/);
  jane.close();
});

test('a test breaks its API server in the words of troupe fault, and keeps the run', async () => {
  const refuse = { do: 'fault', line: 'refuse --error 409' };
  const { id } = await admin.create<{ id: string }>('/troupe/control', refuse);
  const map = { metadata: { name: 'refused' } };
  await expect(admin.create('/api/v1/namespaces/default/configmaps', map)).rejects.toThrow(/has been modified/);
  await admin.create('/troupe/control', { do: 'heal', ids: [id] });
  await admin.create('/api/v1/namespaces/default/configmaps', map);
  // An API server that has crashed is started again, and has forgotten nothing.
  await admin.create('/troupe/control', { do: 'fault', line: 'crash master.apiserver.0' });
  await admin.create('/troupe/control', { do: 'settle' });
  expect(await admin.get('/api/v1/namespaces/default/configmaps/refused')).toMatchObject(map);
  await admin.create('/api/v1/namespaces/default/configmaps', { metadata: { name: 'last' } });
  const trace = join(folder, 'kept', 'run.troupe');
  await admin.create('/troupe/control', { do: 'keep-trace', path: trace });
  expect(walk(trace, 'get configmaps')).toMatch(/last\b.*\n.*refused/);
});

test('a fault that meets nobody is no fault', async () => {
  const begin = (line: string) => admin.create<{ id: string }>('/troupe/control', { do: 'fault', line });
  await expect(begin('crash master.schedular.0')).rejects.toThrow(/nothing is running at master\.schedular\.0/);
  const { id } = await begin('freeze manager --resource pods');
  const end = { do: 'heal', ids: [id] };
  await expect(admin.create('/troupe/control', end)).rejects.toThrow(/without any effect; the clients are admin/);
});

test('a mistake in a fault is named with its fix', async () => {
  const asked = admin.create('/troupe/control', { do: 'fault', line: 'crsh master.apiserver.0' });
  await expect(asked).rejects.toThrow(/there is no fault "crsh"\n.*did you mean "crash"/);
});

test('it names unknown flags, ends when it is told, and leaves the trace that is wanted', async () => {
  const [server] = servers as [ChildProcess];
  let printed = '';
  server.stderr?.on('data', (data) => {
    printed += data;
  });
  server.kill('SIGTERM');
  expect(await once(server, 'exit')).toEqual([0, null]);
  expect(printed).toContain('--no-such-flag=1 is ignored');
  expect(printed).not.toContain('--etcd-servers');
  const [trace = '', ...others] = readdirSync(join(folder, 'traces'));
  expect(others).toEqual([]);
  expect(walk(join(folder, 'traces', trace), 'get configmaps')).toMatch(/refused/);
});

test('it ends with the process that started it, even if that ends before Node is there', async () => {
  const at = `http://127.0.0.1:${await reservePort()}`;
  const script = `${join(assets, 'etcd')} --listen-client-urls=${at} & echo $!; wait`;
  for (const hasStarted of [false, true]) {
    const parent = spawn('sh', ['-c', script], { stdio: ['ignore', 'pipe', 'ignore'] });
    const [line] = (await once(parent.stdout as NonNullable<ChildProcess['stdout']>, 'data')) as [Buffer];
    const process = `/proc/${String(line).trim()}`;
    const isRunning = () => existsSync(process) && !/\) Z /.test(readFileSync(join(process, 'stat'), 'utf8'));
    if (hasStarted) await untilServed(`${at}/health`);
    else await until(() => readFileSync(join(process, 'cmdline'), 'utf8').includes('\0-e\0'));
    parent.kill('SIGKILL');
    await until(() => !isRunning());
  }
});
