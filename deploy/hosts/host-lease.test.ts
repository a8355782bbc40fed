/** Tests that a lease stops being valid before another host can have the claim, whatever the clocks and NATS do. */

import { expect, test } from 'vitest';
import { noResponderError, type RequestFate } from '../nats/testing/memory-nats.ts';
import { initialCluster } from './testing/example.ts';
import { takingOver, type VirtualHost, VirtualHosts } from './testing/virtual-hosts.ts';

/** A lease lasts for 20 s, and four fifths of that count as valid. */
const validMs = 16_000;

/** Gives the host's next renewal a fate, and drops all later ones. Returns the time at which it is sent. */
async function lastRenewal({ time }: VirtualHosts, host: VirtualHost, fate: RequestFate): Promise<number> {
  let sentAt: number | undefined;
  host.store.fate = ({ verb }) => {
    if (verb !== 'put') return undefined;
    if (sentAt !== undefined) return { lose: 'request' };
    sentAt = time.now();
    return fate;
  };
  await time.until(() => sentAt !== undefined);
  return sentAt as number;
}

test('a lease counts from the time at which the last confirmed renewal was sent', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  await lastRenewal(hosts, a, { replyDelayMs: 1_500 });
  await hosts.time.pass(validMs - 1);
  expect([a.isValid, a.events]).toEqual([true, []]);
  await hosts.time.pass(1.001);
  expect(a.isValid).toBe(false);
  await hosts.time.pass(2);
  expect(a.events).toEqual(['uncertain']);
});

test('a renewal that is confirmed after the lease became uncertain counts only once the document is changed', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  await lastRenewal(hosts, a, { replyDelayMs: 1_000 });
  a.clock.stop();
  await hosts.time.pass(validMs + 1_000);
  a.store.fate = ({ verb }) => (verb === 'replace' ? { lose: 'request' } : undefined);
  a.clock.resume();
  await hosts.time.pass(30_000);
  expect([a.isValid, a.events]).toEqual([false, ['uncertain']]);
  a.heal();
  await hosts.time.until(() => a.isValid);
  expect([a.events, hosts.document?.hosts.a?.returns]).toEqual([['uncertain', 'confirmed'], 1]);
});

test('a gap counts even if the confirmation arrives before any timer has noticed it', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  await lastRenewal(hosts, a, { replyDelayMs: 100 });
  a.clock.suspend();
  await hosts.time.pass(validMs - 1_000);
  a.clock.resume();
  await hosts.time.pass(200);
  expect([a.events, hosts.document?.hosts.a?.returns]).toEqual([['uncertain', 'confirmed'], 1]);
});

test('a renewal does not count if changing the document took longer than it is valid', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.cutOff();
  await hosts.time.until(() => a.events.length > 0);
  a.store.fate = ({ verb }) => (verb === 'replace' ? { replyDelayMs: 1_000 } : undefined);
  await hosts.time.until(() => hosts.document?.hosts.a?.returns === 1);
  a.clock.stop();
  await hosts.join('b', takingOver('a'));
  a.clock.resume();
  await hosts.time.pass(5_000);
  expect(a.events).toEqual(['uncertain', 'lost']);
});

test.each([
  ['a process that was stopped', 'stop', 0],
  ['a machine that slept, whose monotonic clock stood still', 'suspend', 0],
  ['a stopped process whose wall clock was set back', 'stop', -3_600_000],
] as const)('%s knows that its lease is invalid before any timer fires', async (_, verb, wallOffsetMs) => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.clock[verb]();
  a.clock.wallOffsetMs = wallOffsetMs;
  await hosts.time.pass(validMs);
  a.clock.resume();
  expect([a.isValid, a.events]).toEqual([false, []]);
  await hosts.time.pass(5_000);
  expect([a.isValid, a.events]).toEqual([true, ['uncertain', 'confirmed']]);
});

test('an uncertain lease stays uncertain when the clock is set back', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.cutOff();
  a.clock.wallOffsetMs = 60_000;
  await hosts.time.until(() => a.events.length > 0, 2_100);
  a.clock.wallOffsetMs = 0;
  expect(a.isValid).toBe(false);
});

test('a lease becomes uncertain while NATS refuses renewals, with the reason, and then reports the gap', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.store.fate = () => ({ error: new Error('no room left') });
  await hosts.time.until(() => a.events.length > 0);
  expect([a.events, a.reason]).toEqual([['uncertain'], 'no room left']);
  await hosts.time.pass(29_000);
  a.heal();
  await hosts.time.until(() => a.isValid);
  expect(a.reason).toBe('after 30 s');
});

test('a lease outlasts an election of 9 s', async () => {
  const hosts = Object.assign(new VirtualHosts(), { isClustered: true });
  const a = await hosts.found();
  a.store.fate = () => ({ error: noResponderError() });
  await hosts.time.pass(9_000);
  a.heal();
  await hosts.time.pass(30_000);
  expect([a.isValid, a.events, hosts.document?.restoredFrom]).toEqual([true, [], undefined]);
});

test('a host tries another server after three quarters of the lease without a renewal, and then once a minute', async () => {
  const hosts = Object.assign(new VirtualHosts(), { isClustered: true });
  const a = await hosts.found();
  await lastRenewal(hosts, a, {});
  await hosts.time.pass(validMs * 0.75 - 1);
  expect(a.store.calls).toEqual([]);
  await hosts.time.pass(60_000);
  expect(a.store.calls).toEqual(['reconnect']);
  await hosts.time.pass(5_000);
  expect(a.store.calls).toEqual(['reconnect', 'reconnect']);
});

test('a host whose lease expires while it joins does not start unless it can renew it', async () => {
  const hosts = new VirtualHosts();
  const a = hosts.start('a');
  a.store.fate = ({ verb }) => (verb === 'create' ? { replyDelayMs: 1_000 } : undefined);
  const joining = a.join({ initialCluster });
  await hosts.time.until(() => hosts.document !== undefined);
  a.clock.stop();
  a.cutOff();
  await hosts.time.pass(validMs);
  a.clock.resume();
  await expect(hosts.time.run(joining)).rejects.toThrow(/^host a could not renew its lease in time/);
  expect(a.isValid).toBe(false);
});
