/** Test of the recording of a live cluster with faults: a rerun repeats it exactly. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { LiveCluster } from '../../deploy/live/live-cluster.ts';
import type { FaultSpec } from '../../faults/commands/fault-command.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { localInventory } from '../../faults/make-inventory.ts';
import { TestTime } from '../../faults/testing/test-time.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-faults-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const spec = {
  name: 'c',
  nodes: nodesOf([{ count: 2, zones: ['east', 'west'] }]),
  controlPlane: singleControlPlane,
  settings: {},
  images: [],
};

const faults: [FaultSpec, number | undefined][] = [
  [{ kind: 'cut', a: 'east', b: '*' }, 12_000],
  [{ kind: 'slow', from: 'node.node-2.>', by: '300ms', share: '50%' }, 20_000],
  [{ kind: 'reorder', to: 'master.apiserver', by: '40ms' }, 5_000],
  [{ kind: 'crash', whom: 'master.scheduler.0' }, undefined],
  [{ kind: 'pause', whom: 'node.node-2.kubelet' }, 7_000],
  [{ kind: 'flushRoutes', whom: 'node-1' }, 4_000],
  [{ kind: 'crash', whom: 'node-1' }, 9_000],
  [{ kind: 'lag', whom: 'master.apiserver.0', by: '2s' }, 9_000],
  [{ kind: 'registry', is: 'silent' }, 6_000],
  [{ kind: 'reset', a: 'node-1', b: '*' }, undefined],
  [{ kind: 'decay', whom: 'node.node-2.network' }, undefined],
  [{ kind: 'disk', whom: 'master-0', fsync: '30ms' }, 15_000],
  [{ kind: 'skew', whom: 'node-2', ahead: '90s', drift: '500ppm' }, 11_000],
  [{ kind: 'hold', between: ['node-2', 'master-0'] }, undefined],
];

test('a rerun repeats the beginning and the end of every fault at exactly the same place', async () => {
  const record = join(folder, 'run.troupe');
  const time = new TestTime();
  const failed: string[] = [];
  const live = new LiveCluster({
    spec,
    seed: 3,
    epochMs: Date.UTC(2026, 4, 1),
    speed: 7,
    version: 'test',
    record: { path: record, level: 'inputs' },
    time,
    warn: (line) => failed.push(line),
  });
  const { engine, cluster } = live;
  const host = new HostFaults({
    engine,
    host: 'local',
    inventory: () => localInventory(spec, cluster.nodes),
    time,
  });
  const running = live.start();
  time.advance(3_000);
  for (const [i, [fault, forMs]] of faults.entries()) {
    time.advance(517);
    const command = { id: `${fault.kind}-${i}`, fault, ...(forMs !== undefined && { forMs }) };
    expect(host.answer({ do: 'fault', command })).not.toMatchObject({ did: 'refused' });
  }
  time.advance(4_000);
  expect(host.answer({ do: 'heal', all: true })).toMatchObject({ healed: [{ fault: { kind: 'hold' } }] });
  time.advance(4_000);
  host.stop();
  await live.stop();
  await running;
  expect(failed.filter((line) => !/has crashed; restarting it/.test(line))).toEqual([]);
  const run = readRecordedRun(record);
  expect(run.isComplete).toBe(true);
  const again = new Rerun(run).play();
  expect(again.checkpoints).toBeGreaterThan(0);
  expect(again.fingerprint).toBe(engine.fingerprint());
  const bands = run.entries.flatMap((entry) => ('deed' in entry && 'do' in entry.deed ? [entry.deed] : []));
  const ends = bands.filter(({ do: verb }) => verb === 'tellFault').map(({ args }) => args[1]);
  for (const [i, [fault, forMs]] of faults.entries()) {
    const reported = forMs === undefined && fault.kind !== 'hold' ? ['once'] : ['begin', 'end'];
    for (const is of reported)
      expect(ends).toContainEqual(expect.objectContaining({ id: `${fault.kind}-${i}`, is, fault }));
  }
});
