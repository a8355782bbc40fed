/** The row of `troupe check` on the dump of a large cluster: `npm run bench cluster-check [NODES] [OTHER/dist]`. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { type MadeUpWorkload, nodeOf, printedList, runningWorkload } from '../check/dump/testing/made-up-cluster.ts';
import type { CheckReport } from '../check/report/check-report.ts';
import { zoneLabel } from '../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import type { Figures } from './shared/measure.ts';
import { cpuSecondsOf } from './shared/process-cpu.ts';

/** Returns an EKS cluster with three pools, three zones and 25 pods for each node. A tenth of its workloads have a flaw. */
export function productionCluster(count: number): string {
  const names = Array.from({ length: count }, (_, i) => `ip-10-0-${i >> 4}-${i & 15}.ec2.internal`);
  const zoneAt = (i: number) => `us-east-1${'abc'[i % 3]}`;
  const poolAt = (i: number) => (i < count * 0.6 ? 'general' : i < count * 0.9 ? 'memory' : 'system');
  const objects = [
    ...names.map((name, i) =>
      nodeOf(name, { zone: zoneAt(i), cpu: '8', labels: { 'eks.amazonaws.com/nodegroup': poolAt(i) } }),
    ),
    ...['network', 'proxy', 'disks', 'logs'].flatMap((name) =>
      runningWorkload(name, names, { kind: 'DaemonSet', namespace: 'kube-system', startSeconds: 5 }),
    ),
  ];
  for (let i = 0, placed = 0; placed < 21 * count; i++) {
    const isStateful = i % 10 === 3;
    const replicas = Math.min(
      21 * count - placed,
      isStateful ? 3 : i % 20 === 7 ? 1 : ([2, 3, 4, 6, 12, 3, 5][i % 7] as number),
    );
    const places = Array.from(
      { length: replicas },
      (_, j) => (placed + (i % 40 === 14 && replicas <= 4 ? 0 : j)) % count,
    );
    const options: MadeUpWorkload = {
      namespace: `team-${Math.floor(i / 12)}`,
      cpu: '250m',
      isScalable: true,
      startSeconds: 10 + (i % 5) * 8,
      ...(i % 2 === 1 &&
        replicas > 1 && { budget: i % 40 === 21 ? { minAvailable: replicas } : { maxUnavailable: 1 } }),
      ...(isStateful && {
        kind: i % 20 === 3 ? 'StatefulSet' : 'Database',
        disks: places.map((at) => [zoneLabel, zoneAt(at)]),
      }),
    };
    objects.push(
      ...runningWorkload(
        `app-${i}`,
        places.map((at) => names[at] as string),
        options,
      ),
    );
    placed += replicas;
  }
  return printedList(objects);
}

/** Measures the CPU time until the first finding and of the whole check, also for another version. It needs Linux. */
export async function measureClusterCheck(
  nodes = Number(process.argv[3] || 60),
  other = process.argv[4],
): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    writeFileSync(join(folder, 'cluster.json'), productionCluster(nodes));
    const own = await measureCommand(fileURLToPath(new URL('../cli/main.js', import.meta.url)), folder);
    if (!other) return { nodes, ...own };
    const theirs = await measureCommand(resolve(other, 'cli/main.js'), folder);
    return {
      nodes,
      ...own,
      otherFindings: theirs.findings,
      otherFirstSeconds: theirs.firstSeconds,
      otherSeconds: theirs.cpuSeconds,
      ratio: own.cpuSeconds / theirs.cpuSeconds,
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureCommand(cli: string, cwd: string) {
  const before = cpuSecondsOf(process.pid);
  const child = spawn(process.execPath, [cli, 'check', 'cluster.json', '--json', '--jobs', '1'], { cwd });
  let firstSeconds: number | undefined;
  createInterface(child.stderr).on('line', (line) => {
    if (/^(Found|Trying fixes)/.test(line)) firstSeconds ??= cpuSecondsOf(process.pid) - before;
  });
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  const cpuSeconds = cpuSecondsOf(process.pid) - before;
  const { rehearsal, findings }: CheckReport = JSON.parse(output);
  return {
    podsInPlace: rehearsal?.match.samePods ?? 0,
    findings: findings.length,
    fixes: rehearsal?.withFixes?.count ?? 0,
    firstSeconds: firstSeconds ?? cpuSeconds,
    cpuSeconds,
  };
}
