/**
 * The installed `troupe lab worker`: processes that play the seeds of a lab, are killed and restarted, and give the same
 * results as one machine.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { until } from '../engine/nats/testing/hosts.ts';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import { builtProgram } from './built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-lab-workers-'));
const running = new Set<ChildProcess>();
afterAll(() => {
  for (const one of running) one.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

/** Writes a story whose functions, data and manifests are in files of their own. */
function writeStory(): void {
  mkdirSync(join(folder, 'study', 'lib'), { recursive: true });
  const write = (name: string, text: string) => writeFileSync(join(folder, 'study', name), text);
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a' },
    spec: { containers: [{ name: 'a', image: 'a' }] },
  };
  write('pod.json', JSON.stringify(pod));
  write('limit.txt', '1');
  write('lib/count.ts', 'export const count = (pods: readonly unknown[]): number => pods.length;\n');
  write(
    'story.ts',
    `import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Experiment } from 'troupe/testing';
import { count } from './lib/count.ts';
const limit = Number(readFileSync(join(__dirname, 'limit.txt'), 'utf8'));
export default {
  name: 'one pod',
  cluster: { nodes: 2 },
  manifests: ['pod.json'],
  story: [{ at: '8s', cut: { node: { pick: 'random' } }, for: '5s' }],
  end: '30s',
  always: [{ say: 'no more than one', is: ({ pods }) => count(pods) <= limit }],
  expect: [{ say: 'node 1 stays', event: { reason: 'NodeNotReady', about: 'node/node-1', count: 0 } }],
  measure: [{ say: 'pods', most: ({ pods }) => count(pods) }],
} satisfies Experiment;
`,
  );
}

/** Starts the program in the background. Its temporary files are below the test's folder. */
function start(name: string, args: readonly string[]): { process: ChildProcess; said: () => string } {
  const temporary = join(folder, 'tmp');
  mkdirSync(temporary, { recursive: true });
  const started = spawn(process.execPath, [main, ...args], {
    cwd: name === 'lab' ? folder : temporary,
    env: { ...process.env, TMPDIR: temporary },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  running.add(started);
  started.once('exit', () => running.delete(started));
  let said = '';
  for (const stream of [started.stdout, started.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
  }
  return { process: started, said: () => said };
}

test.skipIf(!hasNatsServer)(
  'workers that are killed and restarted give the results of one machine',
  async () => {
    writeStory();
    const lab = ['lab', 'run', join('study', 'story.ts'), '--seeds', '1..12'];
    const alone = spawnSync(process.execPath, [main, ...lab, '--jobs', '1', '--output', 'alone.jsonl'], {
      cwd: folder,
      encoding: 'utf8',
    });
    expect(alone.stderr).not.toContain('fix:');

    const server = await NatsServer.start({ jetstream: true });
    onTestFinished(() => server.dispose());
    const startWorker = (name: string) =>
      start(name, ['lab', 'worker', '--nats', server.url, '--name', name, '--jobs', '1']);
    const included = ['--include', join('study', 'limit.txt')];
    const far = start('lab', [...lab, ...included, '--nats', server.url, '--output', 'far.jsonl']);
    const ended = once(far.process, 'exit');
    const first = startWorker('first');
    const second = startWorker('second');
    const results = join(folder, 'far.jsonl');
    await until(() => existsSync(results) && readFileSync(results, 'utf8').split('\n').length > 4, 'results', 60_000);
    first.process.kill('SIGKILL');
    const third = startWorker('third');
    await ended;
    await until(() => third.said().includes('is waiting for labs'), 'the third worker', 60_000);
    expect(readFileSync(results, 'utf8'), far.said()).toBe(readFileSync(join(folder, 'alone.jsonl'), 'utf8'));
    for (const worker of [second, third]) {
      const left = once(worker.process, 'exit');
      worker.process.kill('SIGTERM');
      expect(await left, worker.said()).toEqual([0, null]);
    }
    expect(readdirSync(join(folder, 'tmp')).filter((name) => name.startsWith('troupe-worker-'))).toEqual([]);
  },
  120_000,
);
