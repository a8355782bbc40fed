/** Tests of hosts on three real NATS servers. They mostly wait for elections, so they run at the same time. */

import { describe, type TestContext, test } from 'vitest';
import { systemClock } from '../../engine/event-loop/clock.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { hasNatsServer, serverNamed, startServerCluster, waitUntilHealthy } from '../../engine/nats/testing/server.ts';
import { bucketName } from '../nats/cluster-buckets.ts';
import { jetStreamManager } from '../nats/kv-bucket.ts';
import { natsStore } from '../nats/nats-store.ts';
import { expectOneWinner } from '../nats/testing/conformance.ts';
import { openTraceStream } from '../recording/trace-stream.ts';
import { readCluster } from './cluster-admin.ts';
import { Membership } from './membership.ts';
import { code, initialCluster, joinRequest, refusalOf, silentObserver } from './testing/example.ts';

const joining = (host: string) => ({ cluster: 'c', host, code, request: joinRequest('etcd', 3) });
const streamOf = (content: 'placement' | 'leases') => `KV_${bucketName('c', content)}`;

/** Starts three servers, and host `a` on them. */
async function startCluster({ onTestFinished }: TestContext, leaseMaxAgeMs = 20_000) {
  const servers = await startServerCluster(3, { jetstream: true });
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.dispose()))));
  await waitUntilHealthy(servers);
  const connect = async (urls: readonly string[]) => {
    const client = await connectNats({ servers: urls, name: 'test' });
    onTestFinished(() => client.close());
    return client.nats;
  };
  const connection = await connect(servers.map(({ url }) => url));
  const a = await Membership.join(natsStore(connection), { ...joining('a'), initialCluster, leaseMaxAgeMs });
  await a.startRenewing(silentObserver);
  onTestFinished(() => a.lease.stop());
  const { streams } = await jetStreamManager(connection);
  return { servers, connect, connection, a, streams };
}

describe.skipIf(!hasNatsServer).concurrent('three servers', () => {
  test('keep three copies of each bucket, and confirm one of several concurrent writes', async (context) => {
    const { servers, connect, connection, a, streams } = await startCluster(context);
    context.expect(a.replicas).toBe(3);
    // Regression: NATS 2.9.10 confirmed all, and two hosts that joined together got the same nodes.
    const stores = await Promise.all(servers.map(async ({ url }) => natsStore(await connect([url]))));
    for (const cluster of ['x', 'y', 'z']) await expectOneWinner(stores, cluster);
    await streams.update(streamOf('leases'), { num_replicas: 1 });
    await natsStore(connection).addMissingReplicas('c');
    for (const content of ['placement', 'leases'] as const)
      context.expect((await streams.info(streamOf(content))).config.num_replicas).toBe(3);
  });

  test('say how a recording fits, if none of them has room for it', async (context) => {
    const { connection } = await startCluster(context);
    const opening = openTraceStream(connection, 'c', { bytesMax: 2 ** 50, ageMaxMs: 60_000 });
    await context.expect(opening).rejects.toMatchObject({ fix: context.expect.stringContaining('--max-bytes') });
  });

  test.for(['the document', 'JetStream'])('work on when the leader of %s dies', async (led, context) => {
    const { expect } = context;
    const { servers, connect, connection, a, streams } = await startCluster(context);
    await waitUntilHealthy(servers);
    const { cluster } = await streams.info(streamOf('placement'));
    const leader = serverNamed(servers, led === 'JetStream' ? await servers[0]?.metaLeader() : cluster?.leader);
    const store = natsStore(await connect(servers.filter((one) => one !== leader).map(({ url }) => url)));
    await leader.kill();
    expect((await Membership.join(store, joining('b'))).entry.roles).toEqual({ etcd: [1] });
    await expect.poll(() => Object.keys(a.document.hosts)).toEqual(['a', 'b']);
    await expect.poll(() => a.isCertainlyValid()).toBe(true);
    await leader.start();
    expect(Object.keys((await readCluster(connection, 'c')).hosts)).toEqual(['a', 'b']);
  });

  test('fence their hosts while two of them are down', async (context) => {
    const { expect } = context;
    const { servers, connect, a } = await startCluster(context, 4_000);
    await waitUntilHealthy(servers);
    // On this clock the time for an election is over after the first attempt.
    const impatient = { ...systemClock, now: () => 100 * systemClock.now() };
    const store = natsStore(await connect([serverNamed(servers, 's2').url]), impatient);
    await Promise.all(servers.slice(0, 2).map((server) => server.kill()));
    const refusal = refusalOf(() => Membership.join(store, joining('x')));
    await expect.poll(() => a.isCertainlyValid()).toBe(false);
    expect(await refusal).toMatchObject({
      code: 'nats',
      message: expect.stringMatching(/quorum|not answer|no leader/),
    });
    await servers[0]?.start();
    await expect.poll(() => a.isCertainlyValid()).toBe(true);
  });
});
