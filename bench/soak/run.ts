/** One soak: starts the cluster and its clients, carries out the plan, and prints the result. */

import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { findServerProgram } from '../../deploy/join/server-process.ts';
import { seedOf, splitRandom } from '../../engine/hash/random.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { ApiClient } from './api-client.ts';
import { Audit } from './audit.ts';
import { describeDisks } from './disk.ts';
import { carryOut } from './faults.ts';
import { createHosts, names, natsUrls, type SoakHost } from './hosts.ts';
import { inTime } from './in-time.ts';
import { createNetwork } from './machine.ts';
import { planFaults } from './plan.ts';
import { SoakRecorder } from './recorder.ts';
import { printResult } from './result.ts';
import { processorSeconds, UsageLog } from './usage.ts';
import { startWorkloads, untilWorkloadsAreReady } from './workloads.ts';

/** The options of a soak. */
export interface SoakOptions {
  readonly minutes: number;
  readonly seed: string;
  readonly folder: string;
}

const nodesPerHost = 2;

/** Runs the soak and prints its result. Returns whether nothing was wrong. */
export async function runSoak({ minutes, seed, folder }: SoakOptions): Promise<boolean> {
  const startedMs = performance.now();
  const print = (line: string) => console.log(`${formatTime(performance.now() - startedMs)}  ${line}`);
  const random = splitRandom(seedOf(seed), 1, 0, 0);
  const machines = [...names.control, ...names.workers];
  const spared = machines[random.below(machines.length)] as string;
  const plan = planFaults(seed, minutes, { ...names, spared });
  print(`seed ${seed}, ${minutes} minutes, ${plan.length} faults; the host of ${spared} runs until the last minute`);

  await createNetwork();
  const ownEnds: string[] = [];
  const hosts = await createHosts(folder, {
    nodes: nodesPerHost,
    onEnd: (program, how) => {
      ownEnds.push(`${program.output} (${how})`);
      print(`${program.output} has ended by itself (${how}):\n${program.tail()}`);
    },
  });
  const ofNats = findServerProgram().syncsWrites ? '' : '; this NATS cannot sync each write, so its store is spared';
  print(describeDisks(hosts.map(({ machine }) => machine.disk)) + ofNats);
  const usage = new UsageLog(hosts);
  const clients = await inTime('all API servers listen', startCluster(hosts));
  const untilReady = () =>
    inTime('all nodes and pods are ready', untilWorkloadsAreReady(clients, nodesPerHost * names.workers.length));
  await inTime('the workloads are created', startWorkloads(clients));
  await untilReady();
  print('the cluster is ready');

  const recorder = new SoakRecorder(folder, natsUrls(hosts));
  await inTime('all hosts record', recorder.start(machines));
  const nats = await connectNats({ servers: natsUrls(hosts), name: 'soak' });
  const audit = new Audit({ clients, nats, hosts: machines, random, print });
  usage.begin();
  await audit.start();
  const faults = await carryOut(plan, hosts, print);
  const healedMs = performance.now();
  await untilReady();
  const recoverySeconds = (performance.now() - healedMs) / 1000;
  print('all nodes and pods are ready again');
  await audit.finish();
  const recording = await inTime('the recording is written and fetched', recorder.finish());
  audit.report(recording.problems);
  usage.end();

  await nats.close();
  for (const client of clients) client.close();
  for (const { host } of hosts) await host.end('SIGTERM');
  for (const { nats } of hosts) await nats?.end('SIGTERM');
  const cores = (processorSeconds() * 1000) / (performance.now() - startedMs);
  printResult({ seed, audit, recording, faults, recoverySeconds, usage, cores, ownEnds });
  return audit.problems.size === 0;
}

/** Starts all programs. Returns a client for each API server. */
async function startCluster(hosts: readonly SoakHost[]): Promise<ApiClient[]> {
  for (const { nats } of hosts) nats?.start();
  const control = hosts.filter(({ nats }) => nats !== undefined);
  for (const { host } of control) host.start();
  while (!control.every(({ kubeconfig }) => existsSync(kubeconfig))) await pause(500);
  for (const { host } of hosts) host.start();
  return control.map(({ kubeconfig }) => new ApiClient(kubeconfig));
}

function formatTime(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  return [seconds / 3600, (seconds / 60) % 60, seconds % 60]
    .map((part) => String(Math.floor(part)).padStart(2, '0'))
    .join(':');
}
