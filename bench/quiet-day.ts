/** The row `quiet-day`: 100 nodes, 500 pods with probes and three control-plane machines, where nothing happens. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Figures } from './shared/measure.ts';

const ownProgram = fileURLToPath(new URL('../cli/main.js', import.meta.url));

const labels = { app: 'shop' };
const probe = { httpGet: { path: '/', port: 80 } };
const container = {
  name: 'shop',
  image: 'registry.example/shop',
  ports: [{ containerPort: 80 }],
  readinessProbe: probe,
  livenessProbe: probe,
};
const template = { metadata: { labels }, spec: { containers: [container] } };
const spec = { replicas: 500, selector: { matchLabels: labels }, template };
const story = {
  name: 'a quiet day',
  cluster: {
    nodes: 100,
    controlPlane: { etcd: 3, 'kube-apiserver': 3, 'kube-scheduler': 3, 'kube-controller-manager': 3 },
  },
  manifests: [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'shop' }, spec }],
  expect: [{ ready: 'all' }],
};

/** A module that makes a process print its CPU time in µs when it exits. */
const cpuTimePrinter = `data:text/javascript,process.on('exit', () => {
  const { user, system } = process.cpuUsage();
  console.log(user + system);
});`;

/**
 * Measures the CPU time of `troupe run` for some hours of the story, with `fastForward` and without. `other` is the
 * `cli/main.js` of another version, which plays it without.
 */
export function measureQuietDay(hours: number, other: string | undefined): Figures {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-quiet-day-'));
  const file = join(folder, 'story.yaml');
  const secondsOf = (program: string, ...options: string[]) => {
    const args = ['--import', cpuTimePrinter, program, 'run', file, '--quiet', ...options];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`${program} failed: ${stdout}${stderr}`);
    return Number(stdout.trim().split('\n').at(-1)) / 1e6;
  };
  try {
    writeFileSync(file, JSON.stringify({ ...story, end: `${Math.round(hours * 60)}m` }));
    const fastSeconds = secondsOf(ownProgram, '--set', 'cluster.fastForward=true');
    const fullSeconds = secondsOf(ownProgram);
    if (other === undefined) return { hours, fastSeconds, fullSeconds, speedup: fullSeconds / fastSeconds };
    const otherSeconds = secondsOf(other);
    const speedups = { fastSpeedup: otherSeconds / fastSeconds, fullSpeedup: otherSeconds / fullSeconds };
    return { hours, fastSeconds, fullSeconds, otherSeconds, ...speedups };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
