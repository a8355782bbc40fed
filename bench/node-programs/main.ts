/** `npm run bench node`: unchanged Node.js programs in virtual time, beside the same programs as real processes. */

import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { describeMachine } from '../shared/measure.ts';
import { cpuSecondsOf } from '../shared/process-cpu.ts';

const folder = resolve('bench/node-programs/shop');
const shortSeconds = 60;
const realPorts = [18_471, 18_472];

interface Cost {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  readonly mib: number;
}

/** Returns the memory of a process and its children. A page that they share counts once. */
function mibOf(pid: number | string): number {
  const [, kib] = /^Pss: +(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')) ?? [];
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return children.reduce((sum, child) => sum + mibOf(child), Number(kib ?? 0) / 1024);
}

/** Two of five processes are servers. */
export function storyOfShop(processes: number, seconds: number): object {
  const deployment = (name: string, replicas: number, env: object) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: { containers: [{ name, image: name, env: [env] }] } },
    },
  });
  const images = ['server', 'client'].map((image) => ({ image, workload: { node: `${folder}/${image}.mjs` } }));
  const spec = { selector: { app: 'server' }, ports: [{ port: 80 }] };
  const manifests = [
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'server' }, spec },
    deployment('server', processes * 0.4, { name: 'PORT', value: '80' }),
    deployment('client', processes * 0.6, { name: 'SERVERS', value: 'server' }),
  ];
  // The processes start after about 6 s.
  return { name: 'shop', cluster: { nodes: 3, images }, manifests, end: `${seconds + 6}s` };
}

/** Plays the story in this process, which must be new. */
function measureRun(processes: number, seconds: number): Cost {
  const story = parseStory(JSON.stringify(storyOfShop(processes, seconds)), { file: 'story.yaml', folder });
  const before = { cpuSeconds: cpuSecondsOf(process.pid), ms: performance.now() };
  let cost: Cost | undefined;
  playStory(story, silentReporter, {
    begin: () => ({}),
    end() {
      const cpuSeconds = cpuSecondsOf(process.pid) - before.cpuSeconds;
      cost = { cpuSeconds, wallSeconds: (performance.now() - before.ms) / 1000, mib: mibOf(process.pid) };
    },
  });
  return cost as Cost;
}

function measureAlone(processes: number, seconds: number): Cost {
  const args = [process.argv[1] ?? '', 'node', String(processes), String(seconds)];
  const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  return JSON.parse(stdout);
}

/** Returns the CPU time of five real processes on loopback. */
async function measureRealProcesses(): Promise<number> {
  const start = (script: string, env: NodeJS.ProcessEnv) =>
    spawn(process.execPath, [script], { cwd: folder, env, stdio: ['ignore', 'ignore', 'inherit'] });
  const SERVERS = realPorts.map((port) => `127.0.0.1:${port}`).join();
  const all = [
    ...realPorts.map((port) => start('server.mjs', { HOST: '127.0.0.1', PORT: String(port) })),
    ...[1, 2, 3].map(() => start('client.mjs', { SERVERS })),
  ];
  await sleep(shortSeconds * 1000);
  const seconds = all.reduce((sum, { pid = 0 }) => sum + cpuSecondsOf(pid), 0);
  for (const one of all) one.kill();
  return seconds;
}

/** Prints all figures, or with a number of processes and of seconds those of one run. */
export async function printNodePrograms([processes, seconds]: readonly string[]): Promise<void> {
  if (processes !== undefined) return console.log(JSON.stringify(measureRun(Number(processes), Number(seconds))));
  const real = await measureRealProcesses();
  const short = measureAlone(5, shortSeconds);
  const long = measureAlone(5, 10 * shortSeconds);
  const many = measureAlone(50, shortSeconds);
  const times = (ratio: number) => `${ratio.toFixed(1)} times`;
  console.log(`${describeMachine()}

| what | measured |
|---|---|
| CPU of a minute, against real processes | ${times(short.cpuSeconds / real)} (${short.cpuSeconds.toFixed(1)} s and ${real.toFixed(1)} s) |
| speed of a minute, against real time | ${times(shortSeconds / short.wallSeconds)} |
| speed of ten minutes, against real time | ${times((10 * shortSeconds) / long.wallSeconds)} |
| CPU of ten minutes, against one | ${times(long.cpuSeconds / short.cpuSeconds)} |
| memory with 50 processes | ${Math.round(many.mib)} MiB |`);
}
