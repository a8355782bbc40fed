/**
 * Goal: `troupe up` is reliable. What it acknowledged survives `kill -9`, and only one process at a time uses the data.
 * `status` and `down` find it, and `rerun` repeats its recording in another process.
 *
 * Method: the installed command line runs in separate processes, with a client over HTTPS.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { Browser, hasChromium } from '../replay/export/testing/browser.ts';
import { builtProgram } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-live-'));
const dataDir = join(folder, 'data');
const kubeconfig = join(folder, 'my kubeconfig');
const main = join(builtProgram(), 'cli', 'main.js');
const env: NodeJS.ProcessEnv = { ...process.env, XDG_STATE_HOME: join(folder, 'state') };

/** ms between two looks at a condition: looking all the time would take the processor from the cluster. */
const pollIntervalMs = 50;

const running = new Set<ChildProcess>();
afterEach(() => {
  for (const process of running) process.kill('SIGKILL');
  running.clear();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Starts `troupe up` and waits until it is ready. */
async function startUp(...options: string[]): Promise<{ process: ChildProcess; said: () => string }> {
  const args = ['up', '--port', '0', '--nodes', '2', '--kubeconfig', kubeconfig, ...options];
  const process = spawn(globalThis.process.execPath, [main, ...args], { env });
  running.add(process);
  let output = '';
  for (const stream of [process.stdout, process.stderr]) stream.on('data', (text) => (output += String(text)));
  while (!output.includes('kubectl get nodes')) {
    if (process.exitCode !== null) throw new Error(`it has ended: ${output}`);
    await Promise.race([once(process.stdout, 'data'), once(process, 'exit')]);
  }
  return { process, said: () => output };
}

function troupe(...args: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [main, ...args], { encoding: 'utf8', env });
}

/** An HTTPS client with the certificate of the kubeconfig. */
class Client {
  readonly #server: string;
  readonly #agent: Agent;

  constructor() {
    const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
    const bytes = (text: string) => Buffer.from(text, 'base64');
    this.#server = clusters[0].cluster.server;
    this.#agent = new Agent({
      keepAlive: true,
      ca: bytes(clusters[0].cluster['certificate-authority-data']),
      cert: bytes(users[0].user['client-certificate-data']),
      key: bytes(users[0].user['client-key-data']),
    });
  }

  // biome-ignore lint/suspicious/noExplicitAny: the test knows what it asked for.
  ask(method: string, path: string, body?: object): Promise<{ code: number | undefined; json: any }> {
    return new Promise((resolve, reject) => {
      const headers = { 'content-type': 'application/json' };
      const call = request(`${this.#server}${path}`, { method, agent: this.#agent, headers }, (answer) => {
        let text = '';
        answer.on('data', (part) => (text += String(part)));
        answer.on('error', reject);
        answer.on('end', () => resolve({ code: answer.statusCode, json: JSON.parse(text) }));
      });
      call.on('error', reject);
      call.end(body && JSON.stringify(body));
    });
  }

  /** Creates ConfigMaps until the connection breaks, and records the uid of each acknowledged one. */
  async create(prefix: string, acknowledged: Map<string, string>): Promise<void> {
    for (let i = 0; ; i++) {
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `${prefix}-${i}` } };
      try {
        const { code, json } = await this.ask('POST', configMaps, object);
        if (code === 201) acknowledged.set(json.metadata.name, json.metadata.uid);
      } catch {
        return;
      }
    }
  }
}

const configMaps = '/api/v1/namespaces/default/configmaps';

test('acknowledged objects survive repeated kill -9, also on a slow disk, and no name or uid is used twice', async () => {
  const acknowledged = new Map<string, string>();
  for (let round = 0; round < 3; round++) {
    if (round === 1) env.NODE_OPTIONS = `--require "${join(import.meta.dirname, 'slow-disk.cjs')}"`;
    const { process } = await startUp('--data-dir', dataDir).finally(() => delete env.NODE_OPTIONS);
    const client = new Client();
    const { json } = await client.ask('GET', configMaps);
    const found = new Map(
      json.items.map((o: { metadata: { name: string; uid: string } }) => [o.metadata.name, o.metadata.uid]),
    );
    for (const [name, uid] of acknowledged) expect(found.get(name), name).toBe(uid);
    expect(new Set(found.values()).size).toBe(found.size);
    const before = acknowledged.size;
    const work = ['a', 'b', 'c'].map((one) => client.create(`${one}${round}`, acknowledged));
    while (acknowledged.size < before + 20 + 17 * round) await pause(pollIntervalMs);
    process.kill('SIGKILL');
    await Promise.all([once(process, 'exit'), ...work]);
  }
  expect(acknowledged.size).toBeGreaterThan(80);
});

test('only one process at a time uses the data folder; status shows it, and down ends it', async () => {
  expect(troupe('status')).toMatchObject({ status: 1, stdout: 'no cluster is running\n' });
  expect(troupe('down')).toMatchObject({ status: 0, stdout: 'no cluster is running\n' });
  const { process, said } = await startUp('--data-dir', dataDir, '--etcd', '3');
  expect(said()).toContain('warning: the saved data is for a cluster "c" with 1 etcd member');
  const second = troupe('up', '--port', '0', '--data-dir', dataDir);
  expect(second.status).toBe(1);
  expect(second.stderr).toMatch(new RegExp(`is in use by process ${process.pid}, which serves https://127.0.0.1:\\d+`));
  const status = JSON.parse(troupe('status', '--json').stdout);
  expect(status).toMatchObject({ pid: process.pid, answers: true, isReady: true, nodes: 2, dataDir, kubeconfig });
  const port = new URL(status.server).port;
  const third = troupe('up', '--port', port);
  expect(third).toMatchObject({ status: 1 });
  expect(third.stderr).toContain(`port ${port}: is in use by another process\n    fix: name another one`);
  expect(troupe('down', '--data-dir', dataDir).stdout).toBe(`stopped ${status.server}; its data is in ${dataDir}\n`);
  expect(process.exitCode ?? (await once(process, 'exit'))[0]).toBe(0);
  expect(existsSync(join(dataDir, 'up.json'))).toBe(false);
});

test('status says that etcd has no quorum, and nobody promises to restart what is on a machine without power', async () => {
  const { said } = await startUp('--etcd', '3', '--metrics', '0');
  const [monitor = ''] = /http:\S+(?=\/metrics)/.exec(said()) ?? [];
  const readiness = async () => (await fetch(`${monitor}/readyz`)).text();
  expect(await readiness()).toBe('[+]start ok\n[+]apiserver ok\n');
  await expect
    .poll(async () => (await fetch(`${monitor}/metrics`)).text(), { timeout: 20_000 })
    .toContain('\ntroupe_nodes{state="Ready"} 2\n');
  expect(said()).toContain(`export KUBECONFIG='${kubeconfig}'\n`);
  expect(troupe('status').stdout).toMatch(/^state +ready$/m);
  for (const machine of ['master-1', 'master-2']) {
    expect(troupe('fault', 'crash', machine, '--forever', '--kubeconfig', kubeconfig)).toMatchObject({ status: 0 });
  }
  const { stdout } = troupe('status');
  expect(stdout).toMatch(/^state +not ready: its health checks fail: etcd\b/m);
  expect(await readiness()).toContain('[-]apiserver failed: ');
  expect(stdout).toMatch(/^faults +crash master-1; crash master-2$/m);
  expect(JSON.parse(troupe('status', '--json').stdout)).toMatchObject({ isReady: false });
  expect(said()).not.toContain('restarting it in');
  expect(troupe('fault', 'heal', '--all')).toMatchObject({ status: 0 });
  let shown = troupe('status');
  while (!/^state +ready$/m.test(shown.stdout)) {
    expect(shown.status).toBe(0);
    await pause(pollIntervalMs);
    shown = troupe('status');
  }
});

test('a recording can be run again in another process, even after its writer was killed', async () => {
  const record = join(folder, 'run.troupe');
  const { process } = await startUp('--record', record, '--speed', 'max', '--data-dir', dataDir);
  const client = new Client();
  const acknowledged = new Map<string, string>();
  const work = ['x', 'y'].map((one) => client.create(one, acknowledged));
  while (acknowledged.size < 30) await pause(pollIntervalMs);
  process.kill('SIGTERM');
  await Promise.all([once(process, 'exit'), ...work]);
  expect(process.exitCode).toBe(0);
  const { status, stdout } = troupe('trace', 'rerun', record);
  expect(stdout).toMatch(
    /\d+ inputs in [\d.]+ s of virtual time, compared at \d+ checkpoints\n[\d,]+ records match the file\nSAME {3}fingerprint [0-9a-f]{16}\n$/,
  );
  expect(status).toBe(0);
  // Each actor also repeats its behaviour when it is replayed alone.
  const replayed = troupe('trace', 'replay', record);
  expect(replayed.stdout).toMatch(/^kube-apiserver +1 .*\n(.*\n)*SAME\n$/m);
  writeFileSync(record, readFileSync(record).subarray(0, -200));
  const cut = troupe('trace', 'rerun', record);
  expect(cut.stdout).toMatch(/has no end: it was cut off.*\nINCOMPLETE {3}no difference up to /s);
  expect(cut.status).toBe(1);
});

test('after kill -9 a restart keeps the files of a claimed volume, and the trace of the crash', async () => {
  const own = mkdtempSync(join(folder, 'restart-'));
  const record = join(own, 'run.troupe');
  const options = ['--data-dir', join(own, 'data'), '--record', record, '--speed', '20'];
  const pods = '/api/v1/namespaces/default/pods';
  const runPod = async (name: string, script: string) => {
    const client = new Client();
    const container = { name, image: 'busybox', command: ['sh', '-c', script] };
    const spec = {
      restartPolicy: 'Never',
      containers: [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    };
    await client.ask('POST', pods, { metadata: { name }, spec });
    const phase = async () => (await client.ask('GET', `${pods}/${name}`)).json.status.phase;
    await expect.poll(phase, { timeout: 60_000 }).toMatch(/Succeeded|Failed/);
    return phase();
  };
  const { process } = await startUp(...options);
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await new Client().ask('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
    metadata: { name: 'data' },
    spec: claim,
  });
  expect(await runPod('writer', 'echo kept > /data/note')).toBe('Succeeded');
  process.kill('SIGKILL');
  await once(process, 'exit');
  const crash = readFileSync(record);

  const { said } = await startUp(...options);
  expect(await runPod('reader', 'grep kept /data/note')).toBe('Succeeded');
  const [, kept = ''] = /the previous trace in \S+ was moved to (\S+)/.exec(said()) ?? [];
  expect(readFileSync(kept).equals(crash)).toBe(true);

  // A start that fails leaves the trace of the running cluster where it is.
  const { port } = new URL(parse(readFileSync(kubeconfig, 'utf8')).clusters[0].cluster.server);
  expect(troupe('up', '--port', port, '--record', record).status).toBe(1);
  expect(readdirSync(own).filter((name) => name.endsWith('.troupe'))).toHaveLength(2);
  expect(troupe('trace', 'grep', '-c', 'grep kept', record).stdout).toMatch(/^[1-9]/);
});

test.skipIf(!hasChromium)('a fault of the page, its command and time itself work on a live cluster', async () => {
  const { said } = await startUp('--page');
  const [url = ''] = /http:\/\/127\.0\.0\.1:\d+\/#\S+/.exec(said()) ?? [];
  const browser = await Browser.open();
  try {
    await browser.goTo(`${url}&node=node-1`, 'document.querySelector(".break-it .do") !== null');
    const button = (name: string) =>
      `[...document.querySelectorAll("button")].find(({ textContent, ariaLabel }) => textContent === "${name}" || ariaLabel === "${name}")`;
    await browser.clickOn(button('Do it now'));
    await browser.waitFor('document.querySelector(\'[data-place="node/node-1"]\').textContent.includes("No power")');
    const { faults } = JSON.parse(troupe('status', '--json').stdout) as { faults: string[] };
    expect(faults).toEqual(['crash node-1']);
    await browser.clickOn(button('Pause'));
    await browser.waitFor(`${button('Play')} !== undefined`);
    expect(troupe('status').stdout).toContain('paused: resume it with troupe cluster resume');
    // Regression: a second back let the page play again.
    await browser.press('ArrowLeft');
    await browser.waitFor(`${button('Back to now')} !== undefined`);
    expect(await browser.evaluate(`${button('Play')} !== undefined`)).toBe(true);
    await browser.press('ArrowRight');
    await browser.waitFor(`${button('Back to now')} === undefined`);
    expect(troupe('cluster', 'step', '--for', '1s').stdout).toContain('paused');
    expect(troupe('cluster', 'speed', '10').status).toBe(0);
    expect(troupe('cluster', 'resume').stdout).toContain('speed 10');
    await browser.waitFor(`${button('Pause')} !== undefined`);
  } finally {
    await browser.close();
  }
});
