/** Tests of the replay of single actors from a trace: unchanged code does the same, and changed code is reported. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { singleControlPlane } from '../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../cluster/components.ts';
import { setUpCluster } from '../../cluster/set-up.ts';
import { connectionLostLine } from '../../engine/bus/connection-health.ts';
import { Engine } from '../../engine/engine.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { ObjectCreate } from '../../protocol/messages/api.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import type { TraceLevel, TraceRecord } from '../../protocol/trace/records.ts';
import { RunRecorder } from '../../trace/run-recorder.ts';
import { TraceFile } from '../../trace/trace-file.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { TraceRecorder } from '../../trace/trace-recorder.ts';
import { LiveRun } from '../incident/testing/live-run.ts';
import { castWith, recordShortRun, smallCluster } from '../rerun/testing/short-run.ts';
import type { OutputDifference } from './actor-replayer.ts';
import { TraceReplay } from './replay.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-replay-'));
const path = join(folder, 'run.troupe');
afterAll(() => rmSync(folder, { recursive: true }));

function replay(
  isWanted: (address: string) => boolean = () => true,
  cast: readonly ActorDefinition[] = actorDefinitions,
) {
  const reader = new TraceReader(path);
  const differences: OutputDifference[] = [];
  if (reader.header === undefined) throw new Error('the header is damaged');
  const played = new TraceReplay(reader.header, isWanted, {
    definitions: cast,
    onDifference: (difference) => differences.push(difference),
  });
  for (const record of reader.records()) played.handleRecord(record);
  played.finish();
  reader.close();
  return { differences, players: [...played.replayers.values()] };
}

describe('the replay of every actor equals the record', () => {
  test.each(['messages', 'full'] as const)('in a trace of level %s, through a crash and a restart', (level) => {
    recordShortRun(path, level);
    const { differences, players } = replay();
    expect(differences).toEqual([]);
    expect(players.length).toBeGreaterThan(30);
    expect(players.reduce((sum, { equalOutputs }) => sum + equalOutputs, 0)).toBeGreaterThan(1000);
  });

  test('in a trace that begins long after the cluster', () => {
    recordLate('full');
    const { differences, players } = replay();
    expect(differences).toEqual([]);
    for (const part of ['apiserver.0', 'etcd.0', 'scheduler.0', 'kubelet', 'runtime']) {
      expect(players.find(({ address }) => address.endsWith(part))?.equalOutputs, part).toBeGreaterThan(3);
    }
  });
});

test('the replay equals the record for every actor of a host that crashed and started again', () => {
  recordLivesOfHost();
  const { differences, players } = replay();
  expect(differences).toEqual([]);
  expect(players.reduce((sum, { equalOutputs }) => sum + equalOutputs, 0)).toBeGreaterThan(500);
});

test('the replay equals the record for a client whose silent connection its host has closed', () => {
  const run = new LiveRun({ controlPlane: { ...singleControlPlane, apiserver: 2 } });
  run.record(path);
  run.engine.crash('c.node.b-1.kubelet');
  run.engine.restart('c.node.b-1.kubelet');
  run.engine.runFor(3000);
  run.engine.addMessageFault({ to: 'c.node.b-1.kubelet.>' }, 'drop');
  run.engine.addMessageFault({ from: 'c.master.>', to: 'c.node.b-1.kubelet' }, 'drop');
  run.finish(50_000);
  using reader = new TraceReader(path);
  const isLost = (record: TraceRecord) => record.what === 'line.logged' && record.message === connectionLostLine;
  expect([...reader.records()].some(isLost)).toBe(true);
  const { differences, players } = replay((address) => address === 'c.node.b-1.kubelet');
  expect(players[0]?.equalOutputs).toBeGreaterThan(3);
  expect(differences).toEqual([]);
});

describe('an actor with changed code', () => {
  test('is reported by its different messages, and continues with the answers to them', () => {
    recordShortRun(path, 'messages');
    const cast = castWith('kubelet', 'renewLease', (self) => self.request('c.client.nobody', 'kubelet.changed', 1));
    const { differences } = replay((address) => address === 'c.node.node-1.kubelet', cast);
    expect(differences.length).toBeGreaterThan(0);
    for (const { recorded, replayed } of differences) {
      expect(recorded).toBeUndefined();
      expect(replayed).toMatchObject({ what: 'message.sent', type: 'kubelet.changed' });
    }
  });
});

/** Records a small cluster from 11 s on. At that time one pod is starting; another is created later. */
function recordLate(level: TraceLevel): void {
  const engine = new Engine({ seed: 3, definitions: actorDefinitions });
  const cluster = setUpCluster(engine, { cluster: smallCluster, isSupervised: false });
  const user = engine.addExternalActor(clientAddress('c', 'user'), undefined, { machine: externalMachine });
  const make = (name: string) => {
    const spec = { containers: [{ name: 'web', image: 'registry.example/web:1' }] };
    const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default' }, spec };
    user.request<ObjectCreate>(cluster.apiserver, 'object.create', { resource: 'pods', namespace: 'default', object });
  };
  engine.runFor(10_500);
  make('one');
  engine.runFor(500);
  const header = { version: 'test', seed: 3, epochMs: engine.epochMs, cluster: smallCluster, boots: 0 };
  const record = new RunRecorder({ path, level }, { ...header, isSupervised: false, disks: new Map() });
  engine.record(record.recorder);
  make('two');
  engine.runFor(20_000);
  record.close();
}

/**
 * Records two runs of a host, each from a time when its actors are old. The second has another seed, and counts from 0.
 */
function recordLivesOfHost(): void {
  const about = { version: 'test', code: '', level: 'messages' } as const;
  const run = {
    source: 'hosts',
    seed: '',
    cluster: undefined,
    boots: 0,
    isSupervised: false,
    disks: new Map(),
  } as const;
  const epochMs = Date.UTC(2026, 0, 1);
  const file = new TraceFile(path, { ...about, ...run, epochMs });
  for (const [instance, lastsMs] of [90_000, 20_000].entries()) {
    const seed = `host/${instance}`;
    const engine = new Engine({ seed, definitions: actorDefinitions, epochMs: epochMs + instance * 200_000 });
    setUpCluster(engine, { cluster: smallCluster, isSupervised: false });
    engine.runFor(10_000);
    const clock = { host: 'a', baseMs: engine.epochMs, offsetMs: 0 };
    const recorder = new TraceRecorder('messages', clock, (block) => file.add(block));
    recorder.begin({ ...about, seed, epochMs: engine.epochMs, actors: [] }, engine.now());
    engine.record(recorder);
    // The trace does not have the content of its disk yet.
    engine.crash('c.master.etcd.0');
    engine.restart('c.master.etcd.0');
    engine.runFor(lastsMs);
    engine.crash('c.node.node-1.kubelet');
    engine.runFor(1_000);
    engine.restart('c.node.node-1.kubelet');
    engine.runFor(10_000);
    recorder.flush();
  }
  file.close();
}
