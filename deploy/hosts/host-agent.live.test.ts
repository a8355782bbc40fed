/** Tests of a host's own services: its health, its actors and its clock over NATS. */

import { connect, type NatsConnection } from 'nats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { pinger } from '../../engine/testing/actors.ts';
import { natsStore } from '../nats/nats-store.ts';
import type { ActorPage } from './actor-list.ts';
import { ClockMonitor } from './clock-monitor.ts';
import { measureClock } from './clock-offset.ts';
import { liveHosts } from './cluster-admin.ts';
import type { HostHealth } from './health.ts';
import { HostAgent } from './host-agent.ts';
import { Membership } from './membership.ts';
import { queryActors, queryHosts } from './query-hosts.ts';
import { code, initialCluster, joinRequest, silentObserver } from './testing/example.ts';

/** Returns an engine with external actors at these addresses, and one other actor. */
function engineWith(...addresses: string[]): Engine {
  const engine = new Engine({ seed: 1, definitions: [pinger] });
  engine.spawn('c.node.node-1.kubelet', 'pinger', {}, { machine: 'node-1' });
  for (const address of addresses) engine.addExternalActor(address);
  return engine;
}

describe.skipIf(!hasNatsServer)('a host', () => {
  let server: NatsServer;
  let connection: NatsConnection;
  let membership: Membership;
  let agent: HostAgent;
  let traffic = { in: 0, out: 0, dropped: 0 };

  beforeAll(async () => {
    server = await NatsServer.start({ jetstream: true });
    connection = await connect({ servers: server.url });
    membership = await Membership.join(natsStore(connection), {
      cluster: 'c',
      host: 'a',
      code,
      initialCluster,
      request: joinRequest('etcd', 3),
    });
    await membership.startRenewing(silentObserver);
    const engine = engineWith('c.node.node-1.pod.x', 'c.master.etcd.0');
    agent = new HostAgent({ connection, membership, engine, traffic: () => traffic, warn: () => {} });
    agent.start();
  });
  afterAll(async () => {
    agent?.stop();
    membership?.lease.stop();
    await connection?.close();
    await server?.dispose();
  });

  const asked = async (what: string, body = '') => (await connection.request(`c.host.a.${what}`, body)).json();

  test('reports its health', async () => {
    traffic = { in: 10, out: 20, dropped: 1 };
    const health = (await asked('health')) as HostHealth;
    expect(health).toMatchObject({
      cluster: 'c',
      host: 'a',
      version: '1.0.0',
      fingerprint: 'aaaaaaaaaaaa',
      pid: process.pid,
      actors: 3,
      messages: { in: 10, out: 20, dropped: 1 },
      lagMs: 0,
      lease: { isValid: true },
      nats: { server: `127.0.0.1:${server.port}` },
    });
    expect(health.lease.ageMs).toBeLessThan(10_000);
    expect(health.rssBytes).toBeGreaterThan(1e6);
  });

  test('lists its actors in pages', async () => {
    expect(await asked('actors', '{"pattern":"c.node.>"}')).toEqual({
      actors: [
        {
          address: 'c.node.node-1.kubelet',
          kind: 'pinger',
          state: expect.anything(),
          incarnation: 1,
          machine: 'node-1',
        },
        { address: 'c.node.node-1.pod.x', kind: 'puppet', state: expect.anything(), incarnation: 1, machine: '' },
      ],
    });
    const first = (await asked('actors', '{"limit":2}')) as ActorPage;
    expect([first.actors.length, first.next]).toEqual([2, 'c.node.node-1.kubelet']);
    const rest = (await asked('actors', JSON.stringify({ limit: 2, after: first.next }))) as ActorPage;
    expect(rest.actors.map(({ address }) => address)).toEqual(['c.node.node-1.pod.x']);
    expect(rest.next).toBeUndefined();
    expect(await asked('actors')).toEqual({ actors: [...first.actors, ...rest.actors] });
    expect(await asked('actors', 'not json')).toEqual({ error: expect.stringContaining('JSON') });
  });

  test('follows an actor for those who ask what it works on', async () => {
    expect(await asked('activities', 'c.node.node-1.kubelet')).toEqual({ nowMs: expect.any(Number), activities: [] });
    expect(await asked('activities', 'c.node.nobody')).toEqual({});
  });

  test('has a clock that others can compare with theirs', async () => {
    const offset = await measureClock(connection, 'c.host.a.clock');
    expect(Math.abs(offset?.offsetMs ?? 99)).toBeLessThanOrEqual(offset?.uncertaintyMs ?? 0);
    expect(await measureClock(connection, 'c.host.nobody.clock')).toBeUndefined();
  });

  test('warns once of another host whose clock is off, with the offset', async () => {
    const late = connection.subscribe('c.host.late.clock', {
      callback: (_, message) => {
        const now = Date.now() - 3_000;
        message.respond(JSON.stringify({ receivedAt: now, sentAt: now }));
      },
    });
    const warnings: string[] = [];
    const watch = new ClockMonitor(connection, {
      cluster: 'c',
      host: 'a',
      clock: membership.clock,
      hosts: () => ['a', 'late', 'nobody'],
      warn: (line) => warnings.push(line),
    });
    watch.start();
    await expect.poll(() => watch.offsets.has('late')).toBe(true);
    watch.stop();
    late.unsubscribe();
    expect(warnings).toEqual([
      expect.stringMatching(/^the clock of host late differs by -(2|3)\d{3}±.*ms from this one's/),
    ]);
  });

  test('is queried with all others: joined, silent and gone ones', async () => {
    const quiet = await Membership.join(natsStore(connection), {
      cluster: 'c',
      host: 'b',
      code,
      request: joinRequest('etcd'),
    });
    const gone = await Membership.join(natsStore(connection), { cluster: 'c', host: 'd', code });
    await gone.leave();
    const document = await membership.refresh();
    const called = await queryHosts(connection, document, await liveHosts(connection, document));
    expect(called.map(({ name, status }) => [name, status])).toEqual([
      ['a', 'joined'],
      ['b', 'silent'],
      ['d', 'left'],
    ]);
    expect(called[0]?.health?.actors).toBe(3);
    await quiet.leave();
    const { actors, silent } = await queryActors(connection, 'c', ['a', 'b'], 'c.master.>');
    expect(actors).toMatchObject([{ host: 'a', address: 'c.master.etcd.0' }]);
    expect(silent).toEqual(['b']);
  });
});
