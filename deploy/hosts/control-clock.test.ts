/** The clock of a cluster on several hosts, in virtual time: all hosts pause, step and change their speed together. */

import { beforeEach, expect, test } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { doer } from '../../engine/testing/actors.ts';
import type { TimeRequest } from '../live/time-control.ts';
import { clusterTimeOf } from './cluster-clock.ts';
import { type ClockLink, controlHostsTime } from './control-clock.ts';
import { HostClock } from './host-clock.ts';
import { joinRequest } from './testing/example.ts';
import { type VirtualHost, VirtualHosts } from './testing/virtual-hosts.ts';

let nats: VirtualHosts;
let hosts: Map<string, { host: VirtualHost; engine: Engine; clock: HostClock; printed: string[] }>;
/** The hosts that get no request. */
let deaf: Set<string>;

function run(host: VirtualHost): Engine {
  const membership = host.membership;
  const real = host.clock;
  const time = { now: () => real.now(), wait: real.wait.bind(real), yield: (call: () => void) => real.wait(0, call) };
  const epochMs = clusterTimeOf(membership.document, real.wall());
  const engine = new Engine({ seed: 1, epochMs, definitions: [doer], wall: { time } });
  const printed: string[] = [];
  const clock = new HostClock({ engine, membership, sentCount: async () => 0, print: (line) => printed.push(line) });
  host.onChange = () => clock.update();
  void engine.start();
  clock.start();
  hosts.set(host.name, { host, engine, clock, printed });
  return engine;
}

const join = async (name: string) => run(await nats.join(name, { request: joinRequest('', 1) }));

function control(request: TimeRequest) {
  const ask: ClockLink['ask'] = async (name, asked) =>
    deaf.has(name) ? undefined : hosts.get(name)?.clock.answer(asked);
  return nats.time.run(controlHostsTime({ store: nats.start('commander').store, cluster: 'c', ask }, request));
}

/** Returns the time of each host, in whole ms. */
function times(): number[] {
  return [...hosts.values()].map(({ engine }) => {
    engine.catchUp();
    return Math.round(engine.now());
  });
}

beforeEach(async () => {
  nats = new VirtualHosts();
  hosts = new Map();
  deaf = new Set();
  run(await nats.found());
  await join('b');
  await nats.time.pass(1_000);
});

test('all hosts stop at one time, keep their leases, and go on from there', async () => {
  const { now } = await control({ do: 'pause' });
  await nats.time.pass(60_000);
  expect(times()).toEqual([Math.round(now), Math.round(now)]);
  expect([...hosts.values()].map(({ host }) => [host.isValid, host.events])).toEqual(Array(2).fill([true, []]));
  const resumed = await control({ do: 'resume' });
  await nats.time.pass(1_000);
  expect(resumed).toMatchObject({ isPaused: false, now });
  for (const time of times()) expect(time - now).toBeCloseTo(1_000, -2);
});

test('the speed changes on all hosts, and one that joins later adopts it', async () => {
  const { now } = await control({ do: 'speed', speed: 10 });
  const changedAt = nats.time.now();
  await nats.time.pass(30_000);
  await join('c');
  await nats.time.pass(1_000);
  for (const time of times()) expect(time - now).toBeCloseTo((nats.time.now() - changedAt) * 10, -3);
  // Wall clocks count whole ms.
  expect(Math.max(...times()) - Math.min(...times())).toBeLessThanOrEqual(10);
  expect(hosts.get('c')?.printed).toEqual(['the cluster runs at speed 10']);
});

test('at speed max the clock stays ahead of the hosts', async () => {
  const { now, speed } = await control({ do: 'speed', speed: 'max' });
  await nats.time.pass(3_000);
  expect(speed).toBe('max');
  expect(Math.max(...times()) - now).toBeGreaterThan(3_600_000);
  expect(Math.max(...times())).toBeLessThanOrEqual(clusterTimeOf(nats.document ?? {}, nats.time.wall()) + 1);
  expect(await control({ do: 'pause' })).toMatchObject({ speed: 'max', isPaused: true });
  await control({ do: 'speed', speed: 1 });
  const resumed = await control({ do: 'resume' });
  await nats.time.pass(1_000);
  for (const time of times()) expect(time - resumed.now).toBeCloseTo(1_000, -2);
});

test('a machine that has slept makes up the time', async () => {
  const clock = hosts.get('b')?.host.clock as VirtualHost['clock'];
  clock.suspend();
  await nats.time.pass(5_000);
  clock.resume();
  await nats.time.pass(1_000);
  expect(Math.max(...times()) - Math.min(...times())).toBeLessThanOrEqual(1);
});

test('a host that joins a paused cluster stands at its time', async () => {
  const { now } = await control({ do: 'pause' });
  await nats.time.pass(30_000);
  const engine = await join('c');
  await nats.time.pass(5_000);
  expect([engine.time.pace.isPaused, Math.round(engine.now())]).toEqual([true, Math.round(now)]);
});

test('a host that misses the request is named, stops by itself, and waits for the others', async () => {
  deaf.add('b');
  expect(await control({ do: 'pause' })).toMatchObject({ silentHosts: ['b'] });
  await nats.time.pass(5_000);
  expect(hosts.get('b')?.engine.time.pace.isPaused).toBe(true);
  deaf.clear();
  await control({ do: 'resume' });
  await nats.time.pass(5_000);
  expect(Math.max(...times()) - Math.min(...times())).toBeLessThanOrEqual(1);
});

test('a step advances all hosts by a time, or to a message on any of them', async () => {
  const paused = await control({ do: 'pause' });
  const { now } = await control({ do: 'step', until: { forMs: 250 } });
  expect([now - paused.now, ...times()]).toEqual([250, Math.round(now), Math.round(now)]);
  const engine = hosts.get('b')?.engine as Engine;
  engine.addExternalActor('receiver');
  engine.after(1_500, 'sender', () => engine.inject('receiver', 'note.sent', {}, { from: 'sender' }));
  const stepped = await control({ do: 'step', until: { message: 'note.sent' } });
  expect(stepped).toMatchObject({ now: now + 1_500, message: { type: 'note.sent', from: 'sender', to: 'receiver' } });
  expect(new Set(times())).toEqual(new Set([Math.round(now + 1_500)]));
});
