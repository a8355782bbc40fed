/** Tests of hosts whose NATS servers lose their data or go back to a backup, in virtual time. */

import { expect, test } from 'vitest';
import { initialCluster, joinRequest } from './testing/example.ts';
import { memoryCopy, takingOver, VirtualHosts } from './testing/virtual-hosts.ts';

const nodes = (count: number) => ({ request: joinRequest('', count) });

test('a host that was down restores the cluster from its copy, without the options that founded it', async () => {
  const hosts = new VirtualHosts();
  const copy = memoryCopy();
  const a = (await hosts.found('etcd,scheduler', { copy })).membership;
  await hosts.time.run(a.startMember(0, 'd0'));
  await hosts.time.run(a.leave());
  hosts.loseStore();
  expect((await hosts.refusal('b')).code).toBe('no-cluster');
  let losses = 0;
  const request = joinRequest('', 0, { data: { 0: 'd0' } });
  const again = (await hosts.join('a', { copy, request, onLoss: async () => void losses++ })).membership;
  expect(again.entry).toMatchObject({ roles: { etcd: [0], scheduler: [0] }, starts: 2 });
  expect(again.document.members).toMatchObject({ 0: { data: 'd0' } });
  expect(again.joinedAtChange).toBeGreaterThan(a.joinedAtChange);
  expect(losses).toBe(1);
});

test.each([1, 2, 3, 4, 5])('running hosts restore it, and each reports the loss (seed %i)', async (seed) => {
  const hosts = new VirtualHosts(seed);
  const losses: string[] = [];
  const reports = (name: string) => ({ onLoss: async () => void losses.push(name) });
  const a = await hosts.found('scheduler', { ...reports('a'), copy: memoryCopy() });
  const b = await hosts.join('b', { ...reports('b'), request: joinRequest('apiserver', 1) });
  const c = await hosts.join('c', { ...reports('c'), ...nodes(1) });
  await hosts.time.pass(4_000 * hosts.random.next());
  hosts.loseStore();
  await hosts.time.pass(30_000);
  expect(hosts.document?.restoredFrom).toBeGreaterThan(0);
  expect([a, b, c].map(({ isValid, events }) => [isValid, events])).toEqual(Array(3).fill([true, []]));
  expect([hosts.hostNames.sort(), [...new Set(losses)].sort()]).toEqual(Array(2).fill(['a', 'b', 'c']));
  expect((await hosts.join('d', nodes(1))).claims).toEqual(['host d', 'node-6']);
});

test('a host that only has nodes creates nothing, and continues when another one has restored the cluster and its keys', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found('apiserver', { copy: memoryCopy() });
  a.clock.stop();
  const b = await hosts.join('b', nodes(2));
  hosts.loseStore();
  await hosts.time.pass(60_000);
  expect([hosts.streams.size, b.events]).toEqual([0, ['uncertain']]);
  a.clock.resume();
  await hosts.time.until(() => a.isValid && b.isValid, 10_000);
  // The first host had never heard of the second one.
  expect(hosts.document?.hosts.b?.nodes).toMatchObject([{ first: 4, count: 2 }]);
  expect(a.store.calls).toContain('restoreKeys');
});

test('a host restores the document when only that is lost', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found();
  hosts.streams.delete('troupe-c-placement');
  await hosts.time.pass(2_100);
  expect([hosts.hostNames, a.events]).toEqual([['a'], []]);
});

test('a host that starts after NATS went back to a backup adds what it knows, and its start has a new number', async () => {
  const hosts = new VirtualHosts();
  const copy = memoryCopy();
  await hosts.found();
  const backup = hosts.backup();
  const b = (await hosts.join('b', { ...nodes(2), copy })).membership;
  await hosts.time.run(b.leave());
  hosts.streams = backup;
  const again = (await hosts.join('b', { copy })).membership;
  expect(again.entry).toMatchObject({ starts: 2, nodes: [{ first: 4, count: 2 }] });
  expect(again.joinedAtChange).toBeGreaterThan(b.joinedAtChange);
});

test('a running host adds itself again after NATS went back to a backup', async () => {
  // Regression: it ignored the older document, and the next host got the same nodes.
  const hosts = new VirtualHosts();
  await hosts.found();
  const backup = hosts.backup();
  const b = await hosts.join('b', nodes(2));
  hosts.streams = backup;
  await hosts.time.pass(2_100);
  expect((await hosts.join('d', nodes(1))).claims).toEqual(['host d', 'node-6']);
  expect([b.isValid, b.events]).toEqual([true, []]);
});

test('a running host ends if another one gets its nodes from the backup first', async () => {
  const hosts = Object.assign(new VirtualHosts(), { overlapMaxMs: 2_100 });
  await hosts.found();
  const backup = hosts.backup();
  const b = await hosts.join('b', nodes(2));
  hosts.streams = backup;
  await hosts.join('d', nodes(2));
  await hosts.time.pass(10_000);
  expect(b.events).toEqual(['lost']);
});

test.each([
  ['is still valid', 5_000, ['lost']],
  ['was fenced', 20_000, ['uncertain', 'lost']],
])('a host that %s ends if the host that it took over restores the cluster', async (_, cutMs, events) => {
  // Regression: the document gave the claim back to the first host, and both ran it for good.
  const hosts = Object.assign(new VirtualHosts(), { overlapMaxMs: 16_000 });
  const a = await hosts.found();
  a.cutOff();
  const b = await hosts.join('b', takingOver('a'));
  b.cutOff();
  hosts.loseStore();
  a.heal();
  await hosts.time.pass(cutMs);
  b.heal();
  await hosts.time.pass(30_000);
  expect([a.isValid, b.events]).toEqual([true, events]);
  expect(b.reason).toMatch(
    /^host b had scheduler 0, node-1..node-3 \(3\), but has nothing in the cluster that was restored/,
  );
});

test('the data of a lost cluster are not given to a new one of the same name', async () => {
  const hosts = new VirtualHosts();
  const copy = memoryCopy();
  await hosts.time.run((await hosts.found('scheduler', { copy })).membership.leave());
  hosts.loseStore();
  await hosts.join('b', { initialCluster: { ...initialCluster, foundedAt: initialCluster.foundedAt + 1 } });
  expect(await hosts.refusal('a', { copy })).toMatchObject({ code: 'differs', subject: '/data' });
});

test('starts are numbered above those of a host that kept data of etcd and no copy, as Troupe 0.1 did', async () => {
  const request = joinRequest('etcd', 0, { data: { 0: 'd0' } });
  const a = await new VirtualHosts().join('a', { initialCluster, request });
  expect(a.membership.joinedAtChange).toBeGreaterThan(1_000);
});
