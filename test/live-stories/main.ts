/**
 * The command `npm run check:hosts`: plays the shipped experiments and outages on three hosts with a NATS cluster, and
 * compares each verdict with that of virtual time.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { startServerCluster, waitUntilHealthy } from '../../engine/nats/testing/server.ts';
import { loadStory } from '../../story/load-story.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { experimentNames, findStory } from '../../story/shipped-experiments.ts';
import { controlPlaneOf } from '../../story/story-cluster.ts';
import { StoryCluster } from './story-cluster.ts';
import { formatTally, type StoryComparison, tallyOf } from './tally.ts';

// npm run check:hosts -- [NAME…] [--speed 5] [--rate 1500] [--minutes 30] [--parallel 3] [--output FOLDER]
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    /** The highest speed. A story gets a lower one if the hosts would have more than `rate` messages a second. */
    speed: { type: 'string', default: '5' },
    rate: { type: 'string', default: '1500' },
    /** A story that would take longer is not run. */
    minutes: { type: 'string', default: '30' },
    /** The hosts mostly wait, so several stories play at once. */
    parallel: { type: 'string', default: '3' },
    /** Gets the output of each run and its hosts. */
    output: { type: 'string' },
  },
});

/** Returns what a live run has judged differently. */
function differences(virtual: RunOutcome, live: RunOutcome): string[] {
  const holdsIn = ({ verdicts }: RunOutcome, text: string) => verdicts.find(({ expected }) => expected === text)?.holds;
  const invariantsOf = ({ invariants }: RunOutcome) => invariants?.violations.map(({ invariant }) => invariant) ?? [];
  const found = [
    ...(live.stop !== undefined && virtual.stop === undefined ? [`stopped: ${live.stop.what}`] : []),
    ...live.verdicts
      .filter(({ expected, holds }) => holdsIn(virtual, expected) !== holds)
      .map(({ expected, holds, seen }) => `${holds ? 'holds' : 'fails'}: ${expected}: ${seen}`),
    ...(live.invariants?.violations ?? [])
      .filter(({ invariant }) => !invariantsOf(virtual).includes(invariant))
      .slice(0, 1)
      .map(({ invariant, what }) => `${invariant}: ${what}`),
  ];
  return found.length === 0 && live.passed !== virtual.passed ? [live.passed ? 'passed' : 'failed'] : found;
}

/** Gives `use` a cluster, and ends its processes afterwards, or when this command is interrupted. */
async function withCluster<T>(use: (cluster: StoryCluster) => Promise<T>): Promise<T> {
  const cluster = new StoryCluster();
  const stop = () => void cluster.stop().then(() => process.exit(130));
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, stop);
  try {
    return await use(cluster);
  } finally {
    await cluster.stop();
    for (const signal of ['SIGINT', 'SIGTERM']) process.off(signal, stop);
  }
}

function playOnHosts(name: string, masters: number, speed: number) {
  return withCluster(async (cluster) => {
    const file = findStory(name);
    await cluster.startHosts(file, name, urls, masters);
    await cluster.on('cluster', 'speed', String(speed)).ended;
    const run = cluster.on('run', file, '--json', '--keep');
    const live = await run.outcome();
    const outputs = [run, ...cluster.hosts].map(({ output }) => output);
    if (values.output !== undefined) writeFileSync(join(values.output, `${name}.log`), outputs.join('\n'));
    return { live, output: run.output };
  });
}

async function compare(name: string): Promise<StoryComparison> {
  const file = findStory(name);
  const virtual = await withCluster((cluster) => cluster.troupe('run', file, '--json').outcome());
  if (virtual === undefined) return ['not run', 'it has no outcome in virtual time'];
  const perSecond = (virtual.messages / virtual.virtualMs) * 1000;
  const speed = Math.max(1, Math.min(Number(values.speed), Math.floor(Number(values.rate) / perSecond)));
  const minutes = virtual.virtualMs / speed / 60_000;
  if (minutes > Number(values.minutes))
    return ['not run', `it would take ${Math.ceil(minutes)} minutes at speed ${speed}`];
  const { dns, ...replicas } = controlPlaneOf(loadStory([file]).story.cluster);
  const masters = Math.max(...Object.values(replicas));
  if (masters > 3) return ['does not fit', `its control plane needs ${masters} hosts`];
  const { live, output } = await playOnHosts(name, masters, speed);
  if (live === undefined) return [output.includes('fix: ') ? 'does not fit' : 'differs', output.trim()];
  const found = differences(virtual, live);
  const facts = `${live.passed ? 'passed' : 'failed'} at speed ${speed}, lag ${live.live?.lagMs} ms`;
  return [found.length === 0 ? 'same verdict' : 'differs', [facts, ...found].join('; ')];
}

function print(list: string, name: string, detail: string): void {
  process.stdout.write(`${list.padEnd(13)} ${name.padEnd(22)} ${detail}\n`);
}

if (values.output !== undefined) mkdirSync(values.output, { recursive: true });
const servers = await startServerCluster(3, { jetstream: true });
await waitUntilHealthy(servers);
const urls = servers.map(({ url }) => url);
const names = positionals.length > 0 ? positionals : experimentNames();
const results: StoryComparison[] = [];
const work = async () => {
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const result = await compare(name).catch((error): StoryComparison => ['differs', error.message]);
    const [list, detail] = result;
    results.push(result);
    print(list, name, detail);
  }
};
await Promise.all(Array.from({ length: Number(values.parallel) }, work));
await Promise.all(servers.map((server) => server.dispose()));
process.stdout.write(`${formatTally(results)}\n`);
handOverFigures(tallyOf(results));
process.exitCode = results.some(([list]) => list === 'differs') ? 1 : 0;
