/**
 * Measures one scenario on this machine, in a network namespace of its own: `main.ts` starts it with `unshare --net`.
 *
 * The argument is the scenario as JSON, with the times at which to send. It prints the response times as JSON.
 */

import { type ChildProcess, execFileSync, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent, get } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { latencyBucket, quantileMs } from '../../../protocol/latency-buckets.ts';
import { type ResponseTimes, type Scenario, timeoutMs } from '../scenario.ts';
import { ControlGroup } from './control-group.ts';

const scenario = JSON.parse(process.argv[2] ?? '') as Scenario & { sendTimes: readonly number[] };
const agent = scenario.keepsConnections ? new Agent({ keepAlive: true, maxFreeSockets: 500 }) : false;
/** The group of the whole measurement. By its weight, other programs of this machine hardly disturb it. */
const measurement = ControlGroup.root.make(`troupe-${process.pid}`);
const clients = measurement.make('clients');
/** The groups of the programs, with these. */
const programs = new Map<ControlGroup, readonly ChildProcess[]>();

function place(group: ControlGroup, children: readonly ChildProcess[]): void {
  programs.set(group, children);
  for (const { pid } of children) group.add(pid as number);
}

/** Starts the server and its neighbour. Returns the server and its port. */
async function startPrograms(): Promise<{ server: ChildProcess; port: number }> {
  const { cpuMs, threads, requestMilli = 1000, limitMilli, neighbour } = scenario;
  const server = fork(join(import.meta.dirname, 'server.ts'), [String(cpuMs), String(threads)]);
  const [port] = (await once(server, 'message')) as [number];
  place(measurement.makeContainer('server', requestMilli, limitMilli), [server]);
  if (neighbour !== undefined) {
    const busy = Array.from({ length: neighbour.threads }, () => spawn(process.execPath, ['-e', 'for (;;);']));
    place(measurement.makeContainer('neighbour', neighbour.requestMilli), busy);
  }
  return { server, port };
}

/** Returns the processor time that the server has used, in ms. */
async function usedMs(server: ChildProcess): Promise<number> {
  const answer = once(server, 'message');
  server.send('usage');
  const [{ user, system }] = (await answer) as [NodeJS.CpuUsage];
  return (user + system) / 1000;
}

/** Ends all programs, and removes their groups. */
async function clean(): Promise<void> {
  const children = [...programs.values()].flat();
  for (const child of children) child.kill('SIGKILL');
  await Promise.all(children.map((child) => once(child, 'exit')));
  await sleep(100);
  ControlGroup.root.add(process.pid);
  for (const group of [...programs.keys(), clients, measurement]) group.remove();
}

/** Sends one request. Returns its response time in ms, or undefined if it fails. */
function send(port: number): Promise<number | undefined> {
  const start = performance.now();
  return new Promise((resolve) => {
    const request = get({ host: '127.0.0.1', port, agent }, (response) => {
      response.resume();
      response.on('end', () => resolve(performance.now() - start));
    });
    const timer = setTimeout(() => request.destroy(), timeoutMs);
    request.on('close', () => {
      clearTimeout(timer);
      resolve(undefined);
    });
    request.on('error', () => resolve(undefined));
  });
}

/** Sends each request at its time, whether earlier ones have ended or not. */
async function sendAll(port: number): Promise<(number | undefined)[]> {
  const sent: Promise<number | undefined>[] = [];
  const startMs = performance.now();
  for (const ms of scenario.sendTimes) {
    const waitMs = startMs + ms - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    sent.push(send(port));
  }
  return Promise.all(sent);
}

function summarize(times: readonly (number | undefined)[]): ResponseTimes {
  const buckets: Record<number, number> = {};
  for (const ms of times) {
    if (ms === undefined) continue;
    const bucket = latencyBucket(ms);
    buckets[bucket] = (buckets[bucket] ?? 0) + 1;
  }
  const quantile = (share: number) => Number(quantileMs(buckets, share).toFixed(1));
  const failed = times.filter((ms) => ms === undefined).length;
  return { requests: times.length, failed, p50: quantile(0.5), p90: quantile(0.9), p99: quantile(0.99) };
}

execFileSync('ip', ['link', 'set', 'lo', 'up']);
clients.add(process.pid);
try {
  const { server, port } = await startPrograms();
  if (scenario.loss !== undefined) {
    const lose = ['-m', 'statistic', '--mode', 'random', '--probability', String(scenario.loss), '-j', 'DROP'];
    execFileSync('iptables', ['-A', 'INPUT', ...lose]);
  }
  const before = await usedMs(server);
  const times = await sendAll(port);
  const cpuMs = Number((((await usedMs(server)) - before) / times.length).toFixed(2));
  process.stdout.write(`${JSON.stringify({ cpuMs, ...summarize(times) })}\n`);
} finally {
  await clean();
}
process.exit();
