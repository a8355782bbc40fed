/** The rows of a cluster on two hosts: how soon its nodes are ready, and how much CPU time it needs at rest. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Figures } from '../shared/measure.ts';
import { delay, HostProcess, usedSeconds } from './host-process.ts';
import { startNats } from './server.ts';

// The delay after the nodes are ready, and the length of the measurement, in seconds.
const settleSeconds = 30;
const measuredSeconds = 40;
/** How many requests per second the controller manager may send. */
const managerQps = 200;

/** Measures how soon a thousand nodes are ready, and the CPU time of two thousand at rest. */
export async function measureHosts(): Promise<Figures> {
  const { readySeconds } = await onTwoHosts(500, async () => ({}));
  const { cores, natsCores } = await onTwoHosts(1_000, async (pids) => {
    await delay(settleSeconds);
    const before = pids.map(usedSeconds);
    await delay(measuredSeconds);
    const used = pids.map((pid, i) => (usedSeconds(pid) - (before[i] ?? 0)) / measuredSeconds);
    return { cores: used.reduce((sum, one) => sum + one, 0), natsCores: used.at(-1) ?? Number.NaN };
  });
  return { readySeconds: readySeconds ?? Number.NaN, cores: cores ?? Number.NaN, natsCores: natsCores ?? Number.NaN };
}

/** Starts a cluster on two hosts, and measures its processes. The PIDs are those of the hosts, then that of NATS. */
async function onTwoHosts(nodesEach: number, inspect: (pids: number[]) => Promise<Figures>): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const nats = await startNats(join(folder, 'jetstream'));
  const startedAt = performance.now();
  const start = (command: string, ...args: string[]) =>
    new HostProcess(folder, [command, '--nats', nats.url, '--nodes', String(nodesEach), ...args]);
  // As for real clusters of that size: by default the controller manager sends 20 requests per second.
  const limits = ['kube-api-qps', 'kube-api-burst'].flatMap((flag) => [
    '--set',
    `kube-controller-manager.${flag}=${managerQps}`,
  ]);
  const first = start('up', '--name', 'a', '--port', '0', ...limits);
  await first.says('joined');
  const second = start('cluster', 'join', '--name', 'b');
  await Promise.all([first.says('Ctrl-C ends it'), second.says('Ctrl-C ends it')]);
  const readySeconds = (performance.now() - startedAt) / 1000;
  const figures = await inspect([first.pid, second.pid, nats.pid]);
  await second.stop();
  await first.stop();
  await nats.stop();
  rmSync(folder, { recursive: true, force: true });
  return { readySeconds, ...figures };
}
