/** The row of a lab on workers: how much faster two workers with one core each are than one. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runSeedsOnWorkers } from '../lab/runs/workers/run-on-workers.ts';
import { parseStory } from '../story/parse-story.ts';
import { startNats } from './nats/server.ts';
import type { Figures } from './shared/measure.ts';

const program = fileURLToPath(new URL('../cli/main.js', import.meta.url));
const story = 'name: ten nodes\ncluster: { nodes: 10 }\nend: 2m\n';
/** Enough seeds that the start of a lab does not matter. */
const seeds = Array.from({ length: 90 }, (_, i) => i + 1);

/** Measures the same seeds on one worker and on two, each bound to a core of its own. */
export async function measureWorkers(): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const nats = await startNats(join(folder, 'jetstream'));
  const workers = [startWorker(nats.url, 0)];
  try {
    const one = await measureLab(nats.url, workers);
    workers.push(startWorker(nats.url, 1));
    const two = await measureLab(nats.url, workers);
    return { oneSeconds: one, twoSeconds: two, speedup: one / two };
  } finally {
    for (const worker of workers) worker.kill('SIGTERM');
    await Promise.all(workers.map((worker) => worker.exitCode ?? once(worker, 'exit')));
    await nats.stop();
    rmSync(folder, { recursive: true });
  }
}

function startWorker(url: string, core: number): ChildProcess {
  const command = [process.execPath, program, 'lab', 'worker', '--nats', url, '--jobs', '1'];
  return spawn('taskset', ['-c', String(core), ...command], { stdio: 'ignore' });
}

/**
 * Returns the time that the seeds take, in seconds, once all workers play. The time for which the workers waited for
 * their cores is left out: other programs had them.
 */
async function measureLab(url: string, workers: readonly ChildProcess[]): Promise<number> {
  const job = { script: parseStory(story, { file: 'ten-nodes.yaml', folder: '' }), isWatched: true };
  const waits = () => workers.reduce((sum, { pid = 0 }) => sum + waitedSeconds(pid), 0) / workers.length;
  let startedAt = 0;
  let waitedBefore = 0;
  let counted = 0;
  await runSeedsOnWorkers(job, seeds, {
    nats: { servers: [url], name: 'bench' },
    included: [],
    signal: new AbortController().signal,
    onNotice: () => {},
    onTrial: () => {
      counted += 1;
      // The first results come while workers still join.
      if (counted === seeds.length / 6) {
        startedAt = performance.now();
        waitedBefore = waits();
      }
    },
  });
  return (performance.now() - startedAt) / 1000 - (waits() - waitedBefore);
}

/** Returns how long a process and its children have waited for a processor, as Linux counts it. */
function waitedSeconds(pid: number): number {
  const [, waitedNs = 0] = readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ').map(Number);
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').split(' ').filter(Boolean);
  return waitedNs / 1e9 + children.reduce((sum, child) => sum + waitedSeconds(Number(child)), 0);
}
