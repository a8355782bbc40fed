/** Tests of what only a real nats-server can show to a host: its errors and its restarts. */

import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, type NatsConnection } from 'nats';
import { afterEach, describe, expect, test } from 'vitest';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { clustersOn } from '../nats/cluster-buckets.ts';
import { natsStore } from '../nats/nats-store.ts';
import { readCluster } from './cluster-admin.ts';
import type { JoinOptions } from './join-cluster.ts';
import { Membership } from './membership.ts';
import { code, initialCluster, joinRequest, refusalOf, silentObserver } from './testing/example.ts';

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
    const connection = await connect({
      servers: server.url,
      maxReconnectAttempts: -1,
      reconnectTimeWait: 50,
      ...login,
    });
    connections.push(connection);
    return Membership.join(natsStore(connection), {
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
      message: expect.stringMatching(/is out of JetStream storage: .*\(JetStream error \d+\), while opening/),
      fix: expect.stringContaining('max_file_store'),
    });
  });

  test('that others fill up later stops the hosts with the reason, and lets them continue when there is room', async () => {
    const config = 'jetstream { store_dir: "$FOLDER/streams", max_file_store: 24MB }';
    const a = await joinOn(await NatsServer.start({ config }), { leaseMaxAgeMs: 1_200 });
    const [connection] = connections as [NatsConnection];
    const told: string[] = [];
    await a.startRenewing({
      ...silentObserver,
      uncertain: (why) => told.push(why),
      confirmed: () => told.push('sure'),
    });
    const { streams } = await jetstreamManager(connection);
    await streams.add({ name: 'others', subjects: ['others'] });
    const fill = async () => {
      for (;;) await jetstream(connection).publish('others', new Uint8Array(900_000));
    };
    await expect(fill()).rejects.toThrow(/resource|storage|maximum/);
    await expect.poll(() => told.length).toBeGreaterThan(0);
    expect(told[0]).toMatch(/is out of JetStream storage: .*, while renewing the lease of host a/);
    const joining = { cluster: 'c', host: 'b', code, request: joinRequest('etcd', 3) };
    expect((await refusalOf(() => Membership.join(natsStore(connection), joining))).code).toBe('nats');
    expect(Object.keys((await readCluster(connection, 'c')).hosts)).toEqual(['a']);
    await streams.delete('others');
    await expect.poll(() => told.length).toBeGreaterThan(1);
    expect(told[1]).toBe('sure');
    expect((await Membership.join(natsStore(connection), joining)).nodes[0]?.name).toBe('node-4');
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

  test('that restarts makes the lease uncertain, and then valid again', async () => {
    const server = await NatsServer.start({ jetstream: true });
    const a = await joinOn(server, { leaseMaxAgeMs: 1_200 });
    const [connection] = connections as [NatsConnection];
    await a.startRenewing(silentObserver);
    await server.kill();
    await expect.poll(() => a.isCertainlyValid()).toBe(false);
    await server.start();
    await expect.poll(() => a.isCertainlyValid()).toBe(true);
    expect((await readCluster(connection, 'c')).hosts.a?.returns).toBeGreaterThan(0);
    a.lease.stop();
  });

  test('lists a cluster from its founding to its removal', async () => {
    const server = await NatsServer.start({ jetstream: true });
    const refusal = await refusalOf(() => joinOn(server, { cluster: 'other', initialCluster: undefined as never }));
    expect(refusal.message).toBe(`NATS at 127.0.0.1:${server.port} has no cluster other`);
    await joinOn(server);
    const [connection] = connections as [NatsConnection];
    expect(await clustersOn(connection)).toEqual(['c']);
    await natsStore(connection).remove('c');
    expect(await clustersOn(connection)).toEqual([]);
  });
});
