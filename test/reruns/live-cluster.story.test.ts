/** Tests of a live cluster: inputs at any moment are recorded, and a rerun repeats the same run. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { etcdAddresses, LiveCluster } from '../../deploy/live/live-cluster.ts';
import { DiskFolder } from '../../engine/disk/folder.ts';
import type { TimeSource } from '../../engine/event-loop/pace.ts';
import { seedOf, splitRandom } from '../../engine/hash/random.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectCreate, ObjectList, ObjectWatch, RequestSucceeded } from '../../protocol/messages/api.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';
import { TraceFile } from '../../trace/trace-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-live-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const spec = {
  name: 'c',
  nodes: nodesOf([{ count: 2 }]),
  controlPlane: singleControlPlane,
  settings: {},
  images: [],
};
const epochMs = Date.UTC(2026, 4, 1);

/** A clock for tests that stands in for real time and calls timers as it passes. */
class TestTime implements TimeSource {
  #ms = 500;
  #waiting = new Set<{ at: number; call: () => void }>();

  now(): number {
    return this.#ms;
  }

  wait(ms: number, call: () => void): () => void {
    const timer = { at: this.#ms + ms, call };
    this.#waiting.add(timer);
    return () => this.#waiting.delete(timer);
  }

  yield(call: () => void): () => void {
    return this.wait(0, call);
  }

  pass(ms: number): void {
    const end = this.#ms + ms;
    for (;;) {
      const [next] = [...this.#waiting].sort((a, b) => a.at - b.at);
      if (next === undefined || next.at > end) break;
      this.#waiting.delete(next);
      this.#ms = Math.max(this.#ms, next.at);
      next.call();
    }
    this.#ms = end;
  }
}

/** Plays a session with a user who acts at irregular times, and returns its result. */
async function session(record: string, seed: number, meddle: (live: LiveCluster, round: number) => void = () => {}) {
  const time = new TestTime();
  const warnings: string[] = [];
  const live = new LiveCluster({
    spec,
    seed,
    epochMs,
    speed: 7,
    version: 'test',
    record: { path: record, level: 'inputs' },
    time,
    warn: (message) => warnings.push(message),
  });
  const { engine, cluster } = live;
  const chance = splitRandom(seedOf(seed), 9, 9, 9);
  let created = 0;
  const user = engine.addExternalActor(
    clientAddress('c', 'user'),
    (message) => {
      if (message.type !== 'request.succeeded') return;
      const { object } = (message as RequestSucceeded).body;
      // Sent from within the run, at exactly the time of the answer.
      if (object.kind === 'Namespace' && created < 8) create();
    },
    { machine: externalMachine },
  );
  const create = () => {
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: `ns-${++created}` } };
    user.request<ObjectCreate>(cluster.apiserver, 'object.create', { resource: 'namespaces', object });
  };
  const running = live.start();
  for (let round = 0; round < 60; round++) {
    time.pass(chance.unit() * 120);
    if (round % 9 === 5) create();
    if (round % 4 === 0) user.request<ObjectList>(cluster.apiserver, 'object.list', { resource: 'nodes' });
    if (round === 20) user.open<ObjectWatch>(cluster.apiserver, 'object.watch', { resource: 'namespaces' });
    meddle(live, round);
  }
  await live.stop();
  await running;
  return {
    fingerprint: engine.fingerprint(),
    created,
    warnings,
    restarts: engine.inspectActor('c.master.scheduler.0'),
  };
}

test('a recorded session is played again with the same fingerprint', async () => {
  const record = join(folder, 'session');
  const { fingerprint, created } = await session(record, 3);
  expect(created).toBeGreaterThanOrEqual(7);
  const run = readRecordedRun(record);
  expect(run).toMatchObject({ isComplete: true, header: { seed: 3, epochMs, version: 'test' } });
  expect(new Rerun(run).play()).toMatchObject({ fingerprint, checkpoints: 1 });
});

test('a crashed component is reported and restarted after its back-off, and the rerun does the same', async () => {
  const record = join(folder, 'crashes');
  const { fingerprint, warnings, restarts } = await session(record, 4, ({ engine }, round) => {
    if (round === 22 || round === 30) engine.crash('c.master.scheduler.0');
  });
  expect(warnings).toEqual([
    'c.master.scheduler.0 has crashed; restarting it in 1 s',
    'c.master.scheduler.0 has crashed; restarting it in 10 s',
  ]);
  expect(restarts).toMatchObject({ isAlive: true, incarnation: 3 });
  expect(new Rerun(readRecordedRun(record)).play().fingerprint).toBe(fingerprint);
});

test('a truncated recording is played up to its end, and a changed one is detected', async () => {
  const record = join(folder, 'cut');
  await session(record, 5);
  const bytes = readFileSync(record);
  writeFileSync(record, bytes.subarray(0, bytes.length - 400));
  const cut = readRecordedRun(record);
  expect(cut.isComplete).toBe(false);
  expect(new Rerun(cut).play().inputs).toBeGreaterThan(10);
  writeFileSync(record, bytes);
  const { header, entries } = readRecordedRun(record);
  const without = entries.filter((entry) => !('deed' in entry && 'say' in entry.deed && entry.deed.say === 'open'));
  expect(without.length).toBe(entries.length - 1);
  expect(() => new Rerun({ header, entries: without }).play()).toThrow(ReplayDivergedError);
});

test('a cluster on real disks loses nothing, and its recording begins with their content', async () => {
  const path = join(folder, 'etcd');
  const start = (seed: number, boots: number, record: string) => {
    const disks = new Map(etcdAddresses(spec).map((address) => [address, new DiskFolder(path)]));
    return new LiveCluster({
      spec,
      seed,
      epochMs,
      speed: 'max',
      version: 'test',
      boots,
      disks,
      record: { path: record, level: 'inputs' },
      warn: () => {},
    });
  };
  const run = async (
    live: LiveCluster,
    doing: (ask: (type: string, body: object) => Promise<RequestSucceeded>) => Promise<void>,
  ) => {
    const waiting = new Map<number, (answer: Message) => void>();
    const user = live.engine.addExternalActor(
      clientAddress('c', 'user'),
      (message) => waiting.get(message.request)?.(message),
      {
        machine: externalMachine,
      },
    );
    const running = live.start();
    const once = (type: string, body: object) =>
      new Promise<Message>((resolve) => waiting.set(user.request(live.cluster.apiserver, type, body), resolve));
    await doing(async (type, body) => {
      // Waits until the API server is up.
      for (;;) {
        const answer = await once(type, body);
        if (answer.type === 'request.succeeded') return answer as RequestSucceeded;
      }
    });
    await live.stop();
    await running;
    return live.engine.fingerprint();
  };
  const first = join(folder, 'first');
  const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kept' } };
  let uid = '';
  const one = await run(start(1, 0, first), async (ask) => {
    uid = (await ask('object.create', { resource: 'namespaces', object })).body.object.metadata.uid ?? '';
  });
  expect(uid).not.toBe('');
  const second = join(folder, 'second');
  const two = await run(start(2, 1, second), async (ask) => {
    const { body } = await ask('object.get', { resource: 'namespaces', name: 'kept' });
    expect(body.object.metadata.uid).toBe(uid);
  });
  expect(new Rerun(readRecordedRun(first)).play().fingerprint).toBe(one);
  expect(new Rerun(readRecordedRun(second)).play().fingerprint).toBe(two);
});

test('a live cluster knows which of its folders cannot be written', () => {
  const disk = new DiskFolder(join(folder, 'etcd-disk'));
  const disks = new Map([[etcdAddresses(spec)[0] ?? '', disk]]);
  const live = new LiveCluster({ spec, seed: 1, epochMs, speed: 1, version: 'test', disks, warn: () => {} });
  expect(live.unwritableFolders()).toEqual([]);
  disk.abandon(undefined, Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }));
  expect(live.unwritableFolders()).toEqual([disk.path]);
});

test('a cluster goes on when its recording finds no more room, and what was recorded can be played', async () => {
  const record = join(folder, 'full');
  const add = vi.spyOn(TraceFile.prototype, 'add');
  const { warnings, created } = await session(record, 6, (_live, round) => {
    if (round !== 30) return;
    add.mockImplementation(() => {
      throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    });
  });
  add.mockRestore();
  expect(warnings).toEqual([expect.stringMatching(/full cannot be written: its disk is full/)]);
  expect(created).toBeGreaterThanOrEqual(7);
  expect(new Rerun(readRecordedRun(record)).play().inputs).toBeGreaterThan(5);
});
