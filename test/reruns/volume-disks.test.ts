/** Tests that the files of volumes outlast a live cluster, and that nothing else of a node's disk does. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { type ClusterSpec, nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { DataFolder } from '../../deploy/live/data-folder.ts';
import { LiveCluster } from '../../deploy/live/live-cluster.ts';
import { VolumeDisks } from '../../deploy/live/volume-disks.ts';
import type { Message } from '../../protocol/message.ts';
import { clientAddress, hostAddress, nodeAddress } from '../../protocol/subjects.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-volumes-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const spec: ClusterSpec = {
  name: 'c',
  nodes: nodesOf([{ count: 2 }]),
  controlPlane: singleControlPlane,
  settings: {},
  images: [],
};

function openFolder(name: string): DataFolder<undefined> {
  const folder = new DataFolder<undefined>(join(root, name), { control: '', since: 0, server: '' });
  folder.storeDescription({ version: 'test', seed: 1, cluster: undefined, starts: 1 });
  folder.lock.release();
  return folder;
}

interface VolumeUser {
  readonly live: LiveCluster;
  write(node: string, volume: string, path: string, content?: string): Promise<unknown>;
  read(node: string, ...folders: string[]): Promise<unknown>;
}

/** Runs a cluster on a data folder, and checks that its recording is played again the same. */
async function run(name: string, doing: (user: VolumeUser) => Promise<void>): Promise<void> {
  const record = { path: join(root, 'run.troupe'), level: 'inputs' } as const;
  const volumes = openFolder(name).volumes();
  const options = { spec, seed: 1, epochMs: 0, speed: 'max', version: 'test', record, volumes } as const;
  const live = new LiveCluster({ ...options, warn: () => {} });
  const waiting = new Map<number, (body: unknown) => void>();
  const handle = ({ request, body }: Message) => waiting.get(request)?.(body);
  const user = live.engine.addExternalActor(clientAddress('c', 'user'), handle, { machine: externalMachine });
  const ask = (to: string, type: string, body: object) =>
    new Promise((resolve) => waiting.set(user.request(to, type, body, { deadlineMs: 60_000, retries: 60 }), resolve));
  const runtime = (node: string) => nodeAddress('c', node, 'runtime');
  const running = live.start();
  await doing({
    live,
    write: (node, volume, path, content) =>
      ask(runtime(node), 'volume.write', { volume, path, ...(content !== undefined && { content }) }),
    read: (node, ...folders) => ask(runtime(node), 'folders.read', { folders }),
  });
  await live.stop();
  await running;
  expect(new Rerun(readRecordedRun(record.path)).play().fingerprint).toBe(live.engine.fingerprint());
}

test('each node gets its own folders back after a restart, and all nodes the disks of the cloud', async () => {
  await run('kept', async ({ write }) => {
    await write('node-1', 'node:pv', 'a', 'of node 1');
    await write('node-2', 'node:pv', 'a', 'of node 2');
    await write('node-1', 'node:pv', 'removed', 'x');
    await write('node-1', 'node:pv', 'removed');
    await write('node-1', 'cloud:disk', 'b', 'shared');
  });
  await run('kept', async ({ read, write }) => {
    expect(await read('node-1', 'node:pv')).toEqual({ 'node:pv': { a: 'of node 1' } });
    await write('node-2', 'cloud:disk', 'c', 'later');
  });
  await run('kept', async ({ read }) => {
    const all = { 'node:pv': { a: 'of node 2' }, 'cloud:disk': { b: 'shared', c: 'later' } };
    expect(await read('node-2', 'node:pv', 'cloud:disk')).toEqual(all);
  });
  const stored = [...openFolder('kept').volumes().contents().keys()];
  expect(stored.sort()).toEqual(['c.client.cloud', 'c.node.node-1.runtime', 'c.node.node-2.runtime']);
});

test('the folders of a machine that is removed are gone, also for the next machine of its name', async () => {
  await run('removed', async ({ write }) => void (await write('node-2', 'node:pv', 'a', 'old')));
  await run('removed', async ({ live, read }) => {
    expect(await read('node-2', 'node:pv')).toEqual({ 'node:pv': { a: 'old' } });
    const hypervisor = clientAddress('c', 'hypervisor');
    const node = spec.nodes[1];
    const cloud = live.engine.addExternalActor(clientAddress('c', 'orders'), undefined, { machine: externalMachine });
    cloud.send(hypervisor, 'machine.remove', { name: 'node-2' });
    await read('node-1');
    cloud.send(hypervisor, 'machine.start', { node });
    await read('node-1');
    expect(await read('node-2', 'node:pv')).toEqual({ 'node:pv': {} });
  });
  expect(openFolder('removed').volumes().contents().size).toBe(0);
});

test('a folder with damaged volumes is refused, unless the loss is accepted', async () => {
  await run('damaged', async ({ write }) => {
    for (const path of ['first', 'second', 'third']) await write('node-1', 'node:pv', path, `the ${path} file`);
  });
  const disk = join(root, 'damaged', 'volumes');
  const journal = join(disk, readdirSync(disk).find((name) => name.startsWith('journal')) ?? '');
  writeFileSync(journal, readFileSync(journal, 'latin1').replace('the first file', 'the First file'), 'latin1');
  expect(() => openFolder('damaged').volumes()).toThrow(/files in the volumes of c.node.node-1.runtime are corrupted/);
  expect(openFolder('damaged').volumes({ acceptsLoss: true }).contents().size).toBe(1);
});

test('a host without a data folder creates one at the first write to a volume, and keeps all files there', () => {
  let created = 0;
  const volumes = new VolumeDisks(undefined, [], () => {
    created++;
    return openFolder('late').volumes();
  });
  const cloud = hostAddress('c', 'b', 'cloud');
  const runtime = nodeAddress('c', 'b-1', 'runtime');
  const syncers = new Map([cloud, runtime].map((address) => [address, volumes.diskAt(address)?.openSyncer()]));
  const sync = (address: string, name: string) => {
    const files = [{ name, records: ['written'], length: 1, exists: true }];
    if (syncers.get(address)?.isNeededFor?.(files)) syncers.get(address)?.syncNow(files);
  };
  sync(runtime, 'images');
  expect(created).toBe(0);
  sync(cloud, 'volumes');
  sync(runtime, 'folders');
  expect(created).toBe(1);
  expect([...openFolder('late').volumes().contents().keys()]).toEqual([cloud, runtime]);
});
