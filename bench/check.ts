/** The row of `troupe check`: the time and memory of a whole check with its fixes, on all cores. Needs Linux. */

import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { checkApplication } from '../check/check-application.ts';
import { readApplication } from '../check/sources/read-application.ts';
import { manifestOf } from '../check/testing/well-built-shop.ts';
import { filesInMemory } from '../cluster/files/files.ts';
import { TrialPool } from '../lab/runs/trial/pool.ts';
import { throwMistakes } from '../story/parse-story.ts';
import type { Figures } from './shared/measure.ts';

/** Returns a workload with one replica and a readiness probe, as in most demos, and its Service. */
function workloadOf(index: number, count: number): object[] {
  const name = `part-${index}`;
  const labels = { app: `part-${index}` };
  // Each calls five others, so a hundred are four calls deep.
  const callees = [1, 2, 3, 4, 5].map((i) => 5 * index + i).filter((i) => i < count);
  const container = {
    name,
    image: `example.com/${name}:1`,
    ports: [{ containerPort: 8080 }],
    env: callees.map((i) => ({ name: `PART_${i}_URL`, value: `http://part-${i}:80` })),
    readinessProbe: { httpGet: { path: '/ready', port: 8080 } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const service = {
    selector: labels,
    ports: [{ port: 80, targetPort: 8080 }],
    ...(index === 0 && { type: 'LoadBalancer' }),
  };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: service },
  ];
}

function read(subject: string) {
  if (!/^\d+$/.test(subject)) return readApplication([subject]);
  const count = Number(subject);
  const objects = Array.from({ length: count }, (_, i) => workloadOf(i, count)).flat();
  return readApplication(['parts.yaml'], { files: filesInMemory({ 'parts.yaml': manifestOf({ ...objects }) }) });
}

/** Checks manifests by their path, or this many generated workloads. */
export async function measureCheck(subject = process.argv[3] || '100'): Promise<Figures> {
  const startMs = performance.now();
  const pool = new TrialPool({ parallel: availableParallelism(), signal: new AbortController().signal });
  try {
    const input = read(subject);
    throwMistakes(input.mistakes);
    let runs = 0;
    const play: typeof pool.play = (job, seed) => {
      runs++;
      return pool.play(job, seed);
    };
    const { application, findings, obstacles } = await checkApplication({ ...input, triesFixes: true, play });
    if (obstacles[0] !== undefined) throw new Error(obstacles[0].what);
    const workers = readFileSync(`/proc/self/task/${process.pid}/children`, 'latin1').split(' ').filter(Boolean);
    const peakOf = (pid: string) =>
      Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]) / 1024;
    return {
      workloads: application.workloads.length,
      findings: findings.length,
      fixes: findings.filter(({ fix }) => fix !== undefined).length,
      runs,
      wallSeconds: (performance.now() - startMs) / 1000,
      peakMiB: ['self', ...workers].reduce((sum, pid) => sum + peakOf(pid), 0),
    };
  } finally {
    pool.end();
  }
}
