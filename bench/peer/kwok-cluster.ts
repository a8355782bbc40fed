/** A real control plane with KWOK on loopback, from programs that the caller has. */

import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueClientCertificate, issueServerCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';
import { Http2Client } from '../https/http2-client.ts';
import type { ServerAccess } from '../https/live-server.ts';
import { delay } from '../nats/host-process.ts';
import { freePort } from '../nats/server.ts';
import type { MeasuredCluster } from './workload.ts';

const programNames = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kwok'] as const;

/** The path of each program. */
export type Programs = Record<(typeof programNames)[number], string>;

/** Finds each program in the first folder that has it. @throws Error if none has, or etcd is too old */
export function findPrograms(folders: readonly string[]): Programs {
  const paths = programNames.map((name) => {
    const path = folders.map((folder) => join(folder, name)).find(existsSync);
    if (path === undefined) throw new Error(`${name} is not in ${folders.join(' or ')}: add the folder that has it`);
    return [name, path];
  });
  const programs: Programs = Object.fromEntries(paths);
  checkEtcd(programs.etcd);
  return programs;
}

/**
 * The API server needs etcd's progress requests (3.4.31, 3.5.13) for KWOK's watches. Without them it ends each at once,
 * so KWOK renews Leases from a stale cache, and its nodes do not stay Ready.
 */
function checkEtcd(path: string): void {
  const version = /\d{1,3}\.\d{1,3}\.\d{1,3}/.exec(execFileSync(path, ['--version'], { encoding: 'utf8' }))?.[0] ?? '';
  const least = version.startsWith('3.4.') ? '3.4.31' : '3.5.13';
  if (version.localeCompare(least, 'en', { numeric: true }) < 0)
    throw new Error(
      `${path} is etcd ${version}, with which KWOK's watches fail: put a folder with ${least} or later first`,
    );
}

/** For the scheduler and the controllers of both sides. With the defaults, most of a run would be spent waiting. */
export const rateLimits = { 'kube-api-qps': 5000, 'kube-api-burst': 10_000 };

/** Starts the programs, with Kubernetes's default leases. etcd writes to a temporary folder. @throws Error */
export async function startKwokCluster(programs: Programs, syncs: boolean): Promise<MeasuredCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-peer-'));
  const running: { pid: number; kill(): void; ended: Promise<unknown> }[] = [];
  const failure = new AbortController();
  const interrupt = () => failure.abort(new Error('interrupted'));
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const start = (name: keyof Programs, flags: Record<string, string | number | boolean>) => {
    const logFile = join(folder, `${name}.log`);
    const log = openSync(logFile, 'w');
    const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const child = spawn(programs[name], words, { stdio: ['ignore', log, log], env: { HOME: folder } });
    const ended = new Promise((resolve) => child.once('exit', resolve).once('error', resolve)).then((how) =>
      failure.abort(new Error(`${name} has ended (${how}):\n${readFileSync(logFile, 'utf8').slice(-2000)}`)),
    );
    running.push({ pid: child.pid ?? 0, kill: () => child.kill('SIGKILL'), ended });
  };
  const stop = async () => {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    for (const { kill } of running) kill();
    await Promise.all(running.map(({ ended }) => ended));
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    const etcd = `http://127.0.0.1:${await freePort()}`;
    const peer = `http://127.0.0.1:${await freePort()}`;
    const { access, files } = await writeCredentials(folder, await freePort());
    start('etcd', {
      'data-dir': join(folder, 'etcd'),
      'unsafe-no-fsync': !syncs,
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `default=${peer}`,
    });
    start('kube-apiserver', {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
      'secure-port': access.port,
      'cert-dir': folder,
      'tls-cert-file': files.certificate,
      'tls-private-key-file': files.key,
      'client-ca-file': files.ca,
      'authorization-mode': 'Node,RBAC',
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': files.certificate,
      'service-account-signing-key-file': files.key,
    });
    await untilServed(access, '/readyz', failure.signal);
    // On a busy machine, a leader that cannot renew its lease would exit.
    const component = { kubeconfig: files.kubeconfig, 'secure-port': 0, 'leader-elect': false, ...rateLimits };
    start('kube-controller-manager', { ...component, 'root-ca-file': files.ca });
    start('kube-scheduler', component);
    start('kwok', { kubeconfig: files.kubeconfig, 'manage-all-nodes': true, 'node-lease-duration-seconds': 40 });
    await untilServed(access, '/api/v1/namespaces/default/serviceaccounts/default', failure.signal);
    return { access, pids: running.map(({ pid }) => pid), stop, signal: failure.signal };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Writes the certificates of the server, and a kubeconfig of an administrator. */
async function writeCredentials(folder: string, port: number) {
  const lifetime = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 };
  const authority = await makeAuthority('kubernetes', lifetime);
  const server = await issueServerCertificate(authority, ['localhost'], ['127.0.0.1'], lifetime);
  const admin = await issueClientCertificate(authority, 'admin', ['system:masters'], lifetime);
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const ca = write('ca.crt', authority.certificate);
  const user = {
    'client-certificate': write('admin.crt', admin.certificate),
    'client-key': write('admin.key', admin.key),
  };
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'peer', cluster: { server: `https://127.0.0.1:${port}`, 'certificate-authority': ca } }],
    users: [{ name: 'admin', user }],
    contexts: [{ name: 'peer', context: { cluster: 'peer', user: 'admin' } }],
    'current-context': 'peer',
  };
  return {
    access: {
      port,
      ca: Buffer.from(authority.certificate),
      cert: Buffer.from(admin.certificate),
      key: Buffer.from(admin.key),
    },
    files: {
      ca,
      certificate: write('server.crt', server.certificate),
      key: write('server.key', server.key),
      kubeconfig: write('kubeconfig', JSON.stringify(kubeconfig)),
    },
  };
}

async function untilServed(access: ServerAccess, path: string, failure: AbortSignal): Promise<void> {
  const signal = AbortSignal.any([failure, AbortSignal.timeout(600_000)]);
  for (; ; await delay(0.5)) {
    signal.throwIfAborted();
    const client = await Http2Client.open(access).catch(() => undefined);
    const size = await client?.request('GET', path).catch(() => undefined);
    client?.close();
    if (size !== undefined) return;
  }
}
