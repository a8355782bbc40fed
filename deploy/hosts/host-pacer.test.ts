/** A control host `a` with the node hosts `b` and `c`, in virtual time: who waits for whom, and for how long. */

import { expect, test } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { ProcessClock, VirtualTime } from '../../engine/testing/virtual-time.ts';
import { HostPacer } from './host-pacer.ts';

interface PacedHost {
  readonly clock: ProcessClock;
  readonly engine: Engine;
  readonly pacer: HostPacer;
  readonly state: { bytes: number; hasPackets: boolean; isGone: boolean };
}

async function startHosts({ speed = 1, latencyMs = 1, hasPackets = false } = {}) {
  const time = new VirtualTime();
  const hosts = new Map<string, PacedHost>();
  const start = (host: string, peers: string[]): PacedHost => {
    const clock = new ProcessClock(time);
    const real = { now: () => clock.now(), wait: clock.wait.bind(clock), yield: (go: () => void) => clock.wait(0, go) };
    const engine = new Engine({ seed: 1, epochMs: 0, definitions: [], wall: { speed, time: real } });
    const state = { bytes: 0, hasPackets, isGone: false };
    const pacer = new HostPacer({
      host,
      clock,
      engine,
      sent: () => state,
      setResting: () => {},
      send: (to, report) => hosts.get(to)?.clock.wait(latencyMs, () => hosts.get(to)?.pacer.handleReport(report)),
      isGone: async (name) => hosts.get(name)?.state.isGone === true,
    });
    pacer.setPeers(peers, 3);
    for (const peer of peers) pacer.handleReport({ host: peer, nowMs: 0 });
    void engine.start();
    hosts.set(host, { clock, engine, pacer, state });
    return { clock, engine, pacer, state };
  };
  const a = start('a', ['b', 'c']);
  const b = start('b', ['a']);
  const c = start('c', ['a']);
  let widestMs = 0;
  time.afterStep = () => {
    widestMs = Math.max(widestMs, Math.abs(a.engine.now() - b.engine.now()));
  };
  await time.pass(1_000);
  return { time, a, b, c, widestMs: () => widestMs };
}

/** Lets a host advance at only a tenth of real time. */
async function overload(time: VirtualTime, { engine }: PacedHost, forMs: number): Promise<void> {
  for (let ms = 0; ms < forMs; ms += 100) {
    const hold = engine.blockAt(engine.now() + 10);
    await time.pass(100);
    hold.release();
  }
}

test('all wait for a slow host and name it, and then make up the time together', async () => {
  const { time, a, b, c, widestMs } = await startHosts();
  await overload(time, b, 30_000);
  for (const { pacer } of [a, b, c])
    expect(pacer.slowdown).toEqual({ realSpeed: expect.closeTo(0.1, 1), limitedBy: 'b' });
  expect(c.engine.lagMs()).toBeGreaterThan(25_000);
  await time.pass(6_000);
  for (const { pacer, engine } of [a, b, c]) expect([pacer.slowdown, engine.lagMs()]).toEqual([undefined, 0]);
  expect(widestMs()).toBeLessThanOrEqual(400);
});

test.each([
  { speed: 1, latencyMs: 200 },
  { speed: 1, latencyMs: 80, hasPackets: true },
  { speed: 10, latencyMs: 1 },
  { speed: 5, latencyMs: 1, hasPackets: true },
])('hosts keep their speed with %o', async (options) => {
  const { time, c } = await startHosts(options);
  await time.pass(5_000);
  expect(c.engine.lagMs()).toBeLessThan(20);
});

test.each([
  [false, 10],
  [true, 2],
])('the latency limits the speed (with packets: %s)', async (hasPackets, reached) => {
  const { time, a } = await startHosts({ speed: 1000, latencyMs: 10, hasPackets });
  await time.pass(2_000);
  expect(a.pacer.realSpeed).toBeCloseTo(reached, 0);
});

test.each([1, 40])(
  'with packets and %i ms of latency, a cluster that lags stays close, and recovers',
  async (latencyMs) => {
    const { time, a, b } = await startHosts({ latencyMs, hasPackets: true });
    await overload(time, b, 5_000);
    expect(a.engine.now() - b.engine.now()).toBeLessThanOrEqual(21 + 2 * latencyMs);
    await time.pass(30_000);
    expect(a.engine.lagMs()).toBeLessThan(20);
  },
);

test('a frozen host is waited for two seconds, and counts again when it is back', async () => {
  const { time, a, b } = await startHosts();
  b.clock.stop();
  await time.pass(1_500);
  expect(a.engine.lagMs()).toBeGreaterThan(1_000);
  await time.pass(1_500);
  expect(a.engine.lagMs()).toBe(0);
  await time.pass(60_000);
  b.clock.resume();
  await time.pass(1_000);
  expect(b.engine.lagMs()).toBe(0);
  await overload(time, b, 5_000);
  expect(a.pacer.slowdown?.limitedBy).toBe('b');
});

test.each(['is killed', 'stops'])('nobody waits for a host that %s', async (how) => {
  const { time, a, b } = await startHosts();
  if (how === 'stops') b.pacer.stop();
  else b.state.isGone = true;
  b.clock.stop();
  await time.pass(700);
  expect(a.engine.lagMs()).toBe(0);
});

test('a short freeze stays short in a cluster that is far behind', async () => {
  const { time, a, b } = await startHosts();
  await overload(time, b, 60_000);
  b.clock.stop();
  await time.pass(5_000);
  expect((a.engine.now() - b.engine.now()) / 1000).toBeCloseTo(5.4, 0);
});

test('a host that has sent much waits until the others have read it', async () => {
  const { time, a, b } = await startHosts();
  b.clock.stop();
  a.state.bytes += 30 << 20;
  a.pacer.setPeers(['b', 'c'], 3);
  const heldMs = a.engine.now();
  await time.pass(1_000);
  expect(a.engine.now()).toBe(heldMs);
  b.clock.resume();
  await time.pass(1_000);
  expect(a.engine.lagMs()).toBe(0);
});

// If each stopped at 24 MB, three of them would fill the 64 MB that NATS holds for one receiver.
test('the senders to one host share what it may have left to read', async () => {
  const { time, a, b, c } = await startHosts();
  a.clock.stop();
  for (const { state } of [b, c]) state.bytes += 20 << 20;
  for (const { pacer } of [b, c]) pacer.setPeers(['a'], 3);
  const heldMs = [b.engine.now(), c.engine.now()];
  await time.pass(1_000);
  expect([b.engine.now(), c.engine.now()]).toEqual(heldMs);
  a.clock.resume();
  await time.pass(1_000);
  expect([b.engine.lagMs(), c.engine.lagMs()]).toEqual([0, 0]);
});
