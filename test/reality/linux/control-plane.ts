/**
 * Measures one scenario with real etcd, kube-apiserver and kube-controller-manager, and prints the figures as JSON.
 * It must run in a network namespace of its own, whose packet filter it changes.
 */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtempSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Lease } from '../../../protocol/objects.ts';
import { type ApiFigures, type ApiScenario, idleDeployment, standbySeconds } from '../api-scenario.ts';

if (Object.keys(networkInterfaces()).length > 0)
  throw new Error(`${readlinkSync('/proc/self/ns/net')} is not a new network namespace: use npm run check:linux`);

const scenario = JSON.parse(process.argv[2] ?? '') as ApiScenario;
const folder = mkdtempSync(join(tmpdir(), 'troupe-control-plane-'));
const token = randomUUID();
const children: ChildProcess[] = [];
const leasePath = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager';
const apps = '/apis/apps/v1/namespaces/default';

const run = (program: string, ...words: string[]) => execFileSync(program, words, { encoding: 'utf8' });
const drop = (...match: string[]) => run('iptables', '-A', 'INPUT', '-p', 'tcp', ...match, '-j', 'DROP');
const secondsSince = (fromMs: number, toMs = Date.now()) => Math.round((toMs - fromMs) / 100) / 10;

function write(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function start(program: string, flags: Record<string, string | number | boolean>): ChildProcess {
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(program, words, { stdio: 'ignore' });
  children.push(child);
  return child;
}

/** Sends a request to an API server. Returns undefined unless it succeeds. */
function call(server: number, path: string, method = 'GET', body?: object): Promise<string | undefined> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const options = { host: '127.0.0.1', port: 6443 + server, path, method, headers, rejectUnauthorized: false };
  return new Promise((resolve) => {
    const sent = request(options, async (response) => {
      const text = (await response.toArray()).join('');
      resolve((response.statusCode ?? 500) < 300 ? text : undefined);
    });
    sent.on('error', () => resolve(undefined)).end(body && JSON.stringify(body));
  });
}

async function until(what: string, isMet: () => Promise<unknown>): Promise<void> {
  for (const endMs = Date.now() + 180_000; !(await isMet()); await pause(200))
    if (Date.now() > endMs) throw new Error(`waited three minutes in vain until ${what}`);
}

/** Starts etcd and two API servers, each of which reaches etcd at a port of its own. */
async function startServers(): Promise<void> {
  const urls = [0, 1].map((i) => `http://127.0.0.1:${2371 + i}`);
  const clientUrls = { 'listen-client-urls': urls.join(), 'advertise-client-urls': urls.join() };
  start('etcd', { 'data-dir': join(folder, 'etcd'), ...clientUrls });
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const key = write('key.pem', privateKey.export({ type: 'pkcs1', format: 'pem' }) as string);
  for (const [i, url] of urls.entries()) {
    start('kube-apiserver', {
      'etcd-servers': url,
      'bind-address': '127.0.0.1',
      'secure-port': 6443 + i,
      'advertise-address': `192.0.2.${i + 1}`,
      'endpoint-reconciler-type': 'none',
      'cert-dir': join(folder, `certificates-${i}`),
      'token-auth-file': write('tokens.csv', `${token},admin,1,system:masters\n`),
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
    });
    await until(`API server ${i} is ready`, () => call(i, '/readyz'));
  }
}

function startManager(server: number, isElected = true): ChildProcess {
  const cluster = { server: `https://127.0.0.1:${6443 + server}`, 'insecure-skip-tls-verify': true };
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user: { token } }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'c',
  };
  const kubeconfig = write(`kubeconfig-${children.length}`, JSON.stringify(config));
  return start('kube-controller-manager', { kubeconfig, 'secure-port': 0, 'leader-elect': isElected });
}

/** Returns the local ports of the connections of a process. */
function portsOf({ pid }: ChildProcess): string[] {
  const lines = run('ss', '-Htnp', 'state', 'established').split('\n');
  return lines.filter((line) => line.includes(`pid=${pid},`)).map((line) => /:(\d+)\s/.exec(line)?.[1] ?? '');
}

/** Drops the packets of the open connections of a process, in both directions. */
function forget(child: ChildProcess): void {
  for (const port of portsOf(child)) for (const end of ['--sport', '--dport']) drop(end, port);
}

/** Creates a Deployment, and waits until the controller manager has created its ReplicaSet. */
async function deploy(name: string): Promise<void> {
  await call(1, `${apps}/deployments`, 'POST', idleDeployment(name));
  await until(`${name} has a ReplicaSet`, async () => (await call(1, `${apps}/replicasets`))?.includes(`"${name}-`));
}

async function readLease(): Promise<NonNullable<Lease['spec']>> {
  return (JSON.parse((await call(1, leasePath)) ?? '{}') as Lease).spec ?? {};
}

async function measureLeader(): Promise<ApiFigures> {
  const leader = startManager(0);
  const ended = new Promise<number>((resolve) => leader.on('exit', () => resolve(Date.now())));
  await deploy('first');
  const standby = startManager(0);
  startManager(1);
  await until('the standby has connected', async () => portsOf(standby).length > 0);
  await pause(10_000);
  const connections = portsOf(leader).length;
  const standbyPorts = portsOf(standby).join();
  if (scenario.fault === 'forget') {
    standby.kill('SIGKILL');
    forget(leader);
  } else for (const end of ['--sport', '--dport']) drop(end, '2371');
  await pause(1000);
  const { holderIdentity, renewTime = '' } = await readLease();
  const renewedMs = Date.parse(renewTime);
  await until('another one leads', async () => (await readLease()).holderIdentity !== holderIdentity);
  const takesOver = secondsSince(renewedMs);
  const figures = { connections, stepsDown: secondsSince(renewedMs, await ended), takesOver };
  if (scenario.fault === 'forget') return figures;
  await pause(renewedMs + standbySeconds * 1000 - Date.now());
  return { ...figures, standbyReconnects: Number(portsOf(standby).join() !== standbyPorts) };
}

async function measureWatches(): Promise<ApiFigures> {
  const manager = startManager(0, false);
  await deploy('first');
  await pause(10_000);
  await deploy('second');
  await pause(1000);
  const connections = portsOf(manager).length;
  forget(manager);
  const fromMs = Date.now();
  await deploy('third');
  return { connections, actsAgain: secondsSince(fromMs) };
}

try {
  run('ip', 'link', 'set', 'lo', 'up');
  await startServers();
  console.log(JSON.stringify(await (scenario.isElected ? measureLeader() : measureWatches())));
} finally {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}
