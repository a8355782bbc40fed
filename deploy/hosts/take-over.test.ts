/** Tests of the races between a host and the one that replaces it. `VirtualHosts` checks that never both are valid. */

import { expect, test } from 'vitest';
import { bucketName } from '../nats/cluster-buckets.ts';
import { joinRequest, refusalOf } from './testing/example.ts';
import { takingOver, VirtualHosts } from './testing/virtual-hosts.ts';

test('nothing is taken from a live host', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  expect((await hosts.refusal('b', { request: joinRequest('scheduler') })).code).toBe('had');
  expect((await hosts.refusal('b', takingOver('a'))).code).toBe('in-use');
  expect(await hosts.refusal('a')).toMatchObject({ code: 'in-use', subject: 'host a' });
  expect([a.events, hosts.hostNames]).toEqual([[], ['a']]);
});

test('the claim of a dead host is taken only by name, and only when its lease has expired', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.clock.stop();
  const b = await hosts.join('b', takingOver('a'));
  expect(b.claims).toEqual(['host b', 'scheduler 0', 'node-1', 'node-2', 'node-3']);
  expect(a.membership.lease.ageMs).toBeGreaterThan(20_000);
  expect(a.membership.lease.ageMs).toBeLessThan(20_400);
  b.clock.stop();
  await hosts.time.pass(60_000);
  expect((await hosts.refusal('d', { request: joinRequest('scheduler') })).code).toBe('had');
});

test.each([
  ['takes it over', 'b', takingOver('a'), /^host a is no longer in the cluster/],
  ['takes its name', 'a', {}, /^host a now runs as another process/],
])('a stopped host ends when it wakes after another process %s', async (_, name, options, reason) => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.clock.stop();
  const next = await hosts.join(name, options);
  a.clock.resume();
  await hosts.time.pass(60_000);
  expect([a.events, next.events]).toEqual([['uncertain', 'lost'], []]);
  expect(a.reason).toMatch(reason);
});

test('a host that wakes while the write that replaces it is under way keeps its claim', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.clock.stop();
  const b = hosts.start('b');
  b.store.fate = ({ verb }) => {
    if (verb !== 'replace') return undefined;
    a.clock.resume();
    return { requestDelayMs: 3_000 };
  };
  expect((await hosts.time.run(refusalOf(() => b.join(takingOver('a'))))).code).toBe('in-use');
  expect(a.events).toEqual(['uncertain', 'confirmed']);
});

test('a host that wakes loses its claim if its own write is overtaken', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.clock.stop();
  a.store.fate = ({ verb }) => (verb === 'replace' ? { requestDelayMs: 4_000 } : undefined);
  const b = hosts.start('b');
  b.store.fate = ({ verb }) => {
    if (verb !== 'replace') return undefined;
    a.clock.resume();
    return { requestDelayMs: 1_000 };
  };
  await hosts.time.run(b.join(takingOver('a')));
  await hosts.time.pass(10_000);
  expect([a.events, b.isValid]).toEqual([['uncertain', 'lost'], true]);
});

test('of two hosts that take over the same one, one succeeds', async () => {
  const hosts = new VirtualHosts();
  (await hosts.found()).clock.stop();
  const joins = ['b', 'd'].map((name) => hosts.start(name).join(takingOver('a')));
  const ends = await hosts.time.run(Promise.allSettled(joins));
  expect(ends.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
});

test('stale replies do not make a live host look dead', async () => {
  const hosts = new VirtualHosts();
  await hosts.found();
  const b = hosts.start('b');
  // A server that is cut off knows the first lease of b and no later one. That of a has expired there.
  let readFrom: typeof hosts.streams | undefined;
  b.store.fate = ({ verb, bucket }) => {
    if (verb !== 'get' || bucket !== bucketName('c', 'leases')) return undefined;
    readFrom ??= hosts.backup();
    const entries = readFrom.get(bucket)?.entries;
    for (const key of entries?.keys() ?? []) if (key.startsWith('a.')) entries?.delete(key);
    return { readFrom };
  };
  const refusal = await hosts.time.run(refusalOf(() => b.join(takingOver('a'))));
  expect(refusal.message).toMatch(/while checking which hosts are alive$/);
});

test('a lease bucket that is younger than a lease says nothing about which hosts are dead', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.cutOff();
  hosts.streams.delete(bucketName('c', 'leases'));
  const deletedAt = hosts.time.now();
  await hosts.join('b', takingOver('a'));
  expect(hosts.time.now() - deletedAt).toBeGreaterThan(20_000);
});

test('the same holds for a lease bucket that is recreated while a host waits to take over', async () => {
  // Regression: the age of the bucket was read once, before the wait.
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  a.cutOff();
  const b = hosts.start('b');
  const joining = b.join(takingOver('a'));
  await hosts.time.pass(1_000);
  hosts.streams.delete(bucketName('c', 'leases'));
  const deletedAt = hosts.time.now();
  await hosts.join('d');
  await hosts.time.run(joining);
  expect(hosts.time.now() - deletedAt).toBeGreaterThan(20_000);
});
