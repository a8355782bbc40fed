/** Tests of recordings on three real NATS servers, one of which fails. They wait for elections, at the same time. */

import { jetstreamManager } from '@nats-io/jetstream';
import { describe, type TestContext, test, vi } from 'vitest';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { until } from '../../engine/nats/testing/hosts.ts';
import { hasNatsServer, serverNamed, startServerCluster, waitUntilHealthy } from '../../engine/nats/testing/server.ts';
import { keepSending, numbersIn, recordedHosts, upTo } from './testing/recorded-hosts.ts';
import { traceStreamName } from './trace-stream.ts';

const stream = traceStreamName('c');

/** Starts three servers, a host that keeps sending, and a session that records it. */
async function startRecording({ expect, onTestFinished }: TestContext) {
  const servers = await startServerCluster(3, { jetstream: true });
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.dispose()))));
  await waitUntilHealthy(servers);
  const urls = servers.map(({ url }) => url);
  const client = await connectNats({ servers: urls, name: 'recorder' });
  const hosts = recordedHosts(urls, client.nats);
  onTestFinished(() => hosts.dispose().then(() => client.close()));
  const { host } = await hosts.startHost('a');
  const { recording, said, end } = hosts.session('outage', 'messages', () => ['a']);
  await until(() => recording.counts.records > 0, 'something is recorded', 60_000);
  await waitUntilHealthy(servers);
  const sent = keepSending(host);
  /** Waits until more is read than can have been under way, ends the session, and checks that it has everything. */
  const expectComplete = async () => {
    const before = recording.counts.records + 500;
    await until(() => recording.counts.records > before, 'the reader goes on', 90_000);
    const count = await sent();
    const { records } = await end();
    expect(said.filter((line) => line.includes('lost'))).toEqual([]);
    expect(numbersIn(records)).toEqual(upTo(count));
  };
  return { servers, warnings: hosts.warnings, manager: await jetstreamManager(client.nats), expectComplete };
}

describe.skipIf(!hasNatsServer).concurrent('no record is lost', { timeout: 300_000 }, () => {
  test('when the leader of the stream dies', async (context) => {
    const { servers, warnings, manager, expectComplete } = await startRecording(context);
    const leader = serverNamed(servers, (await manager.streams.info(stream)).cluster?.leader);
    await leader.kill();
    await until(
      () => warnings.includes('recording: NATS is storing the records again'),
      'there is a new leader',
      60_000,
    );
    await leader.start();
    await expectComplete();
  });

  test('when the server that the reader reads from freezes', async (context) => {
    const { servers, manager, expectComplete } = await startRecording(context);
    const readers = await vi.waitFor(() => manager.consumers.list(stream).next(), 60_000);
    const newest = readers.toSorted((a, b) => a.created.localeCompare(b.created)).at(-1);
    serverNamed(servers, newest?.cluster?.leader).pause();
    await expectComplete();
  });
});
