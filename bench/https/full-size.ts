/**
 * The command `npm run bench full-size [NODES] [KUBE-SCHEDULER]`: Kubernetes promises that 99 % of single calls take under a
 * second, up to 5,000 nodes and 150,000 pods. A client writes five times a second while such a cluster starts and is listed.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Deployment } from '../../protocol/objects.ts';
import { rateLimits } from '../nats/bench-cluster.ts';
import { delay, peakMiB, usedSeconds } from '../nats/host-process.ts';
import { Http2Client, openSession } from './http2-client.ts';
import { type LiveServer, startServer } from './live-server.ts';

const podsPerNode = 30;
const podsPerDeployment = 250;
const writeEveryMs = 200;
const restSeconds = 20;
const bounds = { writeSeconds: 1, listSeconds: 15, peakMiB: 4096 };
const deploymentsPath = '/apis/apps/v1/namespaces/default/deployments';
const listTypes = { protobuf: 'application/vnd.kubernetes.protobuf', JSON: 'application/json' };

/** Prints a row for each phase. With the path of a kube-scheduler, that schedules 1,000 more pods. Returns the exit code. */
export async function printFullSize(nodes = 5000, scheduler?: string): Promise<number> {
  const settings = ['kube-controller-manager', 'kube-scheduler'].flatMap((one) => rateLimits(one, 1000));
  const server = await startServer(0, ['--hollow-nodes', String(nodes), ...settings.flatMap((one) => ['--set', one])]);
  try {
    const pods = nodes * podsPerNode;
    console.log('| | wall time | CPU time | 99 % of the writes | the slowest |\n| --- | --- | --- | --- | --- |');
    const rows = [
      await printRow(server, `${pods} pods start on ${nodes} hollow nodes`, () => startPods(server, 'app', pods)),
      await printRow(server, 'at rest', () => delay(restSeconds)),
    ];
    for (const [name, type] of Object.entries(listTypes))
      rows.push(
        await printRow(server, `a list of all pods, as ${name}`, () => listPods(server, type), bounds.listSeconds),
      );
    if (scheduler !== undefined)
      rows.push(
        await printRow(server, 'a real kube-scheduler starts, and schedules 1,000 pods', () =>
          schedule(server, scheduler),
        ),
      );
    const memoryMiB = peakMiB(server.pid);
    console.log(`\nMemory peaked at ${(memoryMiB / 1024).toFixed(1)} GiB.`);
    return rows.every(Boolean) && memoryMiB <= bounds.peakMiB ? 0 : 1;
  } finally {
    await server.stop();
  }
}

/** Does some work beside steady writes, which have a connection of their own. Returns whether it was within the bounds. */
async function printRow(
  server: LiveServer,
  name: string,
  work: () => Promise<void>,
  mostSeconds = Infinity,
): Promise<boolean> {
  const client = await Http2Client.open(server.access);
  const writes: Promise<number>[] = [];
  const write = async () => {
    const sentAt = performance.now();
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'write-' } };
    const isWritten = await client.request('POST', '/api/v1/namespaces/default/configmaps', object).catch(() => 0);
    return isWritten ? (performance.now() - sentAt) / 1000 : Number.POSITIVE_INFINITY;
  };
  const usedBefore = usedSeconds(server.pid);
  const startedAt = performance.now();
  const timer = setInterval(() => writes.push(write()), writeEveryMs);
  await work().finally(() => clearInterval(timer));
  const wallSeconds = (performance.now() - startedAt) / 1000;
  const cpuSeconds = usedSeconds(server.pid) - usedBefore;
  const seconds = (await Promise.all(writes)).sort((a, b) => a - b);
  client.close();
  const [usual = 0, slowest = 0] = [0.99, 1].map((share) => seconds[Math.ceil(share * seconds.length) - 1]);
  console.log(
    `| ${name} | ${wallSeconds.toFixed(1)} s | ${cpuSeconds.toFixed(1)} s | ${usual.toFixed(2)} s | ${slowest.toFixed(2)} s |`,
  );
  return usual < bounds.writeSeconds && wallSeconds < mostSeconds;
}

/** Creates Deployments, and waits until all their pods are Ready. */
async function startPods(server: LiveServer, group: string, pods: number, schedulerName?: string): Promise<void> {
  const session = await openSession(server.access);
  const client = new Http2Client(session);
  try {
    for (let first = 0; first < pods; first += podsPerDeployment) {
      const labels = { app: `${group}-${first}`, group };
      const resources = { requests: { cpu: '10m', memory: '16Mi' } };
      const containers = [{ name: 'app', image: 'example.com/app:1', resources }];
      const template = { metadata: { labels }, spec: { containers, schedulerName } };
      const spec = { replicas: Math.min(podsPerDeployment, pods - first), selector: { matchLabels: labels }, template };
      await client.request('POST', deploymentsPath, {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: labels.app, labels },
        spec,
      });
    }
    for (let ready = 0; ready < pods;) {
      await delay(2);
      server.signal.throwIfAborted();
      const list = session.request({ ':path': `${deploymentsPath}?labelSelector=group=${group}` });
      const { items = [] } = (await json(list)) as { items?: Deployment[] };
      ready = items.reduce((sum, { status }) => sum + (status?.readyReplicas ?? 0), 0);
    }
  } finally {
    client.close();
  }
}

/** Lists all pods as an informer of client-go does: from the cache, in one piece, and compressed. */
async function listPods({ access }: LiveServer, accept: string): Promise<void> {
  const session = await openSession(access);
  try {
    const list = session.request({
      ':path': '/api/v1/pods?limit=500&resourceVersion=0',
      accept,
      'accept-encoding': 'gzip',
    });
    const [{ ':status': status }] = await once(list, 'response');
    if (status !== 200) throw new Error(`the list of pods was answered with ${status}`);
    await once(list.resume(), 'end');
  } finally {
    session.destroy();
  }
}

async function schedule(server: LiveServer, program: string): Promise<void> {
  const { kubeconfig } = server;
  const file = join(dirname(kubeconfig), 'scheduler.json');
  const config = {
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    clientConnection: { kubeconfig, qps: 1000, burst: 1000 },
    leaderElection: { leaderElect: false },
    profiles: [{ schedulerName: 'real' }],
  };
  writeFileSync(file, JSON.stringify(config));
  const child = spawn(program, ['--config', file, '--secure-port', '0'], { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(child, 'exit').then(([code]) => Promise.reject(new Error(`${program} has ended (${code})`)));
  await Promise.race([ended, startPods(server, 'more', 1000, 'real')]).finally(() => child.kill('SIGKILL'));
}
