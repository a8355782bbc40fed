/** Tests of connections to API servers on other hosts. */

import { expect, test } from 'vitest';
import { nodesOf, singleControlPlane } from './cluster-spec.ts';
import { type JoinedHost, JoinedHosts } from './testing/joined-hosts.ts';

/** Starts a host with etcd, two hosts with an API server each, and a host with one node. */
function start(): { joined: JoinedHosts; servers: JoinedHost[]; worker: JoinedHost } {
  const controlPlane = { ...singleControlPlane, apiserver: 2 };
  const joined = new JoinedHosts({ name: 'c', nodes: [], controlPlane, settings: {}, images: [] });
  joined.start({ host: 'store', masters: { etcd: [0] }, nodes: [] });
  const servers = [0, 1].map((i) => joined.start({ host: `api-${i}`, masters: { apiserver: [i] }, nodes: [] }));
  joined.runFor(2000);
  const worker = joined.start({ host: 'worker', masters: {}, nodes: nodesOf([{ count: 1 }]) });
  joined.runFor(5000);
  return { joined, servers, worker };
}

/** Returns the servers of the kubelet's watches. */
function watchedBy({ engine }: JoinedHost): string[] {
  const informers = ['nodes', 'pods', 'services'].map((one) => `c.node.node-1.kubelet.informer.${one}`);
  return [...new Set(informers.map((informer) => engine.inspectActor(informer)?.clientStreams[0]?.server ?? ''))];
}

test('a kubelet sends everything to one API server, and leaves it 45 s after its host has gone silent', () => {
  const { joined, servers, worker } = start();
  const [server = ''] = watchedBy(worker);
  const answering = new Set<string>();
  worker.engine.record({
    delivered: ({ from }, receiver) => {
      if (from.includes('apiserver') && receiver.includes('kubelet')) answering.add(from);
    },
  });
  joined.runFor(21_000);
  expect([watchedBy(worker), [...answering]]).toEqual([[server], [server]]);
  const index = Number(server.at(-1));
  (servers[index] as JoinedHost).isDead = true;
  joined.runFor(34_000);
  expect(watchedBy(worker)).toEqual([server]);
  joined.runFor(13_000);
  expect(watchedBy(worker)).toEqual([`c.master.apiserver.${1 - index}`]);
});

test.each([
  ['crashes', (host: JoinedHost, _: JoinedHost, server: string) => host.engine.crash(server)],
  [
    'is on a host that has left',
    (host: JoinedHost, worker: JoinedHost) => {
      host.isDead = true;
      worker.engine.resetConnections(host.placement.owners());
    },
  ],
])('a kubelet leaves an API server at once that %s', (_, end) => {
  const { joined, servers, worker } = start();
  const [server = ''] = watchedBy(worker);
  const index = Number(server.at(-1));
  end(servers[index] as JoinedHost, worker, server);
  joined.runFor(4000);
  expect(watchedBy(worker)).toEqual([`c.master.apiserver.${1 - index}`]);
});

test('a kubelet stays with an API server that answers nothing but pings', () => {
  const { joined, servers, worker } = start();
  for (const { engine } of servers)
    for (const type of ['request.*', 'object.changed', 'stream.keep-alive'])
      engine.addMessageFault({ type, to: 'c.node.>' }, 'drop');
  const logs: string[] = [];
  worker.engine.record({ logged: (_address, _level, message) => void logs.push(message) });
  joined.runFor(55_000);
  expect(logs).not.toContain('http2: client connection lost');
  for (const host of servers) host.isDead = true;
  joined.runFor(48_000);
  expect(logs).toContain('http2: client connection lost');
});
