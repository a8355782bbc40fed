/** A live cluster whose machine sleeps for a night or is too slow, in virtual time: it skips that time, says so, and is unharmed. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { LiveCluster } from '../../deploy/live/live-cluster.ts';
import { ProcessClock, VirtualTime } from '../../engine/testing/virtual-time.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { Rerun } from '../../replay/rerun/rerun.ts';
import { TraceReader } from '../../trace/trace-reader.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-sleep-'));
afterAll(() => rmSync(folder, { recursive: true }));

const spec = { name: 'c', nodes: nodesOf([{ count: 2 }]), controlPlane: singleControlPlane, settings: {}, images: [] };
const nightMs = 8 * 3_600_000;

/** Starts a recorded cluster, and notes all that goes wrong in it after its first 20 s. */
async function startCluster(name: string) {
  const time = new VirtualTime();
  const clock = new ProcessClock(time);
  const path = join(folder, name);
  const warnings: string[] = [];
  const live = new LiveCluster({
    spec,
    seed: 1,
    epochMs: clock.wall(),
    speed: 1,
    version: 'test',
    record: { path, level: 'messages' },
    time: {
      now: () => clock.now(),
      wall: () => clock.wall(),
      wait: (ms, call) => clock.wait(ms, call),
      yield: (call) => clock.wait(0, call),
    },
    warn: (message) => warnings.push(message),
  });
  const { engine } = live;
  const running = live.start();
  await time.pass(20_000);
  const troubles: string[] = [];
  engine.record({
    delivered: ({ type }, receiver) => {
      if (type === 'stream.broken' || type === 'request.expired') troubles.push(`${receiver}: ${type}`);
    },
    logged: (address, level, message) => {
      if (level === 'warn' || level === 'error') troubles.push(`${address}: ${message}`);
    },
  });
  return { time, clock, path, live, engine, running, warnings, troubles };
}

function expectSameRerun(path: string, engine: LiveCluster['engine']): void {
  const run = readRecordedRun(path);
  expect(new Rerun(run).play().fingerprint).toBe(engine.fingerprint());
  const differences: unknown[] = [];
  const replay = new TraceReplay(run.header, () => true, { onDifference: (one) => differences.push(one) });
  const reader = new TraceReader(path);
  for (const record of reader.records()) replay.handleRecord(record);
  reader.close();
  expect(differences).toEqual([]);
}

// The monotonic clock of Linux stands still during a sleep. That of macOS goes on, as it does after SIGSTOP.
test.each(['suspend', 'stop'] as const)('the night is skipped after %s', async (how) => {
  const { time, clock, path, live, engine, running, warnings, troubles } = await startCluster(how);
  const sentBefore = engine.statistics.sent;

  clock[how]();
  await time.pass(nightMs);
  clock.resume();
  await time.pass(2_000);
  engine.catchUp();
  expect(engine.now() - clock.wall()).toBeCloseTo(0, -1);
  expect(engine.statistics.sent - sentBefore).toBeLessThan(sentBefore);

  // Longer than any timeout of a watch, a leader or a node.
  await time.pass(70_000);
  await live.stop();
  await running;
  expect(troubles).toEqual([]);
  expect(warnings).toEqual([expect.stringMatching(/skipped 8h0m\ds of the cluster's time without simulating it/)]);

  expectSameRerun(path, engine);
});

test.each([true, false])(
  'a cluster that keeps falling behind stays on the clock, and skips the lag: %s',
  async (skips) => {
    const { time, clock, path, live, engine, running, warnings, troubles } = await startCluster(`lag-${skips}`);
    engine.time.lagSkips.isWanted = () => skips;
    // By how much the time of each message, and with it each timestamp, is older than the clock.
    let oldestMs = 0;
    engine.record({
      sent: () => {
        oldestMs = Math.max(oldestMs, clock.wall() - engine.now());
      },
    });
    // Together far longer than any lease, and shorter than a watch.
    for (let i = 0; i < 12; i++) {
      clock.stop();
      await time.pass(15_000);
      clock.resume();
      await time.pass(1000);
    }
    await time.pass(70_000);
    await live.stop();
    await running;
    expect(oldestMs < 1500).toBe(skips);
    expect(troubles).toEqual([]);
    expect(warnings.some((one) => /cannot keep up: it has skipped/.test(one))).toBe(skips);
    expectSameRerun(path, engine);
  },
);
