/**
 * Goal: the commands of Troupe work with a Go controller: labs, traces, live clusters and their data, and several machines.
 *
 * Method: the controller and the story of the guide. Only the first command has Go; all others get a binary.
 */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { currentContextOf } from '../../cli/live/kubeconfig-contexts.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { RestClient } from '../../gateway/live/rest-client.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { withBeginnings } from '../../lab/runs/trial/trial-job.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import type { Pod } from '../../protocol/objects.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import { loadStory } from '../../story/load-story.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { builtProgram } from '../built.ts';
import { eventually } from '../hosts/eventually.ts';
import { hasGo } from './has-go.ts';

const guide = join(import.meta.dirname, '..', '..', 'examples', 'mirror');
const folder = mkdtempSync(join(tmpdir(), 'troupe-go-commands-'));
afterAll(() => rmSync(folder, { recursive: true }));
let main = '';

/** Starts a command on a machine without Go, which has a cache of its own. */
function start(machine: string, line: string): { child: ChildProcess; output: string } {
  const env = { XDG_STATE_HOME: folder, XDG_CACHE_HOME: join(folder, machine), NO_COLOR: '1', PATH: '' };
  const child = spawn(process.execPath, [main, ...line.split(' ')], { cwd: folder, env });
  onTestFinished(() => void child.kill('SIGKILL'));
  const started = { child, output: '' };
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => {
      started.output += text;
    });
  return started;
}

async function run(machine: string, line: string): Promise<string> {
  const started = start(machine, line);
  await once(started.child, 'close');
  return started.output;
}

async function startHost(machine: string, line: string) {
  const host = start(machine, line);
  await eventually(`${machine} is ready`, () => host.output.includes('Ctrl-C') || (host.child.exitCode ?? undefined));
  expect(host.output).toContain('Ctrl-C');
  return host;
}

function connect(): RestClient {
  const { server, tls } = currentContextOf(join(folder, 'kubeconfig'));
  const client = new RestClient({ url: server, ca: String(tls.ca), cert: String(tls.cert), key: String(tls.key) });
  onTestFinished(() => client.close());
  return client;
}

/** Waits until the controller has copied a new ConfigMap. */
async function expectMirror(name: string): Promise<void> {
  const client = connect();
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { mirror: '' } }, data: { a: 'b' } };
  await eventually('the ConfigMap', () => client.create('/api/v1/namespaces/default/configmaps', object));
  const secret = await eventually('the Secret', () => client.get(`/api/v1/namespaces/default/secrets/${name}`));
  expect(secret).toMatchObject({ data: { a: btoa('b') } });
}

describe.skipIf(!hasGo)('a Go controller', { timeout: 300_000 }, () => {
  const up = 'up --port 0 --kubeconfig kubeconfig';

  beforeAll(() => {
    main = join(builtProgram(), 'cli', 'main.js');
    cpSync(join(guide, 'config'), join(folder, 'config'), { recursive: true });
    const story = readFileSync(join(guide, 'story.yaml'), 'utf8');
    writeFileSync(join(folder, 'story.yaml'), story.replace('./cmd/manager', 'manager.wasm'));
    writeFileSync(join(folder, 'images.yaml'), '{ image: example.com/mirror, workload: { go: manager.wasm } }');
    const words = ['generate', 'wasm', join(guide, 'cmd', 'manager'), join(folder, 'manager.wasm')];
    execFileSync(process.execPath, [main, ...words], { stdio: 'pipe' });
  }, 900_000);

  test('gives the same trials from a checkpoint as from the start', () => {
    const jobs = ['2m', '3m'].map((at) => {
      const set = [`story=[{ at: ${at}, cut: node-1, for: 15s }]`, 'end=4m'];
      return { script: loadStory([join(guide, 'story.yaml')], { set }), isWatched: true };
    });
    const player = new TrialPlayer();
    const shared = withBeginnings(jobs);
    const fingerprints = shared.map((job) => player.play(job, 1).fingerprint);
    expect(shared.map((job) => player.checkpointOf(job, 1)?.untilMs)).toEqual([120_000, 120_000]);
    expect(fingerprints).toEqual(jobs.map((job) => runTrial(job.script, job).fingerprint));
  });

  test('is repeated from a trace, but not from a state without its memory', async () => {
    expect(await run('a', 'run story.yaml --record run.troupe')).toContain('PASSED');
    expect(await run('b', 'trace rerun run.troupe')).toContain('SAME');
    expect(await run('b', 'trace replay run.troupe')).toMatch(/\d\nSAME/);

    // A recording that begins in the middle of a run has the states of its actors.
    const reader = new TraceReader(join(folder, 'run.troupe'));
    onTestFinished(() => reader.close());
    const header = reader.header as TraceHeader;
    const records = [...reader.records()];
    const differences = [] as unknown[];
    const replay = new TraceReplay(header, (address) => address.endsWith('.container.manager'), {
      onDifference: (difference) => differences.push(difference),
    });
    const middle = records.findIndex(({ clockMs }) => clockMs > header.epochMs + 65_000);
    for (const record of records.slice(0, middle)) replay.handleRecord(record);
    const [{ address = '', actor = undefined } = {}] = replay.replayers.values();
    const state = structuredClone(actor?.save());
    replay.forget();
    replay.handleRecord({ what: 'actor.saved', address, state, host: '', atMs: 0, clockMs: 0 });
    for (const record of records.slice(middle)) replay.handleRecord(record);
    replay.finish();
    expect(differences).toEqual([]);
    expect(replay.skippedInputs).toBeGreaterThan(0);
  });

  test('runs again in a live cluster that starts from its data', async () => {
    const live = `${up} --speed 10 --data-dir data`;
    const first = await startHost('a', `${live} --nodes 1 --images images.yaml --apply config`);
    await expectMirror('first');
    first.child.kill('SIGTERM');
    await once(first.child, 'exit');
    await startHost('a', live);
    await expectMirror('second');
  });

  test.skipIf(!hasNatsServer)('runs on a host that joins, and on the workers of a lab', async () => {
    const server = await NatsServer.start({ jetstream: true });
    onTestFinished(() => server.dispose());
    const nats = `--nats ${server.url}`;
    const first = await startHost('a', `${up} ${nats} --name a --nodes 1 --images images.yaml --apply config`);
    const join = `cluster join ${nats} --name b --nodes 1`;
    expect(await run('b', join)).toMatch(/which this host lacks\n +fix: .*\.wasm/);
    const second = await startHost('b', `${join} --addon manager.wasm`);
    // The controller's next pod can run only on the second host.
    const client = connect();
    await client.patch('/api/v1/nodes/node-1', { spec: { taints: [{ key: 'closed', effect: 'NoExecute' }] } });
    await eventually('the pod has moved', async () => {
      const { items } = await client.get<{ items: Pod[] }>('/api/v1/namespaces/default/pods');
      return (items.length === 1 && items[0]?.spec.nodeName === 'node-2') || undefined;
    });
    await expectMirror('first');
    for (const { child } of [first, second]) child.kill('SIGKILL');

    const lab = 'lab run story.yaml --seeds 1..2';
    await run('a', `${lab} --jobs 1 --output alone.jsonl`);
    start('worker', `lab worker ${nats} --jobs 1`);
    expect(await run('a', `${lab} ${nats} --output far.jsonl`)).toContain('PASSED');
    const [alone, far] = ['alone.jsonl', 'far.jsonl'].map((name) => readFileSync(`${folder}/${name}`, 'utf8'));
    expect(far).toBe(alone);
  });
});
