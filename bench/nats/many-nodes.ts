/**
 * The command `npm run bench many-nodes [HOSTS] [NODES]`: 100,000 hollow and 100 full nodes start, rest, and get a pod for
 * every ten. Then a hundredth of them loses power, or with several hosts the last one falls silent. A client reads all the time.
 */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import type { Node } from '../../protocol/objects.ts';
import { BenchCluster, quickEvictions, rateLimits, until } from './bench-cluster.ts';
import { delay, HostProcess, peakMiB, usedSeconds } from './host-process.ts';

const fullNodes = 100;
const zones = Array.from({ length: 100 }, (_, i) => `zone-${i + 1}`);
const lostZone = 'zone-50';
const podsPerDeployment = 100;
const restSeconds = 60;
const settings = [
  ...rateLimits('kube-controller-manager', 1000),
  ...rateLimits('kube-scheduler', 1000),
  ...quickEvictions,
];

/** Prints a line for each phase. Returns the exit code. */
export async function printManyNodes(hosts = 1, nodes = 100_000): Promise<number> {
  const cluster = new BenchCluster();
  const reader = new SteadyReader(cluster);
  const used = () => cluster.hosts.map(({ pid }) => usedSeconds(pid));
  const report = (what: string) => {
    const usage = cluster.hosts.map(
      ({ pid }) => `${usedSeconds(pid).toFixed(0)} CPU s, at most ${peakMiB(pid).toFixed(0)} MiB`,
    );
    console.log(`${Math.round(performance.now() / 1000)} s: ${what}. ${usage.join('; ')}. ${reader.describe()}`);
  };
  const hollowEach = Math.ceil(nodes / hosts);
  const names = Array.from({ length: Math.ceil(nodes / 10 / podsPerDeployment) }, (_, i) => `app-${i}`);
  const pods = names.length * podsPerDeployment;
  let silent: HostProcess | undefined;
  try {
    const options = ['--hollow-nodes', String(hollowEach), '--zones', zones.join()];
    await cluster.startHosts({
      nodes: [fullNodes, ...Array(hosts - 1).fill(0)],
      hasNats: hosts > 1,
      options,
      settings,
    });
    reader.start();
    report(`${hollowEach * hosts} hollow and ${fullNodes} full nodes are Ready`);
    await cluster.awaitClock();
    const before = used();
    await delay(restSeconds);
    const shares = used().map((seconds, i) => ((seconds - (before[i] ?? 0)) / restSeconds).toFixed(2));
    report(`at rest in real time, on ${shares.join(' and ')} of a core`);
    for (const name of names) await cluster.deploy({ name, pods: podsPerDeployment });
    await until('the pods to start', async () => (await cluster.readyPods()) === pods);
    report(`${pods} pods are Ready`);
    if (hosts === 1)
      await new HostProcess(cluster.folder, ['fault', 'crash', `zone/${lostZone}`, '--for', '1h']).says('crash');
    else silent = cluster.hosts.pop();
    silent?.freeze();
    await until('pods to turn unready', async () => (await cluster.readyPods()) < pods);
    report('pods of the lost nodes turn unready');
    const lost = hosts === 1 ? (nodes + fullNodes) / zones.length : hollowEach;
    await until('the nodes to be missed', async () => (await countUnready(cluster)) >= lost);
    await until('the pods to move', async () => (await cluster.readyPods()) === pods);
    const unready = await countUnready(cluster);
    report(`their pods are replaced; ${lost} nodes were lost, and ${unready} are not Ready`);
    return Number(unready !== lost || reader.failures > 0);
  } finally {
    reader.stop();
    await silent?.stop('SIGKILL');
    await cluster.stop();
  }
}

interface NodePage {
  readonly metadata: { readonly continue?: string };
  readonly items: readonly Node[];
}

/** Counts the nodes that are not Ready, in pages as kubectl lists them. */
async function countUnready(cluster: BenchCluster): Promise<number> {
  let count = 0;
  let token = '';
  do {
    const { metadata, items } = await cluster.call<NodePage>(
      `/api/v1/nodes?limit=500&continue=${encodeURIComponent(token)}`,
    );
    count += items.filter((node) => !isReady(node)).length;
    token = metadata.continue ?? '';
  } while (token !== '');
  return count;
}

/** Gets a node once a second. */
class SteadyReader {
  failures = 0;
  readonly #cluster: BenchCluster;
  #slowestMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(cluster: BenchCluster) {
    this.#cluster = cluster;
  }

  start(): void {
    this.#timer = setInterval(async () => {
      const startMs = performance.now();
      await this.#cluster.call('/api/v1/nodes/node-1').catch(() => this.failures++);
      this.#slowestMs = Math.max(this.#slowestMs, performance.now() - startMs);
    }, 1000);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  describe(): string {
    return `${this.failures} reads failed, and the slowest took ${(this.#slowestMs / 1000).toFixed(1)} s`;
  }
}
