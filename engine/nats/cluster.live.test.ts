/** Tests of hosts on three clustered servers: they reconnect and continue when any server is killed. */

import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { TestHost, until } from './testing/hosts.ts';
import { hasNatsServer, type NatsServer, startServerCluster } from './testing/server.ts';

describe.skipIf(!hasNatsServer)('three clustered servers', () => {
  let servers: NatsServer[];
  const hosts: TestHost[] = [];
  beforeAll(async () => {
    servers = await startServerCluster(3);
  });
  afterEach(async () => {
    await Promise.all(hosts.splice(0).map((host) => host.stop()));
  });
  afterAll(() => Promise.all(servers.map((server) => server.dispose())));

  /** Starts a host that connects first to one server, and knows all of them. */
  const start = async (name: string, first: number): Promise<TestHost> => {
    const urls = servers.map(({ url }) => url);
    const host = await TestHost.start(name, [urls[first] as string, ...urls]);
    hosts.push(host);
    return host;
  };
  const serverOf = (host: TestHost): NatsServer =>
    servers.find(({ port }) => host.link.nats.getServer().endsWith(`:${port}`)) as NatsServer;

  it('carry requests, streams and large bodies between any two hosts, and continue when one of them is killed', async () => {
    const a = await start('a', 0);
    const b = await start('b', 1);
    b.addExternalActor('server', (message, externalActor) => {
      if (message.request > 0) externalActor.reply(message, 'word.given', message.body);
    }).self.subscribe('c.group', { queue: true });
    const requester = a.addExternalActor('asker');
    let asked = 0;
    /** Sends requests until a reply comes: the other servers learn a moment later what one has just learned. */
    const reach = async (to: string, body: unknown): Promise<void> => {
      requester.takeReceived();
      requester.request(to, 'word.ask', body, { deadlineMs: 60_000, retries: 20, retryMs: 3_000 });
      asked++;
      await until(() => requester.received.some(({ type }) => type === 'word.given'), `an answer of ${to}`, 60_000);
      expect(requester.takeReceived('word.given')[0]?.body).toEqual(body);
    };
    await reach('c.node.b.server', 1);
    await reach('c.node.b.server', 'x'.repeat(3_000_000));
    for (const host of [a, b]) {
      const dying = serverOf(host);
      await dying.kill();
      await until(() => host.link.isConnected && serverOf(host) !== dying, 'another server');
      await reach('c.node.b.server', 2);
      await reach('c.node.b.server', 'y'.repeat(3_000_000));
      await dying.start();
    }
    expect(asked).toBe(6);
    expect(a.wire.statistics.reconnects + b.wire.statistics.reconnects).toBeGreaterThanOrEqual(2);
  });

  it('refuse a request to a group without members on any host, and deliver one to a group with a member', async () => {
    const a = await start('a', 0);
    const b = await start('b', 2);
    const requester = a.addExternalActor('asker');
    requester.request('c.group', 'word.ask', 1, { deadlineMs: 60_000 });
    await until(() => requester.receivedCount === 1, 'the refusal');
    expect(requester.takeReceived()).toMatchObject([{ type: 'request.expired', body: { reason: 'refused' } }]);
    b.addExternalActor('member', (message, externalActor) =>
      externalActor.reply(message, 'word.given', message.body),
    ).self.subscribe('c.group', {
      queue: true,
    });
    await until(() => {
      if (requester.received.length > 0 && requester.received.at(-1)?.type === 'word.given') return true;
      requester.request('c.group', 'word.ask', 2);
      return false;
    }, 'the answer of the member');
  });
});
