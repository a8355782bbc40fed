/**
 * The command `npm run bench many-hosts [NODES]`: eight hosts with 2,500 nodes each join at once and get a pod for each
 * node. Then one is killed. However slow the machine is, no message may be lost, and no other node may fail.
 */

import { connect, type NatsConnection } from 'nats';
import type { HostHealth } from '../../deploy/hosts/health.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { BenchCluster, quickEvictions, rateLimits, until } from './bench-cluster.ts';
import { delay, residentMiB, usedSeconds } from './host-process.ts';

const hostCount = 8;
const podsPerDeployment = 100;
/** In the cluster's time. After ten minutes etcd first compacts its history, and writes a snapshot of 360 MB. */
const lastsMs = 11 * 60_000;
const settings = [
  ...rateLimits('kube-controller-manager', 2000),
  ...rateLimits('kube-scheduler', 2000),
  ...quickEvictions,
];

/** Prints a line for each phase. Returns the exit code. */
export async function printManyHosts(nodesEach = 2500): Promise<number> {
  const cluster = new BenchCluster();
  const names = Array.from({ length: Math.ceil((hostCount * nodesEach) / podsPerDeployment) }, (_, i) => `app-${i}`);
  /** Returns the numbers in the names of the nodes that have turned NotReady. */
  const failedNodes = async () => {
    const { items } = await cluster.call<{ items: { involvedObject: { name: string } }[] }>(
      '/api/v1/events?fieldSelector=reason=NodeNotReady,involvedObject.kind=Node',
    );
    return items.map(({ involvedObject }) => Number(involvedObject.name.replace('node-', '')));
  };
  let nats: NatsConnection | undefined;
  try {
    await cluster.startHosts({ nodes: [0, ...Array(hostCount).fill(nodesEach)], hasNats: true, settings });
    nats = await connect({ servers: cluster.nats?.url ?? '' });
    await report(`${hostCount * nodesEach} nodes Ready`, cluster, nats);
    await Promise.all(names.map((name) => cluster.deploy({ name, pods: podsPerDeployment })));
    for (const name of names) await cluster.awaitRollout(name);
    await report(`${names.length * podsPerDeployment} pods Ready`, cluster, nats);
    await delay(60);
    const lostBefore = await report('a minute later', cluster, nats);
    const failedBefore = (await failedNodes()).length;
    const first = Number(/node-(\d+)/.exec(cluster.hosts.at(-1)?.output ?? '')?.[1]);
    const isKilled = (node: number) => node >= first && node < first + nodesEach;
    await cluster.hosts.pop()?.stop('SIGKILL');
    while ((await failedNodes()).length === failedBefore) await delay(10);
    await report('the nodes of a killed host turn NotReady', cluster, nats);
    await until('pods to turn unready', async () => (await cluster.readyPods()) < names.length * podsPerDeployment);
    await until('the pods to move', async () => (await cluster.readyPods()) === names.length * podsPerDeployment);
    await report('their pods are Ready on other nodes', cluster, nats);
    while (performance.now() - (await healthOf(nats, 0)).lagMs < lastsMs) await delay(10);
    const lost = Math.max(lostBefore, await report('the end', cluster, nats));
    const failed = Math.max(failedBefore, (await failedNodes()).filter((node) => !isKilled(node)).length);
    console.log(`${lost} messages lost; ${failed} nodes of living hosts turned NotReady`);
    return Number(lost > 0 || failed > 0);
  } finally {
    await nats?.close();
    await cluster.stop();
  }
}

async function healthOf(nats: NatsConnection, host: number): Promise<HostHealth> {
  return (await nats.request(hostAddress('c', `h${host}`, 'health'), '', { timeout: 60_000 })).json<HostHealth>();
}

/** Prints what was used so far. Returns the number of lost messages. */
async function report(what: string, cluster: BenchCluster, nats: NatsConnection): Promise<number> {
  const all = await Promise.all(cluster.hosts.map((_, i) => healthOf(nats, i)));
  const usage = (pid = 0) => `${usedSeconds(pid).toFixed(1)} CPU s, ${Math.round(residentMiB(pid))} MiB`;
  const [realS, lagS] = [performance.now(), all[0]?.lagMs ?? 0].map((ms) => Math.round(ms / 1000));
  const [first, other, server] = [cluster.hosts[0], cluster.hosts[1], cluster.nats].map((one) => usage(one?.pid));
  console.log(`${realS} s, ${lagS} s behind: ${what}. First host ${first}; a node host ${other}; NATS ${server}`);
  return all.reduce((sum, { messages }) => sum + messages.dropped, 0);
}
