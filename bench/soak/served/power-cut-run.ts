/**
 * Power cuts of three control machines and one with nodes, which start again with the same commands. The cluster must
 * become whole by itself, with every acknowledged write, and without any machine that was revoked.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { seedOf, splitRandom } from '../../../engine/hash/random.ts';
import { Audit } from '../audit.ts';
import { describeDisks } from '../disk.ts';
import { names } from '../hosts.ts';
import { inTime, retry } from '../in-time.ts';
import { createNetwork } from '../machine.ts';
import { startWorkloads, untilWorkloadsAreReady } from '../workloads.ts';
import { describePowerCut, type PowerCut, planPowerCuts } from './power-cut-plan.ts';
import { ServedCluster, untilPrinted } from './served-cluster.ts';

const workers = names.workers.slice(0, 1);
const everyone = [...names.control, ...workers];
/** NATS takes a snapshot of a busy stream every two minutes. In ms. */
const snapshotWaitMs = 150_000;

/** Runs the cuts and prints the result. Returns whether nothing was wrong. */
export async function runPowerCuts(count: number, seed: string, folder: string): Promise<boolean> {
  await createNetwork();
  const ownEnds: string[] = [];
  const cluster = new ServedCluster(folder, (problem, name) => {
    // A machine that has never been admitted does not wait for a server: its address may be a typing error.
    if (/cannot be reached/.test(problem)) console.log(`  ${name} has found no server to join, and is started again`);
    else ownEnds.push(problem);
  });
  const [first, ...others] = planPowerCuts(seed, count, everyone) as [PowerCut, ...PowerCut[]];
  console.log(`1: ${describePowerCut(first)}`);
  const forming = () => pause(first.delayMs).then(() => cutAndStart(cluster, first));
  await inTime('all machines join', cluster.start(workers, forming));
  console.log(describeDisks([...cluster.machines.values()].map(({ machine }) => machine.disk)));
  await inTime('the cluster is whole', cluster.untilWhole());
  const clients = cluster.clients();
  await inTime('the workloads are created', startWorkloads(clients));
  const nats = await cluster.connect();
  const random = splitRandom(seedOf(seed), 1, 0, 0);
  const audit = new Audit({ clients, nats, hosts: everyone, random, print: (line) => console.log(`  ${line}`) });
  await audit.start();
  const revoked: string[] = [];
  const seconds: number[] = [];

  for (const [i, cut] of others.entries()) {
    console.log(`${i + 2}: ${describePowerCut(cut)}  (${new Date().toISOString().slice(11, 19)})`);
    if (cut.aim === 'join')
      revoked.push(await inTime('a machine joins', joinAndRevoke(cluster, cut, `guest-${i + 2}`)));
    else await aim(cluster, cut);
    await cutAndStart(cluster, cut);
    const startedMs = performance.now();
    await inTime('the cluster is whole', cluster.untilWhole());
    await inTime('all nodes and pods are ready', untilWorkloadsAreReady(clients, everyone.length));
    seconds.push(Math.round((performance.now() - startedMs) / 1000));
    console.log(`  whole again ${seconds.at(-1)} s after the last start`);
    audit.report([...ownEnds, ...findReadmitted(cluster, revoked)]);
  }

  await audit.finish();
  audit.report(ownEnds);
  await nats.close();
  await cluster.stop();
  const median = seconds.toSorted((a, b) => a - b)[seconds.length >> 1];
  if (median !== undefined) console.log(`whole again after ${median} s (median), ${Math.max(...seconds)} s at most`);
  const writes = `${audit.ledger.count('acknowledged')} acknowledged writes`;
  const rebuilds = `${countRebuilds(cluster)} rebuilds of the store`;
  console.log(`seed ${seed}: ${count} power cuts, ${writes}, ${rebuilds}, ${audit.problems.size} problems`);
  return audit.problems.size === 0;
}

/** Returns at the moment that a cut is aimed at. */
async function aim(cluster: ServedCluster, cut: PowerCut): Promise<void> {
  if (cut.aim === 'start') await cutAndStart(cluster, cut);
  if (cut.aim === 'snapshot') await untilSnapshot(cluster);
  await pause(cut.delayMs);
}

async function cutAndStart(cluster: ServedCluster, { machines, writtenBackShare }: PowerCut): Promise<void> {
  const hit = machines.map(({ name }) => cluster.get(name).machine);
  await Promise.all(hit.map((machine) => machine.freeze()));
  await Promise.all(hit.map((machine) => machine.losePower(writtenBackShare)));
  for (const { name, afterMs } of machines) await pause(afterMs).then(() => cluster.powerOn(name));
}

/** Cuts the power of a new machine too, while it joins. Once it has joined all the same, it is revoked. */
async function joinAndRevoke(cluster: ServedCluster, cut: PowerCut, name: string): Promise<string> {
  const token = (...args: string[]) =>
    retry(async () => (await cluster.runToken(args)).trim() || Promise.reject(new Error('no answer')));
  const line = (await token('nodes')).replace('troupe ', '');
  const { host } = await cluster.add(name, () => line, 0);
  await pause(cut.delayMs);
  await cutAndStart(cluster, { ...cut, machines: [{ name, afterMs: 0 }, ...cut.machines] });
  await untilPrinted(host, /Ctrl-C/);
  await cluster.untilWhole();
  await host.end('SIGTERM');
  cluster.machines.delete(name);
  await token('--revoke', name);
  return name;
}

function findReadmitted(cluster: ServedCluster, revoked: readonly string[]): string[] {
  return names.control.flatMap((host) => {
    const config = readFileSync(join(cluster.get(host).machine.disk.path, 'data', 'nats', 'server.conf'), 'utf8');
    return revoked.filter((name) => config.includes(`STORE-${name}"`)).map((name) => `${host} admits ${name} again`);
  });
}

/** Returns when any server has a new snapshot of a stream. */
async function untilSnapshot(cluster: ServedCluster): Promise<void> {
  const snapshots = () =>
    names.control
      .flatMap((name) => listFiles(join(cluster.get(name).machine.disk.path, 'data', 'nats', 'replica')))
      .filter((path) => /S-R3F-\w+\/snapshots\/snap\.[\d.]+$/.test(path));
  const known = new Set(snapshots());
  for (const until = performance.now() + snapshotWaitMs; performance.now() < until; await pause(200))
    if (snapshots().some((path) => !known.has(path))) return;
  console.log('  NATS has taken no snapshot');
}

function listFiles(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true, encoding: 'utf8' });
  } catch {
    // A folder was removed while it was read.
    return [];
  }
}

function countRebuilds(cluster: ServedCluster): number {
  const { output } = cluster.get(names.control[0] as string).host;
  return readFileSync(output, 'utf8').split('cannot recover their store').length - 1;
}
