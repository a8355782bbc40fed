/** Tests of hosts that join, compete, return and leave, in virtual time. */

import { expect, test } from 'vitest';
import { bucketName, escapeKey, unescapeKey } from '../nats/cluster-buckets.ts';
import { noResponderError } from '../nats/testing/memory-nats.ts';
import { deleteCluster, forgetEtcdMember, releaseHostOf } from './cluster-admin.ts';
import { DocumentStore } from './document-store.ts';
import { code, initialCluster, joinRequest, refusalOf } from './testing/example.ts';
import { VirtualHosts } from './testing/virtual-hosts.ts';

const seeds = [1, 2, 3, 4, 5];

/** Returns the codes of the refusals, and `joined` for the others, sorted. */
async function outcomesOf(hosts: VirtualHosts, joins: readonly Promise<unknown>[]): Promise<string[]> {
  const ends = await hosts.time.run(Promise.allSettled(joins));
  return ends.map((end) => (end.status === 'fulfilled' ? 'joined' : end.reason.code)).sort();
}

test('the first host creates the cluster, and the next ones find it', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found('control-plane');
  const b = (await hosts.join('b', { request: joinRequest('etcd', 500) })).membership;
  expect(b.document).toMatchObject({ code, seed: 7, foundedBy: 'a', frame: { name: 'c' } });
  expect(b.entry.roles).toEqual({ etcd: [1] });
  expect([b.nodes[0]?.name, b.nodes.length, b.spec.nodes.length]).toEqual(['node-4', 500, 503]);
  await hosts.time.pass(2_100);
  expect(Object.keys(a.membership.document.hosts)).toEqual(['a', 'b']);
  const frame = { ...initialCluster.frame, images: [{ name: 'x' } as never] };
  expect((await hosts.refusal('d', { initialCluster: { ...initialCluster, frame } })).code).toBe('differs');
});

test('joining a cluster that nobody created leaves nothing behind', async () => {
  const hosts = new VirtualHosts();
  expect(await hosts.refusal('a')).toMatchObject({ code: 'no-cluster', message: 'NATS at memory has no cluster c' });
  expect(hosts.streams.size).toBe(0);
});

test.each(seeds)('20 hosts that claim at once each get what no other has (seed %i)', async (seed) => {
  const hosts = new VirtualHosts(seed);
  await hosts.found();
  const joinAll = (prefix: string, roles: string) =>
    Array.from({ length: 20 }, (_, i) => hosts.start(`${prefix}${i}`).join({ request: joinRequest(roles, 10) }));
  expect(await outcomesOf(hosts, joinAll('e', 'etcd'))).toEqual([...Array(17).fill('had'), ...Array(3).fill('joined')]);
  const members = Object.values(hosts.document?.hosts ?? {}).flatMap(({ roles }) => roles.etcd ?? []);
  expect(members.sort()).toEqual([0, 1, 2]);
  // A refused host gives its lease back.
  expect(hosts.streams.get(bucketName('c', 'leases'))?.entries.size).toBe(4);
  const more = await hosts.time.run(Promise.all(joinAll('n', '')));
  expect(new Set(more.flatMap(({ membership }) => membership.nodes.map(({ name }) => name))).size).toBe(200);
});

test.each(seeds.flatMap((seed) => ['join', 'found'].map((what) => [what, seed] as const)))(
  'one of 8 processes with the same name becomes the host when all %s at once (seed %i)',
  async (what, seed) => {
    const hosts = new VirtualHosts(seed);
    if (what === 'join') await hosts.found();
    const options = { request: joinRequest('etcd'), ...(what === 'found' && { initialCluster }) };
    const joins = Array.from({ length: 8 }, () => hosts.start('b').join(options));
    expect(await outcomesOf(hosts, joins)).toEqual([...Array(7).fill('in-use'), 'joined']);
  },
);

test('a host that left returns to its claim at once, and has nothing after a release', async () => {
  const hosts = new VirtualHosts();
  await hosts.time.run(
    (await hosts.join('a', { initialCluster, request: joinRequest('scheduler', 3) })).membership.leave(),
  );
  expect(hosts.streams.get(bucketName('c', 'leases'))?.entries.size).toBe(0);
  const again = (await hosts.join('a')).membership;
  expect(hosts.time.now()).toBeLessThan(250);
  expect(again.entry).toMatchObject({ roles: { scheduler: [0] }, starts: 2 });
  expect(again.nodes).toHaveLength(3);
  await hosts.time.run(again.leave({ release: true }));
  expect(hosts.hostNames).toEqual([]);
});

test('a host whose entry is removed ends at its next renewal', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  const placement = new DocumentStore(await hosts.time.run(hosts.connect().open('c', { isFounding: false })));
  await hosts.time.run(placement.change((document) => ({ ...document, hosts: {} })));
  await hosts.time.pass(2_100);
  expect([a.events, a.isValid]).toEqual([['lost'], false]);
  expect(a.reason).toMatch(/^host a is no longer in the cluster/);
});

test('an administrator can remove a host, a member or the cluster only after the lease has expired', async () => {
  const hosts = new VirtualHosts();
  const { time } = hosts;
  const a = await hosts.found('etcd');
  const admin = hosts.connect();
  await time.run(a.membership.startMember(0, 'd0'));
  const actions = [
    () => forgetEtcdMember(admin, 'c', 0),
    () => releaseHostOf(admin, 'c', 'a'),
    () => deleteCluster(admin, 'c'),
  ];
  a.clock.stop();
  await time.pass(17_000);
  for (const action of actions) expect((await time.run(refusalOf(action))).code).toBe('in-use');
  await time.pass(3_000);
  await time.run(forgetEtcdMember(admin, 'c', 0));
  expect(hosts.document?.members).toEqual({});
  expect((await time.run(releaseHostOf(admin, 'c', 'a'))).nodes).toHaveLength(1);
  expect(hosts.hostNames).toEqual([]);
  await time.run(deleteCluster(admin, 'c'));
  expect(hosts.streams.size).toBe(0);
});

test('a member of etcd that was started is bound to its data', async () => {
  const hosts = new VirtualHosts();
  const a = (await hosts.found('etcd')).membership;
  await hosts.time.run(a.startMember(0, 'd0'));
  expect(a.document.members).toMatchObject({ 0: { data: 'd0', host: 'a' } });
  await hosts.time.run(a.leave());
  expect((await hosts.refusal('a')).code).toBe('no-data');
  const again = await hosts.join('a', { request: joinRequest('', 0, { data: { 0: 'd0' } }) });
  expect(again.membership.entry.roles).toEqual({ etcd: [0] });
});

test('hosts of two versions share a cluster only if each reads what the other writes', async () => {
  const hosts = new VirtualHosts();
  await hosts.found('', { exchange: { writes: 1, reads: [1, 2] } });
  const next = { code: { version: '1.1.0', fingerprint: 'bbbbbbbbbbbb' } };
  await hosts.join('b', { ...next, exchange: { writes: 2, reads: [1, 2] } });
  expect(hosts.document?.hosts).toMatchObject({ a: { code }, b: next });
  const last = { version: '1.2.0', fingerprint: 'cccccccccccc' };
  expect((await hosts.refusal('d', { code: last, exchange: { writes: 3, reads: [2, 3] } })).code).toBe('other-code');
  expect(hosts.hostNames).toEqual(['a', 'b']);
});

test('a host waits for the lease of an incompatible host that has just died, which then cannot come back', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found('', { exchange: { writes: 1, reads: [1, 1] } });
  a.clock.stop();
  await hosts.join('b', { exchange: { writes: 2, reads: [1, 2] } });
  expect([hosts.hostNames, a.isValid]).toEqual([['a', 'b'], false]);
  a.clock.resume();
  await hosts.time.pass(5_000);
  expect(a.events).toEqual(['uncertain', 'lost']);
});

test.each(['create', 'replace'])('a host whose %s was applied but not confirmed joins once', async (lostVerb) => {
  const hosts = new VirtualHosts();
  if (lostVerb === 'replace') await hosts.found();
  const b = hosts.start('b');
  b.store.fate = ({ verb }) => (verb === lostVerb ? { lose: 'reply' } : undefined);
  await hosts.time.run(b.join({ initialCluster, request: joinRequest('etcd', 2) }));
  expect(hosts.document?.hosts.b).toMatchObject({ starts: 1, roles: { etcd: [0] }, nodes: [{ count: 2 }] });
  expect(b.isValid).toBe(true);
});

test('a host gives up after three changes that NATS does not answer', async () => {
  const hosts = new VirtualHosts();
  await hosts.found();
  const b = hosts.start('b');
  let writes = 0;
  b.store.fate = ({ verb }) => (verb === 'replace' && ++writes > 0 ? { lose: 'request' } : undefined);
  expect((await hosts.time.run(refusalOf(() => b.join()))).code).toBe('nats');
  expect([writes, hosts.hostNames]).toEqual([3, ['a']]);
});

test.each([
  ['waits for an election of 9 s', true, 9_000, 'joined'],
  ['gives up after 20 s without a leader', true, 30_000, 'nats'],
  ['does not wait for a single server', false, 1_000, 'nats'],
])('a joining host %s', async (_, isClustered, electionMs, outcome) => {
  const hosts = Object.assign(new VirtualHosts(), { isClustered });
  await hosts.found();
  const b = hosts.start('b');
  const endMs = hosts.time.now() + electionMs;
  b.store.fate = ({ verb }) =>
    verb !== 'open' && hosts.time.now() < endMs ? { error: noResponderError() } : undefined;
  expect(await outcomesOf(hosts, [b.join()])).toEqual([outcome]);
});

test('hosts of the control plane add missing replicas once a minute, and the others never', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  const b = await hosts.join('b', { request: joinRequest('', 1) });
  await hosts.time.pass(110_000);
  expect([a.store.calls, b.store.calls]).toEqual([['addMissingReplicas', 'addMissingReplicas'], []]);
});

test('names of clusters and hosts can be converted to tokens of buckets and keys, and back', () => {
  for (const name of ['c', 'a.b', 'a_b', 'Größe x', '', '_', 'a-b']) {
    expect(escapeKey(name)).toMatch(/^[-\w]+$/);
    expect(unescapeKey(escapeKey(name))).toBe(name);
  }
  expect(bucketName('my.cluster', 'leases')).toBe('troupe-my_2Ecluster-leases');
});
