/**
 * The command `npm run bench scale-out [OTHER/dist]`: what a first host with two node hosts costs, divided by what one
 * process costs. That process runs another version, if one is given.
 */

import { join } from 'node:path';
import { BenchCluster, type ClusterLayout } from './bench-cluster.ts';
import { delay, usedSeconds } from './host-process.ts';

/** The CPU seconds of the first process and of all, with NATS. */
interface CpuTimes {
  readonly first: number;
  readonly all: number;
}

// Leases are renewed every 10 seconds and watches kept alive every 30, so the measurement has whole periods.
const settleSeconds = 30;
const restSeconds = 60;

/** Prints a table. The clusters run one after the other. */
export async function printScaleOut(other: string | undefined): Promise<void> {
  const program = other && join(other, 'cli/main.js');
  const print = (what: string, ours: number, base: number) =>
    console.log(`| ${what} | ${ours.toFixed(1)} | ${base.toFixed(1)} | ${(ours / base).toFixed(2)} |`);
  console.log('| what | CPU s | one process | ratio |\n|---|---|---|---|');
  const base = await withCluster({ nodes: [300], hasNats: false, program }, startPods);
  const { first, all, megabytes } = await withCluster({ nodes: [0, 150, 150], hasNats: true }, async (cluster) => ({
    ...(await startPods(cluster)),
    megabytes: await rollOut(cluster),
  }));
  print('300 nodes, 3,000 pods with probes and Services, until Ready: first host', first, base.all);
  print('… all hosts and NATS', all, base.all);
  if (program) print('… one process', (await withCluster({ nodes: [300], hasNats: false }, startPods)).all, base.all);
  const baseAtRest = await withCluster({ nodes: [3000], hasNats: false, program }, rest);
  const atRest = await withCluster({ nodes: [0, 1500, 1500], hasNats: true }, rest);
  print('3,000 nodes with a pod each, a minute at rest: first host', atRest.first, baseAtRest.all);
  print('… all hosts and NATS', atRest.all, baseAtRest.all);
  console.log(`\nA rollout of 100 pods behind a Service sends ${megabytes.toFixed(1)} MB.`);
}

async function withCluster<Result>(layout: ClusterLayout, use: (cluster: BenchCluster) => Promise<Result>) {
  const cluster = new BenchCluster();
  try {
    await cluster.startHosts(layout);
    return await use(cluster);
  } finally {
    await cluster.stop();
  }
}

async function startPods(cluster: BenchCluster, isBusy = true): Promise<CpuTimes> {
  const names = Array.from({ length: 30 }, (_, i) => `app-${i}`);
  for (const name of names) {
    await cluster.deploy({ name, pods: 100, hasProbes: isBusy });
    if (isBusy) await cluster.expose(name);
  }
  for (const name of names) await cluster.awaitRollout(name);
  return cpuOf(cluster);
}

async function rollOut(cluster: BenchCluster): Promise<number> {
  const sentBytes = async () => (await cluster.nats?.received())?.bytes ?? 0;
  await cluster.awaitClock();
  await delay(10);
  const before = await sentBytes();
  await cluster.restart('app-0');
  await cluster.awaitRollout('app-0');
  await delay(8); // until the old pods are gone
  return ((await sentBytes()) - before) / 1e6;
}

async function rest(cluster: BenchCluster): Promise<CpuTimes> {
  await startPods(cluster, false);
  await cluster.awaitClock();
  await delay(settleSeconds);
  const before = cpuOf(cluster);
  await delay(restSeconds);
  const { first, all } = cpuOf(cluster);
  return { first: first - before.first, all: all - before.all };
}

function cpuOf({ hosts, nats }: BenchCluster): CpuTimes {
  const seconds = [...hosts, ...(nats ? [nats] : [])].map(({ pid }) => usedSeconds(pid));
  return { first: seconds[0] ?? 0, all: seconds.reduce((sum, one) => sum + one) };
}
