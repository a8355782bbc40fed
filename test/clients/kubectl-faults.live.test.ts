/**
 * Goal: kubectl shows the effects of every fault that `troupe fault` injects, and the recovery after it heals.
 *
 * Method: a live cluster runs twenty times as fast as real time. The command line runs in this process, kubectl in its
 * own.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { runTroupe } from '../../cli/troupe.ts';
import { LiveCluster } from './live-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-faults-'));
/** ms before a command is repeated: it takes the processor from the cluster. */
const pollIntervalMs = 200;
let cluster: LiveCluster;
let out = '';
let err = '';
const stateHome = process.env.XDG_STATE_HOME;

beforeAll(async () => {
  // A state folder of its own keeps the commands away from clusters of other tests.
  process.env.XDG_STATE_HOME = folder;
  cluster = await LiveCluster.start({ nodes: 3, speed: 20 });
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
  if (stateHome === undefined) delete process.env.XDG_STATE_HOME;
  else process.env.XDG_STATE_HOME = stateHome;
});
beforeEach(() => {
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    out += String(text);
    return true;
  });
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    err += String(text);
    return true;
  });
});
afterEach(async () => {
  await runFaultCommand('heal --all');
  vi.restoreAllMocks();
});

/** Runs `troupe fault` and returns its exit code and output. */
async function runFaultCommand(line: string): Promise<{ code: number; out: string; err: string }> {
  out = '';
  err = '';
  const code = await runTroupe(['fault', ...line.split(' ')]);
  return { code, out, err };
}

/** Runs a kubectl command again and again until its output matches. */
async function untilPrinted(line: string, pattern: RegExp): Promise<string> {
  for (;;) {
    const output = await cluster.run(line);
    if (pattern.test(output)) return output;
    await pause(pollIntervalMs);
  }
}

const nodes = 'get nodes --no-headers';

test('a node that is cut off becomes NotReady, and Ready again after the cut is healed', async () => {
  const cut = await runFaultCommand('cut node-3 --forever');
  expect(cut).toMatchObject({ code: 0 });
  expect(cut.out).toMatch(/^cut node-3 and everything {2}cut-[0-9a-f]{6} {2}until it is healed\n$/);
  expect(await untilPrinted(nodes, /node-3 +NotReady/)).toMatch(/node-1 +Ready/);
  const id = /cut-[0-9a-f]+/.exec(cut.out)?.[0] ?? '';
  const { out } = await runFaultCommand('list');
  expect(out).toMatch(
    new RegExp(`${id} +cut node-3 and everything +when healed +[1-9]\\d* +1/1 +troupe fault, process`),
  );
  expect((await runFaultCommand(`heal ${id}`)).out).toMatch(
    new RegExp(`^healed {2}cut node-3 and everything {2}${id} {2}touched \\d+\n$`),
  );
  await untilPrinted(nodes, /node-3 +Ready/);
  expect((await runFaultCommand('list')).out).toBe('no active faults\n');
});

test('a cut ends by itself after its duration', async () => {
  await runFaultCommand('cut node-2 node-1 --for 1s');
  await runFaultCommand('cut node-2 --for 90s');
  await untilPrinted(nodes, /node-2 +NotReady/);
  await untilPrinted(nodes, /node-2 +Ready/);
  expect((await runFaultCommand('list')).out).toBe('no active faults\n');
});

test('a scheduler that is killed is restarted and schedules pods again', async () => {
  const crash = await runFaultCommand('crash master.scheduler.0');
  expect(crash).toMatchObject({ code: 0, out: 'crash master.scheduler.0: c.master.scheduler.0\n' });
  await cluster.run('run after-crash --image=nginx');
  await cluster.run('wait --for=condition=Ready pod/after-crash --timeout=60s');
  expect(await runFaultCommand('crash master.schedular.0')).toEqual({
    code: 1,
    out: '',
    err: 'troupe fault crash: nothing is running at master.schedular.0\n    fix: did you mean "master.scheduler.0"?\n',
  });
});

test('a machine without power is NotReady until its power is back', async () => {
  expect((await runFaultCommand('crash node-1 --forever')).out).toMatch(
    /^crash node-1 {2}crash-\w+ {2}until it is healed\n$/,
  );
  await untilPrinted(nodes, /node-1 +NotReady/);
  expect((await runFaultCommand('restart node-1')).out).toBe('restart node-1: node-1\n');
  await untilPrinted(nodes, /node-1 +Ready/);
});

test('a liveness probe kills a program that hangs, and failing readiness probes make a pod not Ready', async () => {
  const probe = (path: string) => ({ httpGet: { port: 80, path }, periodSeconds: 1, failureThreshold: 2 });
  const web = {
    name: 'web',
    image: 'example.com/web',
    ports: [{ containerPort: 80 }],
    livenessProbe: probe('/live'),
    readinessProbe: probe('/ready'),
  };
  const overrides = JSON.stringify({ spec: { containers: [web] } });
  await cluster.run(`run web --image=nginx --overrides=${overrides}`);
  await cluster.run('wait --for=condition=Ready pod/web --timeout=60s');
  const failing = await runFaultCommand('fail-probes pod/web --match /ready --forever');
  expect(failing.out).toMatch(/^probes of \/ready fail in pod\/web {2}failProbes-\w+ {2}until it is healed\n$/);
  await untilPrinted('get pod web --no-headers', /0\/1 +Running/);
  await runFaultCommand('heal --all');
  await untilPrinted('get pod web --no-headers', /1\/1 +Running +0/);
  expect(await runFaultCommand('hang pod/web --for 90s')).toMatchObject({ code: 0 });
  await untilPrinted('get pod web --no-headers', /1\/1 +Running +[1-9]/);
  expect((await runFaultCommand('hang pod/wep --for 1s')).err).toContain(
    'troupe fault hang: no program is running at pod/wep',
  );
});

test('an image cannot be pulled while the registry fails', async () => {
  expect((await runFaultCommand('registry unavailable --forever')).out).toMatch(/^registry unavailable {2}registry-/);
  await cluster.run('run late --image=redis');
  await untilPrinted('get events', /pod\/late .*503 Service Unavailable/);
  await runFaultCommand('heal --all');
  await cluster.run('wait --for=condition=Ready pod/late --timeout=120s');
});

test('a fault without a duration names its targets and rejects --for', async () => {
  expect((await runFaultCommand('reset node-1')).out).toMatch(
    /^reset the streams of node-1 and everything: [1-9]\d*\n$/,
  );
  expect((await runFaultCommand('decay node.node-2.network')).out).toMatch(
    /^decay on the disk of node.node-2.network: c.node.node-2.network: record \d+ of \S+\n$/,
  );
  expect((await runFaultCommand('crash node.node-2.kubelet --for 1s')).err).toBe(
    'troupe fault crash: a crashed process is restarted automatically\n    fix: omit the duration\n',
  );
  expect((await runFaultCommand('lag master.apiserver.0 --by 2s --for 1s')).out).toContain(
    'watch cache lags by 2s in master.',
  );
  expect((await runFaultCommand('lag node-2 --by 2s --for 1s')).err).toContain('there is no API server at node-2');
});

test('an unknown name is refused with the nearest known one, and nothing is done', async () => {
  expect((await runFaultCommand('cut node-4 --for 1s')).err).toBe(
    'troupe fault cut: there is no machine, zone or host "node-4"\n    fix: did you mean "node-1"?\n',
  );
  expect((await runFaultCommand('heal cut-000000')).err).toBe(
    'troupe fault heal: there is no active fault "cut-000000"\n    fix: there are no active faults\n',
  );
  expect((await runFaultCommand('slow --from node.node-9.> --by 1s --for 1s')).err).toContain(
    'there is no machine "node-9"',
  );
});

test.each([
  ['cutt node-1', 'there is no command "fault cutt"\n    fix: did you mean "troupe fault cut"?\n'],
  [
    'cut',
    'troupe fault cut needs a target: a machine, a zone, a host, a component, pod/NAME or an address\n    fix: write troupe fault cut node-3 node-4 --for 60s\n',
  ],
  ['cut a b c', 'troupe fault cut takes no "c"\n    fix: see troupe fault cut --help\n'],
  ['slow a b', 'troupe fault slow needs --by\n    fix: write troupe fault slow zone-a zone-b --by 80ms --for 10m\n'],
  ['cut a --for soon', '--for soon is not valid\n    fix: write a duration such as 40s, 500ms or 1m30s\n'],
  ['cut a --for 1s --forever', '--for and --forever cannot be combined\n    fix: remove one of them\n'],
  ['lose --share 3', '--share 3 is not valid\n    fix: write a percentage such as 5%\n'],
  ['lose --messag x', 'troupe fault lose has no option "--messag"\n    fix: did you mean "--message"?\n'],
  [
    'restart node-1 --for 1s',
    'troupe fault restart has no option "--for"\n    fix: --for is an option of troupe fault cut',
  ],
  ['registry gone', 'troupe fault registry takes no "gone"\n    fix: write unavailable or silent\n'],
  ['heal', 'troupe fault heal needs ids, or --all\n    fix: see them with troupe fault list\n'],
  ['skew node-1', 'troupe fault skew does nothing without options\n    fix: add one of --ahead, --behind, --drift\n'],
])('troupe fault %s is refused as bad usage', async (line, expected) => {
  const { code, err } = await runFaultCommand(line);
  expect(err.startsWith(expected)).toBe(true);
  expect(code).toBe(2);
});
