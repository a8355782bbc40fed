/** `npm run bench peer FOLDER...`: the same client on `troupe up`, and on a real control plane with KWOK. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startServer } from '../https/live-server.ts';
import { findPrograms, rateLimits, startKwokCluster } from './kwok-cluster.ts';
import { type MeasuredCluster, type PhaseCost, runWorkload } from './workload.ts';

/**
 * Prints the costs as a table for each kind of node. `folders` have etcd, kube-apiserver, kube-controller-manager, kube-scheduler and kwok;
 * without any, only Troupe is measured. Returns the exit code.
 */
export async function printPeer(folders: readonly string[]): Promise<number> {
  try {
    const programs = folders.length === 0 ? undefined : findPrograms(folders);
    const theirs = programs && (await measureOn('KWOK', () => startKwokCluster(programs, true)));
    const unsynced = programs && (await measureOn('KWOK without syncs', () => startKwokCluster(programs, false)));
    for (const kind of ['full', 'hollow']) {
      const ours = await measureLikeKwok(kind === 'hollow');
      printTable(`${kind} nodes`, ours, theirs);
      if (unsynced !== undefined) printTable(`${kind} nodes, and an etcd that does not sync`, ours, unsynced);
    }
    return 0;
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
    return 1;
  }
}

function printTable(title: string, ours: readonly PhaseCost[], theirs: readonly PhaseCost[] | undefined): void {
  const titles = [title, 'CPU time: KWOK ÷ Troupe', 'Troupe: CPU, wall time, memory', 'KWOK: the same'];
  const rows = ours.map((one, i) => {
    const other = theirs?.[i];
    const ratio = other && `${(other.processorSeconds / one.processorSeconds).toFixed(1)} ×`;
    return [one.name, ratio ?? '-', describe(one), other ? describe(other) : '-'];
  });
  for (const cells of [titles, titles.map(() => '---'), ...rows]) console.log(`| ${cells.join(' | ')} |`);
  console.log();
}

/** Measures `troupe up` as the other side runs: it syncs each write to the same disk, and has the same rate limits. */
function measureLikeKwok(isHollow: boolean): Promise<PhaseCost[]> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-peer-'));
  const limits = ['kube-controller-manager', 'kube-scheduler'].flatMap((component) =>
    Object.entries(rateLimits).flatMap(([flag, value]) => ['--set', `${component}.${flag}=${value}`]),
  );
  return measureTroupe(undefined, ['--data-dir', folder, ...limits], isHollow).finally(() =>
    rmSync(folder, { recursive: true }),
  );
}

/** Measures `troupe up`: of this version, or of the one whose `cli/main.js` is given. */
export function measureTroupe(
  program?: string,
  options: readonly string[] = [],
  isHollow = false,
): Promise<PhaseCost[]> {
  // KWOK renews the Lease of each node, so hollow nodes have to as well.
  const renewals = isHollow ? ['--set', 'kubelet.send-all-renewals=true'] : [];
  const start = async () => {
    const server = await startServer(0, [...options, ...renewals], program);
    return { ...server, pids: [server.pid] };
  };
  return measureOn('Troupe', start, isHollow);
}

/** Returns the cost of each phase, and last that of all, with the most memory. */
async function measureOn(title: string, start: () => Promise<MeasuredCluster>, isHollow = false): Promise<PhaseCost[]> {
  process.stderr.write(`measuring ${title} ...\n`);
  const cluster = await start();
  const costs = await runWorkload(cluster, isHollow).finally(cluster.stop);
  const all = costs.reduce((a, b) => ({
    name: 'all',
    processorSeconds: a.processorSeconds + b.processorSeconds,
    wallSeconds: a.wallSeconds + b.wallSeconds,
    memoryMiB: Math.max(a.memoryMiB, b.memoryMiB),
  }));
  return [...costs, all];
}

function describe({ processorSeconds, wallSeconds, memoryMiB }: PhaseCost): string {
  return `${processorSeconds.toFixed(1)} s, ${wallSeconds.toFixed(0)} s, ${memoryMiB.toFixed(0)} MiB`;
}
