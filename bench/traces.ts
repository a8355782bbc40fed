/**
 * The cost of traces: the guestbook story without a recording, recorded at each level, rerun, replayed, read and
 * explained; and a large cluster, recorded and walked through.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFolder } from '../story/shipped-experiments.ts';
import { TraceReader } from '../trace/trace-reader.ts';
import { measureOpening } from './first-picture.ts';
import { type Figures, measure } from './shared/measure.ts';

const rounds = 5;
const troupe = fileURLToPath(new URL('../cli/main.js', import.meta.url));
const story = join(packageFolder, 'experiments', 'guestbook.yaml');

/** A module that makes a process report at its exit the CPU time of all its threads, in µs. */
const reportCpu = `data:text/javascript,${encodeURIComponent(`
  import { writeSync } from 'node:fs';
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    writeSync(3, String(user + system));
  });
`)}`;

/**
 * Returns the time of each variant as a multiple of the plain run's, in real time and in CPU time, and the bytes per
 * message.
 */
export function measureTraces(): Figures {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    const trace = join(folder, 'messages');
    const play = ['run', story, '--quiet'];
    const record = (level: string) => [...play, '--record', join(folder, level), '--level', level];
    const variants = {
      plain: play,
      inputs: record('inputs'),
      messages: record('messages'),
      full: record('full'),
      rerun: ['trace', 'rerun', trace],
      replay: ['trace', 'replay', trace],
      read: ['trace', 'cat', trace],
      why: ['trace', 'why', trace, '--request', '1'],
    };
    return { ...compare(variants), bytesPerMessage: bytesPerMessage(trace) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Records the start of 1,000 pods behind 20 Services on 100 nodes. Returns the CPU time as a multiple of the plain
 * run's, the size of the file, the records that a killed recorder would lose at most, and the CPU seconds of two jumps.
 * The CPU time until the page has its address, and its first diagram, is a multiple of the second jump's.
 */
export async function measureLargeTrace(): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    const file = join(folder, 'story.yaml');
    const trace = join(folder, 'messages');
    writeFileSync(file, JSON.stringify(largeStory()));
    const plain = run(['run', file, '--quiet']);
    const recorded = run(['run', file, '--quiet', '--record', trace]);
    const jump = (command: string) => run(['trace', 'walk', trace, 'until 55s', command]).cpu;
    const podsSeconds = jump('get pods');
    const opening = await measureOpening(troupe, trace);
    return {
      messagesCpu: recorded.cpu / plain.cpu,
      megabytes: statSync(trace).size / 1e6,
      recordsAtRisk: largestBlockRecords(trace),
      actorSeconds: jump('actor node.node-50.kubelet'),
      podsSeconds,
      addressCpu: opening.address / podsSeconds,
      diagramCpu: opening.diagram / podsSeconds,
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function largeStory(): object {
  const manifests = Array.from({ length: 20 }, (_, i) => serviceWithPods(`app-${i}`, 50)).flat();
  const expect = [{ pods: { status: 'Running', count: 1_000 } }];
  return { name: 'many Services', cluster: { nodes: 100 }, manifests, end: '60s', expect };
}

function serviceWithPods(name: string, replicas: number): object[] {
  const labels = { app: name };
  const container = {
    name,
    image: 'nginx',
    ports: [{ containerPort: 80 }],
    readinessProbe: { tcpSocket: { port: 80 } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const selector = { matchLabels: labels };
  return [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { replicas, selector, template } },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port: 80 }] } },
  ];
}

function largestBlockRecords(path: string): number {
  const reader = new TraceReader(path);
  reader.close();
  return Math.max(...reader.index.blocks.map(({ records }) => records));
}

/** Runs all variants in turns, several times, since the speed of a machine changes. */
function compare(variants: Readonly<Record<string, readonly string[]>>): Figures {
  const ratios = new Map<string, number[]>();
  for (let round = 0; round < rounds; round++) {
    let plain: ProcessTime | undefined;
    for (const [variant, args] of Object.entries(variants)) {
      const time = run(args);
      plain ??= time;
      addRatio(ratios, variant, time.wall / plain.wall);
      addRatio(ratios, `${variant}Cpu`, time.cpu / plain.cpu);
    }
  }
  return Object.fromEntries([...ratios].map(([name, all]) => [name, median(all)]));
}

/** The time that a process took, in seconds. */
interface ProcessTime {
  readonly wall: number;
  readonly cpu: number;
}

function run(args: readonly string[]): ProcessTime {
  const { result, wallSeconds } = measure(() =>
    spawnSync(process.execPath, ['--import', reportCpu, troupe, ...args], {
      stdio: ['ignore', 'ignore', 'inherit', 'pipe'],
    }),
  );
  if (result.status !== 0) throw new Error(`troupe ${args.join(' ')} failed`);
  return { wall: wallSeconds, cpu: Number(String(result.output[3])) / 1e6 };
}

function addRatio(ratios: Map<string, number[]>, name: string, ratio: number): void {
  ratios.set(name, [...(ratios.get(name) ?? []), ratio]);
}

function median(figures: readonly number[]): number {
  return [...figures].sort((a, b) => a - b)[Math.floor(figures.length / 2)] ?? Number.NaN;
}

function bytesPerMessage(path: string): number {
  const reader = new TraceReader(path);
  const messages = reader.index.kinds.get('message.sent') ?? 0;
  reader.close();
  return statSync(path).size / messages;
}
