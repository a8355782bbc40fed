/** Tests of hosts that join, compete, return and leave, on a real nats-server. */

import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, type NatsConnection } from 'nats';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { hasNatsServer, NatsServer, startServerCluster } from '../../engine/nats/testing/server.ts';
import { bucketName, clustersOn, escapeKey, openBuckets, unescapeKey } from '../nats/cluster-buckets.ts';
import type { HostsError } from '../nats/hosts-error.ts';
import { deleteCluster, forgetEtcdMember, liveHosts, readCluster, releaseHostOf } from './cluster-admin.ts';
import { nodesOfHost } from './cluster-document.ts';
import { DocumentStore } from './document-store.ts';
import type { JoinOptions } from './join-cluster.ts';
import { Membership, type MembershipObserver } from './membership.ts';
import { code, initialCluster, joinRequest, refusalOf } from './testing/example.ts';

/** How long a lease lasts in these tests, in ms. */
const leaseMaxAgeMs = 1_200;

/** Waits until a condition holds; the timeout of the test ends it otherwise. */
async function waitUntil(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, 20));
}

/** Returns an observer that records its calls. */
function recordingObserver(): MembershipObserver & { told: string[] } {
  const told: string[] = [];
  return {
    told,
    uncertain: () => told.push('unsure'),
    confirmed: () => told.push('sure'),
    lost: ({ message }: HostsError) => told.push(`lost: ${message}`),
    changed: () => told.push('changed'),
  };
}

describe.skipIf(!hasNatsServer)('on one server', () => {
  let server: NatsServer;
  let connection: NatsConnection;
  const open: Membership[] = [];
  let number = 0;
  let cluster = '';

  beforeAll(async () => {
    server = await NatsServer.start({ jetstream: true });
    connection = await connect({ servers: server.url, maxReconnectAttempts: -1, reconnectTimeWait: 50 });
  });
  afterEach(() => {
    for (const membership of open.splice(0)) membership.lease.stop();
  });
  afterAll(async () => {
    await connection?.close();
    await server?.dispose();
  });

  /** Returns a new cluster for each test. */
  function newCluster(): JoinOptions['initialCluster'] {
    cluster = `c${++number}`;
    return { ...initialCluster, frame: { ...initialCluster.frame, name: cluster } };
  }

  async function join(host: string, joining: Partial<JoinOptions> = {}): Promise<Membership> {
    const membership = await Membership.join(connection, { cluster, host, code, leaseMaxAgeMs, ...joining });
    open.push(membership);
    return membership;
  }

  test('the first host creates the cluster, and the next ones find it', async () => {
    const first = newCluster() as NonNullable<JoinOptions['initialCluster']>;
    const a = await join('a', { initialCluster: first, request: joinRequest('control-plane', 3) });
    await a.startRenewing(recordingObserver());
    const b = await join('b', { request: joinRequest('etcd', 500) });
    expect(b.document).toMatchObject({ code, seed: 7, foundedBy: 'a', frame: { name: cluster } });
    expect(b.entry.roles).toEqual({ etcd: [1] });
    expect([b.nodes[0]?.name, b.nodes.length, b.spec.nodes.length]).toEqual(['node-4', 500, 503]);
    expect(b.replicas).toBe(1);
    expect(await clustersOn(connection)).toContain(cluster);
    // The first host learns of the others by itself.
    await waitUntil(() => Object.keys(a.document.hosts).length === 2);
    expect(
      (
        await refusalOf(() =>
          join('c', { initialCluster: { ...first, frame: { ...first.frame, images: [{ name: 'x' } as never] } } }),
        )
      ).code,
    ).toBe('differs');
  });

  test('a cluster that nobody created does not exist, and the attempt leaves nothing behind', async () => {
    newCluster();
    expect(await refusalOf(() => join('a'))).toMatchObject({
      code: 'no-cluster',
      message: `NATS at 127.0.0.1:${server.port} knows no cluster ${cluster}`,
    });
    expect(await clustersOn(connection)).not.toContain(cluster);
  });

  test('20 hosts that claim at once each get what no other has', async () => {
    await join('first', { initialCluster: newCluster() as never });
    const hosts = Array.from({ length: 20 }, (_, i) => `h${i}`);
    const ends = await Promise.allSettled(hosts.map((host) => join(host, { request: joinRequest('etcd', 10) })));
    const document = await readCluster(connection, cluster);
    expect(ends.filter(({ status }) => status === 'fulfilled')).toHaveLength(3);
    for (const end of ends) if (end.status === 'rejected') expect(end.reason).toMatchObject({ code: 'had' });
    const members = Object.values(document.hosts).flatMap(({ roles }) => roles.etcd ?? []);
    expect(members.sort()).toEqual([0, 1, 2]);
    const more = await Promise.all(hosts.map((host) => join(`n-${host}`, { request: joinRequest('', 10) })));
    const names = more.flatMap((one) => nodesOfHost(one.entry).map(({ name }) => name));
    expect(new Set(names).size).toBe(200);
  });

  test.each(['join', 'found'])(
    'one of 8 processes with the same name becomes the host when all %s at once',
    async (what) => {
      const first = newCluster() as NonNullable<JoinOptions['initialCluster']>;
      if (what === 'join') await join('first', { initialCluster: first });
      const ends = await Promise.allSettled(
        Array.from({ length: 8 }, async () => {
          const membership = await join('a', {
            request: joinRequest('etcd'),
            ...(what === 'found' && { initialCluster: first }),
          });
          await membership.startRenewing(recordingObserver());
        }),
      );
      expect(ends.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
      for (const end of ends) {
        if (end.status === 'rejected') expect(end.reason).toMatchObject({ code: 'in-use', subject: 'host a' });
      }
    },
  );

  test('a host that left returns to its claim at once, and has nothing after a release', async () => {
    const a = await join('a', { initialCluster: newCluster() as never, request: joinRequest('scheduler', 3) });
    await a.startRenewing(recordingObserver());
    await a.leave();
    expect(await liveHosts(connection, await readCluster(connection, cluster))).toEqual(new Set());
    const again = await join('a');
    expect(again.entry).toMatchObject({ roles: { scheduler: [0] }, starts: 2 });
    expect(again.nodes).toHaveLength(3);
    await again.startRenewing(recordingObserver());
    await again.leave({ release: true });
    expect((await readCluster(connection, cluster)).hosts).toEqual({});
  });

  test('a host with an expired lease is waited for, and is taken over or released only by name', async () => {
    const a = await join('a', { initialCluster: newCluster() as never, request: joinRequest('scheduler', 3) });
    const told = recordingObserver();
    await a.startRenewing(told);
    expect((await refusalOf(() => join('b', { request: joinRequest('scheduler') }))).code).toBe('had');
    expect((await refusalOf(() => releaseHostOf(connection, cluster, 'a'))).code).toBe('in-use');
    expect((await refusalOf(() => join('b', { request: joinRequest('', 0, { takeOver: ['a'] }) }))).code).toBe(
      'in-use',
    );
    a.lease.stop(); // As after a crash.
    const b = await join('b', { request: joinRequest('', 0, { takeOver: ['a'] }) });
    expect(b.entry.roles).toEqual({ scheduler: [0] });
    expect(b.nodes[0]?.name).toBe('node-1');
    b.lease.stop();
    await waitUntil(async () => (await liveHosts(connection, b.document)).size === 0);
    expect((await releaseHostOf(connection, cluster, 'b')).nodes).toHaveLength(1);
    await deleteCluster(connection, cluster);
    expect(await clustersOn(connection)).not.toContain(cluster);
  });

  test('a host whose claim is gone ends, however it learns of it', async () => {
    const a = await join('a', { initialCluster: newCluster() as never });
    const told = recordingObserver();
    await a.startRenewing(told);
    const placement = new DocumentStore(await openBuckets(connection, cluster, { isFounding: false }));
    await placement.change((document) => ({ ...document, hosts: {} }));
    await waitUntil(() => told.told.some((line) => line.startsWith('lost')));
    expect(told.told.at(-1)).toMatch(/lost: host a is not in the cluster any more/);
    expect(a.isCertainlyValid()).toBe(false);
  });

  test('a member of etcd that was started is bound to its data', async () => {
    const a = await join('a', { initialCluster: newCluster() as never, request: joinRequest('etcd') });
    await a.startRenewing(recordingObserver());
    await a.startMember(0, 'd0');
    expect(a.document.members).toMatchObject({ 0: { data: 'd0', host: 'a' } });
    await a.leave();
    expect((await refusalOf(() => join('a'))).code).toBe('no-data');
    const again = await join('a', { request: joinRequest('', 0, { data: { 0: 'd0' } }) });
    again.lease.stop();
    await waitUntil(async () => (await liveHosts(connection, again.document)).size === 0);
    await forgetEtcdMember(connection, cluster, 0);
    expect((await readCluster(connection, cluster)).members).toEqual({});
  });

  test('hosts of two versions share a cluster if each reads what the other writes; otherwise the second claims nothing', async () => {
    const a = await join('a', { initialCluster: newCluster() as never, exchange: { writes: 1, reads: [1, 2] } });
    await a.startRenewing(recordingObserver());
    const next = { code: { version: '1.1.0', fingerprint: 'bbbbbbbbbbbb' } };
    const b = await join('b', { ...next, exchange: { writes: 2, reads: [1, 2] } });
    expect(b.document.hosts).toMatchObject({ a: { code }, b: next });
    const last = {
      code: { version: '1.2.0', fingerprint: 'cccccccccccc' },
      exchange: { writes: 3, reads: [2, 3] },
    } as const;
    expect((await refusalOf(() => join('c', last))).code).toBe('other-code');
    expect(Object.keys((await b.refresh()).hosts)).toEqual(['a', 'b']);
  });

  test('a host waits for the leases of hosts of another version that have just died', async () => {
    const a = await join('a', { initialCluster: newCluster() as never });
    await a.startRenewing(recordingObserver());
    // Until the bucket is as old as a lease, every host waits anyway.
    const renewedAfterMs = performance.now() + leaseMaxAgeMs;
    await waitUntil(() => performance.now() > renewedAfterMs);
    a.lease.stop();
    const b = await join('b', { exchange: { writes: 2, reads: [1, 2] } });
    expect(Object.keys(b.document.hosts)).toEqual(['a', 'b']);
  });

  test('a lease bucket that is younger than a lease says nothing about which hosts are gone', async () => {
    const a = await join('a', { initialCluster: newCluster() as never });
    await a.startRenewing(recordingObserver());
    await (await jetstreamManager(connection)).streams.delete(`KV_${bucketName(cluster, 'leases')}`);
    // The renewals of the host find no bucket, so it becomes uncertain. No other host may count it as gone before that.
    const began = performance.now();
    const again = await join('a').then(
      () => 'joined',
      (error: HostsError) => error.code,
    );
    if (again === 'joined') expect(performance.now() - began).toBeGreaterThan(leaseMaxAgeMs * 0.8);
    else expect(again).toBe('in-use');
  });

  test('a host survives a restart of the server: its lease is uncertain, and then valid again', async () => {
    const a = await join('a', { initialCluster: newCluster() as never });
    const told = recordingObserver();
    await a.startRenewing(told);
    await server.kill();
    await waitUntil(() => told.told.includes('unsure'));
    expect(a.isCertainlyValid()).toBe(false);
    await server.start();
    await waitUntil(() => told.told.includes('sure'));
    expect(a.isCertainlyValid()).toBe(true);
    expect((await readCluster(connection, cluster)).hosts.a?.returns).toBe(1);
  });
});

test('names of clusters and hosts can be converted to tokens of buckets and keys, and back', () => {
  for (const name of ['c', 'a.b', 'a_b', 'Größe x', '', '_', 'a-b']) {
    expect(escapeKey(name)).toMatch(/^[-\w]+$/);
    expect(unescapeKey(escapeKey(name))).toBe(name);
  }
  expect(bucketName('my.cluster', 'leases')).toBe('troupe-my_2Ecluster-leases');
});

describe.skipIf(!hasNatsServer)('JetStream', () => {
  const servers: NatsServer[] = [];
  const connections: NatsConnection[] = [];
  afterEach(async () => {
    for (const connection of connections.splice(0)) await connection.close();
    for (const server of servers.splice(0)) await server.dispose();
  });

  async function joinOn(
    server: NatsServer,
    joining: Partial<JoinOptions> = {},
    login: object = {},
  ): Promise<Membership> {
    servers.push(server);
    const connection = await connect({ servers: server.url, ...login });
    connections.push(connection);
    return Membership.join(connection, {
      cluster: 'c',
      host: 'a',
      code,
      initialCluster,
      request: joinRequest('etcd', 3),
      ...joining,
    });
  }

  test('that is disabled is named in the error with the fix', async () => {
    const server = await NatsServer.start();
    expect(await refusalOf(() => joinOn(server))).toMatchObject({
      code: 'nats',
      message: expect.stringMatching(/^NATS at 127\.0\.0\.1:\d+ has no JetStream for this account, while opening/),
      fix: expect.stringContaining('--jetstream'),
    });
  });

  test('that is full is named in the error with the fix', async () => {
    const server = await NatsServer.start({
      config: 'jetstream { store_dir: "$FOLDER/streams", max_file_store: 1MB }',
    });
    expect(await refusalOf(() => joinOn(server))).toMatchObject({
      code: 'nats',
      message: expect.stringMatching(/has no room left in JetStream: .*\(JetStream error \d+\), while opening/),
      fix: expect.stringContaining('max_file_store'),
    });
  });

  test('that others fill up later stops the hosts with the reason, and lets them continue when there is room', async () => {
    const config = 'jetstream { store_dir: "$FOLDER/streams", max_file_store: 24MB }';
    const a = await joinOn(await NatsServer.start({ config }), { leaseMaxAgeMs: 1_200 });
    const [connection] = connections as [NatsConnection];
    const told: string[] = [];
    await a.startRenewing({
      ...recordingObserver(),
      uncertain: (why) => told.push(why),
      confirmed: () => told.push('sure'),
    });
    const { streams } = await jetstreamManager(connection);
    await streams.add({ name: 'others', subjects: ['others'] });
    const fill = async () => {
      for (;;) await jetstream(connection).publish('others', new Uint8Array(900_000));
    };
    await expect(fill()).rejects.toThrow(/resource|storage|maximum/);
    await waitUntil(() => told.length > 0);
    expect(told[0]).toMatch(/has no room left in JetStream: .*, while renewing the lease of host a/);
    const joining = { cluster: 'c', host: 'b', code, request: joinRequest('etcd', 3) };
    expect((await refusalOf(() => Membership.join(connection, joining))).code).toBe('nats');
    expect(Object.keys((await readCluster(connection, 'c')).hosts)).toEqual(['a']);
    await streams.delete('others');
    await waitUntil(() => told.length > 1);
    expect(told[1]).toBe('sure');
    expect((await Membership.join(connection, joining)).nodes[0]?.name).toBe('node-4');
    a.lease.stop();
  });

  test('that is not permitted is named in the error with the subject', async () => {
    const server = await NatsServer.start({
      jetstream: true,
      config:
        'authorization { users: [{user: u, password: p, permissions: {publish: {deny: "$JS.API.STREAM.CREATE.>"}}}] }',
    });
    expect(await refusalOf(() => joinOn(server, {}, { user: 'u', pass: 'p' }))).toMatchObject({
      code: 'nats',
      message: expect.stringMatching(
        /does not let this user publish to \$JS\.API\.STREAM\.CREATE\.KV_troupe-c-placement/,
      ),
    });
  });

  test('of three servers keeps three copies of the document, and works without one of them', async () => {
    const cluster = await startServerCluster(3, { jetstream: true });
    servers.push(...cluster);
    const all = cluster.map(({ url }) => url);
    const connection = await connect({ servers: all, maxReconnectAttempts: -1, reconnectTimeWait: 50 });
    connections.push(connection);
    let a: Membership | undefined;
    // The servers must first elect a leader of JetStream.
    await waitUntil(async () => {
      a = await Membership.join(connection, {
        cluster: 'c',
        host: 'a',
        code,
        initialCluster,
        request: joinRequest('etcd', 3),
        leaseMaxAgeMs: 4_000,
      }).catch(() => undefined);
      return a !== undefined;
    });
    const told = recordingObserver();
    await a?.startRenewing(told);
    expect(a?.replicas).toBe(3);
    await cluster[0]?.kill();
    const b = await new Promise<Membership>((resolve) => {
      const attempt = (): Promise<void> =>
        Membership.join(connection, { cluster: 'c', host: 'b', code, request: joinRequest('etcd', 3) }).then(
          resolve,
          attempt,
        );
      attempt();
    });
    expect(b.entry.roles).toEqual({ etcd: [1] });
    await waitUntil(() => a?.isCertainlyValid() === true);
    await cluster[1]?.kill();
    await waitUntil(() => a?.isCertainlyValid() === false);
    const trouble = await refusalOf(() => Membership.join(connection, { cluster: 'c', host: 'x', code }));
    expect(trouble).toMatchObject({
      code: 'nats',
      message: expect.stringMatching(/quorum|does not answer|has no leader|connected/),
    });
    await cluster[0]?.start();
    await waitUntil(() => a?.isCertainlyValid() === true);
    a?.lease.stop();
    b.lease.stop();
  });
});
