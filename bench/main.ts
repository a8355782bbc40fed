/** The command `npm run bench`: measures each row in a process of its own, and prints the figures of docs/reference/performance.md. */

import { spawnSync } from 'node:child_process';
import { cpus, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { heapOptions, stopPretenuring } from '../deploy/heap-limit.ts';
import { benchmarks } from './benchmarks.ts';
import { flightCases, measureFlightRecorder } from './flight-recorder.ts';
import { printScaleOut } from './nats/scale-out.ts';
import { printPeer } from './peer/main.ts';
import { judgePullRequests } from './pull-requests/main.ts';
import { measureQuietDay } from './quiet-day.ts';
import { type Figures, measure } from './shared/measure.ts';
import { soak } from './soak/main.ts';
import { startEmpty, startPods } from './whole-cluster.ts';

type RowName = keyof typeof benchmarks;

/** Runs one row in a new process, so that the heap and the compiled code of other rows do not influence it. */
function runAlone(row: RowName | 'growth', size = ''): Figures {
  process.stderr.write(`measuring ${row} ${size} ...\n`);
  const child = spawnSync(process.execPath, [...heapOptions(), fileURLToPath(import.meta.url), row, size], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (child.status !== 0) throw new Error(`the row "${row}" failed`);
  return JSON.parse(child.stdout) as Figures;
}

const wholeNumber = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const hundredths = new Intl.NumberFormat('en-US', { maximumFractionDigits: 2 });
const tenths = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 });

function formatFigure(figures: Figures, name: string, format = wholeNumber): string {
  return format.format(figures[name] ?? Number.NaN);
}

function clusterLines(title: string, figures: Figures): [string, string][] {
  return [
    [`${title}, empty to all Ready: wall time`, `${formatFigure(figures, 'wallSeconds', tenths)} s`],
    ['… virtual time', `${formatFigure(figures, 'virtualSeconds')} s`],
    ['… peak memory of the process', `${formatFigure(figures, 'peakMiB')} MiB`],
    ['… messages', `${formatFigure(figures, 'messages')} (${formatFigure(figures, 'messagesPerSecond')} a second)`],
    ['the same cluster at rest: simulated seconds a second', formatFigure(figures, 'restSecondsPerSecond')],
  ];
}

function servingLines(figures: Figures, busy: Figures): [string, string][] {
  const multiple = (busy.processorMsPerRequest ?? Number.NaN) / (figures.processorMsPerRequest ?? Number.NaN);
  return [
    ['… serving 3,000 requests a (simulated) second: messages a second', formatFigure(figures, 'messagesPerSecond')],
    [
      '… requests served, by way of DNS, Service, node, pod and program',
      `${formatFigure(figures, 'requestsPerSecond')} a second`,
    ],
    [
      '… on nodes whose CPUs are busy for half of the time: processor time of a request',
      `${hundredths.format(multiple)} × the above`,
    ],
  ];
}

function httpsLines(requests: Figures, watches: Figures, start: Figures): [string, string][] {
  return [
    [
      'creates a second over HTTPS, 64 in flight from one client process: HTTP/2, one connection',
      formatFigure(requests, 'createsPerSecond'),
    ],
    ['… gets a second', formatFigure(requests, 'getsPerSecond')],
    ['… HTTP/1.1, 64 connections: creates a second', formatFigure(requests, 'http1CreatesPerSecond')],
    ['… gets a second', formatFigure(requests, 'http1GetsPerSecond')],
    [
      '… a list of 10,000 pods',
      `${formatFigure(requests, 'listSeconds', hundredths)} s (${formatFigure(requests, 'listMiB')} MiB)`,
    ],
    [
      '1,000 watches of one kind, 100 writes a second: events that reach them',
      `${formatFigure(watches, 'eventsPerSecond')} a second, ${formatFigure(watches, 'lost')} lost, the last ${formatFigure(watches, 'lagSeconds', hundredths)} s late`,
    ],
    ['troupe up --nodes 1000: until all are Ready', `${formatFigure(start, 'readySeconds', tenths)} s`],
  ];
}

function natsLines(figures: Figures): [string, string][] {
  const share = wholeNumber.format(100 * (figures.share ?? Number.NaN));
  return [
    [
      'messages a second between two actors of two processes, over NATS',
      `${formatFigure(figures, 'perSecond')} (a bare publisher and subscriber: ${formatFigure(figures, 'barePerSecond')}; ${share} % of it)`,
    ],
    [
      '… a question and its answer, at the median',
      `${formatFigure(figures, 'answerMs', hundredths)} ms (bare: ${formatFigure(figures, 'bareMs', hundredths)} ms; ${formatFigure(figures, 'multiple', hundredths)} × it)`,
    ],
  ];
}

function hostLines(figures: Figures): [string, string][] {
  return [
    [
      'two hosts with 500 nodes each, from the first process until all are Ready',
      `${formatFigure(figures, 'readySeconds', tenths)} s`,
    ],
    [
      'two hosts with 1,000 nodes each, at rest: all they need of a core, NATS with them',
      `${formatFigure(figures, 'cores', hundredths)} (NATS ${formatFigure(figures, 'natsCores', hundredths)})`,
    ],
  ];
}

function traceLines(figures: Figures): [string, string][] {
  const times = (variant: string) =>
    `${formatFigure(figures, variant, hundredths)} × (processor: ${formatFigure(figures, `${variant}Cpu`, hundredths)} ×)`;
  return [
    ['the guestbook story recorded at level inputs: wall time of the plain run', times('inputs')],
    ['… at level messages', times('messages')],
    ['… at level full', times('full')],
    ['… played again from its trace, every message compared', times('rerun')],
    ['… every actor replayed by itself', times('replay')],
    ['… its trace at level messages', `${formatFigure(figures, 'bytesPerMessage', tenths)} bytes a message`],
  ];
}

function trialLines(figures: Figures): [string, string][] {
  const line = (story: string) =>
    `${formatFigure(figures, `${story}Seconds`, hundredths)} s (${formatFigure(figures, `${story}Speed`)} × as fast as the clock)`;
  return [
    ['a seed of the guestbook story in a lab, on one core', line('guestbook')],
    ['… of 100 nodes that start and rest for 5 minutes', line('nodes')],
  ];
}

function tabLines(figures: Figures): [string, string][] {
  return [
    [
      'the guestbook in the worker of a browser tab: processor time until its first pod',
      `${formatFigure(figures, 'firstPodSeconds', hundredths)} s`,
    ],
    ['… as fast as the clock, with a core to itself', `${formatFigure(figures, 'speed')} ×`],
  ];
}

function workerLines(figures: Figures): [string, string][] {
  return [
    [
      'a lab on two workers with one core each: as fast as on one of them',
      `${formatFigure(figures, 'speedup', hundredths)} ×`,
    ],
  ];
}

function pageLines(figures: Figures): [string, string][] {
  const times = (row: string) =>
    `${formatFigure(figures, `${row}Closed`, hundredths)} × closed, ${formatFigure(figures, `${row}Open`, hundredths)} × open`;
  return [
    ['100 nodes start 3,000 pods with a page: time of the same run without one', times('small')],
    ['… they serve 3,000 requests a second', times('serving')],
    ['… troupe up --nodes 1000, until all are Ready', `${formatFigure(figures, 'startClosed', hundredths)} × closed`],
  ];
}

function makeTable(): string {
  const [stepper, pair, etcd] = [runAlone('stepper'), runAlone('pair'), runAlone('etcd')];
  const ratio = (a: string, b: string, figures: Figures) => tenths.format((figures[a] ?? 0) / (figures[b] ?? 1));
  const lines: [string, string][] = [
    ['transitions a second, compiled tables', formatFigure(stepper, 'compiledPerSecond')],
    [
      "… XState's own interpreter",
      `${formatFigure(stepper, 'xstatePerSecond')} (compiled: ${ratio('compiledPerSecond', 'xstatePerSecond', stepper)} ×)`,
    ],
    ['messages a second between two empty actors', formatFigure(pair, 'perSecond')],
    ['… with the fingerprint', formatFigure(pair, 'printedPerSecond')],
    [
      '… the floor: a queue and a map look-up',
      `${formatFigure(pair, 'floorPerSecond')} (${ratio('floorPerSecond', 'perSecond', pair)} × the above)`,
    ],
    ['transactions a second, etcd with one member', formatFigure(etcd, 'onePerSecond')],
    [
      '… with three members',
      `${formatFigure(etcd, 'threePerSecond')} (one: ${ratio('onePerSecond', 'threePerSecond', etcd)} ×)`,
    ],
    ...clusterLines('100 nodes, 3,000 pods', runAlone('small')),
    ...servingLines(runAlone('serving'), runAlone('busy')),
    ...clusterLines('1,000 nodes, 30,000 pods', runAlone('large')),
    ...httpsLines(runAlone('requests'), runAlone('watches'), runAlone('start')),
    ...natsLines(runAlone('wire')),
    ...hostLines(runAlone('hosts')),
    ...traceLines(runAlone('traces')),
    ...trialLines(runAlone('trials')),
    [
      'five variants that differ after minute 10 of 12: as fast as from the start',
      `${formatFigure(runAlone('variants'), 'speedup', hundredths)} ×`,
    ],
    ...workerLines(runAlone('workers')),
    ...pageLines(runAlone('page')),
    ...tabLines(runAlone('tab')),
  ];
  return ['| what | measured |', '|---|---|', ...lines.map(([what, measured]) => `| ${what} | ${measured} |`)].join(
    '\n',
  );
}

/** Prints the table of growing clusters, line by line: the largest takes a quarter of an hour. */
function printGrowth(): void {
  console.log('| nodes | pods | wall time | … for a pod | virtual time | peak memory | messages for a pod |');
  console.log('|---|---|---|---|---|---|---|');
  for (const nodes of growingSizes) {
    const figures = runAlone('growth', String(nodes));
    const { pods = 0, wallSeconds = 0, messages = 0 } = figures;
    const cells = [
      formatFigure(figures, 'nodes'),
      formatFigure(figures, 'pods'),
      `${formatFigure(figures, 'wallSeconds')} s`,
      `${tenths.format((wallSeconds * 1000) / pods)} ms`,
      `${formatFigure(figures, 'virtualSeconds')} s`,
      `${formatFigure(figures, 'peakMiB')} MiB`,
      wholeNumber.format(messages / pods),
    ];
    console.log(`| ${cells.join(' | ')} |`);
  }
}

/** The sizes of the clusters, in nodes: up to the most that Kubernetes supports, with 150,000 pods. */
const growingSizes = [100, 300, 1000, 2000, 5000];
const podsPerNode = 30;
/** As in Kubernetes's own scalability tests: with the defaults, controllers make 20 pods a second. */
const clientRate = { 'kube-api-qps': 100, 'kube-api-burst': 100 };

/** Measures a cluster of this many nodes, from empty machines until all its pods are Ready. */
function measureGrowth(nodes: number): Figures {
  const size = { nodes, pods: nodes * podsPerNode };
  const { result, wallSeconds, processorSeconds, peakMiB } = measure(() => {
    const cluster = startEmpty(size, {}, { 'kube-controller-manager': clientRate, 'kube-scheduler': clientRate });
    const virtualSeconds = startPods(cluster, size);
    return { virtualSeconds, messages: cluster.engine.statistics.messages };
  });
  return { ...size, ...result, wallSeconds, processorSeconds, peakMiB };
}

// As in `troupe run`, `up`, `host` and the workers of a lab.
stopPretenuring();

const [, , requestedRow, requestedSize = ''] = process.argv;
if (requestedRow === 'growth') {
  if (requestedSize === '') printGrowth();
  else process.stdout.write(JSON.stringify(measureGrowth(Number(requestedSize))));
} else if (requestedRow === 'scale-out') {
  await printScaleOut(requestedSize === '' ? undefined : requestedSize.split(',').map(Number));
} else if (requestedRow === 'flight') {
  const seconds = process.argv[4] === undefined ? undefined : Number(process.argv[4]);
  for (const name of requestedSize === '' ? Object.keys(flightCases) : [requestedSize])
    console.log(name, JSON.stringify(await measureFlightRecorder(name, seconds)));
} else if (requestedRow === 'quiet-day') {
  console.log(JSON.stringify(measureQuietDay(Number(requestedSize || 24), process.argv[4])));
} else if (requestedRow === 'pull-requests') {
  process.exitCode = await judgePullRequests(requestedSize);
} else if (requestedRow === 'peer') {
  process.exitCode = await printPeer(process.argv.slice(3));
} else if (requestedRow === 'soak') {
  process.exitCode = await soak(process.argv.slice(3));
} else if (requestedRow !== undefined && requestedRow in benchmarks) {
  process.stdout.write(JSON.stringify(await benchmarks[requestedRow as RowName]()));
} else if (requestedRow !== undefined) {
  process.stderr.write(
    `there is no row "${requestedRow}"; rows: ${[...Object.keys(benchmarks), 'growth', 'scale-out', 'flight', 'quiet-day', 'peer', 'pull-requests', 'soak'].join(', ')}\n`,
  );
  process.exitCode = 2;
} else {
  const [cpu] = cpus();
  const memory = `${wholeNumber.format(totalmem() / 2 ** 30)} GiB`;
  console.log(`${cpu?.model ?? 'unknown processor'}, ${cpus().length} cores, ${memory}, Node ${process.version}\n`);
  console.log(makeTable());
}
