/**
 * Mishaps on a cluster from join lines, one at a time. No acknowledged write may be lost, no healthy host may be fenced
 * off, and writes must go on. Each mishap is recorded under traffic, and `troupe trace why` is asked about it.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { seedOf, splitRandom } from '../../../engine/hash/random.ts';
import type { ApiClient } from '../api-client.ts';
import { Audit } from '../audit.ts';
import { describeDisks } from '../disk.ts';
import { names } from '../hosts.ts';
import { inTime } from '../in-time.ts';
import { createNetwork } from '../machine.ts';
import { startWorkloads, untilWorkloadsAreReady } from '../workloads.ts';
import { describeMishap, type Mishap, planMishaps } from './mishap-plan.ts';
import { ServedCluster, untilPrinted } from './served-cluster.ts';
import { judgeWhy } from './why-check.ts';

const everyone = [...names.control, ...names.workers];
const configMaps = '/api/v1/namespaces/default/configmaps';
const probeEveryMs = 400;
/** The longest pause of writes after the loss of a machine. */
const pauseMaxMs = 6_000;

/** Runs the mishaps and prints the result. Returns whether nothing was wrong. */
export async function runMishaps(count: number, seed: string, folder: string): Promise<boolean> {
  await createNetwork();
  const ownEnds: string[] = [];
  const cluster = new ServedCluster(folder, (problem) => ownEnds.push(problem));
  await inTime('all machines join', cluster.start(names.workers));
  console.log(describeDisks([...cluster.machines.values()].map(({ machine }) => machine.disk)));
  const clients = cluster.clients();
  await inTime('the workloads are created', startWorkloads(clients));
  const service = { metadata: { name: 'web' }, spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } };
  await clients[0]?.call('POST', '/api/v1/namespaces/default/services', service);
  const nats = await cluster.connect();
  const audit = new Audit({
    clients,
    nats,
    hosts: everyone,
    random: splitRandom(seedOf(seed), 1, 0, 0),
    print: console.log,
  });
  await audit.start();
  const untilWhole = () =>
    inTime(
      'the cluster is whole',
      untilWorkloadsAreReady(clients, everyone.length).then(() => cluster.untilWhole()),
    );
  let servers = await untilWhole();
  const done: Mishap[] = [];

  for (const [i, drawn] of planMishaps(seed, count, names.control, names.workers).entries()) {
    // A machine with only nodes needs no other link than that to its server.
    const mishap =
      drawn.other && names.workers.includes(drawn.machine)
        ? { ...drawn, other: servers.get(drawn.machine) ?? '' }
        : drawn;
    const text = `${i + 1}: ${describeMishap(mishap)}`;
    done.push(mishap);
    const healthy = everyone.filter((name) => name !== mishap.machine || !isLossOfMachine(mishap));
    const fences = healthy.map((name) => countFences(cluster, name));
    const recorder = cluster.startCommand(`record-${i + 1}`, [
      'trace',
      'record',
      '-o',
      join(folder, `${i + 1}.troupe`),
    ]);
    const sender = healthy.findLast((name) => names.control.includes(name)) as string;
    const traffic = cluster.startCommand(`traffic-${i + 1}`, [
      'cluster',
      'traffic',
      'http://web/',
      '--rate',
      '10/s',
      '--timeout',
      '1s',
      '--host',
      sender,
    ]);
    for (const name of everyone)
      await inTime('all hosts record', untilPrinted(recorder, new RegExp(`host ${name} records`)));
    await inTime('the traffic flows', untilPrinted(traffic, /%/));

    console.log(`${new Date().toISOString().slice(11, 19)}  ${text}`);
    const end = await cluster.begin(mishap);
    const surviving = clients.filter((_, n) => healthy.includes(names.control[n] ?? ''));
    const pausesMs = await Promise.all(surviving.map((client) => longestPause(client, mishap.seconds * 1000)));
    await end();
    const endedMs = performance.now();
    servers = await untilWhole();
    console.log(
      `  writes paused for ${pausesMs.map(formatSeconds).join(', ')}; whole again ${formatSeconds(performance.now() - endedMs)} after its end`,
    );
    await Promise.all([traffic.end('SIGTERM'), recorder.end('SIGTERM')]);
    const fenced = healthy.filter((name, n) => countFences(cluster, name) !== fences[n]);
    audit.report([...ownEnds, ...fenced.map((name) => `the healthy host ${name} was fenced off in ${text}`)]);
    if (isLossOfMachine(mishap) && Math.min(...pausesMs) > pauseMaxMs)
      audit.report([`writes paused for too long in ${text}`]);
  }

  await audit.finish();
  await nats.close();
  await cluster.stop();
  audit.report(await askWhy(cluster, done, folder));
  console.log(
    `seed ${seed}: ${count} mishaps, ${audit.ledger.count('acknowledged')} acknowledged writes, ${audit.problems.size} problems`,
  );
  return audit.problems.size === 0;
}

/** Asks why each recorded mishap has cost requests or writes, and prints the score. Returns the wrong answers. */
async function askWhy(cluster: ServedCluster, mishaps: readonly Mishap[], folder: string): Promise<string[]> {
  const answers = [];
  for (const [i, mishap] of mishaps.entries()) {
    const text = await cluster.run(['trace', 'why', '--all', join(folder, `${i + 1}.troupe`)]);
    answers.push({ number: i + 1, text, verdict: judgeWhy(text, mishap, everyone) });
  }
  for (const [verdict, all] of Map.groupBy(answers, (one) => one.verdict))
    console.log(`why, ${verdict}: ${all.length} (${all.map(({ number }) => number).join(', ')})`);
  return answers.filter(({ verdict }) => verdict === 'wrong').map(({ number, text }) => `why in ${number}:\n${text}`);
}

function isLossOfMachine({ kind }: Mishap): boolean {
  return kind !== 'cut' && kind !== 'freeze-nats';
}

function countFences(cluster: ServedCluster, name: string): number {
  return readFileSync(cluster.get(name).host.output, 'utf8').split('cut off from the other hosts').length;
}

/** Keeps starting writes on an API server for a while. Returns the longest time in which none was acknowledged. */
async function longestPause(client: ApiClient, forMs: number): Promise<number> {
  const times = [performance.now()];
  const untilMs = performance.now() + forMs;
  while (performance.now() < untilMs) {
    const write = client.call('POST', configMaps, { metadata: { generateName: 'probe-' } });
    write.then(
      () => times.push(performance.now()),
      () => {},
    );
    await pause(probeEveryMs);
  }
  return Math.max(...times.map((atMs, i) => (times[i + 1] ?? untilMs) - atMs));
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
