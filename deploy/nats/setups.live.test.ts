/** Tests of the NATS set-ups that operators have: leaf nodes with domains, and accounts with limits. */

import type { NatsConnection } from 'nats';
import { afterEach, describe, expect, test } from 'vitest';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { openTraceStream } from '../recording/trace-stream.ts';
import { bucketName, clustersOn, documentKey, removeBuckets } from './cluster-buckets.ts';
import { publishKeys } from './cluster-keys.ts';
import type { HostsError } from './hosts-error.ts';
import { jetStreamManager } from './kv-bucket.ts';
import { natsStore } from './nats-store.ts';

const servers: NatsServer[] = [];
const clients: NatsClient[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all(servers.splice(0).map((server) => server.dispose()));
});

async function serve(config: string): Promise<NatsServer> {
  const server = await NatsServer.start({ config });
  servers.push(server);
  return server;
}

async function connect(urls: readonly string[], options: { user?: string; domain?: string } = {}) {
  const client = await connectNats({ servers: urls, name: 'test', ...options, ...(options.user && { password: 'p' }) });
  clients.push(client);
  return client.nats;
}

const found = (connection: NatsConnection, cluster = 'c') =>
  natsStore(connection).open(cluster, { isFounding: true, isHost: true });

async function refusalOf(opening: Promise<unknown>): Promise<HostsError> {
  return opening.then(
    () => Promise.reject(new Error('nothing was refused')),
    (error: HostsError) => error,
  );
}

describe.skipIf(!hasNatsServer)('a cluster on NATS', () => {
  test('is found from a leaf node by the JetStream domain, and not founded there a second time', async () => {
    const port = await reservePort();
    const leafnodes = `leafnodes { listen: "127.0.0.1:${port}" }`;
    const hub = await serve(`jetstream { store_dir: "$FOLDER/streams", domain: hub }\n${leafnodes}`);
    const remotes = `leafnodes { remotes: [ { url: "nats://127.0.0.1:${port}" } ] }`;
    const leaf = await serve(`jetstream { store_dir: "$FOLDER/streams", domain: leaf }\n${remotes}`);
    const atHub = await connect([hub.url]);
    const buckets = await found(atHub);
    await buckets.placement.put(documentKey, 'the document', 5_000);

    const atLeaf = await connect([leaf.url], { domain: 'hub' });
    await expect.poll(() => clustersOn(atLeaf).catch(() => []), { timeout: 20_000 }).toEqual(['c']);
    const same = await natsStore(atLeaf).open('c', { isFounding: false });
    expect((await same.placement.get(documentKey))?.value).toBe('the document');
    expect(await same.placement.replace(documentKey, 'changed', 1)).toBe(2);
    await same.leases.put('a.1', 'here', 5_000);
    expect((await buckets.leases.get('a.1'))?.value).toBe('here');

    const local = await connect([leaf.url]);
    // A host with an API server says where it receives fragments.
    atHub.subscribe('c.master.apiserver', {
      queue: 'members',
      callback: (_, message) => void message.respond('c.host.a.wire.pieces'),
    });
    await atHub.flush();
    await expect
      .poll(async () => (await refusalOf(found(local))).message, { timeout: 20_000 })
      .toMatch(/has no cluster c, but its host a is reachable from here$/);
    expect((await refusalOf(found(local))).fix).toMatch(/--nats-domain NAME/);
    expect(await clustersOn(local)).toEqual([]);
    // A host that writes a lost cluster again is not refused for the others.
    await natsStore(local).open('c', { isFounding: true, isRestoring: true, isHost: true });
  }, 60_000);

  test('works in an account that requires a size limit for every stream', async () => {
    const { url } = await serve(`jetstream { store_dir: "$FOLDER/streams" }
accounts { A: { jetstream: { max_bytes_required: true }, users: [ { user: a, password: p } ] } }`);
    const connection = await connect([url], { user: 'a' });
    await found(connection);
    await publishKeys(connection, 'c', { 'ca.crt': '', 'ca.key': '', 'sa.key': '' });
    await openTraceStream(connection, 'c', { bytesMax: 1_000_000, ageMaxMs: 3_600_000 });
    const { streams } = await jetStreamManager(connection);
    expect(await streams.names().next()).toHaveLength(4);
    await expect(streams.add({ name: 'unlimited' })).rejects.toThrow('max bytes');
  });

  test('names the limit of an account that is in the way, and the setting', async () => {
    const account = (name: string, jetstream: string) =>
      `${name}: { ${jetstream}, users: [ { user: ${name}, password: p } ] }`;
    const { url } = await serve(`jetstream { store_dir: "$FOLDER/streams" }
accounts {
  ${account('few', 'jetstream: { max_streams: 1 }')}
  ${account('small', 'jetstream: { max_file: 1MB }')}
  ${account('short', 'jetstream: { disk_max_stream_bytes: 1MB }')}
  ${account('plain', 'jetstream: disabled')}
  ${account('memory', 'jetstream: { max_mem: 100MB, max_file: 0 }')}
}`);
    const refused = async (user: string) => {
      const { what, fix } = await refusalOf(found(await connect([url], { user })));
      return `${what.replace(/:.*/, '')}: ${fix}`;
    };
    expect(await refused('few')).toMatch(/^allows no more streams in this account: raise max_streams of the account/);
    expect(await refused('small')).toMatch(/^is out of JetStream storage: .*max_file of the account/);
    expect(await refused('short')).toMatch(/^allows only smaller streams in this account: raise disk_max_stream_bytes/);
    expect(await refused('plain')).toMatch(/^has no JetStream for this account.*enable JetStream in this one/);

    const inMemory = await connect([url], { user: 'memory' });
    await found(inMemory);
    const { streams } = await jetStreamManager(inMemory);
    expect((await streams.info(`KV_${bucketName('c', 'placement')}`)).config.storage).toBe('memory');
    await removeBuckets(inMemory, 'c');
  }, 60_000);
});
