/**
 * Measures one scenario with a real proxy, in a network namespace of its own: `main.ts` starts it with `unshare --net`.
 *
 * The argument is the scenario as JSON. It prints the figures as JSON.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { figuresOf, type PodStep, type ProxyScenario, patienceMs, requestTimes } from '../proxy-scenario.ts';
import { proxyPort, realProxies } from './proxy-programs.ts';

const scenario = JSON.parse(process.argv[2] ?? '') as ProxyScenario;
const addressOf = (pod: number) => `127.0.1.${pod + 1}`;

/** Sends one request on a new connection. Returns whether it succeeds in time. */
function send(): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { host: '127.0.0.1', port: proxyPort, agent: false, signal: AbortSignal.timeout(patienceMs) };
    get(options, (response) => resolve(response.resume().statusCode === 200)).on('error', () => resolve(false));
  });
}

// The proxy inherits this. It needs little processor time, but must get it within the 50 ms between two steps.
setPriority(-20);
execFileSync('ip', ['link', 'set', 'lo', 'up']);
const servers = Array.from({ length: Math.max(scenario.pods, ...scenario.steps.map(({ pod }) => pod + 1)) }, (_, pod) =>
  createServer({ keepAliveTimeout: 600_000 }, (_request, response) => {
    setTimeout(() => response.end('ok'), 5);
  }).listen(80, addressOf(pod)),
);
const ready = new Set(Array.from({ length: scenario.pods }, (_, pod) => addressOf(pod)));
const folder = mkdtempSync(join(tmpdir(), 'troupe-proxy-'));
const proxy = await realProxies[scenario.product](folder);

function play({ pod, does }: PodStep): void {
  const address = addressOf(pod);
  if (does === 'die') {
    for (const side of ['-s', '-d']) execFileSync('iptables', ['-A', 'INPUT', side, address, '-j', 'DROP']);
    return;
  }
  // `close` alone leaves a busy connection open, and the proxy would go on using it.
  if (does === 'terminate') servers[pod]?.close().closeAllConnections();
  if (does === 'join') ready.add(address);
  else ready.delete(address);
  proxy.update([...ready]);
}

try {
  proxy.update([...ready]);
  await sleep(6000);
  if (!(await send())) throw new Error(`${scenario.product} does not pass requests on`);
  for (const step of scenario.steps) setTimeout(() => play(step), step.atMs);
  const results = await Promise.all(
    requestTimes(scenario).map(async (ms) => ((await sleep(ms).then(send)) ? [] : [ms])),
  );
  process.stdout.write(`${JSON.stringify(figuresOf(scenario, results.flat()))}\n`);
} finally {
  proxy.process.kill('SIGTERM');
  if (proxy.process.exitCode === null) await once(proxy.process, 'exit');
  rmSync(folder, { recursive: true });
}
process.exit();
